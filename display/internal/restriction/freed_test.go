package restriction_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	. "qianma/display/internal/displaytest"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

const byThreeTests = `,"ends_with":{"negatives":3}`

// sentWithAnother sends person 1's row beside one that is new, so that there is something to approve.
func sentWithAnother(g *Enforced, upload, more string, other int) string {
	g.T.Helper()
	list := g.Sent(upload, more, Somebody(1))
	g.Says(Maker, RowsPath, RowsJSON(list, "", Somebody(other)), Taken)
	return list
}

// Goal: an edition reddens nobody whom a test has freed, and applies with all that it states once that test is not theirs.
func TestAnEditionOutlastsTheTestThatHadFreedItsPerson(t *testing.T) {
	p, other := Somebody(1), Somebody(2)
	for _, own := range []bool{true, false} {
		for _, waits := range []bool{true, false} { // the edition, when the test is taken
			t.Run(fmt.Sprint(own, waits), func(t *testing.T) {
				g, tested, want := NewEnforced(t), other, "red"
				if own {
					tested, want = p, "green"
				}
				g.Imposes("first", `,"level":"yellow"`+ByOneTest, p)
				g.Decides("/v1/joins", other, p)
				tubes := map[identity.Person][]pb.Tube{}
				negative := func(who identity.Person) {
					g.Later(time.Hour)
					at := g.Clock.Now().UnixMilli()
					tubes[who] = slices.Insert(tubes[who], 0, pb.Tube{Tube: fmt.Sprint("T", at), Pool: 1, Outcome: pb.OutcomeNegative, SampledAt: at})
					g.Stores.Know(who, pb.Person{Tubes: slices.Clone(tubes[who])})
					g.Later(time.Hour)
				}
				if !waits {
					negative(tested)
				}
				second := sentWithAnother(g, "second", byThreeTests+g.Cell("until", 30*WholeDay), 3)
				if waits {
					negative(tested)
				}
				g.ApproveAsShown(second)
				g.ApproveAsShown(sentWithAnother(g, "third", "", 4))
				g.Colours("green", p)
				g.OnWorklist(false, p)
				g.Decides("/v1/partings", other, p)
				negative(p) // one of three
				g.Later(25 * WholeDay)
				g.Colours(want, p)
				g.OnWorklist(!own, p)
			})
		}
	}
}

func TestAnEditionOutlastsTheRulesThatHadFreedItsPerson(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	g.Imposes("first", `,"level":"orange"`, p)
	g.Later(10 * WholeDay)
	g.Shorten(1, 192, g.Clock.Now())
	g.ApproveAsShown(sentWithAnother(g, "second", `,"level":"red"`, 2))
	g.Colours("green", p)
	g.ApproveRules(g.ProposeTakingBack("guizhou@1"))
	g.Colours("red", p)
	g.Later(12 * WholeDay)
	g.Colours("green", p)
}

// Goal: a row that adds keeps a restriction which a negative has ended, since that may be voided.
func TestARowThatAddsKeepsWhatANegativeHasEnded(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	g.Imposes("first", ByOneTest, p)
	g.Later(time.Hour)
	g.NegativeNow(p)
	g.ApproveAsShown(g.Sent("mended", `,"adds":true,"reason":"control_zone"`+g.Cell("until", WholeDay), p))
	g.Later(2 * WholeDay)
	g.Colours("green", p)
	g.Stores.Know(p, pb.Person{})
	g.Later(time.Hour)
	g.Colours("red", p)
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
			g, p := NewEnforced(t), Somebody(1)
			var tubes, corrected []pb.Tube
			var waiting []string
			for i, step := range c.story {
				g.Later(time.Hour)
				switch step {
				case 'n', 'w', 'p', 'f', 't':
					now := g.Clock.Now().UnixMilli()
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
					g.Stores.Know(p, pb.Person{Tubes: slices.Clone(tubes)})
				case '.':
					g.ApproveAsShown(waiting[len(waiting)-1])
					waiting = waiting[:len(waiting)-1]
				default:
					waiting = append(waiting, sentWithAnother(g, fmt.Sprint("edition", i), fmt.Sprintf(`,"ends_with":{"negatives":%c}`, step), 10+i))
				}
			}
			g.Stores.Know(p, pb.Person{Tubes: corrected})
			g.Later(time.Hour)
			g.Colours(c.want, p)
			g.OnWorklist(c.want == "red", p)
		})
	}
}

func TestALabsClockThatIsAheadHoldsUpNoEdition(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	g.Imposes("first", ByOneTest, p)
	second := sentWithAnother(g, "second", byThreeTests, 2)
	g.Later(time.Hour)
	now := g.Clock.Now()
	g.Stores.Know(p, pb.Person{Tubes: []pb.Tube{{Tube: "T", Pool: 1, Outcome: pb.OutcomeNegative, SampledAt: now.UnixMilli(), ReportedAt: now.Add(9 * time.Minute).UnixMilli()}}})
	g.Says(First, "/v1/lists/"+second+"/rows", "", "")
	g.Later(time.Minute)
	g.ApproveList(First, second, 1, OneTaken)
	g.Colours("green", p)
}
