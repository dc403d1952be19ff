package restriction_test

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"

	"qianma/cluster/fact"
	"qianma/cluster/machine"
	"qianma/display/api"
	"qianma/display/displaypb"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/store/stored"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// headCounter counts the rows of list heads that scans read.
type headCounter struct {
	machine.Proposer
	rows atomic.Int64
}

func (c *headCounter) View(ctx context.Context, shard int, linearizable bool) (machine.View, error) {
	v, err := c.Proposer.View(ctx, shard, linearizable)
	return headsView{v, &c.rows}, err
}

type headsView struct {
	machine.View
	rows *atomic.Int64
}

func (v headsView) Scan(start, end []byte, fn func(key, value []byte) bool) {
	v.View.Scan(start, end, func(key, value []byte) bool {
		if key[0] == stored.SpaceList {
			v.rows.Add(1)
		}
		return fn(key, value)
	})
}

// holdsOldList gives the replica a list of last year.
func holdsOldList(g *Enforced, reference string, parent displaypb.ID) displaypb.ID {
	g.T.Helper()
	opened := displaypb.Append(nil, &displaypb.ListOpened{Source: "520103", Reference: reference, Operator: "li", At: Now.AddDate(-1, 0, 0).UnixMilli(), Parent: parent})
	if err := g.Proposer.Ingest(rules.ListShard, []fact.Block{{First: 1, Count: 1, Body: fact.AppendFact(nil, opened)}}); err != nil {
		g.T.Fatal(err)
	}
	return displaypb.IDOf(opened)
}

func TestWorkOnAListReadsNoUnrelatedHeads(t *testing.T) {
	read := func(old int) int64 {
		g := NewEnforced(t)
		for i := range old {
			holdsOldList(g, "handed", holdsOldList(g, fmt.Sprint("old-", i), displaypb.ID{}))
		}
		p, _ := g.Resident()
		g.Erases(p) // so that leads are checked
		g.Waiting() // builds the index
		counter := &headCounter{Proposer: g.Proposer}
		g = g.Peer(func(c *api.Config) { c.Proposer = counter })
		list := g.Imposes("monday", "", Somebody(9))
		g.FindLeads(list, map[string]identity.Person{"张*": Somebody(1)}, "张三")
		g.ApproveAsShown(g.Sent("tuesday", "", Somebody(8)))
		g.Hears(Maker, "/v1/lists/"+list, "", "in_force")
		g.Waiting()
		g.Hears(Maker, "/v1/lists?limit=1", "", "next")
		g.MustPass("lists")
		_ = g.Peer(func(c *api.Config) { c.Cache = api.NewCache(0, 0) }).API.Internals().Core.Ready() // a start
		return counter.rows.Load()
	}
	if young, old := read(0), read(200); young == 0 || old != young {
		t.Errorf("%d rows are read in a new province, and %d beside 400 old lists", young, old)
	}
}

func TestTheListsOfASnapshotAreFound(t *testing.T) {
	g := NewEnforced(t).Peer(func(c *api.Config) { c.Cache = api.NewCache(0, 0) }) // it hears of no fold
	atStart := holdsOldList(g, "one", displaypb.ID{})
	g.Hears(Maker, "/v1/lists", "", atStart.String())
	later := holdsOldList(g, "two", displaypb.ID{})
	g.API.Cache.Replaced()
	g.Hears(Maker, "/v1/lists", "", atStart.String(), later.String())
}
