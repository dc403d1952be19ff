package api

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"qianma/cluster/identity"
	pb "qianma/middle-store/middlestorepb"
)

const byThreeTests = `,"ends_with":{"negatives":3}`

// sentWithAnother sends person 1's row beside one that is new, so that there is something to approve.
func (g *gate) sentWithAnother(upload, more string, other int) string {
	g.t.Helper()
	list := g.sent(upload, more, somebody(1))
	g.says(maker, rowsPath, rowsJSON(list, "", somebody(other)), taken)
	return list
}

// Goal: an edition reddens nobody whom a test has freed, and applies with all that it states once that test is not theirs.
func TestAnEditionOutlastsTheTestThatHadFreedItsPerson(t *testing.T) {
	p, other := somebody(1), somebody(2)
	for _, own := range []bool{true, false} {
		for _, waits := range []bool{true, false} { // the edition, when the test is taken
			t.Run(fmt.Sprint(own, waits), func(t *testing.T) {
				g, tested, want := newGate(t), other, "red"
				if own {
					tested, want = p, "green"
				}
				g.imposes("first", `,"level":"yellow"`+byOneTest, p)
				g.decides("/v1/joins", other, p)
				tubes := map[identity.Person][]pb.Tube{}
				negative := func(who identity.Person) {
					g.later(time.Hour)
					at := g.clock.Now().UnixMilli()
					tubes[who] = slices.Insert(tubes[who], 0, pb.Tube{Tube: fmt.Sprint("T", at), Pool: 1, Outcome: pb.OutcomeNegative, SampledAt: at})
					g.stores.know(who, pb.Person{Tubes: slices.Clone(tubes[who])})
					g.later(time.Hour)
				}
				if !waits {
					negative(tested)
				}
				second := g.sentWithAnother("second", byThreeTests+g.cell("until", 30*wholeDay), 3)
				if waits {
					negative(tested)
				}
				g.approveAsShown(second)
				g.approveAsShown(g.sentWithAnother("third", "", 4))
				g.colours("green", p)
				g.onWorklist(false, p)
				g.decides("/v1/partings", other, p)
				negative(p) // one of three
				g.later(25 * wholeDay)
				g.colours(want, p)
				g.onWorklist(!own, p)
			})
		}
	}
}

func TestAnEditionOutlastsTheRulesThatHadFreedItsPerson(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.imposes("first", `,"level":"orange"`, p)
	g.later(10 * wholeDay)
	g.shorten(1, 192, g.clock.Now())
	g.approveAsShown(g.sentWithAnother("second", `,"level":"red"`, 2))
	g.colours("green", p)
	g.approveRules(g.proposeTakingBack("guizhou@1"))
	g.colours("red", p)
	g.later(12 * wholeDay)
	g.colours("green", p)
}

// Goal: a row that adds keeps a restriction which a negative has ended, since that may be voided.
func TestARowThatAddsKeepsWhatANegativeHasEnded(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.imposes("first", byOneTest, p)
	g.later(time.Hour)
	g.negativeNow(p)
	g.approveAsShown(g.sent("mended", `,"adds":true,"reason":"control_zone"`+g.cell("until", wholeDay), p))
	g.later(2 * wholeDay)
	g.colours("green", p)
	g.stores.know(p, pb.Person{})
	g.later(time.Hour)
	g.colours("red", p)
}

// Goal: true negatives free whom they had freed, whichever wrong one came before, and those that came too late for an edition free nobody.
func TestNegativesAreJudgedByTheEditionOfTheirTime(t *testing.T) {
	for _, c := range []struct{ story, want string }{
		// A digit sends an edition that asks for so many negatives; "." approves the last that waits. "n" is a negative.
		// At the end "w", a negative, and "p", a positive, are voided; "f", a positive, is corrected to a negative; "t" is dated a minute later.
		{"1.w2.nn3.", "green"},
		{"1.w2.n3.n", "red"},
		{"1.w3n.", "green"},
		{"1.w3.n", "red"},
		{"2.wn3.n", "red"},
		{"1.w2.n1.n3.", "green"},
		{"2.npn3.", "green"},
		{"2.nf3.", "green"},
		{"2.np3.n", "red"},
		{"1.t3.", "green"},
		{"1.3t.", "green"},
		{"1.23.n.", "red"},
		{"1.23n..", "green"},
	} {
		t.Run(c.story, func(t *testing.T) {
			g, p := newGate(t), somebody(1)
			var tubes, corrected []pb.Tube
			var waiting []string
			for i, step := range c.story {
				g.later(time.Hour)
				switch step {
				case 'n', 'w', 'p', 'f', 't':
					now := g.clock.Now().UnixMilli()
					tube := pb.Tube{Tube: fmt.Sprint("T", i), Pool: 1, Outcome: pb.OutcomeNegative, SampledAt: now - time.Hour.Milliseconds()/2, ReportedAt: now}
					if right := tube; step != 'w' && step != 'p' {
						if step == 't' {
							right.SampledAt += time.Minute.Milliseconds()
						}
						corrected = slices.Insert(corrected, 0, right)
					}
					if step == 'p' || step == 'f' {
						tube.Outcome = pb.OutcomePositive
					}
					tubes = slices.Insert(tubes, 0, tube)
					g.stores.know(p, pb.Person{Tubes: slices.Clone(tubes)})
				case '.':
					g.approveAsShown(waiting[len(waiting)-1])
					waiting = waiting[:len(waiting)-1]
				default:
					waiting = append(waiting, g.sentWithAnother(fmt.Sprint("edition", i), fmt.Sprintf(`,"ends_with":{"negatives":%c}`, step), 10+i))
				}
			}
			g.stores.know(p, pb.Person{Tubes: corrected})
			g.later(time.Hour)
			g.colours(c.want, p)
			g.onWorklist(c.want == "red", p)
		})
	}
}

func TestALabsClockThatIsAheadHoldsUpNoEdition(t *testing.T) {
	g, p := newGate(t), somebody(1)
	g.imposes("first", byOneTest, p)
	second := g.sentWithAnother("second", byThreeTests, 2)
	g.later(time.Hour)
	now := g.clock.Now()
	g.stores.know(p, pb.Person{Tubes: []pb.Tube{{Tube: "T", Pool: 1, Outcome: pb.OutcomeNegative, SampledAt: now.UnixMilli(), ReportedAt: now.Add(9 * time.Minute).UnixMilli()}}})
	g.says(first, "/v1/lists/"+second+"/rows", "", "")
	g.later(time.Minute)
	g.approveList(first, second, 1, oneTaken)
	g.colours("green", p)
}
