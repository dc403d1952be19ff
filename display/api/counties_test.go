package api

import (
	"fmt"
	"path"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/identity"
	"qianma/display/displaypb"
	"qianma/display/rules"
	pb "qianma/middle-store/middlestorepb"
)

func applicationJSON(number, division string) string {
	return fmt.Sprintf(`{"document":%s,"name":"张三","division":%q}`, resident(number), division)
}

func joinJSON(a, b identity.Person) string {
	return fmt.Sprintf(`{"person":%q,"other":{"person":%q},"evidence":"renewed"}`, a, b)
}

func TestNoCountyTakesOverAPersonByAnApplication(t *testing.T) {
	g := newGate(t)
	g.answers(maker, "/v1/citizens", applicationJSON(numberNextTo, "520103"), taken) // nothing restricts them
	g.answers(neighbour, "/v1/citizens", applicationJSON(numberNextTo, "520102"), scopeRefusal)
	g.answers(caller("he", "520103001", access.Officer), "/v1/citizens", applicationJSON(numberNextTo, "520103001"), taken)
	g.answers(city, "/v1/citizens", applicationJSON(numberNextTo, "520102"), taken)

	g.positive(g.personOf(numberHere))
	g.answers(neighbour, "/v1/citizens", applicationJSON(numberHere, "520102"), scopeRefusal)
	g.answers(maker, "/v1/citizens", applicationJSON(numberHere, "520103"), taken)
}

func TestNoCountyTakesOverAPositiveByAJoin(t *testing.T) {
	g, visitor := newGate(t), somebody(1)
	g.positive(visitor)
	g.answers(neighbour, "/v1/citizens", applicationJSON(numberNextTo, "520102"), taken)
	g.answers(neighbour, "/v1/joins", joinJSON(visitor, g.personOf(numberNextTo)), scopeRefusal)
}

func TestAPseudonymHidesNoCountyFromAJoin(t *testing.T) {
	g, stranger := newGate(t), somebody(1)
	g.negativeNow(stranger)
	g.answers(neighbour, "/v1/citizens", applicationJSON(numberNextTo, "520102"), taken)
	join := joinJSON(stranger, g.personOf(numberNextTo))
	g.answers(neighbour, "/v1/joins", join, scopeRefusal)
	g.proposeAs(city, "/v1/joins", join)
}

func TestAJoinOfWhatIsJoinedIsNotProposed(t *testing.T) {
	g := newGate(t)
	p, _ := g.resident()
	join := joinJSON(somebody(1), p)
	g.mustDecide(first, g.propose("/v1/joins", join), false)
	g.later(time.Minute)
	parting := g.propose("/v1/partings", join)
	g.told(maker, "/v1/joins", `"duplicate":1`, "%s", join)
	g.mustDecide(first, parting, false)
	g.told(maker, "/v1/joins?person="+p.String(), `"persons":[]`, "")
}

func TestNobodyLeavesAWorklistByABackdatedApplication(t *testing.T) {
	g := newGate(t)
	p := g.personOf(numberHere)
	g.answers(phoneOf(p), "/v1/citizens", applicationJSON(numberHere, "520103"), taken)
	g.later(time.Hour)
	g.restrict(p, "")
	g.later(time.Hour)
	g.told(phoneOf(p), "/v1/citizens", taken, `{"document":%s,"name":"张三","division":"520102","at":%q}`, resident(numberHere), now.Add(time.Minute).Format(time.RFC3339))
	g.told(maker, "/v1/restricted?division=520103", p.String(), "")
}

// Goal: whoever has a restricted person's phone moves no decision about them to another county.
func TestWhoIsRestrictedKeepsTheirCounty(t *testing.T) {
	for name, c := range map[string]struct {
		applied bool
		at      string
	}{"a move": {true, ""}, "a first application": {}, "a backdated move": {true, `,"at":"2022-03-01T12:30:00Z"`}} {
		t.Run(name, func(t *testing.T) {
			g := newGate(t)
			p := g.personOf(numberHere)
			if c.applied {
				g.answers(phoneOf(p), "/v1/citizens", applicationJSON(numberHere, "520103"), taken)
			}
			g.later(time.Hour)
			sampled := g.clock.Now()
			g.stores.know(p, pb.Person{Tubes: []pb.Tube{{Tube: "TUBE1", Pool: 1, Outcome: pb.OutcomePositive, SampledAt: sampled.UnixMilli()}}})
			g.later(time.Hour)
			g.told(phoneOf(p), "/v1/citizens", taken, `{"document":%s,"name":"张三","division":"520102"%s}`, resident(numberHere), c.at)
			g.answers(neighbour, "/v1/discharges", dischargeJSON(p, "TUBE1", sampled), scopeRefusal)
			g.answers(neighbour, "/v1/joins", joinJSON(p, somebody(1)), scopeRefusal)
			g.told(neighbour, "/v1/consents", forbidden, `{"person":%q,"community":"chen","evidence":"form 12"}`, p)
			if a := g.appealed(p, "")[0]; a.Division != "520103" {
				t.Errorf("the appeal waits for %s", a.Division)
			}
			g.approves(g.propose("/v1/discharges", dischargeJSON(p, "TUBE1", sampled)), noRemark)
			g.answers(neighbour, "/v1/joins", joinJSON(p, somebody(1)), awaitsSomeone) // the move counts now
		})
	}
}

// Goal: an early `from` neither undoes an application nor says where a positive lived.
func TestAStatedBeginningChangesNobodysCounty(t *testing.T) {
	g, visitor := newGate(t), somebody(1)
	p, _ := g.resident()
	g.positive(visitor)
	_, _, head := g.as(clerkB, "POST", "/v1/lists", `{"reference":"B1","reason":"close_contact"}`)
	list := path.Base(head.Get("Location"))
	g.says(clerkB, rowsPath, rowsJSON(list, `,"division":"520102","from":"2022-02-27T00:00:00Z"`, p, visitor), `"accepted":2`)
	g.approveList(approverB, list, 2, oneTaken)
	g.later(time.Second)
	g.answers(clerkB, "/v1/discharges", dischargeJSON(visitor, "TUBE1", swabbedAt), scopeRefusal)
	g.answers(clerkB, "/v1/joins", joinJSON(p, somebody(2)), scopeRefusal)
}

func TestCorrectingTheApplicationOfSomebodyRestrictedTakesTwo(t *testing.T) {
	g := newGate(t)
	p := g.personOf(numberNextTo)
	g.answers(phoneOf(p), "/v1/citizens", applicationJSON(numberNextTo, "520103"), taken)
	_, application, _ := rules.Citizen(g.proposer.State(g.api.core.ShardOf(p)), displaypb.Person(p))
	g.restrict(p, "")
	g.later(time.Second)
	g.told(maker, "/v1/corrections", awaitsSomeone, `{"person":%q,"fact":%q,"reason":"lives next door"}`, p, application)
}

func TestAJoinIsOfTheOfficeThatMadeIt(t *testing.T) {
	g, old := newGate(t), somebody(1)
	p, _ := g.resident()
	join := joinJSON(old, p)
	g.mustDecide(cityApprover, g.proposeAs(city, "/v1/joins", join), false)
	g.told(maker, "/v1/joins?person="+p.String(), `"source":"520100"`, "")
	g.answers(maker, "/v1/partings", join, scopeRefusal)
	a := g.appealed(p, fmt.Sprintf(`,"joined":%q`, old))[0]
	if a.Division != "520100" {
		t.Errorf("the appeal waits for %s", a.Division)
	}
	g.told(city, answerPath(a), forbidden, `{"person":%q,"outcome":"handed_on","reason":"theirs","division":"520103"}`, p)
	g.mustDecide(cityApprover, g.proposeAs(city, "/v1/partings", join), false)
}

// Goal: replicas of release 0.2 and of this one hold the same. Method: before the upgrade is
// finished, a join keeps no office, and eight coughs push a contact out, as they do in 0.2.
func TestJoinsAndDeclarationsStayAsInRelease02UntilTheFinish(t *testing.T) {
	g, p := newGate(t).peer(unfinished), somebody(1)
	g.mustDecide(cityApprover, g.proposeAs(city, "/v1/joins", joinJSON(p, somebody(2))), false)
	g.told(maker, "/v1/joins?person="+p.String(), `"parted":false}`, "")
	g.contactAndCoughs(p)
	g.told(maker, "/v1/code?person="+p.String(), `"level":"green"`, "")
}

func TestAnAppealAgainstATestIsForThePersonsCounty(t *testing.T) {
	g, visitor := newGate(t), somebody(1)
	g.positive(visitor)
	a := g.appealed(visitor, "")[0]
	if a.Division != "520103" {
		t.Fatalf("the appeal waits for %s", a.Division)
	}
	const hand = `{"person":%q,"outcome":"handed_on","reason":"theirs","division":%q}`
	g.told(maker, answerPath(a), forbidden, hand, visitor, "520102")
	g.told(maker, answerPath(a), forbidden, hand, visitor, "520103001")
	g.accept(answerPath(a), fmt.Sprintf(`{"person":%q,"outcome":"handed_on","reason":"theirs","division":"520102","operator":"n17","source":"520103"}`, visitor)) // where access is observed
	g.told(neighbour, answerPath(a), forbidden, `{"person":%q,"outcome":"accepted","reason":"seen"}`, visitor)
	g.later(time.Second)
	g.told(neighbour, answerPath(a), taken, hand, visitor, "520103")
	g.accepted(a)
	g.colours("green", visitor)
}

func TestAnOfficerEntersConsentsOfTheCountyAndToOthers(t *testing.T) {
	g := newGate(t)
	const give = `{"document":%s,%s,"evidence":"form 12"}`
	g.told(neighbour, "/v1/consents", forbidden, give, resident(numberHere), `"community":"chen"`)
	mother := maker
	mother.Roles, mother.Persons = access.RolesOf(access.Officer, access.Citizen), []string{somebody(1).String()}
	for _, own := range []string{`"community":"Zhang"`, `"group":"zhang"`, fmt.Sprintf(`"guardian":{"person":%q}`, somebody(1))} {
		g.told(mother, "/v1/consents", "to themselves", give, resident(numberHere), own)
	}
	g.told(maker, "/v1/consents", taken, give, resident(numberHere), `"community":"chen"`)
}

func TestAnOfficerBindsGuardiansOfTheCounty(t *testing.T) {
	g := newGate(t)
	const bind = `{"document":%s,"guardian":{"person":%q}}`
	g.told(neighbour, "/v1/guardians", forbidden, bind, resident(numberHere), somebody(1))
	g.told(maker, "/v1/guardians", taken, bind, resident(numberHere), somebody(1))
}

func TestAnApproverLearnsWhoIsInATube(t *testing.T) {
	g := newGate(t)
	p, _ := g.resident()
	const ask = `{"persons":[%q,%q]}`
	g.told(first, "/v1/persons/names", fmt.Sprintf(`"name":"测**","number":"110***********002X"},{"person":%q}]`, somebody(1)), ask, p, somebody(1))
	g.told(first, "/v1/persons/names", "invalid_person", ask, p, "somebody")
	g.told(phoneOf(p), "/v1/persons/names", forbidden, ask, p, p)
}

func TestATownshipIsToldWhatIsItsCountys(t *testing.T) {
	g, township := newGate(t), caller("xu", "520103001", access.Officer)
	p, _ := g.resident()
	g.answers(township, "/v1/discharges", dischargeJSON(p, "TUBE1", g.clock.Now()), "county_matter")
	g.answers(township, "/v1/joins", joinJSON(p, somebody(1)), "county_matter")
}

func TestAConsentToANameThatNobodyHasSaysSo(t *testing.T) {
	g, p := newGate(t), somebody(1)
	for _, wish := range []access.Wish{{Principal: "Chen", Roles: []string{"community"}}, {Principal: "head", Roles: []string{"group"}, Unit: "School-1"}} {
		line, _, _, err := g.grants.Grant(wish, nil, g.clock.Now())
		if err == nil {
			_, err = g.grants.Take(line)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	for holder, known := range map[string]bool{
		`"community":"chen"`: true, `"community":"chenn"`: false, `"community":"head"`: false,
		`"group":"school-1"`: true, `"group":"school-2"`: false, `"group":"head"`: false,
	} {
		status, body, _ := g.as(phoneOf(p), "POST", "/v1/consents", fmt.Sprintf(`{"person":%q,%s}`, p, holder))
		if status != 200 || strings.Contains(body, "holder_unknown") == known {
			t.Errorf("%s: %d %s", holder, status, body)
		}
		if _, body, _ = g.as(phoneOf(p), "GET", "/v1/consents?person="+p.String(), ""); strings.Contains(body, `"holder_unknown":true`) == known {
			t.Errorf("%s is listed as %s", holder, body)
		}
		g.says(phoneOf(p), "/v1/consents/end", fmt.Sprintf(`{"person":%q,%s}`, p, holder), oneTaken)
	}
}
