package restriction_test

import (
	"strings"
	"testing"
	"time"

	. "qianma/display/internal/displaytest"
	"qianma/display/internal/restriction/appeals"
	"qianma/internal/domain/identity"
)

// Goal: however a rule service spells the times of its repeat, and whenever it sends it, the acceptance stands.
func TestARuleServicesCopyOutweighsNoAppeal(t *testing.T) {
	for name, times := range map[string]func(*Enforced) string{
		"no times": func(*Enforced) string { return "" },
		"from":     func(g *Enforced) string { return g.Cell("from", -time.Hour) },
		"until":    func(g *Enforced) string { return g.Cell("until", 21*WholeDay) },
	} {
		t.Run(name, func(t *testing.T) {
			g, p := NewEnforced(t), Somebody(1)
			row := times(g)
			g.ByService(Taken, p, row)
			original := rowWith(g, p, "seat 12")
			g.Later(time.Minute)
			g.ByService(Taken, p, g.Cell("from", 0))
			appeal := appealAgainst(g, p, original)
			g.ByService(Duplicated, p, row)
			acceptance := g.ProposeAcceptance(appeal)
			g.ByService(Duplicated, p, row)
			g.MustDecide(First, acceptance, false)
			for _, again := range []string{row, row + `,"scope":"520000"`, g.Cell("from", -2*time.Hour)} {
				g.ByService("reference_closed", p, again)
			}
			g.Colours("green", p)
			g.ByService(Taken, p, g.Cell("from", 0))
			g.Colours("red", p)
		})
	}
}

func TestAnAcceptanceLeavesWhatIsNoCopy(t *testing.T) {
	g, p, q := NewEnforced(t), Somebody(1), Somebody(2)
	g.ByService(Taken, p, "")
	appeal := g.Appealed(p, "")[0]
	g.Told(RuleService, "/v1/restrictions", Taken, "%s", strings.Replace(ContactJSON(p, `,"rule":"guizhou"`), "seat 12", "another train", 1))
	g.Accepted(appeal)

	g.ByService(Taken, q, "")
	acceptance := g.ProposeAcceptance(g.Appealed(q, "")[0])
	g.ByService(Taken, q, g.Cell("from", time.Second))
	g.MustDecide(First, acceptance, false)
	g.Colours("red", p, q)
}

func TestAnAcceptanceReachesACopyUnderGraverRules(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	g.Accept("/v1/rule-sets", RulesJSON(t, 1, g.Clock.Now(), EightDays...))
	g.ByService(Taken, p, `,"rule_version":1`)
	appeal := g.Appealed(p, "")[0]
	acceptance := g.ProposeAcceptance(appeal)
	g.Accept("/v1/rule-sets", RulesJSON(t, 2, g.Clock.Now(), FourWeeks...))
	g.ByService(Taken, p, `,"rule_version":2`)
	g.ByService(Duplicated, p, `,"rule_version":2`)
	g.Told(First, "/v1/approvals", "proposal_outdated", `{"proposal":%q}`, acceptance)
	g.Accepted(appeal)
	g.Colours("green", p)
}

func TestARuleServicesCopyUndoesNoShortening(t *testing.T) {
	g, p, joined, referenced := NewEnforced(t), Somebody(1), Somebody(2), Somebody(3)
	from := g.Cell("from", -time.Hour)
	g.ByService(Taken, p, from)
	g.ByService(Taken, referenced, from+`,"reference":"R1"`)
	g.Decides("/v1/joins", p, joined)
	g.Later(10 * WholeDay)
	g.Shorten(1, 192, g.Clock.Now())
	g.ByService(Duplicated, p, from)
	g.ByService(Duplicated, p, "")
	g.ByService(EventJoined, joined, "")
	g.ByService(Duplicated, referenced, from+`,"reference":"R1","scope":"520000"`)
	g.Colours("green", p, joined, referenced)
	g.Decides("/v1/partings", p, joined)
	g.ByService(Taken, joined, "")
	g.Colours("red", joined)
	g.ByService(Taken, p, g.Cell("from", 0))
	g.Colours("red", p)
}

// Goal: a rule service does not undo a release by spelling its office otherwise, or by leaving out the reference.
func TestARuleServiceRespellsNoReleasedRow(t *testing.T) {
	const reference = `,"reference":"R1"`
	for _, c := range []struct{ first, again, source string }{
		{"", "", "520103000000"}, {reference, reference, "520103000"}, {reference, "", "520103"},
	} {
		g, p := NewEnforced(t), Somebody(1)
		from := g.Cell("from", -time.Hour)
		g.ByService(Taken, p, from+c.first)
		g.Accepted(g.Appealed(p, "")[0])
		row := strings.Replace(ContactJSON(p, `,"rule":"guizhou"`+from+c.again), `"source":"520103",`, "", 1)
		g.Told(RuleService, "/v1/restrictions", "reference_closed", `%s,"source":%q}`, strings.TrimSuffix(row, "}"), c.source)
		g.Colours("green", p)
	}
}

func TestAnAppealAgainstACopyFollowsTheEditionsOfItsEvent(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	serviceSends(g, Taken, serviceRow(p, "close_contact", "seat 12", 0, ""))
	a := appealAgainst(g, p, rowWith(g, p, "seat 12"))
	serviceSends(g, Taken, serviceRow(p, "close_contact", "seat 12", 0, `,"reference":"R1"`))
	g.Later(time.Minute)
	g.Restrict(p, `,"reference":"R1","level":"orange"`)
	g.Colours("orange", p)
	g.Accepted(a)
	g.Colours("green", p)
}

func TestAnAppealAgainstAJoinedCopyFreesTheAppellantForGood(t *testing.T) {
	g, p, q := NewEnforced(t), Somebody(1), Somebody(2)
	from := g.Cell("from", 0)
	serviceSends(g, Taken, serviceRow(p, "close_contact", "train", 0, from+`,"reference":"R1"`))
	serviceSends(g, Taken, serviceRow(q, "close_contact", "train", 0, from))
	copied := rowWith(g, q, "train")
	g.Decides("/v1/joins", p, q)
	g.Accepted(appealAgainst(g, p, copied))
	g.Decides("/v1/partings", p, q)
	g.Colours("green", p)
	g.Colours("red", q)
}

func TestARepeatOfAJoinedDocumentsDecisionIsTakenAfterAParting(t *testing.T) {
	g, p, q := NewEnforced(t), Somebody(1), Somebody(2)
	g.Decides("/v1/joins", p, q)
	g.Restrict(p, `,"reference":"R1"`)
	g.Later(time.Minute)
	g.Restrict(p, `,"reference":"R1","level":"orange"`)
	g.ByService(EventDecided, q, UnderR1)
	g.Colours("orange", p, q)
	g.Decides("/v1/partings", p, q)
	g.Colours("green", q)
	g.ByService(Taken, q, UnderR1)
	g.Colours("orange", p)
	g.Colours("red", q)
}

func TestAnAppealLeavesARuleServicesOtherReason(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	serviceSends(g, Taken, serviceRow(p, "secondary_contact", "bus", 0, ""))
	g.Later(time.Minute)
	g.Restrict(p, `,"reference":"R1"`)
	serviceSends(g, Taken, serviceRow(p, "secondary_contact", "bus", 0, `,"reference":"R1"`))
	g.Accepted(appealAgainst(g, p, rowWith(g, p, "seat 12")))
	g.Colours("red", p)
}

func TestAnAppealReachesAnOfficersCopyOfARowThatGotAReference(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	g.ByService(Taken, p, "")
	id := rowWith(g, p, "seat 12")
	g.ByService(Taken, p, UnderR1)
	g.Restrict(p, "")
	g.Accepted(appealAgainst(g, p, id))
	g.Colours("green", p)
}

func TestARepeatedAppealPointsAtNoOther(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	g.Restrict(p, "")
	var places []string
	for range 2 {
		g.Later(time.Minute)
		_, _, header := g.As(Maker, "POST", "/v1/appeals", `{"person":"`+p.String()+`","text":"not there"}`, "the-same-appeal-twice")
		places = append(places, header.Get("Location"))
	}
	if places[1] == "" || !strings.HasPrefix(places[0], places[1]) {
		t.Errorf("the appeal is said to be at %q", places)
	}
}

func TestAnAppealLeavesACopyThatPeopleApproveAfterIt(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	g.Restrict(p, "")
	g.Later(time.Minute)
	waiting := g.Propose("/v1/restrictions", ContactJSON(p, ""))
	appeal := g.Appealed(p, "")[0]
	g.MustDecide(First, waiting, false)
	g.Approves(g.ProposeAcceptance(appeal), "still_restricted")
	g.Colours("red", p)
}

func TestAnAppealNamesTheCopyUnderAJoinedDocument(t *testing.T) {
	g, x, y := NewEnforced(t), Somebody(1), Somebody(2)
	g.Restrict(x, "")
	g.Restrict(y, "")
	id := rowWith(g, x, "seat 12")
	g.Decides("/v1/joins", x, y)
	g.Accepted(appealAgainst(g, x, id))
	g.Colours("green", x, y)
}

func TestAnAppealTakesNoOtherBeginningForACopy(t *testing.T) {
	for named := range 2 {
		g, p := NewEnforced(t), Somebody(1)
		g.Restrict(p, g.Cell("from", -10*WholeDay))
		g.Restrict(p, g.Cell("from", -time.Hour))
		g.Accepted(appealAgainst(g, p, g.InForce(p)[named]))
		g.Colours("red", p)
	}
}

func TestAnAppealAgainstWhatHasEndedReachesNoCopy(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	g.Restrict(p, `,"ends_with":{"negatives":1}`)
	id := g.InForce(p)[0]
	g.Later(time.Minute)
	g.NegativeNow(p)
	g.Restrict(p, "")
	g.Told(Maker, "/v1/appeals", "not_restricted", `{"person":%q,"text":"not there","restriction":%q}`, p, id)
}

func TestAnAppealLeavesWhatARuleServiceSendsAfterItsRowEnded(t *testing.T) {
	for name, end := range map[string]func(g *Enforced, p identity.Person, list, reference string){
		"time":       func(g *Enforced, _ identity.Person, _, _ string) { g.Later(30 * WholeDay) },
		"a test":     func(g *Enforced, p identity.Person, _, _ string) { g.NegativeNow(p) },
		"rules":      func(g *Enforced, _ identity.Person, _, _ string) { g.Shorten(1, 24, g.Clock.Now()) },
		"withdrawal": func(g *Enforced, _ identity.Person, list, _ string) { g.Undo(list) },
		"an edition": func(g *Enforced, p identity.Person, _, reference string) {
			g.Restrict(p, reference+g.Cell("until", time.Hour))
		},
	} {
		t.Run(name, func(t *testing.T) {
			g, p := NewEnforced(t), Somebody(1)
			list := g.Imposes("a", `,"evidence":"seat 12","ends_with":{"negatives":1}`+g.Cell("until", 14*WholeDay), p)
			reference := `,"reference":"` + listAs(g, Maker, list).Reference + `"`
			id, appeal := g.InForce(p)[0], g.Appealed(p, "")[0]
			g.Later(WholeDay)
			end(g, p, list, reference)
			g.Later(10 * WholeDay)
			g.Colours("green", p)
			if name != "time" && name != "withdrawal" { // the event is people's for the rule's term
				g.ByService(EventDecided, p, reference)
				g.Later(11 * WholeDay)
			}
			g.ByService(Taken, p, reference)
			g.Told(Maker, "/v1/appeals", "not_restricted", `{"person":%q,"text":"not there","restriction":%q}`, p, id)
			g.Accepted(appeal)
			g.Colours("red", p)
		})
	}
}

func TestAnUndatedRepeatNeverUndoesARelease(t *testing.T) {
	g, p, q := NewEnforced(t), Somebody(1), Somebody(2)
	g.Restrict(p, g.Cell("until", WholeDay))
	g.ByService(Taken, q, "")
	g.Accepted(g.Appealed(p, "")[0])
	g.Frees(q)
	g.Later(30 * WholeDay)
	for _, freed := range []identity.Person{p, q} {
		g.ByService("reference_closed", freed, "")
		g.Colours("green", freed)
		g.ByService(Taken, freed, g.Cell("from", 0))
		g.ByService(Duplicated, freed, "")
		g.Colours("red", freed)
	}
}

func TestAnOpenAppealHoldsBackNoRowOfARuleService(t *testing.T) {
	g, p, q := NewEnforced(t), Somebody(1), Somebody(2)
	var filed []appeals.Answer
	for _, person := range []identity.Person{p, q} {
		g.Restrict(person, UnderR1+`,"ends_with":{"negatives":1}`+g.Cell("until", 14*WholeDay))
		filed = append(filed, g.Appealed(person, "")[0])
	}
	g.Later(WholeDay)
	g.NegativeNow(p)
	g.Restrict(q, UnderR1+g.Cell("until", time.Hour))
	g.Later(5 * WholeDay)
	for _, person := range []identity.Person{p, q} {
		g.ByService(EventDecided, person, "")
		g.ByService(Taken, person, g.Cell("from", 0))
	}
	for _, a := range filed {
		g.Accepted(a)
	}
	g.Later(20 * WholeDay)
	g.Colours("red", p, q)
}

func TestNoCopyOutlastsAReleaseThatWaited(t *testing.T) {
	for days, answer := range map[time.Duration]string{14: EventDecided, 30: Duplicated} {
		for _, reference := range []string{"", UnderR1} {
			g, p := NewEnforced(t), Somebody(1)
			g.Restrict(p, reference+g.Cell("until", days*WholeDay))
			g.Later(WholeDay)
			release := proposeReleaseOf(g, p, g.InForce(p)[0])
			g.ByService(answer, p, "")
			g.MustDecide(First, release, false)
			g.Colours("green", p)
		}
	}
}

func TestAWithdrawalBringsBackNoReleasedCopy(t *testing.T) {
	for _, copied := range []bool{false, true} {
		g, p := NewEnforced(t), Somebody(1)
		list := g.Imposes("a", `,"evidence":"seat 12"`+g.Cell("until", 14*WholeDay), p)
		id := g.InForce(p)[0]
		if copied {
			g.ByService(EventDecided, p, "")
		}
		g.MustDecide(First, proposeReleaseOf(g, p, id), false)
		g.Undo(list)
		g.ByService("reference_closed", p, "")
		g.Colours("green", p)
	}
}

func TestACopyOutlastsNoMilderEdition(t *testing.T) {
	g, p, q := NewEnforced(t), Somebody(1), Somebody(2)
	from, until := g.Cell("from", -time.Hour), g.Cell("until", 14*WholeDay)
	g.Restrict(p, UnderR1+from+until)
	g.Restrict(q, UnderR1+from+until)
	g.Later(WholeDay)
	g.Restrict(p, UnderR1+`,"level":"orange"`)
	g.Restrict(q, UnderR1+g.Cell("until", time.Hour))
	g.ByService(EventDecided, q, "")
	g.Frees(p)
	g.Later(WholeDay)
	g.ByService("reference_closed", p, UnderR1)
	g.ByService("reference_closed", p, "")
	g.ByService("reference_closed", p, from)
	g.ByService(EventDecided, q, from)
	g.Colours("green", p, q)
}
