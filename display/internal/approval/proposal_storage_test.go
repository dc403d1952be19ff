package approval_test

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"os"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/machine/machinetest"
	"qianma/cluster/problem"
	"qianma/display/api"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/approvals"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/store/forget"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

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

// Goal: what waited in release 0.2 is shown as it was once the upgrade is finished,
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
	before, file := fresh.WithFile(sample(t, ""), Unfinished)
	Reconcile(before)
	if !exists(file) || len(fresh.Proposer.Blocks(approvals.Shard)) != 0 {
		t.Fatal("the file was migrated before the finish")
	}
	// A display that missed the two ends carries over all four. One that has them mends that.
	unaware := slices.DeleteFunc(slices.Collect(bytes.Lines(sample(t, ""))), func(l []byte) bool { return bytes.Contains(l, []byte(`"ended"`)) })
	stale, _ := fresh.WithFile(bytes.Join(unaware, nil), finished)
	after := before.Peer(func(c *api.Config) { c.Version = fresh.API.Version })
	Reconcile(stale, after)
	if exists(file) {
		t.Error("the file is kept")
	}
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

func finished(*api.Config) {}

func exists(file string) bool {
	_, err := os.Stat(file)
	return err == nil
}

// states counts the maker's proposals by state.
func states(g *Enforced) map[string]int {
	count := map[string]int{}
	for _, p := range g.Listed(Maker, "?mine=true") {
		count[p.State]++
	}
	return count
}

// Goal: a decided proposal does not wait again, although a display that missed the decision migrates later.
func TestEndedProposalsOfRelease02StayEnded(t *testing.T) {
	g := NewEnforced(t)
	cutShort := append(sample(t, ""), `{"id":"q_cut","by":"@zh`...)
	aware, _ := g.WithFile(cutShort, finished)
	unaware := slices.DeleteFunc(slices.Collect(bytes.Lines(sample(t, ""))), func(l []byte) bool { return bytes.Contains(l, []byte(`"ended"`)) })
	stale, _ := g.WithFile(bytes.Join(unaware, nil), finished)
	Reconcile(aware, stale)
	if got, want := states(g), map[string]int{"waiting": 2, "approved": 1, "withdrawn": 1}; !maps.Equal(got, want) {
		t.Errorf("the maker sees %v, want %v", got, want)
	}
}

// Goal: both carriers may migrate the same file before they hear of each other.
func TestBothCarriersMigrateTheSameProposals(t *testing.T) {
	g := NewEnforced(t)
	here, _ := g.WithFile(sample(t, ""), finished)
	there, _ := g.OtherCarrier().WithFile(sample(t, ""), finished)
	Reconcile(here, there)
	Exchange(here, there)
	if got, want := states(there), map[string]int{"waiting": 2, "approved": 1, "withdrawn": 1}; !maps.Equal(got, want) {
		t.Errorf("the maker sees %v, want %v", got, want)
	}
}

// The sample has an approval of which rows were refused, and a refusal.
func TestDecisionsOfRelease03AreCarriedOver(t *testing.T) {
	decisions, err := os.ReadFile("testdata/proposals-0.3")
	if err != nil {
		t.Fatal(err)
	}
	lines := slices.Collect(bytes.Lines(sample(t, "")))
	const approved, refused = "q_y5p3zljgrhoiw7gqelsidukj", "q_sj45rtekytvmm7bgfagrid2p"
	answer := displaypb.ProposalAnswer{Outcomes: []displaypb.RowOutcome{{Status: uint32(machine.Rejected), Code: rules.CodeText}}}
	decided := strings.NewReplacer(`"a"`, strconv.Quote(approved), `"b"`, strconv.Quote(refused),
		"2026-12-01T08", "2022-03-01T12", "AQI=", base64.StdEncoding.EncodeToString(answer.Append(nil))).Replace(string(decisions))
	g, _ := NewEnforced(t).WithFile(slices.Concat(lines[0], lines[1], []byte(decided)), finished)
	Reconcile(g)
	if p := g.Proposal(Maker, approved); p.State != "approved" || p.Rejected != 2 {
		t.Errorf("the approval: %+v", p)
	}
	if p := g.Proposal(Maker, refused); p.State != "refused" || p.Reason != "no evidence" {
		t.Errorf("the refusal: %+v", p)
	}
}

// Goal: the file is deleted only once its proposals are facts, whatever the clock says.
func TestAFailedMigrationIsRepeated(t *testing.T) {
	g := NewEnforced(t)
	var outage error = problem.New(problem.Unavailable, "there is no leader", "try again")
	old, file := g.WithFile(sample(t, ""), func(c *api.Config) {
		c.Proposer = &Hooked{Proposer: g.Proposer, Before: func() error { return outage }}
	})
	g.Clock.Advance(8 * 24 * time.Hour)
	if old.Pass("approvals") == nil || !exists(file) {
		t.Fatal("the failure is not reported, or the file is gone")
	}
	outage = nil
	Reconcile(old)
	if got, want := states(g), map[string]int{"expired": 2, "approved": 1, "withdrawn": 1}; !maps.Equal(got, want) || exists(file) {
		t.Errorf("the maker sees %v, want %v; the file exists: %t", got, want, exists(file))
	}
}

// Goal: a shard with the rules of release 0.2 stores no proposal, and the refusal says what to do.
func TestNothingIsProposedUntilTheFinish(t *testing.T) {
	g := NewEnforced(t)
	before := g.Peer(func(c *api.Config) {
		Unfinished(c)
		replica := machinetest.NewProposer(g.Proposer.Shards(), func(shard int) machine.Machine {
			m := forget.New(Static.Kinds, c.Cache).Keyed(c.Hasher)
			m.UseRules(c.Version(shard))
			return m
		})
		replica.Now = g.Proposer.Now
		c.Proposer = replica
	})
	before.Answers(Maker, "/v1/restrictions", ContactJSON(identity.Person{1, 1}, ""), "finish the upgrade")
	if blocks := before.Proposer.Blocks(approvals.Shard); len(blocks) != 0 {
		t.Errorf("the facts: %v", blocks)
	}
}
