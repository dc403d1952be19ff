package up

import (
	"context"

	"qianma/cluster/clock"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/privacy/teardown"
)

// directory is this host's part in `qianma close`. The supervisor outlives its processes, to
// answer a repeated command and to hand out the audit logs.
func (d *hostAPI) directory() *teardown.Directory {
	return &teardown.Directory{
		Layout: d.t.Layout, Clock: clock.Real, Processes: d.processes(),
		Restart: func(ctx context.Context, process string) error {
			_, err := d.s.Do(ctx, process, control.Restart)
			return err
		},
		Stop: func(ctx context.Context) error {
			if err := d.s.Close(ctx); err != nil {
				d.log.Warn("not everything stopped in order: " + err.Error())
			}
			return teardown.Stopped(d.t.Layout, d.t.Topology)
		},
	}
}
