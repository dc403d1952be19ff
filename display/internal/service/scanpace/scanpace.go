// Package scanpace slows an office's scans of the whole province while the host is short of processors.
//
// A display's low CPU weight is not enough. Half of a scan's work is done by a middle store, which has
// the weight of codes, and a display does not notice that a code server beside it is overloaded.
package scanpace

import (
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
	restFactor = 20
	maxRest    = 5 * time.Second

	// busyPercent is the share of time in which some process of a busy host waits for a processor.
	busyPercent = 25
)

// Wrap delays every page of a scan but the first while busy returns true. A waiting request holds no bulk slot.
func Wrap(page web.HandlerFunc, c clock.Clock, busy func() bool) web.HandlerFunc {
	var lastTook atomic.Int64
	return func(w http.ResponseWriter, r *http.Request) error {
		if r.URL.Query().Get("after") != "" && busy() {
			if !jobs.Sleep(r.Context(), c, min(restFactor*time.Duration(lastTook.Load()), maxRest)) {
				return r.Context().Err()
			}
		}
		began := c.Elapsed()
		defer func() { lastTook.Store(int64(c.Elapsed() - began)) }()
		return page(w, r)
	}
}

// HostIsBusy reads Linux's CPU pressure over the last ten seconds. It returns false if the kernel reports none.
func HostIsBusy() bool {
	if runtime.GOOS != "linux" {
		return false
	}
	pressure, err := os.ReadFile("/proc/pressure/cpu")
	return err == nil && isBusy(string(pressure))
}

func isBusy(pressure string) bool {
	var percent float64
	_, err := fmt.Sscanf(pressure, "some avg10=%f", &percent)
	return err == nil && percent >= busyPercent
}
