package admin

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"qianma/cluster/catalog"
	"qianma/cluster/fact"
)

// Unequal fetches the watermarks of every process that holds facts, and lists the differences. An empty result means that
// all processes at both carriers hold the same facts. A process that does not answer counts as a difference.
func (w *World) Unequal(ctx context.Context) []string { return w.compare(w.allMarks(ctx)) }

// CatchingUp returns a check like Unequal for a province under live writes, whose processes are never all equal at one
// moment. The first call that every process answers sets the goal.
func (w *World) CatchingUp() func(context.Context) []string {
	var goal map[string]Mark
	return func(ctx context.Context) []string {
		holders, answers := w.allMarks(ctx)
		if goal == nil && !slices.Contains(answers, nil) {
			goal = furthest(answers)
		}
		return w.behind(goal, holders, answers)
	}
}

// allMarks fetches the watermarks of all processes that hold facts. The answer is nil for a process that did not answer.
func (w *World) allMarks(ctx context.Context) (holders []string, answers []*Marks) {
	for _, p := range w.Topology.Processes {
		if catalog.Of(p.Subsystem).Holds() != nil {
			holders = append(holders, p.Name)
		}
	}
	answers = make([]*Marks, len(holders))
	var wg sync.WaitGroup
	for i, name := range holders {
		wg.Go(func() {
			if m, err := w.Marks(ctx, name); err == nil {
				answers[i] = &m
			}
		})
	}
	wg.Wait()
	return holders, answers
}

func furthest(answers []*Marks) map[string]Mark {
	marks := map[string]Mark{}
	for _, a := range answers {
		if a == nil {
			continue
		}
		for origin, m := range a.Origins {
			if m.Seq > marks[origin].Seq {
				marks[origin] = m
			}
		}
	}
	return marks
}

func (w *World) compare(holders []string, answers []*Marks) []string {
	return w.behind(furthest(answers), holders, answers)
}

// behind lists the processes that have not reached the goal's watermarks, or have a different digest at them.
func (w *World) behind(goal map[string]Mark, holders []string, answers []*Marks) (out []string) {
	for i, a := range answers {
		if a == nil {
			out = append(out, holders[i]+" does not answer")
		}
	}
	for _, origin := range slices.Sorted(maps.Keys(goal)) {
		part := strings.Split(origin, "/")
		for i, a := range answers {
			p, _ := w.Topology.Find(holders[i])
			if a == nil || len(part) < 2 || !slices.Contains(catalog.Of(p.Subsystem).Holds(), part[1]) {
				continue
			}
			if o, err := fact.ParseOrigin(origin); err == nil && (Group{p.Carrier, p.Subsystem, 0}).Placed(w.Topology) && !slices.Contains(w.Topology.ShardsAt(p), int(o.Shard)) {
				continue
			}
			if have, want := a.Origins[origin], goal[origin]; have.Seq <= want.Seq && have != want {
				out = append(out, difference(p.Name, origin, have, want))
			}
		}
	}
	return out
}

func difference(name, origin string, have, want Mark) string {
	if have.Seq == want.Seq {
		return fmt.Sprintf("%s holds other facts of %s at the same addresses", name, origin)
	}
	return fmt.Sprintf("%s is %d facts of %s behind", name, want.Seq-have.Seq, origin)
}
