package core

import (
	"context"
	"errors"
	"testing"
	"time"

	"qianma/cluster/clock"
	"qianma/cluster/clock/clocktest"
	"qianma/cluster/fact"
	"qianma/cluster/machine"
	"qianma/cluster/machine/machinetest"
	"qianma/display/displaypb"
	"qianma/display/internal/store/rowset"
	"qianma/display/rules"
)

// TestRowsAreCountedAgainWhenFactsCome: a count that took long on a busy machine keeps no
// list back, and a line that is cut costs no count after count.
func TestRowsAreCountedAgainWhenFactsCome(t *testing.T) {
	l := &recount{}
	if !l.due(1, 5) {
		t.Fatal("never counted, and not due")
	}
	l.schedule(1000, 5, 400*time.Millisecond)
	if l.due(1700, 9) || !l.due(1800, 5) {
		t.Fatal("the fact that came last may not have shown yet")
	}
	l.schedule(1800, 5, 400*time.Millisecond)
	if l.due(5000, 5) || !l.due(2600, 6) || !l.due(11800, 5) {
		t.Fatal("counted for nothing, or not for what came")
	}
}

// closed is a replica that cannot be read.
type closed struct{ machine.Proposer }

func (closed) View(context.Context, int, bool) (machine.View, error) {
	return nil, errors.New("closed")
}

func TestAListThatCannotBeReadIsUnknown(t *testing.T) {
	var r ListReader
	r.Reset(&Lists{config: &Config{Proposer: closed{}, Changes: new(Changes), Clock: clock.Real}}, false)
	list := displaypb.ID{1}
	if _, ok := r.InForce(list, 0); ok {
		t.Error("it is taken to be in force")
	}
	s := rules.State{Waiting: []rules.Held{{List: list, Fact: displaypb.Restricted{From: 10, Until: 20}}}}
	if !r.MayRestrict(&s, 15) || r.MayRestrict(&s, 20) {
		t.Error("its row has to withhold green while it would hold, and no longer")
	}
}

func TestListsThatNobodyAsksAboutAreEvicted(t *testing.T) {
	at, replica := clocktest.NewManual(time.Unix(1e9, 0)), machinetest.NewProposer(1, func(int) machine.Machine { return rules.New(nil) })
	l := &Lists{config: &Config{Proposer: replica, Changes: new(Changes), Clock: at}}
	for day := range byte(30) {
		id := displaypb.ID{1, day}
		body := fact.AppendFact(nil, displaypb.Append(nil, &displaypb.ListApproved{List: id, At: 1}))
		if err := replica.Ingest(0, []fact.Block{{First: 1, Count: 1, Body: body}}); err != nil {
			t.Fatal(err)
		}
		l.Find(id, true)
		at.Advance(24 * time.Hour)
	}
	held := 0
	for range l.decided.Range {
		held++
	}
	if _, ok := l.InForce(displaypb.ID{1}, 0); !ok || held != 8 {
		t.Errorf("%d lists are remembered; the first is in force: %t", held, ok)
	}
}

// viewCounter counts the reads of a replica.
type viewCounter struct {
	machine.Proposer
	views int
}

func (c *viewCounter) View(ctx context.Context, shard int, newest bool) (machine.View, error) {
	c.views++
	return c.Proposer.View(ctx, shard, newest)
}

func TestABatchReadsAWaitingListOnce(t *testing.T) {
	replica := machinetest.NewProposer(1, func(int) machine.Machine { return rules.New(nil) })
	fold := func(f displaypb.Body) displaypb.ID {
		raw := displaypb.Append(nil, f)
		if err := replica.Ingest(0, []fact.Block{{First: 1, Count: 1, Body: fact.AppendFact(nil, raw)}}); err != nil {
			t.Fatal(err)
		}
		return displaypb.FactID(raw)
	}
	counter := &viewCounter{Proposer: replica}
	lists := &Lists{config: &Config{Proposer: counter, Changes: new(Changes), Clock: clock.Real}}
	row := rowset.Row{List: fold(&displaypb.ListOpened{Reference: "G1", At: 1})}
	batch := lists.Batch()
	for range 100 {
		if _, ok := batch.RowInForce(row); ok || batch.Undone(row.List) || batch.Opening(row.List).Reference != "G1" {
			t.Fatal("the list is not reported as waiting")
		}
	}
	if counter.views != 1 {
		t.Errorf("the list was read %d times", counter.views)
	}
	fold(&displaypb.ListApproved{List: row.List, At: 2})
	if _, ok := lists.Batch().RowInForce(row); !ok {
		t.Error("the next batch misses the approval")
	}
}
