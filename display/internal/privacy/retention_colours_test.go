package privacy_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/cluster/machine/machinetest"
	"qianma/cluster/retention"
	"qianma/cluster/retention/retentiontest"
	"qianma/display/api"
	. "qianma/display/internal/displaytest"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// votesAfter lets time pass, and has both carriers vote as the orders say.
func votesAfter(g *Enforced, d time.Duration) *retention.Terms {
	g.T.Helper()
	g.Passes(d)
	o, at := g.RetentionOrders(), g.Clock.Now().UnixMilli()
	horizons := retention.Horizons{retention.Brief: retention.HorizonAt(at+retention.Margin, 0)}
	for class, days := range o.Days {
		horizons[class] = retention.HorizonAt(at, days)
	}
	g.CommitIn(0, retentiontest.Votes(at, horizons, o.Preserved...)...)
	return retention.TermsOf(g.Proposer.State(0))
}

func meetsMeaslesNow(g *Enforced, p identity.Person) {
	g.T.Helper()
	body := Naming(p, fmt.Sprintf(`,"disease":"measles","cause":"contact","from":%q,"evidence":"case 3"`, g.Clock.Now().Format(time.RFC3339)))
	g.MustDecide(First, g.Propose("/v1/measures", body), false)
}

// preservesUntilLifted orders a person's records kept.
func preservesUntilLifted(g *Enforced, p identity.Person) (lift func()) {
	g.T.Helper()
	_, order, _ := strings.Cut(g.ApprovalSays(WholeApprover, g.ProposeAs(Provincial, "/v1/preservations", Naming(p, `,"case":"17"`))), `"order":`)
	return func() {
		g.MustDecide(WholeApprover, g.ProposeAs(Provincial, "/v1/preservations/lift", `{"order":`+order[:30]+`}`), false)
	}
}

func TestAMeasureKeepsAnOldTestWhateverHasKeptItSoFar(t *testing.T) {
	for name, story := range map[string]func(*Enforced, identity.Person){
		"an earlier measure": func(g *Enforced, p identity.Person) {
			g.PublishPolicy(`"tests":30`)
			meetsMeaslesNow(g, p)
			votesAfter(g, 20*FullDay)
			meetsMeaslesNow(g, p)
			votesAfter(g, 6*FullDay)
		},
		"a measure of an earlier outbreak": func(g *Enforced, p identity.Person) {
			g.PublishMeasles("528", "1008")
			meetsMeaslesNow(g, p)
			g.ProvinceDecides("/v1/outbreaks/endings", "measles", "520103", 0)
			votesAfter(g, 35*FullDay)
			g.ProvinceDecides("/v1/outbreaks", "measles", "520103", 30)
			meetsMeaslesNow(g, p)
			votesAfter(g, 12*FullDay)
		},
		"votes that stood still": func(g *Enforced, p identity.Person) {
			g.PublishPolicy(`"tests":30`)
			votesAfter(g, 4*FullDay)
			g.Passes(16 * FullDay)
			meetsMeaslesNow(g, p)
		},
		"an order that is lifted the same day": func(g *Enforced, p identity.Person) {
			g.PublishPolicy(`"tests":30`)
			lift := preservesUntilLifted(g, p)
			votesAfter(g, 20*FullDay)
			meetsMeaslesNow(g, p)
			lift()
		},
	} {
		t.Run(name, func(t *testing.T) {
			g, p, _ := NewOutbreak(t)
			immune := AssayOf("igg", pb.OutcomePositive, "", 20*FullDay)
			g.Finds(p, immune)
			story(g, p)
			if g.WantCode(p, "green", "disease_exempt"); letsExpire(g, p, immune) {
				t.Error("the test expires, and the person turns orange")
			}
			votesAfter(g, 50*FullDay)
			wantPreserved(g)
		})
	}
}

// Holders sweep days apart, so only some would keep it.
func TestAMeasureKeepsNoTestThatHasExpired(t *testing.T) {
	g, p, _ := NewOutbreak(t)
	g.PublishPolicy(`"tests":30`)
	votesAfter(g, 20*FullDay)
	meetsMeaslesNow(g, p)
	if votesAfter(g, FullDay); !letsExpire(g, p, AssayOf("igg", pb.OutcomePositive, "", 20*FullDay)) {
		t.Error("it is preserved")
	}
}

func TestALiftedOrderLeavesTheNegativesOfThatDaysRestriction(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	g.PublishPolicy(`"tests":30`)
	lift := preservesUntilLifted(g, p)
	votesAfter(g, 35*FullDay)
	g.Imposes("late", fmt.Sprintf(`,"ends_with":{"negatives":1},"from":%q,"until":%q`, Now.Format(time.RFC3339), g.Clock.Now().Add(5*FullDay).Format(time.RFC3339)), p)
	lift()
	wantPreserved(g, p)
}

// Twins have the same tests and measures, and sweeps reach only one of them. A new measure cannot count
// what has expired before it, so with each the other twin starts from what is left.
func TestExpiryChangesNoColourOfAnotherDisease(t *testing.T) {
	for seed := range uint64(4) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			g, _, _ := NewOutbreak(t)
			dice, hours := rand.New(rand.NewPCG(seed, 1)), 1008
			if seed%2 == 0 {
				g.PublishPolicy(`"tests":30`)
				hours = 528
			}
			g.PublishMeasles(`"hours": 528`, fmt.Sprintf(`"hours": %d, "ends": {"tests": ["rna"], "times": 2}`, hours))
			var swept, whole [4][]pb.Assay
			var over int64                       // findings before it have gone with their outbreak
			again := []int{33, 63, 63, 63}[seed] // the day of the second outbreak
			for today := 3; today < again+60; today += 3 {
				terms := votesAfter(g, 3*FullDay)
				if today == again {
					g.ProvinceDecides("/v1/outbreaks", "measles", "520103", 80)
				}
				if again > 60 && today > 60 {
					over = Now.Add(30 * FullDay).UnixMilli()
				}
				for i := range swept {
					p, twin := Somebody(10+i), Somebody(20+i)
					swept[i] = slices.DeleteFunc(slices.Clone(swept[i]), func(a pb.Assay) bool {
						return a.SampledAt < max(over, terms.Horizons[retention.Tests]) && !terms.Preserves(retention.Tests, p, a.SampledAt, a.SampledAt)
					})
					g.Finds(p, swept[i]...)
					g.Finds(twin, whole[i]...)
					if got, want := g.CodeNow(p), g.CodeNow(twin); got.Colour != want.Colour {
						t.Fatalf("day %d: %s for %s, and without expiry %s for %s", today, got.Colour, ReasonsOf(got), want.Colour, ReasonsOf(want))
					}
					switch roll := dice.IntN(12); {
					case today >= 30 && today < again:
					case roll < 2:
						meetsMeaslesNow(g, p)
						meetsMeaslesNow(g, twin)
						whole[i] = swept[i]
					case roll < 6:
						test := []string{"igg", "rna", "rna", "rna"}[roll-2]
						outcome := []pb.Outcome{pb.OutcomePositive, pb.OutcomeNegative}[roll/4]
						newest := []pb.Assay{AssayOf(test, outcome, "520103", Now.Sub(g.Clock.Now()))}
						swept[i], whole[i] = slices.Concat(newest, swept[i]), slices.Concat(newest, whole[i])
					}
				}
			}
		})
	}
}

func TestAPlanCountsOtherDiseases(t *testing.T) {
	g, contact, other := NewOutbreak(t)
	meetsMeaslesNow(g, contact)
	for _, p := range []identity.Person{contact, other} {
		g.Finds(p, AssayOf("rna", pb.OutcomeNegative, "", time.Hour), AssayOf("igg", pb.OutcomePositive, "", 40*FullDay), AssayOf("igm", pb.OutcomeNegative, "", 40*FullDay))
	}
	g.ProvinceDecides("/v1/outbreaks/endings", "measles", "520103", 0)
	wantPlan := func(days, want string) {
		t.Helper()
		planner, sum := g.Peer(func(c *api.Config) { c.Chains = singleBlocks{c.Proposer.(*machinetest.Proposer)} }), map[string][3]int{}
		for after := "{}"; after != ""; {
			var part struct {
				Classes []struct {
					Class                     string
					Held, Expiring, Preserved int
				}
				Next json.RawMessage
			}
			if err := json.Unmarshal([]byte(planner.Hears(PolicyMaker, "/v1/retention/plan", `{"days":{`+days+`},"after":`+after+`}`, "classes")), &part); err != nil {
				t.Fatal(err)
			}
			for _, c := range part.Classes {
				n := sum[c.Class]
				sum[c.Class] = [3]int{n[0] + c.Held, n[1] + c.Expiring, n[2] + c.Preserved}
			}
			after = string(part.Next)
		}
		if got := fmt.Sprint(sum["tests"], sum["measures"]); got != want {
			t.Errorf("tests and measures are %s, want %s", got, want)
		}
	}
	wantPlan(`"tests":30`, "[4 1 1] [1 0 0]")
	g.Passes(32 * FullDay)
	wantPlan("", "[4 4 0] [1 0 0]")
}
