package healthcode_test

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"qianma/cluster/machine"
	"qianma/display/api"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/service/core"
	"qianma/display/rules"
	"qianma/display/token"
	"qianma/internal/domain/identity"
)

func TestARowOfAListThatIsNotHeardOfIsUnknown(t *testing.T) {
	here, there := NewDisplay(t, 4), NewDisplay(t, 4)
	document := identity.Document{Kind: "resident", Number: "11010519491231002X"}
	known, _, _ := document.Normalize()
	p, joined := here.Outside(0), here.API.Hasher.Person(known)
	here.ApprovedList(p)
	there.Accept("/v1/joins", fmt.Sprintf(`{"person":%q,"other":{"person":%q},"evidence":"seen","operator":"n17","approver":"n18","source":"520103"}`, p, joined))
	there.Ingest(here, here.API.Internals().Core.ShardOf(p))
	there.Unknown(p)
	there.Unknown(joined)
	form := url.Values{"kind": {"resident"}, "number": {document.Number}}.Encode()
	if r := there.Send("POST", "/plain", "application/x-www-form-urlencoded", "", form, false); !strings.Contains(string(r.Raw), `class="word yellow`) {
		t.Errorf("%s", r.Raw)
	}
	there.MustPass("survey")
	var l token.GateList
	if there.Read(there.Get("/v1/gate-list?division=520103"), &l); l.Missing != 1 {
		t.Errorf("the gates' list does not count the person: %+v", l)
	}
	there.Colours("green", here.Outside(1))
	there.Ingest(here, rules.ListShard)
	there.Colours("red", p, joined)
}

// gated is a replica whose views of one shard first call a function, which may wait or fail.
// Single keys are read as ever.
type gated struct {
	machine.Proposer
	shard int
	gate  func() error
}

func (g gated) View(ctx context.Context, shard int, sure bool) (machine.View, error) {
	if shard == g.shard {
		if err := g.gate(); err != nil {
			return nil, err
		}
	}
	return g.Proposer.View(ctx, shard, sure)
}

func unreadable() error { return errors.New("input/output error") }

// A process that has just started has counted no list. Those who ask while the first one
// counts are not taken for people on a list that waits.
func TestAListThatIsBeingCountedIsUnknown(t *testing.T) {
	h := NewDisplay(t, 4)
	h.ApprovedList(Somebody(1), Somebody(2))
	counting, goOn := make(chan struct{}), make(chan struct{})
	var counted atomic.Bool
	h.API.Internals().Core.Proposer = gated{h.Proposer, 3, func() error {
		if !counted.Swap(true) { // later views look for applications
			close(counting)
			<-goOn
		}
		return nil
	}}
	first := make(chan api.Answer)
	go func() { first <- h.Show(Somebody(1), "") }()
	<-counting
	h.Unknown(Somebody(2))
	close(goOn)
	if a := <-first; a.Colour != "red" {
		t.Errorf("who counted is %s", a.Colour)
	}
	h.Colours("red", Somebody(2))
}

func TestReadinessCountsTheLists(t *testing.T) {
	for _, ready := range []bool{false, true} {
		h := NewDisplay(t, 4)
		h.ApprovedList(Somebody(1))
		if ready && h.API.Internals().Core.Ready() != nil {
			t.Fatal("not ready")
		}
		if h.API.Internals().Core.Proposer = (gated{h.Proposer, 3, unreadable}); ready { // no count can be made any more
			h.Colours("red", Somebody(1))
		} else {
			h.Unknown(Somebody(1))
		}
	}
}

func TestRulesThatCannotBeReadAreUnknown(t *testing.T) {
	h := NewDisplay(t, 1)
	h.Colours("green", Somebody(1))
	h.API.Internals().Core.Proposer = gated{h.Proposer, rules.RuleSetShard, unreadable}
	h.Unknown(Somebody(1))
	h.API.Internals().Core.Proposer = h.Proposer
	if a := h.Show(Somebody(1), ""); a.Colour != "green" {
		t.Errorf("%s because %s, although all can be read again", a.Colour, ReasonsOf(a))
	}
}

// Whichever shard a code reads, its own, that of the rules or that of a joined document: while
// it catches up the code waits, and then is not green.
func TestAShardThatCatchesUpIsUnknown(t *testing.T) {
	h := NewDisplay(t, 4)
	p, other := h.Outside(0), h.Outside(1)
	for n := 2; h.API.Internals().Core.ShardOf(other) == h.API.Internals().Core.ShardOf(p); n++ {
		other = h.Outside(n)
	}
	h.Accept("/v1/joins", fmt.Sprintf(`{"person":%q,"other":{"person":%q},"evidence":"seen","operator":"n17","approver":"n18","source":"520103"}`, p, other))
	var lagging atomic.Int64
	h.API.Internals().Core.CatchingUp = func(shard int) bool { return lagging.Load() == int64(shard) }
	for _, shard := range []int{h.API.Internals().Core.ShardOf(p), rules.RuleSetShard, h.API.Internals().Core.ShardOf(other)} {
		lagging.Store(-1)
		h.Colours("green", p)
		lagging.Store(int64(shard))
		waited := make(chan struct{})
		go func() { h.API.Internals().Core.Await(t.Context(), shard); close(waited) }()
		for h.Clock.Waiting() == 0 {
			time.Sleep(time.Millisecond)
		}
		h.Clock.Advance(core.BeginLimit)
		<-waited
		h.Unknown(p)
		if h.Pass("survey") == nil {
			t.Error("gates would be given a list of what is unknown")
		}
	}
}

func TestReadinessWaitsForAReplicaThatCatchesUp(t *testing.T) {
	h := NewDisplay(t, 1)
	h.API.Internals().Core.CatchingUp = func(int) bool { return true }
	if h.Clock.Advance(core.FillLimit - time.Second); h.API.Internals().Core.Ready() == nil {
		t.Error("ready, and every code would be yellow")
	}
	if h.Clock.Advance(time.Second); h.API.Internals().Core.Ready() != nil {
		t.Error("never ready")
	}
}

// A crowd that waits for a replica must leave it the processor: one of them looks, and all go on.
func TestOneOfThoseWhoWaitLooksAtTheReplica(t *testing.T) {
	h := NewDisplay(t, 1)
	h.Colours("green", Somebody(1))
	const crowd = 100
	var looks atomic.Int64
	var level atomic.Bool
	h.API.Internals().Core.CatchingUp = func(int) bool { looks.Add(1); return !level.Load() }
	var all sync.WaitGroup
	for range crowd {
		all.Go(func() { h.API.Internals().Core.Await(t.Context(), 0) })
	}
	for looks.Load() < crowd || h.Clock.Waiting() == 0 {
		time.Sleep(time.Millisecond)
	}
	left, leave := context.WithCancel(t.Context())
	leave()
	h.API.Internals().Core.Await(left, 0)
	if n := h.Clock.Waiting(); n != 1 {
		t.Errorf("%d wait to look again", n)
	}
	level.Store(true)
	h.Clock.Advance(core.BeginPace)
	all.Wait()
}
