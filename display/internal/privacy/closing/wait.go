package closing

import (
	"context"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
)

// countEvery is how much of the wait is committed at a time, and so the most that a restart of
// all of a carrier's displays adds to it.
const countEvery = 10 * time.Minute

// countLate replaces countEvery after the wait is over. The count then serves only to expire preservation
// orders.
const countLate = time.Hour

// stopwatch measures an order's wait with the monotonic clock. It reads the committed count, and adds only the
// time that has passed in this process since that read. So even with several processes counting, the count
// never exceeds the real time since the approval.
type stopwatch struct {
	*office.Office
	order      displaypb.ID
	base       uint32        // seconds that were committed
	baseReadAt time.Duration // when this process first read base
}

func (s *stopwatch) count(ctx context.Context) error {
	var o order
	var committed uint32
	err := s.ReadLocal(shard, func(r machine.Reader) {
		if all := activeOrders(r); len(all) > 0 {
			o, committed = all[0], secondsWaited(r, all[0].id, s.Carrier)
		}
	})
	if err != nil || o.ClosingOrdered == nil {
		return err
	}
	if o.id != s.order || committed != s.base {
		s.order, s.base, s.baseReadAt = o.id, committed, s.Clock.Elapsed()
	}
	passed, step := s.Clock.Elapsed()-s.baseReadAt, countLate
	if committed < o.WaitSeconds {
		step = min(countEvery, duration(o.WaitSeconds-committed))
	}
	if passed < step {
		return nil
	}
	f := &displaypb.ClosingWaited{Order: o.id, Carrier: s.Carrier, Seconds: committed + uint32(passed/time.Second)}
	_, err = s.Intake.One(ctx, web.Options{}, s.RowIn(shard, f).Row)
	return err
}
