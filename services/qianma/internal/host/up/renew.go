package up

import (
	"context"
	"log/slog"
	"time"

	"qianma/cluster/clock"
	"qianma/services/qianma/internal/province"
)

// renewEvery is how often certificates and keys are looked at: a look costs a few
// milliseconds, and a certificate may be found that ends within the minute.
const renewEvery = 5 * time.Second

// renew keeps what ends renewed until ctx does. Trouble is told once, and again
// when it is another.
func renew(ctx context.Context, home *province.Home, log *slog.Logger) {
	told := ""
	for {
		if !clock.Wait(ctx, clock.Real, renewEvery) {
			return
		}
		done, err := home.Renew()
		for _, what := range done {
			log.Info(what)
		}
		trouble := ""
		if err != nil {
			trouble = err.Error()
		}
		if trouble != told && trouble != "" {
			log.Error("certificates or keys cannot be renewed, and will end (qianma status says when): " + trouble)
		}
		told = trouble
	}
}
