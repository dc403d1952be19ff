package api

import (
	"fmt"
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
