package api

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

func TestARejectedRowFreesNobody(t *testing.T) {
	for name, c := range map[string]struct{ ended, running string }{
		"a second day": {caseA, caseA},
		"no case":      {"", caseB},
		"confirmed":    {caseA, caseB + `,"reason":"confirmed"`},
	} {
		t.Run(name, func(t *testing.T) {
			g, p := newGate(t), somebody(1)
			ended, running := c.ended+g.cell("last_contact", -6*wholeDay)+byOneTest, c.running+g.cell("last_contact", -wholeDay)
			g.editionWith("first", p, ended, running)
			g.hasOneNegative(p)
			for _, name := range []string{"second", "third"} {
				g.editionWith(name, p, ended+fmt.Sprintf(`,"other_contacts":[{%s}]`, running[1:]))
				g.colours("red", p)
			}
		})
	}
}

func TestOneNewCaseRenamesNeitherOfTwo(t *testing.T) {
	g, p := newGate(t), somebody(1)
	day := g.cell("last_contact", -wholeDay)
	g.editionWith("first", p, caseA+day, caseB+day)
	g.editionWith("second", p, `,"evidence":"case C"`+day)
	if got := g.standing(p); len(got) != 3 {
		t.Errorf("in force: %q, want all three", got)
	}
}

func TestAWithdrawalGivesNoCaseAnothersBeginning(t *testing.T) {
	g, p := newGate(t), somebody(1)
	day := g.cell("last_contact", -time.Hour)
	list := g.editionWith("first", p, caseA+g.cell("last_contact", -3*wholeDay))
	g.hasOneNegative(p)
	g.later(2 * wholeDay)
	g.editionWith("second", p, caseB+day+byOneTest)
	g.undo(list)
	g.colours("red", p)
}

func TestAWithdrawalEndsACaseThatStaysBesideAReleasedOne(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.editionWith("first", p, caseA)
	mistake := g.editionWith("second", p, caseA, caseB)
	g.editionWith("third", p, caseA)
	g.mustDecide(first, g.proposeReleaseOf(p, g.rowOfCase(p, "case A")), false)
	g.colours("red", p)
	g.undo(mistake)
	g.colours("green", p)
}

func TestARowThatIsRejectedForItsNewReasonFreesNobody(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.editionWith("first", p, caseA+byOneTest, caseB+`,"reason":"confirmed"`)
	g.hasOneNegative(p)
	g.editionWith("second", p, caseA+`,"other_contacts":[{"evidence":"case B"}]`)
	g.colours("red", p)
}

func TestARenamedCaseEndsAlone(t *testing.T) {
	for _, document := range people(1, 3) {
		g, p := newGate(t), somebody(1)
		g.decides("/v1/joins", p, somebody(2))
		dayA, dayB := g.cell("last_contact", -2*wholeDay), g.cell("last_contact", -wholeDay)
		g.editionWith("first", p, caseA+dayA, caseB+dayB)
		second := g.editionWith("second", document, `,"evidence":"case A2"`+dayA, caseB+dayB)
		g.mustDecide(first, g.proposeReleaseOf(p, g.rowOfCase(p, "case A2")), false)
		if got := g.standing(p); len(got) != 1 {
			t.Errorf("in force: %q, want case B", got)
		}
		g.undo(second)
		g.rowOfCase(p, "case B")
	}
}

func TestAReleaseLeavesAnotherReasonUnderAJoinedDocument(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.editionWith("first", p, caseA, caseA+`,"reason":"confirmed"`)
	g.decides("/v1/joins", p, somebody(2))
	g.editionWith("second", somebody(2), caseA, caseA+`,"reason":"confirmed"`)
	g.mustDecide(first, g.proposeReleaseOf(p, g.rowOfCase(p, "confirmed")), false)
	g.colours("red", p)
}

func TestSenderAndApproverAreToldWhatStays(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.editionWith("first", p, caseA+g.cell("last_contact", -wholeDay))
	g.later(2 * wholeDay)
	list := g.listOf(`,"upload":"second"`)
	g.says(maker, rowsPath, rowsJSON(list, caseB+`,"reason":"secondary_contact"`+g.cell("last_contact", -time.Hour), p), `"code":"added"`)
	g.says(first, "/v1/lists/"+list, "", `"staying":1`)
	if rows := g.says(first, "/v1/lists/"+list+"/rows", "", "case A"); strings.Contains(rows, "lifts") {
		t.Errorf("the approver is shown an end: %s", rows)
	}
}

func TestAnAppealLeavesWhatATableHasBesideItsRow(t *testing.T) {
	const area, entry = `,"reason":"risk_area"`, `,"reason":"entrant"`
	for name, editions := range map[string]func(old, late string) [][]string{
		"an area":          func(_, _ string) [][]string { return [][]string{{""}, {"", area}} },
		"an area, no case": func(old, _ string) [][]string { return [][]string{{caseA + old}, {caseA + old, area}} },
		"an added area":    func(old, _ string) [][]string { return [][]string{{caseA + old}, {area + `,"adds":true`}} },
		"a named area":     func(old, _ string) [][]string { return [][]string{{caseA + old}, {area + caseB}} },
		"the case's area":  func(old, _ string) [][]string { return [][]string{{caseA + old}, {caseA + area + `,"adds":true`}} },
		"an added case":    func(_, _ string) [][]string { return [][]string{{""}, {caseA + `,"adds":true`}} },
		"a second entry":   func(_, _ string) [][]string { return [][]string{{entry + caseA}, {entry + caseA, entry + caseB}} },
		"both days": func(old, late string) [][]string {
			return [][]string{{caseA + old}, {caseA + late}, {caseA + old, caseA + late}}
		},
		"nameless, missing": func(old, late string) [][]string {
			return [][]string{{caseA + old}, {caseA + old, late}, {caseA + old}}
		},
	} {
		t.Run(name, func(t *testing.T) {
			g, p := newGate(t), somebody(1)
			all := editions(g.cell("last_contact", -5*wholeDay), g.cell("last_contact", -wholeDay))
			g.editionWith("first", p, all[0]...)
			appeal := g.appealed(p, "")[0]
			for i, rows := range all[1:] {
				g.editionWith(fmt.Sprint("edition ", i), p, rows...)
			}
			if g.accepted(appeal); len(g.standing(p)) != 1 {
				t.Errorf("in force: %q, want one", g.standing(p))
			}
		})
	}
}

func TestAFreedCaseIsRenamedAfterItsRowWasRejected(t *testing.T) {
	g, p := newGate(t), somebody(1)
	dayA, b := g.cell("last_contact", -2*wholeDay), caseB+g.cell("last_contact", -wholeDay)
	g.editionWith("first", p, caseA+dayA, b)
	g.accepted(g.appealAgainst(p, g.rowOfCase(p, "case A")))
	for i, a := range []string{caseA, `,"evidence":"case A2"`} {
		g.later(time.Hour)
		list := g.listOf(fmt.Sprintf(`,"upload":"%d"`, i))
		g.says(maker, rowsPath, twoRowsJSON(list, p, a+dayA, b), "reference_closed")
		g.approveAsShown(list)
	}
}

func TestAListThatIsNamedAfterItsCaseKeepsIt(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.editionWith("case A", p, caseA+`,"own_evidence":true`+g.cell("last_contact", -wholeDay))
	g.editionWith("case B", p, caseB+`,"own_evidence":true`+g.cell("last_contact", -3*wholeDay))
	g.accepted(g.appealAgainst(p, g.rowOfCase(p, "case B")))
	g.rowOfCase(p, "case A")
}

func TestACaseThatACutDropsIsATask(t *testing.T) {
	g, p := newGate(t), somebody(1)
	other := g.otherCarrier()
	g.editionWith("first", p, caseA+g.cell("last_contact", -3*wholeDay))
	later := other.editionWith("second", p, caseB+g.cell("last_contact", -wholeDay))
	exchange(g, other)
	g.wantConflict(maker, later, "milder_unseen")
}

func TestACutUndoesNoAppealAgainstAContact(t *testing.T) {
	g, p := newGate(t), somebody(1)
	other, row := g.otherCarrier(), caseA+g.cell("last_contact", -wholeDay)
	g.editionWith("first", p, row)
	g.accepted(g.appealed(p, "")[0])
	other.editionWith("second", p, row)
	exchange(g, other)
	g.colours("green", p)
	other.colours("green", p)
}

func TestALaterTitleErasesNoCase(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.editionWith("first", p, caseA+g.cell("last_contact", -wholeDay))
	g.editionWith("case A", p, caseB+g.cell("last_contact", -3*wholeDay))
	g.rowOfCase(p, "case A")
}

func TestAPreviewTakesNoTitleForACase(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.editionWith("first", p, caseA+g.cell("last_contact", -wholeDay))
	row := underG1 + `,"reason":"close_contact","title":"second","evidence":"second"` + g.cell("last_contact", -3*wholeDay)
	g.says(maker, "/v1/lists/rows/check", rowsJSON("", row, p), `"code":"changed"`)
}

func TestARowContinuesNoneThatWasReplacedUnderAJoinedDocument(t *testing.T) {
	g, p, other := newGate(t), somebody(1), somebody(2)
	g.decides("/v1/joins", p, other)
	g.editionWith("first", other, `,"reason":"entrant"`)
	g.later(2 * wholeDay)
	g.restrict(p, underG1)
	g.editionWith("second", p, `,"reason":"entrant"`)
	g.later(20 * wholeDay)
	g.colours("red", p)
}
