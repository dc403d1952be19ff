package api

import (
	"fmt"
	"math/rand/v2"
	"slices"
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
		"nearness added":    {func() { g.editionWith("second", p, caseA+old+`,"adds":true,"reason":"spacetime","level":"orange"`) }, "orange"},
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
			g.says(maker, rowsPath, twoRowsJSON(list, p, a, b), `"rejected":1`)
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
	for _, edition := range []string{orangeUnderR1, underR1, underR1 + g.cell("until", wholeDay)} {
		g.later(time.Minute)
		g.restrict(p, edition)
		g.colours("green", p)
	}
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

// rowOfCase is the id of a person's restriction in force with some evidence.
func (g *gate) rowOfCase(p identity.Person, evidence string) string {
	g.t.Helper()
	for row, id := range g.rowsInForce(p) {
		if strings.Contains(row, evidence) {
			return id
		}
	}
	g.t.Fatalf("no row of %s is in force", evidence)
	return ""
}

func TestAnAppealLeavesAContactThatATableAdds(t *testing.T) {
	p := somebody(1)
	for name, begin := range map[string]func(g *gate) []string{
		"a single row": func(g *gate) []string { g.restrict(p, underG1); return []string{caseA, caseB} },
		"a rule service": func(g *gate) []string {
			g.byService(taken, p, underG1)
			return []string{`,"evidence":"seat 12"`, caseB}
		},
		"no case":    func(g *gate) []string { g.editionWith("first", p, ""); return []string{caseA, caseB} },
		"as a title": func(g *gate) []string { g.editionWith("case A", p, ""); return []string{caseA, caseB} },
		"one case twice": func(g *gate) []string {
			old := caseA + g.cell("last_contact", -5*wholeDay)
			g.editionWith("first", p, old)
			return []string{old, caseA + g.cell("last_contact", -2*wholeDay)}
		},
		"an earlier day": func(g *gate) []string {
			g.editionWith("first", p, caseA+g.cell("last_contact", -2*wholeDay))
			return []string{caseB + g.cell("last_contact", -5*wholeDay)}
		},
	} {
		t.Run(name, func(t *testing.T) {
			g := newGate(t)
			rows := begin(g)
			appeal := g.appealed(p, "")[0]
			g.editionWith("second", p, rows...)
			g.accepted(appeal)
			g.colours("red", p)
		})
	}
}

// Goal: on a cumulative table each case restricts until it is decided about, whatever happens to the others.
// Method: seeded stories add cases, correct days, leave rows out, and end one case at a time, around an edition.
// That may name a joined document, and be withdrawn.
func TestCasesOfOneTableAreIndependent(t *testing.T) {
	for seed := range uint64(32) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			g, p, dice := newGate(t), somebody(1), rand.New(rand.NewPCG(seed, 1))
			from, days := "", []string{""}
			if seed%2 == 0 {
				days = []string{g.cell("last_contact", -3*wholeDay), g.cell("last_contact", -4*wholeDay)}
			}
			if seed%3 == 0 {
				from = g.cell("from", -wholeDay)
			}
			var table, open []string
			cases, editions, list, documents := 0, 0, "", []identity.Person{p}
			if seed%5 < 2 {
				documents = append(documents, somebody(2))
				g.decides("/v1/joins", p, documents[1])
			}
			add := func() {
				cases++
				table, open = append(table, fmt.Sprint("case ", cases)), append(open, fmt.Sprint("case ", cases))
			}
			edition := func() {
				g.later(time.Hour)
				editions++
				list = g.listOf(fmt.Sprintf(`,"upload":"%d"`, editions))
				document := documents[dice.IntN(len(documents))]
				rows := []string{fmt.Sprintf(`{"person":%q,"list":%q}`, somebody(10+editions), list)}
				for _, i := range dice.Perm(len(table)) {
					rows = append(rows, fmt.Sprintf(`{"person":%q,"list":%q,"evidence":%q%s%s}`, document, list, table[i], from, days[dice.IntN(len(days))]))
				}
				t.Log(document == p, rows[1:])
				g.says(maker, rowsPath, `{"rows":[`+strings.Join(rows, ",")+`]}`, "")
				g.approveAsShown(list)
			}
			check := func() {
				for _, c := range open {
					g.rowOfCase(p, c)
				}
				if got := g.standing(p); len(got) != len(open) {
					t.Fatalf("in force: %q, want %q", got, open)
				}
			}
			for range 1 + dice.IntN(2) {
				add()
			}
			edition()
			for step := 0; step < 6 && len(open) > 0; step++ {
				end, ended := func() {}, open[dice.IntN(len(open))]
				switch how := dice.IntN(3); {
				case how == 0:
					appeal := g.appealAgainst(p, g.rowOfCase(p, ended))
					end = func() { t.Log("appeal:", ended); g.accepted(appeal) }
				case how == 1 && len(open) > 1: // that of the last row would close the reference
					release := g.proposeReleaseOf(p, g.rowOfCase(p, ended))
					end = func() { t.Log("release:", ended); g.mustDecide(first, release, false) }
				default:
					ended = ""
				}
				adds := dice.IntN(2) == 0
				if adds {
					add()
				} else if dice.IntN(2) == 0 {
					table = slices.Clone(open)
				} else if len(table) > 1 { // a row goes missing
					all, i := table, dice.IntN(len(table))
					table = slices.Concat(all[:i], all[i+1:])
					edition()
					edition()
					check()
					table = all
				}
				edition()
				end()
				open = slices.DeleteFunc(open, func(c string) bool { return c == ended })
				check()
				if !adds && dice.IntN(2) == 0 {
					t.Log("withdrawn")
					g.undo(list)
					check()
				}
			}
		})
	}
}

func TestACumulativeTableReddensNobodyWhoWasFreed(t *testing.T) {
	const caseA1 = `,"evidence":"case A1"`
	p := somebody(1)
	for name, editions := range map[string]func(dayA, dayB string) [][]string{
		"renamed":   func(a, b string) [][]string { return [][]string{{caseA + a, caseB + b}, {caseB + b, caseA1 + a}} },
		"filled in": func(a, b string) [][]string { return [][]string{{a, caseB + b}, {caseA + a, caseB + b}} },
		"an area too": func(_, _ string) [][]string {
			return [][]string{{"", `,"reason":"risk_area"`}, {caseA, caseB + `,"reason":"risk_area"`}}
		},
		"no days":  func(_, _ string) [][]string { return [][]string{{"", caseB}, {caseA, caseB}} },
		"left out": func(_, _ string) [][]string { return [][]string{{caseA, caseB}, {caseB}, {caseA, caseB}} },
	} {
		t.Run(name, func(t *testing.T) {
			g := newGate(t)
			all := editions(g.cell("last_contact", -2*wholeDay), g.cell("last_contact", -wholeDay))
			g.editionWith("first", p, all[0][0]+byOneTest, all[0][1]+byOneTest)
			g.hasOneNegative(p)
			for i, rows := range all[1:] {
				g.editionWith(fmt.Sprint("edition ", i), p, rows...)
				g.colours("green", p)
			}
		})
	}
}

func TestANewNameWithoutADayIsRemarked(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.editionWith("first", p, caseA, caseB)
	g.says(maker, rowsPath, rowsJSON(g.sent("second", caseB, p), `,"evidence":"case A1"`, p), "begins_again")
}

func TestAMatchTiesNoCasesTogether(t *testing.T) {
	for _, appealed := range []string{"case A", "case B"} {
		g, p := newGate(t), somebody(1)
		g.editionWith("first", p, caseA, caseB)
		appeal := g.appealAgainst(p, g.rowOfCase(p, appealed))
		g.mustDecide(first, g.matchLead(g.editionWith("second", p), 1), false)
		g.accepted(appeal)
		g.colours("red", p)
	}
}

func TestASecondCaseIsHandedOverAsItsOwn(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.editionWith("first", p, caseA)
	g.accepted(g.appealed(p, "")[0])
	g.later(time.Hour)
	list := g.listOf(`,"upload":"second","territory":"520103"`)
	g.says(maker, rowsPath, twoRowsJSON(list, p, caseA, caseB+`,"division":"520102"`), "handed_over")
}

func twoRowsJSON(list string, p identity.Person, a, b string) string {
	return fmt.Sprintf(`{"rows":[{"person":%q,"list":%q%s},{"person":%[1]q,"list":%[2]q%[4]s}]}`, p, list, a, b)
}

func TestARowWithoutACaseEndsWithTheOneThatItContinues(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.editionWith("first", p, caseA)
	g.later(time.Hour)
	list := g.listOf(`,"upload":"second"`)
	g.says(maker, rowsPath, twoRowsJSON(list, p, caseA, ""), `"rejected":0`)
	g.approveAsShown(list)
	g.accepted(g.appealed(p, "")[0])
	g.colours("green", p)
}

func TestATableWithoutItsCasesGoesByTheDays(t *testing.T) {
	g, p := newGate(t), somebody(1)
	dayA, dayB := g.cell("last_contact", -wholeDay), g.cell("last_contact", -2*wholeDay)
	g.editionWith("first", p, caseA+dayA, caseB+dayB)
	g.accepted(g.appealAgainst(p, g.rowOfCase(p, "case A")))
	g.later(time.Hour)
	g.says(maker, rowsPath, twoRowsJSON(g.listOf(`,"upload":"second"`), p, dayA, dayB), `"row":0,"status":"rejected","code":"reference_closed"`)
}

func TestACaseThatIsLeftOutStaysUntilItsEditionIsWithdrawn(t *testing.T) {
	g, p := newGate(t), somebody(1)
	const milder = caseB + `,"reason":"secondary_contact","level":"orange"`
	day := g.cell("last_contact", -wholeDay)
	list := g.editionWith("first", p, caseA+g.cell("last_contact", -2*wholeDay))
	g.editionWith("second", p, milder+day)
	g.editionWith("third", p, milder+day)
	g.colours("red", p)
	g.undo(list)
	g.colours("orange", p)
}

func TestASecondDayCountsThoughTheFirstIsRefused(t *testing.T) {
	g, p := newGate(t), somebody(1)
	old, late := caseA+g.cell("last_contact", -5*wholeDay), caseA+g.cell("last_contact", -2*wholeDay)
	g.editionWith("first", p, old)
	g.accepted(g.appealed(p, "")[0])
	for _, name := range []string{"second", "third"} {
		g.later(time.Hour)
		list := g.listOf(fmt.Sprintf(`,"upload":%q`, name))
		g.says(maker, rowsPath, twoRowsJSON(list, p, old, late), `"rejected":1`)
		g.approveAsShown(list)
		g.colours("red", p)
	}
}
