// Package scanpace slows an office's scans of the whole province while the host is short of processors.
//
// A display's low CPU weight is not enough. Half of a scan's work is done by a middle store, which has
// the weight of codes, and a display does not notice that a code server beside it is overloaded.
package scanpace

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"runtime"
	"sync/atomic"
	"time"

	"qianma/cluster/clock"
	"qianma/cluster/web"
	"qianma/display/internal/jobs"
)

const (
	// On a busy host, a page waits restFactor times as long as the previous page took, up to maxRest.
	restFactor = 2
	maxRest    = 5 * time.Second

	// A page also rests after each batch of people. Otherwise it would take a whole processor for half a
	// second, and codes would queue behind it.
	batchPeople     = 400
	batchRestFactor = 8
	maxBatchRest    = 80 * time.Millisecond

	// busyPercent is the share of time in which some process of a busy host waits for a processor.
	busyPercent = 25
)

// Wrap paces a scan while busy returns true. It gives each page a Pacer, and delays every page but the first.
// A delayed request holds no bulk slot.
func Wrap(page web.HandlerFunc, c clock.Clock, busy func() bool) web.HandlerFunc {
	var lastTook atomic.Int64
	return func(w http.ResponseWriter, r *http.Request) error {
		paced := busy()
		if paced && r.URL.Query().Get("after") != "" {
			if !jobs.Sleep(r.Context(), c, min(restFactor*time.Duration(lastTook.Load()), maxRest)) {
				return r.Context().Err()
			}
		}
		began := c.Elapsed()
		defer func() { lastTook.Store(int64(c.Elapsed() - began)) }()
		if paced {
			r = r.WithContext(context.WithValue(r.Context(), pacerKey{}, &Pacer{clock: c, batchBegan: began}))
		}
		return page(w, r)
	}
}

// Pacer spreads the work of one page over time. A nil Pacer never rests. It is not safe for concurrent use.
type Pacer struct {
	clock      clock.Clock
	people     int
	batchBegan time.Duration
}

type pacerKey struct{}

// From returns the Pacer of a request, or nil.
func From(ctx context.Context) *Pacer {
	p, _ := ctx.Value(pacerKey{}).(*Pacer)
	return p
}

// Step counts one person, and rests at the end of a batch.
func (p *Pacer) Step(ctx context.Context) {
	if p == nil {
		return
	}
	p.people++
	if p.people%batchPeople == 0 {
		jobs.Sleep(ctx, p.clock, min(batchRestFactor*(p.clock.Elapsed()-p.batchBegan), maxBatchRest))
		p.batchBegan = p.clock.Elapsed()
	}
}

// HostIsBusy reads Linux's CPU pressure over the last ten seconds. A kernel without PSI, such as
// Kylin V10's, is judged by its idle time instead.
func HostIsBusy() bool {
	if runtime.GOOS != "linux" {
		return false
	}
	if pressure, err := os.ReadFile("/proc/pressure/cpu"); err == nil {
		return isBusy(string(pressure))
	}
	stat, err := os.ReadFile("/proc/stat")
	return err == nil && hostIdle.isBusy(string(stat), time.Now())
}

func isBusy(pressure string) bool {
	var percent float64
	_, err := fmt.Sscanf(pressure, "some avg10=%f", &percent)
	return err == nil && percent >= busyPercent
}
