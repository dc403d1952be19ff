package fault

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"go.yaml.in/yaml/v3"

	"qianma/cluster/clock"
	"qianma/cluster/mishap"
	"qianma/internal/admin"
)

// Faults inside a process are orders (package mishap), which a process obeys only if it was started for drills. Each
// order is a file beside the process, so it can be withdrawn while the process is down. The process itself is asked
// whether an order is in force.

func init() {
	register(Fault{Name: "panic", Says: "a process dies at a named point of its code (point); with for it dies there each time it comes back", plan: panicAt})
	registerOrderFault("disk-full", "every write of a process finds no space left", true, func(o *mishap.Order, _ Spec) { o.Kind = mishap.DiskFull })
	registerOrderFault("disk-slow", "every write and sync of a process is late (delay)", false, func(o *mishap.Order, s Spec) { o.Kind, o.Delay = mishap.DiskSlow, mishap.Span(s.Delay) })
	registerOrderFault("fsync-error", "every sync of a process fails", true, func(o *mishap.Order, _ Spec) { o.Kind = mishap.SyncError })
	registerOrderFault("fsync-lie", "every sync of a process says that it was done, and nothing is (a lie of the disk that no program survives: for canaries)", false,
		func(o *mishap.Order, _ Spec) { o.Kind = mishap.SyncLie })
	registerOrderFault("clock-jump", "the wall clock of a process is wrong (jump: 2h, or -2h)", false, func(o *mishap.Order, s Spec) { o.Kind, o.Jump = mishap.ClockJump, mishap.Span(s.Jump) })
	registerOrderFault("clock-drift", "the wall clock of a process gains time, or loses it (rate: seconds each second)", false, func(o *mishap.Order, s Spec) { o.Kind, o.Rate = mishap.ClockDrift, s.Rate })
	registerOrderFault("omit", "a process leaves out every so-manieth piece of a kind of work in silence (job, nth: a fault of the build that no operator could undo: for canaries)", false,
		func(o *mishap.Order, s Spec) { o.Kind, o.Job, o.Nth = mishap.Omit, mishap.Job(s.Job), s.Nth })
	register(Fault{Name: "power-cut", Says: "processes die at the same moment, and what they never synced is gone; with for they stay down until so long after the step, eight seconds of which pass before the power goes", plan: powerCut})
	setGauge("clock-jump", clockOffsetGauge)
	setGauge("clock-drift", clockOffsetGauge)
	acts["order"] = giveOrder
	acts["withdraw"] = func(ctx context.Context, w *admin.World, a Action) error { return w.Withdraw(ctx, a.On, a.Path) }
	acts["befall"] = awaitDeath
	acts["cut-power"] = cutPower
	acts["free"] = func(ctx context.Context, w *admin.World, a Action) error { return w.Free(ctx, a.On, a.Path) }
	cancellable["befall"] = true
}

// Shift is a duration that may be negative, written -2h in files.
type Shift time.Duration

// UnmarshalYAML reads -2h.
func (d *Shift) UnmarshalYAML(n *yaml.Node) error {
	v, err := time.ParseDuration(n.Value)
	if err != nil {
		return badValue(n, "a duration, such as -2h")
	}
	*d = Shift(v)
	return nil
}

// MarshalJSON writes -2h.
func (d Shift) MarshalJSON() ([]byte, error) { return json.Marshal(time.Duration(d).String()) }

// UnmarshalJSON reads -2h.
func (d *Shift) UnmarshalJSON(raw []byte) error { return (*Duration)(d).UnmarshalJSON(raw) }

// registerOrderFault registers a fault that gives each target one order for a limited time. ends is true if the order makes
// the process exit.
func registerOrderFault(name, says string, exits bool, change func(*mishap.Order, Spec)) {
	register(Fault{Name: name, Says: says, plan: func(p *Plan, s Spec, t Targets) error {
		if s.For == 0 {
			return fmt.Errorf("%s needs for: how long it lasts", name)
		}
		o := mishap.Order{ID: p.ID}
		change(&o, s)
		if err := p.addOrders(t, o); err != nil {
			return err
		}
		if !exits {
			p.Down = nil
		}
		return nil
	}})
}

// clockOffsetGauge is the gauge of the offset between a process's clock and its peers' clocks (cluster/node).
const clockOffsetGauge = "qianma_clock_off_seconds"

// setGauge sets the gauge through which a fault's targets report the fault.
func setGauge(name, gauge string) {
	f := Catalogue[name]
	f.gauge = gauge
	register(f)
}

// addOrders adds the actions that give the order to every target, and the actions that withdraw it.
func (p *Plan) addOrders(t Targets, o mishap.Order) error {
	if err := t.needProcesses(); err != nil {
		return err
	}
	dated := o // the real times are set at the injection
	dated.At, dated.Until = time.Unix(0, 0), time.Unix(1, 0)
	if err := dated.Validate(); err != nil {
		return err
	}
	for _, x := range t.Processes {
		if !admin.Harmable(x) {
			return fmt.Errorf("%s has no inside that a drill can reach", x.Name)
		}
		p.inject(Action{Do: "order", On: x.Name, Order: &o, For: p.expiry()})
	}
	p.addWithdrawals(t)
	return nil
}

// addWithdrawals adds the actions that withdraw the plan's order from every target and verify the withdrawal.
func (p *Plan) addWithdrawals(t Targets) {
	for _, x := range t.Processes {
		if admin.Harmable(x) {
			p.undo(Action{Do: "withdraw", On: x.Name, Path: p.ID})
		}
	}
	p.markDown(t)
	for _, x := range t.Processes { // after the wait for readiness, because a restarting process does not answer yet
		if admin.Harmable(x) {
			p.verify(Action{Do: "free", On: x.Name, Path: p.ID})
		}
	}
}

func panicAt(p *Plan, s Spec, t Targets) error {
	o := mishap.Order{ID: p.ID, Kind: mishap.Panic, Point: mishap.Point(s.Point), Once: s.For == 0}
	if _, ok := mishap.Points[o.Point]; !ok {
		return fmt.Errorf("there is no point %q; there are %v", s.Point, mishap.PointNames())
	}
	err := p.addOrders(t, o)
	for _, name := range t.Names() {
		if o.Once {
			p.inject(Action{Do: "befall", On: name, Path: p.ID, For: restartMax})
		}
	}
	return err
}

func powerCut(p *Plan, s Spec, t Targets) error {
	if s.For > 0 {
		for _, name := range t.Names() {
			p.inject(Action{Do: "hold", On: name, For: p.expiry()})
		}
	}
	p.inject(Action{Do: "cut-power", All: t.Names(), Path: p.ID})
	p.addWithdrawals(t)
	return t.needProcesses()
}

// giveOrder gives a process an order that lasts for a.For.
func giveOrder(ctx context.Context, w *admin.World, a Action) error {
	o := *a.Order
	o.At = time.Now()
	o.Until = o.At.Add(min(a.For.D(), mishap.LongestOrder))
	return w.Order(ctx, a.On, o)
}

// awaitDeath waits until a process has carried out an order that kills it.
func awaitDeath(ctx context.Context, w *admin.World, a Action) error {
	ctx, cancel := context.WithTimeout(ctx, a.For.D())
	defer cancel()
	for w.Waits(a.On, a.Path) {
		if !clock.Wait(ctx, clock.Real, pollEvery) {
			return fmt.Errorf("nothing has befallen %s", a.On)
		}
	}
	return nil
}

// CutAfter is the time from a power cut's step until all targets die at once; every target must have the order by then.
// cutMax bounds the time from that moment until they are dead.
const (
	CutAfter = 8 * time.Second
	cutMax   = 10 * time.Second
)

// cutPower simulates a power loss on all targets at the same moment. Processes that take no orders (NATS and etcd) are
// killed instead, and keep the writes that are in the page cache.
func cutPower(ctx context.Context, w *admin.World, a Action) error {
	at := time.Now().Add(CutAfter)
	o := mishap.Order{ID: a.Path, Kind: mishap.PowerCut, At: at, Until: at.Add(cutMax)}
	var takeOrders, others []string
	for _, name := range a.All {
		if p, ok := w.Topology.Find(name); ok && admin.Harmable(p) {
			takeOrders = append(takeOrders, name)
		} else {
			others = append(others, name)
		}
	}
	if err := forEachParallel(takeOrders, func(name string) error { return retryOrder(ctx, w, name, o) }); err != nil {
		return err
	}
	<-time.After(time.Until(at))
	err := forEachParallel(others, func(name string) error { return w.Do(ctx, name, "kill") })
	return errors.Join(err, forEachParallel(takeOrders, func(name string) error {
		return awaitDeath(ctx, w, Action{On: name, Path: a.Path, For: Duration(cutMax)})
	}))
}

// retryOrder retries an order to a slow process until a second before the order is due. If the outcome is still unknown
// then, only the death of the process shows whether the order arrived.
func retryOrder(ctx context.Context, w *admin.World, name string, o mishap.Order) error {
	for {
		err := w.Order(ctx, name, o)
		if err == nil || errors.Is(err, admin.ErrNoDrills) || time.Until(o.At) < time.Second {
			return err
		}
		<-time.After(pollEvery)
	}
}

// forEachParallel calls do for all names concurrently.
func forEachParallel(names []string, do func(string) error) error {
	errs := make([]error, len(names))
	var wg sync.WaitGroup
	for i, name := range names {
		wg.Go(func() { errs[i] = do(name) })
	}
	wg.Wait()
	return errors.Join(errs...)
}

// checkTakesOrders refuses a plan whose targets were not started for drills.
func (p *Plan) checkTakesOrders(ctx context.Context, w *admin.World) error {
	var names []string
	for _, a := range p.Inject {
		switch a.Do {
		case "order":
			names = append(names, a.On)
		case "cut-power":
			names = append(names, a.All...)
		}
	}
	names = slices.DeleteFunc(names, func(name string) bool {
		x, ok := w.Topology.Find(name)
		return !ok || !admin.Harmable(x)
	})
	return forEachParallel(names, func(name string) error { return w.Obeys(ctx, name) })
}
