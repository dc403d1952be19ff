package restriction_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	. "qianma/display/internal/displaytest"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

func hasOneNegative(g *Enforced, p identity.Person) {
	g.Later(time.Hour)
	g.Stores.Know(p, pb.Person{Tubes: []pb.Tube{{Tube: "T1", Pool: 1, Outcome: pb.OutcomeNegative, SampledAt: g.Clock.Now().UnixMilli()}}})
	g.Later(time.Hour)
}

// Goal: a decision about the contact with one case leaves that with another, though tracing found it late.
func TestADecisionLeavesAContactWithAnotherCase(t *testing.T) {
	p := Somebody(1)
	var g *Enforced
	var old, late string
	for name, c := range map[string]struct {
		next func()
		want string
	}{
		"beside":            {func() { g.EditionWith("second", p, CaseA+old, CaseB+late) }, "red"},
		"beside, no day":    {func() { g.EditionWith("second", p, CaseB, CaseA+old) }, "red"},
		"beside, same day":  {func() { g.EditionWith("second", p, CaseA+old, CaseB+old) }, "red"},
		"in its place":      {func() { g.EditionWith("second", p, CaseB+late) }, "red"},
		"added":             {func() { g.EditionWith("second", p, CaseB+`,"adds":true`) }, "red"},
		"nearness added":    {func() { g.EditionWith("second", p, CaseA+old+`,"adds":true,"reason":"spacetime","level":"orange"`) }, "orange"},
		"begins earlier":    {func() { g.EditionWith("second", p, CaseB+g.Cell("from", -WholeDay)) }, "red"},
		"single":            {func() { g.Later(time.Hour); g.Restrict(p, UnderG1+g.Cell("from", -WholeDay)) }, "red"},
		"case corrected":    {func() { g.EditionWith("second", p, CaseB+old) }, "green"},
		"contact corrected": {func() { g.EditionWith("second", p, CaseA+late) }, "green"},
		"only a title":      {func() { g.EditionWith("second", p, late) }, "green"},
	} {
		for _, how := range []string{"appeal", "release"} {
			t.Run(name+", "+how, func(t *testing.T) {
				g = NewEnforced(t)
				old, late = g.Cell("last_contact", -9*WholeDay), g.Cell("last_contact", -WholeDay)
				g.EditionWith("first", p, CaseA+old)
				if how == "appeal" {
					appeal := g.Appealed(p, "")[0]
					c.next()
					g.Accepted(appeal)
				} else {
					release := proposeReleaseOf(g, p, g.InForce(p)[0])
					c.next()
					g.MustDecide(First, release, false)
				}
				g.Colours(c.want, p)
			})
		}
	}
}

func TestEachCaseOfATableEndsByItself(t *testing.T) {
	for _, dated := range []bool{true, false} {
		g, p := NewEnforced(t), Somebody(1)
		a, b := CaseA, CaseB
		if dated {
			a, b = a+g.Cell("last_contact", -9*WholeDay), b+g.Cell("last_contact", -WholeDay)
		}
		g.EditionWith("first", p, a)
		g.Accepted(g.Appealed(p, "")[0])
		for i, name := range []string{"second", "third"} {
			g.Later(time.Hour)
			list := g.ListOf(fmt.Sprintf(`,"upload":%q`, name))
			g.Says(Maker, RowsPath, twoRowsJSON(list, p, a, b), `"rejected":1`)
			g.Says(Maker, RowsPath, RowsJSON(list, "", Somebody(2+i)), Taken)
			g.ApproveAsShown(list)
			g.Colours("red", p)
		}
		g.Accepted(appealAgainst(g, p, g.InForce(p)[0]))
		g.EditionWith("fourth", p, a, b)
		g.Colours("green", p)
	}
}

func TestARuleServicesRepeatOfAListRestartsNoClock(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	g.EditionWith("first", p, `,"evidence":"seat 12"`+g.Cell("last_contact", -19*WholeDay))
	g.ByService(Duplicated, p, UnderG1)
	g.Later(2 * WholeDay)
	g.Colours("green", p)
}

func TestARowWithoutTimesReddensNobodyWhomTestsFreed(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	began := g.Cell("from", -5*WholeDay)
	g.Restrict(p, UnderR1+began+ByOneTest)
	hasOneNegative(g, p)
	g.ByService(Duplicated, p, UnderR1)
	g.ByService(Duplicated, p, UnderR1+began)
	g.Answers(Maker, "/v1/restrictions", ContactJSON(p, UnderR1), Duplicated)
	for _, edition := range []string{orangeUnderR1, UnderR1, UnderR1 + g.Cell("until", WholeDay)} {
		g.Later(time.Minute)
		g.Restrict(p, edition)
		g.Colours("green", p)
	}
}

func TestASingleEditionRestartsNoClock(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	g.Restrict(p, orangeUnderR1)
	g.Later(19 * WholeDay)
	g.Restrict(p, UnderR1)
	redFor(g, 2, p)
}

func TestAMilderSingleExposureCountsFromTheOldBeginning(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	g.Restrict(p, UnderR1)
	g.Later(19 * WholeDay)
	g.MustDecide(First, g.Propose("/v1/restrictions", strings.Replace(ContactJSON(p, UnderR1), "close_", "secondary_", 1)), false)
	g.Colours("green", p)
}

// rowOfCase is the id of a person's restriction in force with some evidence.
func rowOfCase(g *Enforced, p identity.Person, evidence string) string {
	g.T.Helper()
	for row, id := range rowsInForce(g, p) {
		if strings.Contains(row, evidence) {
			return id
		}
	}
	g.T.Fatalf("no row of %s is in force", evidence)
	return ""
}

func TestAnAppealLeavesAContactThatATableAdds(t *testing.T) {
	p := Somebody(1)
	for name, begin := range map[string]func(g *Enforced) []string{
		"a single row": func(g *Enforced) []string { g.Restrict(p, UnderG1); return []string{CaseA, CaseB} },
		"a rule service": func(g *Enforced) []string {
			g.ByService(Taken, p, UnderG1)
			return []string{`,"evidence":"seat 12"`, CaseB}
		},
		"no case":    func(g *Enforced) []string { g.EditionWith("first", p, ""); return []string{CaseA, CaseB} },
		"as a title": func(g *Enforced) []string { g.EditionWith("case A", p, ""); return []string{CaseA, CaseB} },
		"one case twice": func(g *Enforced) []string {
			old := CaseA + g.Cell("last_contact", -5*WholeDay)
			g.EditionWith("first", p, old)
			return []string{old, CaseA + g.Cell("last_contact", -2*WholeDay)}
		},
		"an earlier day": func(g *Enforced) []string {
			g.EditionWith("first", p, CaseA+g.Cell("last_contact", -2*WholeDay))
			return []string{CaseB + g.Cell("last_contact", -5*WholeDay)}
		},
	} {
		t.Run(name, func(t *testing.T) {
			g := NewEnforced(t)
			rows := begin(g)
			appeal := g.Appealed(p, "")[0]
			g.EditionWith("second", p, rows...)
			g.Accepted(appeal)
			g.Colours("red", p)
		})
	}
}

// Goal: on a cumulative table each case restricts until it is decided about, whatever happens to the others.
// Method: seeded stories add cases, correct days, leave rows out, and end one case at a time, around an edition.
// That may name a joined document, and be withdrawn.
func TestCasesOfOneTableAreIndependent(t *testing.T) {
	for seed := range uint64(32) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			g, p, dice := NewEnforced(t), Somebody(1), rand.New(rand.NewPCG(seed, 1))
			from, days := "", []string{""}
			if seed%2 == 0 {
				days = []string{g.Cell("last_contact", -3*WholeDay), g.Cell("last_contact", -4*WholeDay)}
			}
			if seed%3 == 0 {
				from = g.Cell("from", -WholeDay)
			}
			var table, open []string
			cases, editions, list, documents := 0, 0, "", []identity.Person{p}
			if seed%5 < 2 {
				documents = append(documents, Somebody(2))
				g.Decides("/v1/joins", p, documents[1])
			}
			add := func() {
				cases++
				table, open = append(table, fmt.Sprint("case ", cases)), append(open, fmt.Sprint("case ", cases))
			}
			edition := func() {
				g.Later(time.Hour)
				editions++
				list = g.ListOf(fmt.Sprintf(`,"upload":"%d"`, editions))
				document := documents[dice.IntN(len(documents))]
				rows := []string{fmt.Sprintf(`{"person":%q,"list":%q}`, Somebody(10+editions), list)}
				for _, i := range dice.Perm(len(table)) {
					rows = append(rows, fmt.Sprintf(`{"person":%q,"list":%q,"evidence":%q%s%s}`, document, list, table[i], from, days[dice.IntN(len(days))]))
				}
				t.Log(document == p, rows[1:])
				g.Says(Maker, RowsPath, `{"rows":[`+strings.Join(rows, ",")+`]}`, "")
				g.ApproveAsShown(list)
			}
			check := func() {
				for _, c := range open {
					rowOfCase(g, p, c)
				}
				if got := standing(g, p); len(got) != len(open) {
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
					appeal := appealAgainst(g, p, rowOfCase(g, p, ended))
					end = func() { t.Log("appeal:", ended); g.Accepted(appeal) }
				case how == 1 && len(open) > 1: // that of the last row would close the reference
					release := proposeReleaseOf(g, p, rowOfCase(g, p, ended))
					end = func() { t.Log("release:", ended); g.MustDecide(First, release, false) }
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
					g.Undo(list)
					check()
				}
			}
		})
	}
}

func TestACumulativeTableReddensNobodyWhoWasFreed(t *testing.T) {
	const caseA1 = `,"evidence":"case A1"`
	p := Somebody(1)
	for name, editions := range map[string]func(dayA, dayB string) [][]string{
		"renamed":   func(a, b string) [][]string { return [][]string{{CaseA + a, CaseB + b}, {CaseB + b, caseA1 + a}} },
		"filled in": func(a, b string) [][]string { return [][]string{{a, CaseB + b}, {CaseA + a, CaseB + b}} },
		"an area too": func(_, _ string) [][]string {
			return [][]string{{"", `,"reason":"risk_area"`}, {CaseA, CaseB + `,"reason":"risk_area"`}}
		},
		"no days":  func(_, _ string) [][]string { return [][]string{{"", CaseB}, {CaseA, CaseB}} },
		"left out": func(_, _ string) [][]string { return [][]string{{CaseA, CaseB}, {CaseB}, {CaseA, CaseB}} },
	} {
		t.Run(name, func(t *testing.T) {
			g := NewEnforced(t)
			all := editions(g.Cell("last_contact", -2*WholeDay), g.Cell("last_contact", -WholeDay))
			g.EditionWith("first", p, all[0][0]+ByOneTest, all[0][1]+ByOneTest)
			hasOneNegative(g, p)
			for i, rows := range all[1:] {
				g.EditionWith(fmt.Sprint("edition ", i), p, rows...)
				g.Colours("green", p)
			}
		})
	}
}

func TestANewNameWithoutADayIsRemarked(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	g.EditionWith("first", p, CaseA, CaseB)
	g.Says(Maker, RowsPath, RowsJSON(g.Sent("second", CaseB, p), `,"evidence":"case A1"`, p), "begins_again")
}

func TestAMatchTiesNoCasesTogether(t *testing.T) {
	for _, appealed := range []string{"case A", "case B"} {
		g, p := NewEnforced(t), Somebody(1)
		g.EditionWith("first", p, CaseA, CaseB)
		appeal := appealAgainst(g, p, rowOfCase(g, p, appealed))
		g.MustDecide(First, g.MatchLead(g.EditionWith("second", p), 1), false)
		g.Accepted(appeal)
		g.Colours("red", p)
	}
}

func TestASecondCaseIsHandedOverAsItsOwn(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	g.EditionWith("first", p, CaseA)
	g.Accepted(g.Appealed(p, "")[0])
	g.Later(time.Hour)
	list := g.ListOf(`,"upload":"second","territory":"520103"`)
	g.Says(Maker, RowsPath, twoRowsJSON(list, p, CaseA, CaseB+`,"division":"520102"`), "handed_over")
}

func twoRowsJSON(list string, p identity.Person, a, b string) string {
	return fmt.Sprintf(`{"rows":[{"person":%q,"list":%q%s},{"person":%[1]q,"list":%[2]q%[4]s}]}`, p, list, a, b)
}

func TestARowWithoutACaseEndsWithTheOneThatItContinues(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	g.EditionWith("first", p, CaseA)
	g.Later(time.Hour)
	list := g.ListOf(`,"upload":"second"`)
	g.Says(Maker, RowsPath, twoRowsJSON(list, p, CaseA, ""), `"rejected":0`)
	g.ApproveAsShown(list)
	g.Accepted(g.Appealed(p, "")[0])
	g.Colours("green", p)
}

func TestATableWithoutItsCasesGoesByTheDays(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	dayA, dayB := g.Cell("last_contact", -WholeDay), g.Cell("last_contact", -2*WholeDay)
	g.EditionWith("first", p, CaseA+dayA, CaseB+dayB)
	g.Accepted(appealAgainst(g, p, rowOfCase(g, p, "case A")))
	g.Later(time.Hour)
	g.Says(Maker, RowsPath, twoRowsJSON(g.ListOf(`,"upload":"second"`), p, dayA, dayB), `"row":0,"status":"rejected","code":"reference_closed"`)
}

func TestACaseThatIsLeftOutStaysUntilItsEditionIsWithdrawn(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	const milder = CaseB + `,"reason":"secondary_contact","level":"orange"`
	day := g.Cell("last_contact", -WholeDay)
	list := g.EditionWith("first", p, CaseA+g.Cell("last_contact", -2*WholeDay))
	g.EditionWith("second", p, milder+day)
	g.EditionWith("third", p, milder+day)
	g.Colours("red", p)
	g.Undo(list)
	g.Colours("orange", p)
}

func TestASecondDayCountsThoughTheFirstIsRefused(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	old, late := CaseA+g.Cell("last_contact", -5*WholeDay), CaseA+g.Cell("last_contact", -2*WholeDay)
	g.EditionWith("first", p, old)
	g.Accepted(g.Appealed(p, "")[0])
	for _, name := range []string{"second", "third"} {
		g.Later(time.Hour)
		list := g.ListOf(fmt.Sprintf(`,"upload":%q`, name))
		g.Says(Maker, RowsPath, twoRowsJSON(list, p, old, late), `"rejected":1`)
		g.ApproveAsShown(list)
		g.Colours("red", p)
	}
}
