package restriction_test

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/cluster/machine"
	"qianma/display/api"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/approvals"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/kinds"
)

// carried has a fact wait as release 0.2 proposed it, and carries it over.
func carried(g *Enforced, shard int, f displaypb.Body) (id string) {
	g.T.Helper()
	id = "q_" + strings.Repeat("a", 24)
	line, err := json.Marshal(map[string]any{
		"id": id, "by": "@zhang", "at": g.Clock.Now(), "scopes": []string{"520103"},
		"rows": []any{map[string]any{"shard": shard, "command": displaypb.Append(nil, f)}},
	})
	if err != nil {
		g.T.Fatal(err)
	}
	old, _ := g.WithFile(append(line, '\n'), func(*api.Config) {})
	Reconcile(old)
	return id
}

func TestACarriedReleaseEndsNoNewEvent(t *testing.T) {
	p := Somebody(1)
	for name, c := range map[string]struct {
		meanwhile    func(*Enforced)
		said, colour string
	}{
		"nothing":       {func(*Enforced) {}, NoRemark, "green"},
		"a longer term": {func(g *Enforced) { g.Imposes("second", `,"until":"2022-04-01T00:00:00Z"`, p) }, NoRemark, "green"},
		"a new contact": {func(g *Enforced) { g.Imposes("second", newContact, p) }, rest.CodeOutdated, "red"},
		"one waits":     {func(g *Enforced) { g.Sent("second", newContact, p) }, rest.CodeOutdated, "red"},
		"one is undone": {func(g *Enforced) { g.Undo(g.Imposes("second", newContact, p)) }, NoRemark, "green"},
		"other evidence": {func(g *Enforced) {
			g.MustDecide(First, g.Propose("/v1/restrictions", ContactJSON(p, `,"reference":"G1"`)), false)
		}, rest.CodeOutdated, "red"},
	} {
		t.Run(name, func(t *testing.T) {
			g := NewEnforced(t)
			g.Imposes("first", "", p)
			g.Later(time.Minute)
			held, _ := displaypb.ParseID(g.InForce(p)[0])
			named := []displaypb.ID{held, displaypb.ReferenceID("520103", "G1", displaypb.Red)}
			slices.SortFunc(named, func(a, b displaypb.ID) int { return bytes.Compare(a[:], b[:]) })
			id := carried(g, machine.ShardOfKey(p[:], g.Proposer.Shards()), &displaypb.Released{
				Person: displaypb.Person(p), Restrictions: named, Reason: "wrong seat", Evidence: "ticket",
				Operator: "@zhang", Approver: kinds.Awaited, Source: "520103", At: g.Clock.Now().UnixMilli(),
			})
			g.Later(48 * time.Hour)
			c.meanwhile(g)
			g.Later(time.Second)
			g.Approves(id, c.said)
			g.Colours(c.colour, p)
		})
	}
}

// Goal: whichever is approved first, a list's withdrawal or the edition that rests on the list,
// nobody is green on a list in force. Release 0.2 stored no restriction with a row that said nothing new.
func TestAnEditionOfRelease02AndTheWithdrawalOfItsGround(t *testing.T) {
	p := Somebody(1)
	bothWait := func(t *testing.T) (g *Enforced, withdrawal, edition string) {
		g = NewEnforced(t)
		old, _ := displaypb.ParseID(g.Imposes("first", "", p))
		withdrawal = carried(g, approvals.Shard, &displaypb.ListWithdrawn{List: old, Reason: "wrong train", Operator: "@zhang", Approver: kinds.Awaited, At: g.Clock.Now().UnixMilli()})
		edition = g.Sent("second", "", Somebody(2))
		list, _ := displaypb.ParseID(edition)
		unstated := displaypb.Append(nil, &displaypb.Proposed{Person: displaypb.Person(p), List: list, At: g.Clock.Now().UnixMilli()})
		if _, err := g.Proposer.Propose(t.Context(), machine.ShardOfKey(p[:], g.Proposer.Shards()), machine.Proposal{Commands: [][]byte{unstated}, Wait: time.Minute}); err != nil {
			t.Fatal(err)
		}
		return g, withdrawal, edition
	}
	t.Run("the edition first", func(t *testing.T) {
		g, withdrawal, edition := bothWait(t)
		g.ApproveList(First, edition, 1, OneTaken)
		g.Approves(withdrawal, rest.CodeSuperseded)
		g.Colours("red", p)
		g.MustDecide(Maker, withdrawal, true)
	})
	t.Run("the withdrawal first", func(t *testing.T) {
		g, withdrawal, edition := bothWait(t)
		g.Approves(withdrawal, NoRemark)
		g.ApproveList(First, edition, 1, rest.CodeOutdated)
		g.MustDecide(Maker, g.Waiting()[0], true)
		g.Imposes("third", "", p)
		g.Later(time.Second)
		g.Colours("red", p)
	})
}
