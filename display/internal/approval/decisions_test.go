package approval_test

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/display/api"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/preview"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/report/figures"
	"qianma/internal/domain/identity"
	"qianma/internal/jsondiff"
	pb "qianma/middle-store/middlestorepb"
)

func TestWhatAnOfficeMadeIsItsOwn(t *testing.T) {
	g, p := NewEnforced(t), identity.Person{1}
	id := g.Propose("/v1/restrictions", fmt.Sprintf(`{"person":%q,"reason":"confirmed","evidence":"case 7","reference":"C7"}`, p))
	if seen, all := g.Listed(NeighbourApprover, ""), g.Listed(CityApprover, "?for_me=true"); len(seen) != 0 || len(all) != 1 {
		t.Errorf("the next county sees %d proposals, the city %d", len(seen), len(all))
	}
	if status, said, _ := g.As(NeighbourApprover, "GET", "/v1/approvals/"+id, ""); status != http.StatusForbidden {
		t.Errorf("the next county opens it: %s", said)
	}
	g.MustDecide(First, id, false)
	if got := g.Show(p, "&place=520302").Colour; got != "red" {
		t.Errorf("in another city the case is %s", got)
	}
	lift := fmt.Sprintf(`{"person":%q,"restrictions":[%q],"reason":"wrong seat","evidence":"ticket"}`, p, g.InForce(p)[0])
	g.Answers(Neighbour, "/v1/restrictions", ContactJSON(p, `,"reference":"C7"`), ScopeRefusal)
	g.Answers(Neighbour, "/v1/releases", lift, ScopeRefusal)
	g.Answers(Neighbour, "/v1/releases/batch", `{"rows":[`+lift+`]}`, ScopeRefusal)
	g.Answers(Neighbour, "/v1/releases/matching", `{"match":{"reason":"confirmed"}}`, `"people":0`)
	g.Answers(Neighbour, "/v1/releases", strings.Replace(lift, g.InForce(p)[0], "f_"+strings.Repeat("a", 26), 1), "restriction_unknown")
	g.Answers(Caller("zhao", "520103", access.Operator), "/v1/rule-sets", RuleSetJSON(t), ScopeRefusal)

	// The city cannot lend the release to another county's approver.
	id = g.ProposeAs(City, "/v1/releases", strings.Replace(lift, "{", `{"source":"520102",`, 1))
	g.Answers(NeighbourApprover, "/v1/approvals", fmt.Sprintf(`{"proposal":%q}`, id), ScopeRefusal)
	if g.MustDecide(CityApprover, id, false); len(g.InForce(p)) != 0 {
		t.Error("the city does not release what its county imposed")
	}
}

func TestDischargesAndJoinsAreThePersonsCountys(t *testing.T) {
	g := NewEnforced(t)
	positive := pb.Tube{Tube: "TUBE1", Pool: 1, Outcome: pb.OutcomePositive, SampledAt: Now.Add(-time.Hour).UnixMilli(), ReportedAt: Now.UnixMilli()}
	g.Stores.Know(g.PersonOf(NumberNextTo), pb.Person{Tubes: []pb.Tube{positive}}) // swabbed in 520103
	discharge := `{"document":` + Resident(NumberNextTo) + `,"tube":"TUBE1","evidence":"form 9"}`
	join := `{"document":` + Resident(NumberHere) + `,"other":{"document":` + Resident(NumberNextTo) + `},"evidence":"one person"}`
	g.Answers(Neighbour, "/v1/discharges", discharge, ScopeRefusal)
	g.Answers(Maker, "/v1/discharges", fmt.Sprintf(`{"person":%q,"tube":"TUBE9","evidence":"form 9"}`, identity.Person{7}), ScopeRefusal)
	if row := g.Proposal(First, g.Propose("/v1/discharges", discharge)).Facts[0]; row.From != "red" || row.To != "green" || row.Number != "520***********0010" {
		t.Errorf("the discharge is shown as %+v", row)
	}
	// Where a person lives counts before the number, and beside the swab.
	g.Answers(Neighbour, "/v1/citizens", ApplicationJSON(NumberHere, "520102001"), Taken)
	g.Answers(Maker, "/v1/joins", join, ScopeRefusal)
	g.Answers(Neighbour, "/v1/joins", join, ScopeRefusal)
	g.Answers(PhoneOf(g.PersonOf(NumberNextTo)), "/v1/citizens", ApplicationJSON(NumberNextTo, "520102001"), Taken)
	g.Answers(Neighbour, "/v1/discharges", discharge, AwaitsSomeone)
	g.MustDecide(NeighbourApprover, g.ProposeAs(Neighbour, "/v1/joins", join), false)
	g.Answers(Maker, "/v1/partings", join, ScopeRefusal)
	g.Answers(Neighbour, "/v1/partings", join, AwaitsSomeone)
}

func TestATownshipIsOneOfficeInBothSpellings(t *testing.T) {
	g, p, township := NewEnforced(t), identity.Person{1}, Caller("he", "520103001000", access.Officer)
	row := fmt.Sprintf(`{"person":%q,"reason":"close_contact","evidence":"seat 12","reference":"G1"}`, p)
	long := strings.Replace(row, "{", `{"source":"520103001000",`, 1)
	g.MustDecide(First, g.ProposeAs(township, "/v1/restrictions", long), false)
	g.MustDecide(First, g.Propose("/v1/releases", LiftJSON(p, g.InForce(p)[0])), false)
	g.Answers(township, "/v1/restrictions", row, "reference_closed")
}

func TestCorrectingADeclarationTakesTwoOfThePersonsCounty(t *testing.T) {
	g := NewEnforced(t)
	p := g.PersonOf(NumberHere)
	declared := &displaypb.Declared{Person: displaypb.Person(p), At: Now.UnixMilli(), Symptoms: displaypb.Fever}
	fact := displaypb.Append(nil, declared)
	if _, err := g.Proposer.Propose(t.Context(), g.API.Internals().Core.ShardOf(p), machine.Proposal{Commands: [][]byte{fact}}); err != nil {
		t.Fatal(err)
	}
	correction := fmt.Sprintf(`{"document":%s,"fact":%q,"reason":"typed for another"}`, Resident(NumberHere), displaypb.IDOf(fact))
	g.Answers(Neighbour, "/v1/corrections", correction, ScopeRefusal)
	id := g.Propose("/v1/corrections", correction)
	if lifts := g.Proposal(First, id).Facts[0].Lifts; len(lifts) != 1 || lifts[0].Reason != "declared_symptoms" {
		t.Errorf("the approver is shown that it ends %v", lifts)
	}
	before := g.Show(p, "").Level
	if g.MustDecide(First, id, false); before != "yellow" || g.Show(p, "").Level != "green" {
		t.Errorf("%s while it waits, then %s", before, g.Show(p, "").Level)
	}
}

func TestARuleServiceSoftensNothing(t *testing.T) {
	g, p, waits := NewEnforced(t), identity.Person{1}, identity.Person{2}
	byRule := func(p identity.Person) string {
		return fmt.Sprintf(`{"person":%q,"reason":"missed_test","evidence":"no swab","source":"520103","reference":"C7","rule":"guizhou","operator":"job"}`, p)
	}
	g.Restrict(p, `,"reference":"C7"`)
	id := g.Propose("/v1/restrictions", ContactJSON(waits, `,"reference":"C7"`))
	g.Clock.Advance(time.Second)
	g.Answers(RuleService, "/v1/restrictions", byRule(p), "approver_missing")
	g.Answers(RuleService, "/v1/restrictions", byRule(waits), `"accepted":1`) // newer than what is approved next
	g.MustDecide(First, id, false)
	if a, b := g.Show(p, "").Colour, g.Show(waits, "").Colour; a != "red" || b != "red" {
		t.Errorf("they are %s and %s", a, b)
	}
}

// Goal: a daily repeat undoes nothing that two people decided, whoever had said the row first.
func TestARuleServicesRepeatOutweighsNobody(t *testing.T) {
	g, byRule, byPeople := NewEnforced(t), identity.Person{1}, identity.Person{2}
	const rule, reference = `,"rule":"guizhou","operator":"job"`, `,"reference":"C7"`
	g.Answers(RuleService, "/v1/restrictions", ContactJSON(byRule, reference+rule), `"accepted":1`)
	g.MustDecide(First, g.Propose("/v1/restrictions", ContactJSON(byPeople, reference)), false)
	for _, p := range []identity.Person{byRule, byPeople} {
		g.Clock.Advance(time.Second)
		g.MustDecide(First, g.Propose("/v1/restrictions", ContactJSON(p, reference+`,"level":"orange"`)), false)
		g.Clock.Advance(time.Second)
		g.Answers(RuleService, "/v1/restrictions", ContactJSON(p, reference+rule), `"duplicate":1`)
		g.Colours("orange", p)
	}
	g.Answers(RuleService, "/v1/restrictions", strings.Replace(ContactJSON(byRule, reference+rule), "seat 12", "seat 13", 1), `"accepted":1`)
	g.MustDecide(First, g.Propose("/v1/restrictions", ContactJSON(byPeople, reference)), false)
	g.Colours("red", byRule, byPeople)
}

func TestARuleServicesRepeatUnderNewRulesRestartsNoClock(t *testing.T) {
	const day = 24 * time.Hour
	for name, c := range map[string]struct {
		change []string
		answer string
		ends   time.Duration // after the first row
	}{
		"shortened": {[]string{`"hours": 504`, `"hours": 192`, `"unproven":`, `"shorten":{"close_contact":192},"unproven":`}, `"duplicate":1`, 0},
		"shorter":   {[]string{`"hours": 504`, `"hours": 336`}, `"duplicate":1`, 21 * day},
		"longer":    {[]string{`"hours": 504`, `"hours": 672`}, Taken, 28 * day},
	} {
		t.Run(name, func(t *testing.T) {
			g, p := NewEnforced(t), Somebody(1)
			row := ContactJSON(p, `,"reference":"R1","operator":"rules-1","rule":"guizhou","rule_version":%d`)
			g.Told(RuleService, "/v1/restrictions", Taken, row, 0)
			g.Later(10 * day)
			g.Accept("/v1/rule-sets", RulesJSON(t, 1, g.Clock.Now(), c.change...))
			g.Later(time.Hour)
			g.Told(RuleService, "/v1/restrictions", c.answer, row, 1)
			g.Later(time.Hour)
			g.Told(RuleService, "/v1/restrictions", `"duplicate":1`, row, 1)
			if c.ends != 0 {
				g.Later(Now.Add(c.ends - time.Minute).Sub(g.Clock.Now()))
				g.Colours("red", p)
				g.Later(2 * time.Minute)
			}
			g.Colours("green", p)
		})
	}
}

func TestRulesThatWouldNeverBeInForceAreRefused(t *testing.T) {
	g := NewEnforced(t)
	one, other := Caller("op-1", "520000", access.Operator), Caller("op-2", "520000", access.Operator)
	draft := func(version int, from time.Time) string {
		return strings.Replace(RulesJSON(t, version, from), `"operator":"n17","approver":"n18",`, "", 1)
	}
	g.Accept("/v1/rule-sets", RulesJSON(t, 1, Now.Add(time.Hour)))
	id := g.ProposeAs(one, "/v1/rule-sets", draft(2, Now))
	g.Later(2 * time.Hour)
	g.Told(other, "/v1/approvals", "proposal_outdated", `{"proposal":%q}`, id)
	g.Answers(one, "/v1/rule-sets", draft(3, Now), "would never be in force")
	g.MustDecide(other, g.ProposeAs(one, "/v1/rule-sets", draft(3, Now.Add(time.Hour))), false)
	g.Later(time.Second)
	if in := g.Show(Somebody(1), "").RuleSet; in != "guizhou@3" {
		t.Errorf("%s is in force", in)
	}
}

func TestARowOfAListDoesNotOutlastIt(t *testing.T) {
	g, p := NewEnforced(t), identity.Person{1}
	list := g.WaitingList("G1", p)
	g.MustDecide(First, g.Waiting()[0], false)
	var held struct {
		Restrictions []struct{ Evidence, Scope string }
	}
	g.GetAs(First, "/v1/restrictions?person="+p.String(), &held)
	g.Answers(Maker, "/v1/restrictions", strings.Replace(ContactJSON(p, `,"reference":"G1","scope":"`+held.Restrictions[0].Scope+`"`), "seat 12", held.Restrictions[0].Evidence, 1), `"duplicate":1`)
	id := g.Propose("/v1/lists/"+list+"/withdrawal", `{"reason":"wrong train"}`)
	if rows := g.Proposal(First, id).Facts; len(rows) != 2 || rows[1].From != "red" || rows[1].To != "green" {
		t.Errorf("the withdrawal is shown as %+v", rows)
	}
	if g.MustDecide(First, id, false); len(g.InForce(p)) != 0 {
		t.Error("the person is still restricted")
	}
}

func TestRestrictionsOfAJoinedDocumentAreFound(t *testing.T) {
	g, old, renewed := NewEnforced(t), identity.Person{1}, identity.Person{2}
	g.Restrict(old, "")
	id := g.Propose("/v1/joins", fmt.Sprintf(`{"person":%q,"other":{"person":%q},"evidence":"renewed"}`, old, renewed))
	if row := g.Proposal(First, id).Facts[0]; row.OtherTo != "red" || row.OtherLevel != "red" {
		t.Errorf("the join is shown as %+v", row)
	}
	g.MustDecide(First, id, false)
	if g.MustDecide(First, g.Propose("/v1/releases", LiftJSON(renewed, g.InForce(renewed)[0])), false); len(g.InForce(old)) != 0 {
		t.Error("the release under the new document does not reach the old one")
	}
}

func TestAProposalIsShownWhole(t *testing.T) {
	g := NewEnforced(t)
	g.Answers(Maker, "/v1/citizens", `{"document":`+Resident(NumberHere)+`,"name":"张三丰","division":"520103"}`, `"accepted":1`)
	var rows []string
	for i := range 210 {
		rows = append(rows, fmt.Sprintf(`{"person":%q,"reason":"spacetime","evidence":"market"}`, identity.Person{1, byte(i)}))
	}
	rows = append(rows, `{"document":`+Resident(NumberHere)+`,"reason":"spacetime","evidence":"market","level":"purple","until":"2022-06-01T00:00:00Z"}`)
	p := g.Proposal(First, g.Propose("/v1/restrictions/batch", `{"rows":[`+strings.Join(rows, ",")+`]}`))
	if len(p.Facts) != 211 || !p.MayApprove || p.Totals[0] != (preview.Total{Kind: "restriction", Level: "purple", Reason: "spacetime", Count: 1, Marked: 1}) {
		t.Fatalf("%d rows, totals %+v", len(p.Facts), p.Totals)
	}
	if last := p.Facts[210]; last.Name != "张**" || last.Number != "520***********0012" || last.From != "green" || last.To != "red" || !slices.Equal(last.Marks, []string{"graver", "longer"}) {
		t.Errorf("the last row: %+v", last)
	}

	contact := identity.Person{2}
	g.Restrict(contact, `,"reference":"G1"`)
	g.Clock.Advance(time.Second)
	if row := g.Proposal(First, g.Propose("/v1/restrictions", ContactJSON(contact, `,"reference":"G1","level":"orange"`))).Facts[0]; row.From != "red" || row.To != "orange" || len(row.Lifts) != 1 {
		t.Errorf("a milder row: %+v", row)
	}

	g.WaitingList("G2", identity.Person{3})
	list := g.Listed(Maker, "?mine=true")
	i := slices.IndexFunc(list, func(p ShownProposal) bool { return p.Facts[0].Kind == "list" })
	if p := g.Proposal(First, list[i].Proposal); len(p.Facts) != 2 || p.Facts[1].To != "red" || p.Totals[0].Count != 1 {
		t.Errorf("a list: %+v", p)
	}

	operator := Caller("zhao", "", access.Operator)
	id := g.ProposeAs(operator, "/v1/rule-sets", strings.Replace(RuleSetJSON(t, `"hours": 120`, `"hours": 121`), `"operator":"n17",`, "", 1))
	if changes := g.Proposal(operator, id).Facts[0].Changes; !slices.Contains(changes, jsondiff.Change{Path: "restrictions.missed_test.hours", From: "120", To: "121"}) || len(changes) > 4 {
		t.Errorf("a rule set: %+v", changes)
	}
	if seen := g.Listed(Caller("qian", "", access.Operator), ""); len(seen) != 1 {
		t.Errorf("an operator sees %d proposals", len(seen))
	}
}

func TestARefusalReachesTheMaker(t *testing.T) {
	for name, propose := range map[string]func(*Enforced) string{
		"a restriction": func(g *Enforced) string { return g.Propose("/v1/restrictions", ContactJSON(identity.Person{1}, "")) },
		"a list":        func(g *Enforced) string { g.WaitingList("G1", identity.Person{1}); return g.Waiting()[0] },
	} {
		g := NewEnforced(t)
		refusal := fmt.Sprintf(`{"proposal":%q,"refuse":true,"reason":"wrong train"}`, propose(g))
		g.Answers(First, "/v1/approvals", strings.Replace(refusal, "wrong train", " ", 1), "text_length")
		g.Answers(NeighbourApprover, "/v1/approvals", refusal, ScopeRefusal)
		for range 2 {
			if status, said, _ := g.As(First, "POST", "/v1/approvals", refusal, "one-key"); status != http.StatusOK {
				t.Errorf("%s: %s", name, said)
			}
		}
		if mine := g.Listed(Maker, "?mine=true"); len(mine) != 1 || mine[0].State != "refused" || mine[0].RefusedBy != "@li" || mine[0].Reason != "wrong train" || len(g.Waiting()) != 0 {
			t.Errorf("%s: the maker sees %+v", name, mine)
		}
	}
}

func TestWhoSentARowDoesNotApproveTheList(t *testing.T) {
	g, chief := NewEnforced(t), Caller("chief", "520103", access.Officer, access.Approver)
	list := g.WaitingList("G1", identity.Person{1})
	g.Answers(chief, "/v1/lists/rows/batch", fmt.Sprintf(`{"rows":[{"list":%q,"person":%q}]}`, list, identity.Person{2}), `"accepted":1`)
	g.Answers(chief, "/v1/lists/"+list+"/approval", `{"rows":2}`, "own_proposal")
	g.Answers(chief, "/v1/approvals", fmt.Sprintf(`{"proposal":%q}`, g.Waiting()[0]), "own_proposal")
	if theirs, others := g.Listed(chief, "?for_me=true"), g.Listed(First, "?for_me=true"); len(theirs) != 0 || len(others) != 1 {
		t.Errorf("%d wait for who sent a row, %d for another", len(theirs), len(others))
	}
}

func TestAnApprovalUnderItsKeyAnswersAsTheFirstDid(t *testing.T) {
	g, closed := NewEnforced(t), identity.Person{1}
	g.Restrict(closed, `,"reference":"G1"`)
	rows := []string{ContactJSON(closed, `,"reference":"G1","until":"2022-05-01T00:00:00Z"`)}
	for i := range 6 { // in both shards
		rows = append(rows, ContactJSON(identity.Person{2, byte(i)}, ""))
	}
	id := g.Propose("/v1/restrictions/batch", `{"rows":[`+strings.Join(rows, ",")+`]}`)
	g.MustDecide(First, g.Propose("/v1/releases/batch", ReleasesJSON(closed)), false)
	approve := func(key string) string {
		_, said, _ := g.As(First, "POST", "/v1/approvals", fmt.Sprintf(`{"proposal":%q}`, id), key)
		return strings.ReplaceAll(said, `"replayed":true`, `"replayed":false`)
	}
	if said, again := approve("one"), approve("one"); again != said || !strings.Contains(said, `"accepted":6`) {
		t.Errorf("first %s, then %s", said, again)
	}
	if said := approve("another"); !strings.Contains(said, "not_found") {
		t.Errorf("under another key: %s", said)
	}
	if p := g.Proposal(Maker, id); p.State != "approved" || p.Facts[0].Rejected != "reference_closed" {
		t.Errorf("the maker sees %+v", p)
	}
}

func TestAnAnswerAndItsReleaseAreAllOrNothing(t *testing.T) {
	g, p := NewEnforced(t), identity.Person{1}
	g.Restrict(p, "")
	_, _, head := g.As(Maker, "POST", "/v1/appeals", fmt.Sprintf(`{"person":%q,"text":"another seat"}`, p))
	_, appeal, _ := strings.Cut(head.Get("Location"), "#")
	path, answer := "/v1/appeals/"+appeal+"/answer", `{"person":%q,"outcome":%q,"reason":"ticket","source":"520103"}`
	id := g.Propose(path, fmt.Sprintf(answer, p, "accepted"))
	g.Answers(Maker, path, fmt.Sprintf(answer, p, "refused"), `"accepted":1`)
	if _, said := g.Decide(First, id, false); !strings.Contains(said, `"accepted":0`) || !strings.Contains(said, "other_row_refused") || len(g.InForce(p)) != 1 {
		t.Errorf("%s; in force: %v", said, g.InForce(p))
	}
}

func TestDecisionsAreFoundByThePersonConcerned(t *testing.T) {
	g, p := NewEnforced(t), identity.Person{1}
	got := ""
	g.Guard.Listen(func(n access.Note) {
		if n.Person == p.String() {
			got += n.Caller.Principal + " " + n.Why + "\n"
		}
	})
	id := g.Propose("/v1/restrictions", ContactJSON(p, ""))
	g.Proposal(First, id)
	g.Answers(First, "/v1/approvals", fmt.Sprintf(`{"proposal":%q,"refuse":true,"reason":"no"}`, id), `"rejected":0`)
	g.WaitingList("G1", p)
	g.MustDecide(Second, g.Waiting()[0], false)
	g.Answers(RuleService, "/v1/restrictions", ContactJSON(p, `,"rule":"guizhou","operator":"job"`), `"accepted":1`)
	g.Says(Neighbour, "/v1/lists/rows/check", fmt.Sprintf(`{"rows":[{"person":%q,"source":"520102","reference":"G2","reason":"close_contact"}]}`, p), `"rejected":0`)
	for _, want := range []string{"wu compared with a list", "zhang sent for list f_", "zhang proposed " + id + ": restriction red", "li looked at " + id, "li refused " + id, "wang approved q_", "rules-1 decided: restriction red"} {
		if !strings.Contains(got, want) {
			t.Errorf("%q is not among\n%s", want, got)
		}
	}
}

func TestAnApprovalWithAnUnknownOutcomeIsOnRecord(t *testing.T) {
	g, p, got := NewEnforced(t), Somebody(1), ""
	id := g.Propose("/v1/restrictions", ContactJSON(p, ""))
	g.Guard.Listen(func(n access.Note) { got += n.Person + " " + n.Why + "\n" })
	g.Peer(func(c *api.Config) {
		c.Proposer = &Hooked{Proposer: g.Proposer, Before: func() error { return context.DeadlineExceeded }}
	}).Decide(First, id, false)
	if want := p.String() + " approved " + id + " of @zhang (outcome unknown)"; !strings.Contains(got, want) {
		t.Errorf("%q is not among\n%s", want, got)
	}
}

func TestAnApprovalIsOnRecordBeforeItIsCommitted(t *testing.T) {
	g, p, got := NewEnforced(t), Somebody(1), ""
	g.Propose("/v1/restrictions", ContactJSON(p, ""))
	g.WaitingList("G1", p)
	g.Guard.Listen(func(n access.Note) { got += n.Person + " " + n.Why + "\n" })
	for _, id := range g.Waiting() {
		var before string
		g.Peer(func(c *api.Config) {
			c.Proposer = &Hooked{Proposer: g.Proposer, Before: func() error { before = got; return context.Canceled }}
		}).Decide(First, id, false)
		if want := p.String() + " approving " + id; !strings.Contains(before, want) {
			t.Errorf("%q is not among\n%s", want, before)
		}
	}
}

func TestWhatExceedsTheRulesIsCountedInPublic(t *testing.T) {
	h := NewDisplay(t, 1)
	for i := range 22 {
		h.Accept("/v1/restrictions", fmt.Sprintf(`{"person":%q,"reason":"spacetime","evidence":"market","operator":"n17","approver":"n18","source":"520103","level":%q}`,
			Somebody(i+1), []string{"yellow", "red"}[i%2]))
	}
	h.MustPass("survey")
	var got struct{ Marked []figures.OfficeCount }
	if h.Read(h.Get("/v1/reports/offices"), &got); !slices.Equal(got.Marked, []figures.OfficeCount{{Office: "520103", People: 11}}) {
		t.Errorf("%+v", got.Marked)
	}
}
