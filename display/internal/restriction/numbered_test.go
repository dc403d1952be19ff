package restriction_test

import (
	"fmt"
	"net/url"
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

func TestAnIDNumberAsAnAppealsDeclarantIsMasked(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	g.Imposed(p, "520103", "close_contact", "")
	g.Told(Maker, "/v1/appeals", Taken, `{"person":%q,"text":"not me","declarant":%q}`, p, MotherID)
	if said := g.Told(Maker, "/v1/appeals?person="+p.String(), `"declarant":"`, ""); strings.Contains(said, MotherID) {
		t.Error(said)
	}
}

func TestARowsOwnPassportNumberIsHiddenInItsReference(t *testing.T) {
	const number, typed = "K48213907", "入境-K48213907"
	g, passport := NewEnforced(t), identity.Document{Kind: identity.Passport, Country: "GBR", Number: number}
	p := g.API.Hasher.Person(passport)
	byPseudonym := RestrictionJSON(p, `,"reference":"`+typed+`"`)
	g.Accept("/v1/restrictions", strings.Replace(byPseudonym, fmt.Sprintf(`"person":%q`, p), `"document":{"kind":"passport","country":"GBR","number":"`+number+`"}`, 1))
	g.Accept("/v1/restrictions", strings.Replace(byPseudonym, "close_contact", "confirmed", 1))
	stored := referencesOf(g, p)
	if len(stored) != 2 || stored[0] != stored[1] || strings.Contains(stored[0], number) {
		t.Fatalf("stored: %q", stored)
	}
	g.Told(Maker, "/v1/restricted?reference="+url.QueryEscape(typed), p.String(), "")
}

func TestLengthsCountCharacters(t *testing.T) {
	g := NewEnforced(t)
	row := func(evidence, reference int) string {
		more := `,"reference":"` + strings.Repeat("号", reference) + `"`
		return strings.Replace(RestrictionJSON(Somebody(1), more), "case 17", strings.Repeat("证", evidence), 1)
	}
	g.Accept("/v1/restrictions", row(rules.MaxSentence, rules.MaxText))
	for _, tooLong := range []string{row(rules.MaxSentence+1, 1), row(1, rules.MaxText+1)} {
		if r := g.Send("POST", "/v1/restrictions", "application/json", "", tooLong, true); r.Body.Code != rules.CodeText {
			t.Errorf("%d %s", r.Status, r.Raw)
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

func TestAnAppealTakesItsLongestTextsInChinese(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	g.Imposed(p, "520103", "close_contact", "")
	g.Told(Maker, "/v1/appeals", Taken, `{"person":%q,"text":%q,"declarant":%q}`, p, strings.Repeat("诉", rules.MaxSentence), strings.Repeat("代", rules.MaxText))
}

func TestAnIDNumberInAListsSenderIsMasked(t *testing.T) {
	g := NewEnforced(t)
	g.Told(Maker, "/v1/lists", Taken, `{"source":"520103","reference":"MJ-1","reason":"close_contact","sender":"from %s"}`, MotherID)
	g.Told(Maker, "/v1/lists", `"sender":"from `+identity.MaskNumber(MotherID)+`"`, "")
}
