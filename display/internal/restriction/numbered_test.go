package restriction_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"qianma/cluster/machine"
	"qianma/display/displaypb"
	. "qianma/display/internal/displaytest"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// referencesOf returns the stored references of a person's restrictions.
func referencesOf(g *Enforced, p identity.Person) (all []string) {
	var state rules.State
	state.Read(g.Proposer.State(machine.ShardOfKey(p[:], g.Proposer.Shards())), displaypb.Person(p))
	for _, h := range state.Held {
		all = append(all, h.Fact.Reference)
	}
	return all
}

func TestAnIDNumberInAReferenceIsNeitherStoredNorShown(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	for _, number := range []string{MotherID, FatherID} {
		g.Imposed(p, "520103", "close_contact", `,"reference":"MJ-`+number+`"`)
	}
	stored := referencesOf(g, p)
	if len(stored) != 2 || stored[0] == stored[1] || strings.Contains(stored[0]+stored[1], MotherID[6:14]) {
		t.Fatalf("stored: %q", stored)
	}
	list := g.WaitingList("MJ-"+MotherID, Somebody(2))
	for _, path := range []string{"/v1/restrictions?person=" + p.String(), "/v1/restricted?reference=MJ-" + MotherID, "/v1/lists/" + list} {
		if said := g.Told(Maker, path, `"reference":"MJ-`, ""); strings.Contains(said, MotherID) {
			t.Errorf("%s: %s", path, said)
		}
	}
}

func TestAStoredReferenceWithAnIDNumberIsHiddenAndStillMatches(t *testing.T) {
	g, p, typed := NewEnforced(t), Somebody(1), "MJ-"+MotherID
	at := Now.UnixMilli()
	old := &displaypb.Restricted{
		Person: displaypb.Person(p), Level: displaypb.Red, Cause: displaypb.CloseContact, Evidence: typed, Reference: typed, Source: "520103", Scope: "province",
		Operator: "n17", Approver: "n18", At: at, From: at, Until: at + 48*time.Hour.Milliseconds(),
	}
	if _, err := g.Proposer.Propose(t.Context(), machine.ShardOfKey(p[:], g.Proposer.Shards()), machine.Proposal{Commands: [][]byte{displaypb.Append(nil, old)}}); err != nil {
		t.Fatal(err)
	}
	var shown struct {
		Restrictions []struct{ Reference, Evidence string }
	}
	g.GetAs(Maker, "/v1/restrictions?person="+p.String(), &shown)
	if len(shown.Restrictions) != 1 || strings.Contains(fmt.Sprint(shown), MotherID) {
		t.Fatalf("shown: %v", shown)
	}
	for i, reference := range []string{typed, shown.Restrictions[0].Reference} {
		g.Told(Maker, "/v1/restricted?reference="+reference, p.String(), "")
		g.Later(time.Minute)
		g.Imposed(p, "520103", "close_contact", fmt.Sprintf(`,"reference":%q,"until":%q`, reference, Now.Add(time.Duration(72+i)*time.Hour).Format(time.RFC3339)))
	}
	if stored := referencesOf(g, p); strings.Count(fmt.Sprint(stored), typed) != len(stored) {
		t.Errorf("later editions have another reference: %q", stored)
	}
}
