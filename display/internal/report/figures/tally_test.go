package figures

import (
	"fmt"
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"pgregory.net/rapid"

	"qianma/cluster/machine/machinetest"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/service/core"
	"qianma/display/rules"
)

func closes(l *ReportLine) bool {
	sum := l.Last
	for _, n := range l.Gained {
		sum += n
	}
	for _, n := range l.Freed {
		sum -= n
	}
	return sum == l.Now
}

// dated are facts with their times, and lists that were in force from one time to
// another.
type dated struct {
	facts []displaypb.Body
	at    []int64
	from  map[displaypb.ID]int64
	to    map[displaypb.ID]int64
}

type datedAsOf struct {
	*dated
	moment int64
}

func (d datedAsOf) InForce(list displaypb.ID, at int64) (string, bool) {
	from := d.from[list]
	return "n18", from != 0 && at <= from && from <= d.moment && (d.to[list] == 0 || d.to[list] > d.moment)
}

func (d *dated) add(f displaypb.Body, at int64) displaypb.ID {
	d.facts, d.at = append(d.facts, f), append(d.at, at)
	return displaypb.IDOf(displaypb.Append(nil, f))
}

const hourMS = int64(time.Hour / time.Millisecond)

// history draws what happened to a few people within five days.
func history(t *rapid.T, from int64) (d *dated, tests map[displaypb.Person][]colour.Test) {
	rng := rand.New(rand.NewPCG(rapid.Uint64().Draw(t, "seed"), 1))
	moment := func() int64 { return from + rng.Int64N(120)*hourMS }
	d = &dated{from: map[displaypb.ID]int64{}, to: map[displaypb.ID]int64{}}
	for i := range 3 {
		d.from[displaypb.ID{byte(i + 1)}] = moment()
		d.to[displaypb.ID{byte(i + 1)}] = []int64{0, moment()}[rng.IntN(2)]
	}
	tests = map[displaypb.Person][]colour.Test{}
	for i := range rng.IntN(12) + 1 {
		p := displaypb.Person{byte(i%4 + 1)}
		f := &displaypb.Restricted{Person: p, Level: displaypb.Level(2 + rng.IntN(4)), Cause: displaypb.Cause(1 + rng.IntN(5)), Source: "520103", Scope: "province", At: moment(),
			Reference: []string{"", "", "G1"}[rng.IntN(3)], Negatives: uint32(max(0, rng.IntN(4)-1)), Evidence: fmt.Sprint(i)}
		f.From = f.At + rng.Int64N(10)*hourMS
		f.Until = f.From + (1+rng.Int64N(90))*hourMS
		if rng.IntN(4) == 0 {
			list := displaypb.ID{byte(rng.IntN(3) + 1)}
			d.add(&displaypb.Proposed{Person: p, List: list, At: f.At, Restriction: displaypb.Append(nil, f)}, f.At)
			continue
		}
		id := d.add(f, f.At)
		if at := moment(); rng.IntN(2) == 0 && at >= f.At {
			named := []displaypb.ID{id}
			if f.Reference != "" && rng.IntN(2) == 0 {
				named = append(named, displaypb.ReferenceID(f.Source, f.Reference, f.Level))
			}
			d.add(&displaypb.Released{Person: p, Restrictions: named, At: at}, at)
		}
		for at := moment(); rng.IntN(3) > 0; at -= 9 * hourMS { // the newest first
			tests[p] = append(tests[p], colour.Test{Single: true, Pool: 1, Outcome: colour.Outcome(rng.IntN(3)), Sampled: at, Reported: at + rng.Int64N(20)*hourMS})
		}
	}
	return d, tests
}

// plainly counts by level who is restricted at a moment, from nothing but what was
// known then.
func (d *dated) plainly(at int64, tests map[displaypb.Person][]colour.Test) map[string]int {
	var facts [][]byte
	for i, f := range d.facts {
		if d.at[i] <= at {
			facts = append(facts, displaypb.Append(nil, f))
		}
	}
	out := map[string]int{}
	rules.EachPerson(machinetest.FoldAll(rules.New(nil), facts, nil), displaypb.Person{}, func(p displaypb.Person, fill func(*rules.State)) bool {
		s, worst := rules.State{Lists: datedAsOf{d, at}}, colour.Level(0)
		fill(&s)
		var known []colour.Test
		for _, x := range tests[p] {
			if x.Reported <= at {
				known = append(known, x)
			}
		}
		for _, r := range core.AppendRestrictions(nil, &s, "", "", math.MaxInt64) {
			if r.From <= at && at < r.Until && !r.Ends.Reached(known, at) {
				worst = max(worst, r.Level)
			}
		}
		if worst != 0 {
			out[worst.String()]++
		}
		return true
	})
	return out
}

// TestEditionsClose: in every line last + gained - freed = now; an edition begins with
// what the one before ended with; and both are what a reader would have counted then,
// whatever has been decided since.
func TestEditionsClose(t *testing.T) {
	from := time.Date(2022, 3, 1, 12, 0, 0, 0, time.UTC).UnixMilli()
	rapid.Check(t, func(t *rapid.T) {
		d, tests := history(t, from)
		all := make([][]byte, len(d.facts))
		for i, f := range d.facts {
			all[i] = displaypb.Append(nil, f)
		}
		mem := machinetest.FoldAll(rules.New(nil), all, nil)
		for at := from; at < from+150*hourMS; at += 24 * hourMS {
			sums := newTally(at-24*hourMS, at)
			x := newMeasurer(sums, func(at int64) rules.Lists { return datedAsOf{d, at} }, nil, "")
			rules.EachPerson(mem, displaypb.Person{}, func(p displaypb.Person, fill func(*rules.State)) bool {
				if m, known := x.measure(mem, p, fill); known {
					sums.addPerson(&m, tests[p])
				}
				return true
			})
			last, present := map[string]int{}, map[string]int{}
			for _, l := range sums.sorted() {
				if !closes(&l) {
					t.Fatalf("does not close: %+v", l)
				}
				if l.Last > 0 {
					last[l.Level] = l.Last
				}
				if l.Now > 0 {
					present[l.Level] = l.Now
				}
			}
			if fmt.Sprint(last) != fmt.Sprint(d.plainly(sums.last, tests)) || fmt.Sprint(present) != fmt.Sprint(d.plainly(at, tests)) {
				t.Fatalf("edition %d: last %v and now %v, and counted were %v and %v", (at-from)/hourMS, last, present, d.plainly(sums.last, tests), d.plainly(at, tests))
			}
		}
	})
}
