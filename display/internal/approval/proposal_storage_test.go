package approval_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/machine/machinetest"
	"qianma/display/api"
	"qianma/display/internal/approval/approvals"
	. "qianma/display/internal/displaytest"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// Goal: a program that assembles a display with the names of release 0.2 takes proposals.
func TestProposalsOverTheMachinesOfFactory(t *testing.T) {
	g, p := NewEnforced(t), identity.Person{1, 1}
	old := g.Peer(func(c *api.Config) {
		replica := machinetest.NewProposer(g.Proposer.Shards(), rules.Factory(c.Cache))
		replica.Now = g.Proposer.Now
		c.Proposer, c.Version = replica, nil
	})
	if old.MustDecide(First, old.Propose("/v1/restrictions", ContactJSON(p, "")), false); len(old.InForce(p)) != 1 {
		t.Error("it is not in force")
	}
}

// counting counts the keys that views hand out.
type counting struct {
	machine.Proposer
	keys *int
}

type countingView struct {
	machine.View
	keys *int
}

func (c counting) View(ctx context.Context, shard int, linearizable bool) (machine.View, error) {
	v, err := c.Proposer.View(ctx, shard, linearizable)
	return countingView{v, c.keys}, err
}

func (v countingView) Scan(start, end []byte, fn func(key, value []byte) bool) {
	v.View.Scan(start, end, func(key, value []byte) bool { *v.keys++; return fn(key, value) })
}

// Goal: proposals and lists that have ended cost nothing to whoever asks what waits.
func TestWhatHasEndedIsNotRead(t *testing.T) {
	g, keys := NewEnforced(t), 0
	reader := g.Peer(func(c *api.Config) { c.Proposer = counting{g.Proposer, &keys} })
	expired := g.Propose("/v1/restrictions", ContactJSON(identity.Person{2, 0}, ""))
	g.Clock.Advance(7 * 24 * time.Hour)
	if status, said := g.Decide(First, expired, false); status != http.StatusNotFound || !strings.Contains(said, "seven days") {
		t.Errorf("after seven days: %d %s", status, said)
	}
	for i := range 10 {
		g.MustDecide(First, g.Propose("/v1/restrictions", ContactJSON(identity.Person{1, byte(i)}, "")), i%2 == 0)
		g.WaitingList(fmt.Sprint(i), identity.Person{3, byte(i)})
		g.MustDecide(First, g.Waiting()[0], i%2 == 0)
	}
	for range 3 { // the lists are read until their last change is surely seen
		keys = 0
		g.Clock.Advance(time.Second)
		if waits := reader.Waiting(); len(waits) != 0 {
			t.Fatalf("%v wait", waits)
		}
	}
	if keys != 0 {
		t.Errorf("%d keys were read", keys)
	}
}

func TestFactsDoNotShowWhatIsOnlyProposed(t *testing.T) {
	g, p := NewEnforced(t), identity.Person{1, 2, 3, 4, 5, 6, 7, 8}
	g.Propose("/v1/restrictions", ContactJSON(p, ""))
	blocks := slices.Concat(g.Proposer.Blocks(0), g.Proposer.Blocks(1))
	if len(blocks) != 1 || bytes.Contains(blocks[0].Body, p[:8]) || bytes.Contains(blocks[0].Body, []byte("seat 12")) {
		t.Errorf("the facts: %v", blocks)
	}
}

// sample reads a file that release 0.2 wrote: restrictions of the persons {1, 1} to {4, 4}, of
// which the third was approved and the fourth withdrawn; or its answer to GET /v1/approvals.
func sample(t *testing.T, suffix string) []byte {
	t.Helper()
	raw, err := os.ReadFile("testdata/proposals-0.2" + suffix)
	if err != nil {
		t.Fatal(err)
	}
	return raw
}

// Goal: what waited in release 0.2 is shown as it was, before and after the upgrade is finished,
// and is approved at a display that never had the file.
func TestProposalsOfRelease02AreCarriedOver(t *testing.T) {
	fresh := NewEnforced(t)
	same := func(g *Enforced, when string) {
		t.Helper()
		type proposal struct { // all that release 0.2 shows of these
			Proposal, By, At, Until string
			Scopes                  []string
			Count                   int
			Facts                   []struct{ Kind, Person, Level, Reason, Evidence, From, Until string }
		}
		var got, want struct{ Proposals []proposal }
		g.GetAs(First, "/v1/approvals", &got)
		order := func(a, b proposal) int { return strings.Compare(a.Proposal, b.Proposal) } // they were made at one moment
		if json.Unmarshal(sample(t, ".json"), &want) != nil || len(want.Proposals) != 2 ||
			!reflect.DeepEqual(slices.SortedFunc(slices.Values(got.Proposals), order), slices.SortedFunc(slices.Values(want.Proposals), order)) {
			t.Fatalf("%s: %+v, want %+v", when, got.Proposals, want.Proposals)
		}
	}
	before, _ := fresh.WithFile(sample(t, ""), Unfinished)
	Reconcile(before)
	if same(before, "before the finish"); len(fresh.Proposer.Blocks(approvals.Shard)) != 0 {
		t.Fatal("a fact was made that release 0.2 does not know")
	}
	// A display that missed the two ends carries over all four. One that has them mends that.
	unaware := slices.DeleteFunc(slices.Collect(bytes.Lines(sample(t, ""))), func(l []byte) bool { return bytes.Contains(l, []byte(`"ended"`)) })
	stale, _ := fresh.WithFile(bytes.Join(unaware, nil), func(*api.Config) {})
	after, _ := fresh.WithFile(sample(t, ""), func(*api.Config) {})
	Reconcile(stale)
	same(after, "after the finish")
	Reconcile(after, stale)
	same(fresh, "without the file")
	for _, id := range fresh.Waiting() {
		fresh.MustDecide(First, id, false)
	}
	Reconcile(after, stale)
	for n, want := range map[byte]int{1: 1, 2: 1, 4: 0} {
		if held := fresh.InForce(identity.Person{n, n}); len(held) != want {
			t.Errorf("person %d is under %v", n, held)
		}
	}
	if waits := stale.Waiting(); len(waits) != 0 {
		t.Errorf("%v wait again", waits)
	}
}

// Goal: until the upgrade is finished a proposal is the very line that release 0.2 writes, so
// that release approves it, beside this one or after going back.
func TestProposalsStayInTheFormOfRelease02UntilTheFinish(t *testing.T) {
	g, file := NewEnforced(t).WithFile(nil, Unfinished)
	g.Propose("/v1/restrictions", strings.Replace(ContactJSON(identity.Person{1, 1}, `,"scope":"520103"`), "seat 12", "train G1, seat 1", 1))
	want, _, _ := bytes.Cut(sample(t, ""), []byte("\n"))
	if got, err := os.ReadFile(file); err != nil || !bytes.Equal(bytes.TrimSpace(got), want) {
		t.Errorf("the line is %s (%v), want %s", got, err, want)
	}
}
