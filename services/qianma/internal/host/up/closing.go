package up

import (
	"context"

	"qianma/cluster/clock"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/privacy/teardown"
)

// directory returns this host's part in `qianma close`. The supervisor keeps running after its processes have stopped,
// so that it can answer a repeated command and serve the audit logs.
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
