//go:build !race

package modeltest

import (
	"context"
	"errors"
	"flag"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"qianma/chaos/internal/history"
	"qianma/chaos/internal/oracle"
	"qianma/cluster/clock"
	"qianma/cluster/fact"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/internal/domain/identity"
	"qianma/middle-store/middlestorepb"
	"qianma/nucleic/nucleicpb"
)

var yearSeeds = flag.Uint64("year-seeds", 3, "how many seeds with sweeps to play")

// TestSweepsChangeNoColour plays histories of years against the model, in which nothing expires.
func TestSweepsChangeNoColour(t *testing.T) {
	inMemory(t, history.Play, func(t *testing.T, play func([]history.Step) *history.Failure) {
		playSeeds(t, *yearSeeds, history.DrawYears, play)
	})
}

// wallClock is a carrier's own.
type wallClock struct {
	clock.Clock
	ahead time.Duration // changes only while all jobs rest
}

func (w *wallClock) Now() time.Time { return w.Clock.Now().Add(w.ahead) }

// Marks implements retention.Group. A middle store here always holds what its carrier's nucleic does.
func (*group) Marks(int) map[fact.Origin]fact.Mark { return nil }

// cast does the work of the leader of display's first shard.
func (c *carrier) cast() error {
	ctx, name := context.Background(), history.Carriers[c.index]
	orders, err := c.orders(ctx)
	if err != nil {
		return err
	}
	ballot := retention.Ballot{Carrier: name, Carriers: slices.Sorted(slices.Values(history.Carriers[:])), Now: c.wall.Now().UnixMilli(), Orders: orders}
	return (&retention.Voter{Group: c.display, Carrier: name}).Cast(ctx, ballot)
}

// vote also does that of the other leaders.
func (c *carrier) vote() error {
	err := c.cast()
	decided := c.display.State(0)
	if len(retention.Votes(decided)) == 0 {
		return err
	}
	ask := func(_ context.Context, q retention.Query) (retention.Page, error) { return q.Answer(decided), nil }
	for _, g := range []*group{c.display, c.nucleic} {
		for shard := range shards {
			if g != c.display || shard > 0 {
				err = errors.Join(err, (&retention.Voter{Group: g, Shard: shard, Carrier: history.Carriers[c.index]}).Copy(context.Background(), ask))
			}
		}
	}
	return err
}

// vote lets both carriers vote, and the middle stores sweep as they do by themselves.
func (p *memory) vote() error {
	err := errors.Join(p.carriers[0].vote(), p.carriers[1].vote())
	p.replicate()
	synctest.Sleep(200 * time.Millisecond) // a purge pauses by the bubble's clock
	return err
}

// Age implements history.Forgetful.
func (p *memory) Age(d time.Duration) (err error) {
	for ; d > 0 && err == nil; d -= 24 * time.Hour {
		p.run(24 * time.Hour)
		err = errors.Join(p.carriers[0].cast(), p.carriers[1].cast())
	}
	return err
}

// Sweep implements history.Forgetful.
func (p *memory) Sweep(ahead time.Duration, carriers ...int) error {
	p.replicate()
	synctest.Wait()
	for _, i := range carriers {
		p.carriers[i].wall.ahead = ahead
	}
	err := p.vote()
	for _, i := range carriers {
		c := p.carriers[i]
		for shard := range shards {
			err = errors.Join(err, c.display.Sweep(shard), c.codes.Sweep(shard), c.phones.Sweep(shard), c.nucleic.Sweep(shard))
		}
		synctest.Wait()
		c.wall.ahead = 0
	}
	if connected, _ := p.replicate(); connected && err == nil && ahead == 0 && len(carriers) == 2 {
		return errors.Join(p.absentees[0].comeBack(p, 0), p.absentees[1].comeBack(p, longDowntime))
	}
	return err
}

// eachFact calls fn with what is left of the chains that a group writes.
func (g *group) eachFact(fn func([]byte)) {
	for shard := range shards {
		for _, b := range g.Blocks(shard) {
			check(b.Facts(func(_ uint64, f []byte) bool { fn(f); return true }))
		}
	}
}

// Held implements history.Forgetful.
func (p *memory) Held(pseudonym string) (all []history.Holding) {
	who, chains := must(identity.ParsePerson(pseudonym)), map[string][]time.Time{}
	add := func(class string, person []byte, at int64) {
		if slices.Equal(person, who[:]) {
			chains[class] = append(chains[class], time.UnixMilli(at))
		}
	}
	for i, c := range p.carriers {
		c.nucleic.eachFact(func(raw []byte) {
			var f nucleicpb.Fact
			if kind, _ := f.Decode(raw); kind == nucleicpb.KindRegistered || kind == nucleicpb.KindCorrected && f.Registered.Decode(f.Corrected.Rebind) == nil {
				add(oracle.Tests, f.Registered.Person, f.Registered.SampledAt)
			}
		})
		c.display.eachFact(func(raw []byte) {
			switch f, _ := displaypb.Decode(raw); f := f.(type) {
			case *displaypb.Declared:
				add(oracle.Declarations, f.Person[:], f.At)
			case *displaypb.Restricted:
				add(oracle.Measures, f.Person[:], f.At)
			}
		})
		rows := history.Holding{Class: oracle.Tests, Place: "the middle store of " + history.Carriers[i]}
		_, _, err := c.store.History(middlestorepb.PersonID(who), 0, 1<<20, func(p, _ *middlestorepb.Person) {
			for _, t := range p.Tubes {
				rows.Times = append(rows.Times, time.UnixMilli(t.SampledAt))
			}
		})
		check(err)
		all = append(all, rows)
	}
	for class := range oracle.Periods {
		all = append(all, history.Holding{Class: class, Place: "a chain", Times: chains[class]})
	}
	return all
}
