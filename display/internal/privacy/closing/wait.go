package closing

import (
	"context"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
)

// commitInterval is how often the elapsed wait is committed. A restart of all of a carrier's displays therefore lengthens
// the wait by at most this much.
const commitInterval = 10 * time.Minute

// commitIntervalLate replaces commitInterval after the wait is over. The count then serves only to expire preservation
// orders.
const commitIntervalLate = time.Hour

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
	elapsed, interval := s.Clock.Elapsed()-s.baseReadAt, commitIntervalLate
	if committed < o.WaitSeconds {
		interval = min(commitInterval, duration(o.WaitSeconds-committed))
	}
	if elapsed < interval {
		return nil
	}
	f := &displaypb.ClosingWaited{Order: o.id, Carrier: s.Carrier, Seconds: committed + uint32(elapsed/time.Second)}
	_, err = s.Intake.One(ctx, web.Options{}, s.RowIn(shard, f).Row)
	return err
}
