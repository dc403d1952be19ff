package up

import (
	"context"
	"log/slog"
	"time"

	"qianma/cluster/clock"
	"qianma/services/qianma/internal/province"
)

// renewEvery is how often certificates and keys are checked. A check costs a few milliseconds, and may find a
// certificate that expires within a minute.
const renewEvery = 5 * time.Second

// renew renews certificates and keys until ctx ends. It logs an error once, and again only when the error changes.
func renew(ctx context.Context, home *province.Home, log *slog.Logger) {
	lastError := ""
	for {
		if !clock.Wait(ctx, clock.Real, renewEvery) {
			return
		}
		done, err := home.Renew()
		for _, what := range done {
			log.Info(what)
		}
		errorText := ""
		if err != nil {
			errorText = err.Error()
		}
		if errorText != lastError && errorText != "" {
			log.Error("certificates or keys cannot be renewed, and will end (qianma status says when): " + errorText)
		}
		lastError = errorText
	}
}
