package restriction_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	. "qianma/display/internal/displaytest"
	"qianma/display/internal/restriction/appeals"
	"qianma/display/internal/restriction/restrictions"
	"qianma/internal/domain/identity"
)

// Goal: single restrictions, releases and appeals come to the same whichever joined document they name.
// Method: one story is played for a person with one document, and for a person with two.
func TestTheDocumentThatARowNamesDecidesNothing(t *testing.T) {
	for seed := range uint64(30) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			g, dice := NewEnforced(t), rand.New(rand.NewPCG(seed, 1))
			g.Decides("/v1/joins", Somebody(2), Somebody(3))
			for range 14 {
				g.Later(time.Minute)
				what, step := singleStep(g, dice)
				document := 2 + dice.IntN(2)
				alone := step(Somebody(1))
				if alone == "approver_missing" || alone == Duplicated && strings.HasPrefix(what, "officer") {
					continue // under the other document it is a decision of its own, which has to outlast a parting
				}
				t.Log(what, "under", document, alone, step(Somebody(document)))
				g.Later([]time.Duration{time.Minute, time.Hour, 2 * WholeDay}[dice.IntN(3)])
				if want, got := standing(g, Somebody(1)), standing(g, Somebody(2)); !slices.Equal(got, want) {
					t.Fatalf("in force under two documents: %q, under one: %q", got, want)
				}
			}
		})
	}
}

var answerWords = regexp.MustCompile(`reference_closed|approver_missing|"duplicate":1`)

// singleStep is one decision about a person. It returns why it had no effect.
func singleStep(g *Enforced, dice *rand.Rand) (what string, step func(identity.Person) string) {
	pick := func(all ...string) string { return all[dice.IntN(len(all))] }
	reason, evidence := pick("close_contact", "close_contact", "secondary_contact", "confirmed"), pick("train", "bus")
	more, rows := pick(`,"reference":"R1"`, `,"reference":"R1"`, ""), standing(g, Somebody(1))
	switch n := dice.IntN(10); {
	case n < 4:
		return fmt.Sprint("service ", reason, " ", evidence, more), func(p identity.Person) string {
			_, said, _ := g.As(RuleService, "POST", "/v1/restrictions", serviceRow(p, reason, evidence, 0, more))
			for _, other := range People(2, 4) {
				if strings.Contains(said, EventJoined) {
					_, said, _ = g.As(RuleService, "POST", "/v1/restrictions", serviceRow(other, reason, evidence, 0, more))
				}
			}
			return answerWords.FindString(said)
		}
	case n < 8 || len(rows) == 0:
		more += pick("", "", `,"level":"orange"`)
		return fmt.Sprint("officer ", reason, " ", evidence, more), func(p identity.Person) string {
			_, said, _ := g.As(Maker, "POST", "/v1/restrictions", strings.NewReplacer("close_contact", reason, "seat 12", evidence).Replace(ContactJSON(p, more)))
			for _, id := range g.Waiting() {
				g.MustDecide(First, id, false)
			}
			return answerWords.FindString(said)
		}
	case n < 9:
		row := pick(rows...)
		return "release " + row, func(p identity.Person) string {
			g.MustDecide(First, proposeReleaseOf(g, p, rowsInForce(g, p)[row]), false)
			return ""
		}
	}
	row := pick(rows...)
	return "appeal " + row, func(p identity.Person) string {
		id := rowsInForce(g, p)[row]
		g.Accepted(appealAgainst(g, p, id))
		return ""
	}
}

func appealAgainst(g *Enforced, p identity.Person, id string) appeals.Answer {
	g.T.Helper()
	for _, a := range g.Appealed(p, fmt.Sprintf(`,"restriction":%q`, id)) {
		if a.Restriction == id {
			return a
		}
	}
	g.T.Fatal("no appeal names", id)
	return appeals.Answer{}
}

// rowsInForce are the ids of a person's restrictions, by what each says.
func rowsInForce(g *Enforced, p identity.Person) map[string]string {
	var all struct{ Restrictions []restrictions.Answer }
	g.GetAs(Maker, "/v1/restrictions?person="+p.String(), &all)
	ids := map[string]string{}
	for _, r := range all.Restrictions {
		if r.State == "in_force" {
			ids[strings.Join([]string{r.Reason, r.Evidence, r.Level, r.Reference, r.Rule, r.Until}, " ")] = r.ID
		}
	}
	return ids
}

func standing(g *Enforced, p identity.Person) []string {
	return slices.Sorted(maps.Keys(rowsInForce(g, p)))
}
