package fault

import (
	"context"
	"errors"
	"fmt"
	"time"

	"qianma/cluster/clock"
	"qianma/cluster/mishap"
	"qianma/internal/admin"
	"qianma/internal/metrictext"
)

func init() {
	registerScanFault(mishap.ScanPanic, "panic", "the background scans of a display panic, until it has counted that")
	registerScanFault(mishap.ScanLoop, "stuck", "the background scans of a display loop without end, until it has counted them as stuck")
	acts["job-fails"] = jobFails
	cancellable["job-fails"] = true
}

// scanWait is how long it may take until a scan has begun and is past its deadline.
const scanWait = Duration(3 * time.Minute)

// registerScanFault registers a fault that lasts until every target has counted a failed job with the given cause.
func registerScanFault(kind mishap.Kind, cause, says string) {
	register(Fault{Name: string(kind), Says: says, plan: func(p *Plan, _ Spec, t Targets) error {
		for _, x := range t.Processes {
			if x.Subsystem != "display" {
				return fmt.Errorf("%s has no scans: only displays do", x.Name)
			}
		}
		if err := p.addOrders(t, mishap.Order{ID: p.ID, Kind: kind}); err != nil {
			return err
		}
		for i := range p.Inject {
			p.Inject[i].For += scanWait
		}
		p.inject(Action{Do: "job-fails", All: t.Names(), Path: cause, For: scanWait})
		p.Down = nil
		return nil
	}})
}

// jobFails waits until each process has counted one more failed job of a cause.
func jobFails(ctx context.Context, w *admin.World, a Action) error {
	ctx, cancel := context.WithTimeout(ctx, a.For.D())
	defer cancel()
	return forEachParallel(a.All, func(name string) error {
		for first := -1.0; ; {
			if raw, err := w.Text(ctx, name, "/metrics"); err == nil {
				n := metrictext.Parse(raw).Sum("qianma_display_job_failures_total", "cause="+a.Path)
				if first >= 0 && n > first {
					return nil
				}
				first = n
			}
			if !clock.Wait(ctx, clock.Real, time.Second) {
				return errors.New("no scan of " + name + " has met the fault")
			}
		}
	})
}
