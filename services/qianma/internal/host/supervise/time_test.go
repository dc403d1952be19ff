package supervise

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"qianma/cluster/clock"
	"qianma/services/qianma/internal/host/control"
)

// TestTheProcessesTimeIsHeard: three that are ready are a year ahead, and a fourth,
// which is not, says another thing.
func TestTheProcessesTimeIsHeard(t *testing.T) {
	const year = 365 * 24 * time.Hour
	s := &Supervisor{ctx: t.Context(), http: &http.Client{}, cfg: Config{Time: clock.NewCommon(clock.Real)}}
	for i, clockOffset := range []time.Duration{year, year, year, 0} {
		p := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set(timeHeader, time.Now().Add(clockOffset).Format(time.RFC3339Nano))
		}))
		defer p.Close()
		k := newKeeper(&Supervisor{clock: clock.Real}, Spec{})
		k.clockOffset = s.checkReady(strings.TrimPrefix(p.URL, "http://")).clockOffset
		if i < 3 {
			k.state = control.Ready
		}
		s.keepers = append(s.keepers, k)
	}
	s.updateCommonClock()
	if d := time.Until(s.cfg.Time.Now()) - year; d.Abs() > time.Minute {
		t.Errorf("off by %s", d)
	}
}
