package traffic

import (
	"context"
	"sync"
	"time"

	"qianma/chaos/model"
	"qianma/cluster/clock"
	"qianma/internal/admin"
	"qianma/internal/metrictext"
)

// Change is an observed change of a process's state, a leader or a gauge.
type Change struct {
	At   time.Duration `json:"at"` // on the history's clock
	What string        `json:"what"`
}

// Watch notes every change of a process's state and of every leader.
type Watch struct {
	w    *admin.World
	h    *model.History
	ctx  context.Context // ends with the watch
	stop context.CancelFunc
	wg   sync.WaitGroup

	mu      sync.Mutex // protects the fields below
	last    map[string]string
	changes []Change
}

const watchEvery = 250 * time.Millisecond

// StartWatch starts watching; Close stops it.
func StartWatch(w *admin.World, h *model.History) *Watch {
	o := &Watch{w: w, h: h, last: map[string]string{}}
	ctx, cancel := context.WithCancel(context.Background())
	o.ctx, o.stop = ctx, cancel
	o.wg.Go(func() { o.run(ctx, o.states) })
	o.wg.Go(func() { o.run(ctx, o.leaders) })
	return o
}

func (o *Watch) run(ctx context.Context, look func(context.Context)) {
	for {
		look(ctx)
		if !clock.Wait(ctx, clock.Real, watchEvery) {
			return
		}
	}
}

func (o *Watch) states(ctx context.Context) {
	r, err := o.w.Report(ctx)
	if err != nil {
		return
	}
	for _, p := range r.Processes {
		o.observe(p.Name, p.State)
	}
}

func (o *Watch) leaders(ctx context.Context) {
	for _, carrier := range o.w.Topology.Carriers {
		for _, subsystem := range o.w.Topology.Replicated() {
			leaders := o.w.Leaders(ctx, carrier, subsystem)
			for shard := range o.w.Topology.ShardsOf(subsystem) {
				if g := (admin.Group{Carrier: carrier, Subsystem: subsystem, Shard: shard}); ctx.Err() == nil && (shard == 0 || g.Placed(o.w.Topology)) {
					o.observe("leader of "+g.Name(o.w.Topology), leaders[shard])
				}
			}
		}
	}
}

func (o *Watch) observe(what, now string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	was, ok := o.last[what]
	o.last[what] = now
	if ok && was != now {
		if now == "" {
			now = "nobody"
		}
		o.changes = append(o.changes, Change{o.h.Now(), what + ": " + now})
	}
}

// Ready counts a carrier's processes that were ready at the last poll, and all its processes.
func (o *Watch) Ready(carrier string) (ready, all int) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, p := range o.w.Topology.Select(carrier, "") {
		all++
		if o.last[p.Name] == admin.Ready {
			ready++
		}
	}
	return ready, all
}

// Gauge also records when a gauge of a process becomes non-zero, and when it returns to zero. Gauges are how the system
// reports faults that clients do not notice. Gauge must not be called after Close.
func (o *Watch) Gauge(process, name string) {
	what := name + " of " + process
	o.observe(what, atZero)
	o.wg.Go(func() {
		o.run(o.ctx, func(ctx context.Context) {
			if raw, err := o.w.Text(ctx, process, "/metrics"); err == nil {
				o.observe(what, gaugeState(raw, name))
			}
		})
	})
}

const atZero, offZero = "0", "not 0"

func gaugeState(raw []byte, name string) string {
	if metrictext.Parse(raw).Sum(name) == 0 {
		return atZero
	}
	return offZero
}

// Close stops watching, waits, and returns the observed changes. It is safe to call twice.
func (o *Watch) Close() []Change {
	o.stop()
	o.wg.Wait()
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.changes
}

// Usage is a process's resource usage.
type Usage struct {
	Goroutines float64 `json:"goroutines"`
	RSS        float64 `json:"rss"`
}

// Usages returns the resource usage of every process that answers.
func Usages(ctx context.Context, w *admin.World) map[string]Usage {
	out := map[string]Usage{}
	for _, p := range w.Topology.Processes {
		raw, err := w.Text(ctx, p.Name, "/metrics")
		if err != nil {
			continue
		}
		metrics := metrictext.Parse(raw)
		out[p.Name] = Usage{metrics.Sum("go_goroutines"), metrics.Sum("process_resident_memory_bytes")}
	}
	return out
}
