package api

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"qianma/cluster/identity"
	pb "qianma/middle-store/middlestorepb"
)

const (
	caseA   = `,"evidence":"case A"`
	caseB   = `,"evidence":"case B"`
	underG1 = `,"reference":"G1"`
)

// editionWith puts a list in force that has a row of a person for each set of cells. Its title is its name.
func (g *gate) editionWith(name string, p identity.Person, rows ...string) (list string) {
	g.t.Helper()
	g.later(time.Hour)
	list = g.listOf(fmt.Sprintf(`,"upload":%q,"title":%[1]q`, name))
	for _, cells := range rows {
		g.says(maker, rowsPath, rowsJSON(list, cells, p), "")
	}
	g.says(maker, rowsPath, rowsJSON(list, "", somebody(9)), "")
	g.approveAsShown(list)
	return list
}

func (g *gate) hasOneNegative(p identity.Person) {
	g.later(time.Hour)
	g.stores.know(p, pb.Person{Tubes: []pb.Tube{{Tube: "T1", Pool: 1, Outcome: pb.OutcomeNegative, SampledAt: g.clock.Now().UnixMilli()}}})
	g.later(time.Hour)
}

// Goal: a decision about the contact with one case leaves that with another, though tracing found it late.
func TestADecisionLeavesAContactWithAnotherCase(t *testing.T) {
	p := somebody(1)
	var g *gate
	var old, late string
	for name, c := range map[string]struct {
		next func()
		want string
	}{
		"beside":            {func() { g.editionWith("second", p, caseA+old, caseB+late) }, "red"},
		"beside, no day":    {func() { g.editionWith("second", p, caseB, caseA+old) }, "red"},
		"beside, same day":  {func() { g.editionWith("second", p, caseA+old, caseB+old) }, "red"},
		"in its place":      {func() { g.editionWith("second", p, caseB+late) }, "red"},
		"added":             {func() { g.editionWith("second", p, caseB+`,"adds":true`) }, "red"},
		"begins earlier":    {func() { g.editionWith("second", p, caseB+g.cell("from", -wholeDay)) }, "red"},
		"single":            {func() { g.later(time.Hour); g.restrict(p, underG1+g.cell("from", -wholeDay)) }, "red"},
		"case corrected":    {func() { g.editionWith("second", p, caseB+old) }, "green"},
		"contact corrected": {func() { g.editionWith("second", p, caseA+late) }, "green"},
		"only a title":      {func() { g.editionWith("second", p, late) }, "green"},
	} {
		for _, how := range []string{"appeal", "release"} {
			t.Run(name+", "+how, func(t *testing.T) {
				g = newGate(t)
				old, late = g.cell("last_contact", -9*wholeDay), g.cell("last_contact", -wholeDay)
				g.editionWith("first", p, caseA+old)
				if how == "appeal" {
					appeal := g.appealed(p, "")[0]
					c.next()
					g.accepted(appeal)
				} else {
					release := g.proposeReleaseOf(p, g.inForce(p)[0])
					c.next()
					g.mustDecide(first, release, false)
				}
				g.colours(c.want, p)
			})
		}
	}
}

func TestEachCaseOfATableEndsByItself(t *testing.T) {
	for _, dated := range []bool{true, false} {
		g, p := newGate(t), somebody(1)
		a, b := caseA, caseB
		if dated {
			a, b = a+g.cell("last_contact", -9*wholeDay), b+g.cell("last_contact", -wholeDay)
		}
		g.editionWith("first", p, a)
		g.accepted(g.appealed(p, "")[0])
		for i, name := range []string{"second", "third"} {
			g.later(time.Hour)
			list := g.listOf(fmt.Sprintf(`,"upload":%q`, name))
			both := strings.TrimSuffix(rowsJSON(list, a, p), "]}") + "," + strings.TrimPrefix(rowsJSON(list, b, p), `{"rows":[`)
			g.says(maker, rowsPath, both, `"rejected":1`)
			g.says(maker, rowsPath, rowsJSON(list, "", somebody(2+i)), taken)
			g.approveAsShown(list)
			g.colours("red", p)
		}
		g.accepted(g.appealAgainst(p, g.inForce(p)[0]))
		g.editionWith("fourth", p, a, b)
		g.colours("green", p)
	}
}

func TestARuleServicesRepeatOfAListRestartsNoClock(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.editionWith("first", p, `,"evidence":"seat 12"`+g.cell("last_contact", -19*wholeDay))
	g.byService(duplicated, p, underG1)
	g.later(2 * wholeDay)
	g.colours("green", p)
}

func TestARowWithoutTimesReddensNobodyWhomTestsFreed(t *testing.T) {
	g, p := newGate(t), somebody(1)
	began := g.cell("from", -5*wholeDay)
	g.restrict(p, underR1+began+byOneTest)
	g.hasOneNegative(p)
	g.byService(duplicated, p, underR1)
	g.byService(duplicated, p, underR1+began)
	g.answers(maker, "/v1/restrictions", contactJSON(p, underR1), duplicated)
	g.restrict(p, orangeUnderR1)
	g.colours("green", p)
}

func TestASingleEditionRestartsNoClock(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.restrict(p, orangeUnderR1)
	g.later(19 * wholeDay)
	g.restrict(p, underR1)
	g.redFor(2, p)
}

func TestAMilderSingleExposureCountsFromTheOldBeginning(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.restrict(p, underR1)
	g.later(19 * wholeDay)
	g.mustDecide(first, g.propose("/v1/restrictions", strings.Replace(contactJSON(p, underR1), "close_", "secondary_", 1)), false)
	g.colours("green", p)
}
