package scanpace

import (
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"qianma/cluster/clock"
)

func TestOnlyLaterPagesOnABusyHostWait(t *testing.T) {
	const pageTime = 100 * time.Millisecond
	const calm, busy = "some avg10=3.10 avg60=70.00 avg300=9.00 total=1\n", "some avg10=61.25 avg60=2.00 avg300=1.00 total=1\n"
	synctest.Test(t, func(t *testing.T) {
		var pressure string
		page := Wrap(func(http.ResponseWriter, *http.Request) error {
			time.Sleep(pageTime)
			return nil
		}, clock.Real, func() bool { return isBusy(pressure) })
		for _, c := range []struct {
			pressure, url string
			wait          time.Duration
		}{
			{calm, "/", 0},
			{calm, "/?after=a", 0},
			{busy, "/?after=b", restFactor * pageTime},
			{busy, "/", 0},
			{"", "/?after=a", 0},
		} {
			pressure = c.pressure
			began := time.Now()
			err := page(httptest.NewRecorder(), httptest.NewRequest(http.MethodGet, c.url, nil))
			if waited := time.Since(began) - pageTime; err != nil || waited != c.wait {
				t.Errorf("%+v: waited %v on the test's clock: %v", c, waited, err)
			}
		}
	})
}

func TestAPageRestsAfterEachBatchOnABusyHost(t *testing.T) {
	const people, personTime = 3 * batchPeople, 10 * time.Microsecond
	for busy, want := range map[bool]time.Duration{false: people * personTime, true: (1 + batchRestFactor) * people * personTime} {
		synctest.Test(t, func(t *testing.T) {
			page := Wrap(func(_ http.ResponseWriter, r *http.Request) error {
				for range people {
					time.Sleep(personTime)
					From(r.Context()).Step(r.Context())
				}
				return nil
			}, clock.Real, func() bool { return busy })
			began := time.Now()
			err := page(httptest.NewRecorder(), httptest.NewRequest(http.MethodGet, "/", nil))
			if took := time.Since(began); err != nil || took != want {
				t.Errorf("busy %v: took %v on the test's clock, want %v: %v", busy, took, want, err)
			}
		})
	}
}
