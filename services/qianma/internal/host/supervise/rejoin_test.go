package supervise

import (
	"testing"
	"testing/synctest"
	"time"

	"qianma/cluster/clock"
	"qianma/services/qianma/internal/host/control"
)

// Goal: a process that is ready does not take the survivor's CPU while its carrier still catches up. Time is simulated.
func TestAProcessYieldsWhileItsCarrierIsStarting(t *testing.T) {
	for _, c := range []struct {
		carrier    string // of a middle store that is starting
		readyAfter time.Duration
		want       time.Duration
	}{
		{"unicom", 20 * time.Second, 21 * time.Second},
		{"unicom", time.Hour, 33 * time.Second},
		{"mobile", time.Hour, 6 * time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := &Supervisor{clock: clock.Real, ctx: t.Context()}
			nucleic := &keeper{s: s, spec: Spec{Carrier: "unicom"}, state: control.Ready}
			store := &keeper{s: s, spec: Spec{Carrier: c.carrier}, state: control.Starting}
			s.keepers = []*keeper{nucleic, store}
			ready := time.AfterFunc(c.readyAfter, func() {
				store.mu.Lock()
				defer store.mu.Unlock()
				store.state = control.Ready
			})
			defer ready.Stop()
			began := time.Now()
			nucleic.regainPriority(new(child)) // no process has the id 0
			if got := time.Since(began); got != c.want {
				t.Errorf("%+v: it yielded for %v", c, got)
			}
		})
	}
}
