package restriction_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	. "qianma/display/internal/displaytest"
	"qianma/display/internal/restriction/appeals"
	"qianma/display/internal/restriction/restrictions"
	"qianma/display/internal/service/rest"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// TestAnAcceptedAppealFrees, by two people, from what it is about and from nothing else;
// a restriction that its list sends again stays lifted.
func TestAnAcceptedAppealFrees(t *testing.T) {
	for _, shards := range []int{1, 4} {
		h := NewDisplay(t, shards)
		p := Somebody(1)
		appeal := func(more string) Reply {
			return h.Post("/v1/appeals", "", fmt.Sprintf(`{"person":%q,"text":"I was not on that train"%s}`, p, more))
		}
		if r := appeal(""); r.Body.Code != rest.CodeNotRestricted {
			t.Fatalf("%s", r.Raw)
		}
		wrong := RestrictionID(h.Accept("/v1/restrictions", RestrictionJSON(p, `,"reference":"G1"`)))
		h.Accept("/v1/restrictions", strings.Replace(RestrictionJSON(p, `,"level":"orange"`), "close_contact", "risk_area", 1))
		made := appeal(fmt.Sprintf(`,"restriction":%q,"reference":"ticket 7","declarant":"mother"`, wrong))
		if made.Body.Accepted != 1 {
			t.Fatalf("%s", made.Raw)
		}
		id := RestrictionID(made)
		answer := func(outcome, approver, more string) Reply {
			return h.Post("/v1/appeals/"+id+"/answer", "", fmt.Sprintf(`{"person":%q,"outcome":%q,"reason":"seen the ticket","operator":"n17","approver":%q,"source":"520103"%s}`, p, outcome, approver, more))
		}
		var got struct {
			Appeals    []appeals.Answer
			Open, Late int
		}
		h.Clock.Advance(49 * time.Hour)
		h.Stores.FreshTo(h.Clock.Now())
		if h.Read(h.Get("/v1/appeals?division=520100"), &got); got.Open != 1 || got.Late != 1 || got.Appeals[0].Division != "520103" || got.Appeals[0].Text+got.Appeals[0].Declarant != "" || got.Appeals[0].Hours != 49 {
			t.Fatalf("%+v", got)
		}
		if r := answer("handed_on", "n18", `,"division":"520100"`); r.Body.Accepted != 1 {
			t.Fatalf("%s", r.Raw)
		}
		if h.Read(h.Get("/v1/appeals?division=520103"), &got); got.Open != 0 {
			t.Fatalf("%+v", got)
		}
		if r := answer("accepted", "N17", ""); r.Body.Code != rules.CodeTwoPeople {
			t.Fatalf("%s", r.Raw)
		}
		h.Colours("red", p)
		if r := answer("accepted", "n18", ""); r.Status != http.StatusOK || r.Body.Accepted != 1 {
			t.Fatalf("%s", r.Raw)
		}
		h.Colours("orange", p)
		if h.Read(h.Get("/v1/appeals?person="+p.String()), &got); got.Appeals[0].State != "accepted" || got.Appeals[0].Text != "I was not on that train" || got.Appeals[0].Declarant != "m**" || got.Appeals[0].Reason != "seen the ticket" {
			t.Fatalf("%+v", got)
		}
		if r := answer("refused", "n18", ""); r.Body.Code != rules.CodeAppealClosed {
			t.Fatalf("%s", r.Raw)
		}
		if r := h.Post("/v1/restrictions", "", RestrictionJSON(p, `,"reference":"G1"`)); r.Body.Code != rest.CodeReferenceClosed {
			t.Fatalf("%s", r.Raw)
		}
	}
}

// Goal: what an accepted appeal was against does not return, though it had ended when the appeal was answered.
func TestAnAcceptanceReleasesWhatMayReturn(t *testing.T) {
	p := Somebody(1)
	mistaken := func(reason string) func(*Enforced) func() {
		return func(g *Enforced) func() {
			list := g.Imposes("d2", `,"reason":"`+reason+`"`, p)
			return func() { WantRestrictions(1, p, g); g.Undo(list) }
		}
	}
	for name, ends := range map[string]func(*Enforced) (returns func()){
		"replaced by a graver reason": mistaken("confirmed"),
		"replaced at its level":       mistaken("initial_positive"),
		"shortened": func(g *Enforced) func() {
			g.Shorten(1, 0, g.Clock.Now())
			return func() {
				g.MustDecide(RulesApprover, g.ProposeAs(RulesMaker, "/v1/rule-sets/withdrawal", `{"rule_set":"guizhou@1"}`), false)
			}
		},
		"run out": func(g *Enforced) func() {
			g.Later(21 * WholeDay)
			return func() {
				g.Says(Maker, RowsPath, RowsJSON(g.ListOf(`,"upload":"d2"`), LongerTerm, p), rest.CodeReferenceClosed)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			g := NewEnforced(t)
			g.Imposes("d1", "", p)
			a := g.Appealed(p, "")[0]
			g.Later(time.Hour)
			returns := ends(g)
			g.Accepted(a)
			returns()
			WantRestrictions(0, p, g)
		})
	}
}

func TestAnAcceptanceLeavesEveryLaterEvent(t *testing.T) {
	p := Somebody(1)
	editions := func(cells ...string) func(*Enforced) {
		return func(g *Enforced) {
			for i, more := range cells {
				nextEdition(g, i, more, 1)
			}
		}
	}
	for name, c := range map[string]struct {
		comes func(*Enforced)
		want  string
	}{
		"a milder reason beside it":      {editions(`,"reason":"control_zone","adds":true`), "control_zone"},
		"a milder reason after a graver": {editions(`,"reason":"confirmed"`, `,"reason":"recovered"`), "recovered"},
		"one that was beside it":         {editions(`,"reason":"control_zone","adds":true`, `,"reason":"control_zone"`), "control_zone"},
		"one after a new contact":        {editions(newContact, `,"reason":"control_zone"`), "control_zone"},
		"one that has yet to begin":      {editions(`,"reason":"sealed_zone","from":"2022-03-04T00:00:00Z"`), "sealed_zone"},
		"one in its second edition":      {editions(`,"reason":"sealed_zone","adds":true`, `,"reason":"sealed_zone","adds":true`), "sealed_zone"},
		"a rule service's beside it": {func(g *Enforced) {
			g.Told(RuleService, "/v1/restrictions", Taken, "%s", ContactJSON(p, `,"reference":"G1","rule":"guizhou"`))
		}, "close_contact"},
	} {
		t.Run(name, func(t *testing.T) {
			g := NewEnforced(t)
			g.Imposes("first", "", p)
			a := g.Appealed(p, "")[0]
			g.Later(2 * WholeDay)
			c.comes(g)
			g.Accepted(a)
			g.Later(WholeDay)
			if got := ReasonsOf(g.Show(p, "")); got != c.want+" never_tested" {
				t.Errorf("the code rests on %s", got)
			}
		})
	}
}

// Goal: an edition was a mistake, and is withdrawn before the appeal against it is accepted.
func TestAnAcceptanceLeavesWhatAMistakeHadReplaced(t *testing.T) {
	for cells, want := range map[string]int{
		`,"reason":"confirmed"`: 1, `,"reason":"initial_positive"`: 1, `,"last_contact":"2022-03-03T00:00:00Z"`: 1,
		LongerTerm: 0, // the same event
	} {
		t.Run(cells, func(t *testing.T) {
			g, p := NewEnforced(t), Somebody(1)
			g.Imposes("first", "", p)
			g.Later(2 * WholeDay)
			mistake := g.Imposes("second", cells, p)
			a := g.Appealed(p, "")[0]
			g.Undo(mistake)
			g.Accepted(a)
			WantRestrictions(want, p, g)
		})
	}
}

func TestNobodyIsFreedOfAnotherReasonThatWaits(t *testing.T) {
	p := Somebody(1)
	for name, frees := range map[string]func(*Enforced){
		"release": func(g *Enforced) { g.Frees(p) },
		"appeal":  func(g *Enforced) { g.Accepted(g.Appealed(p, "")[0]) },
	} {
		t.Run(name, func(t *testing.T) {
			g := NewEnforced(t)
			contact, positive := g.Sent("first", "", p), g.Sent("second", `,"reason":"initial_positive"`, p)
			g.ApproveList(First, contact, 1, OneTaken)
			frees(g)
			WantRestrictions(0, p, g)
			g.ApproveList(First, positive, 1, OneTaken)
			WantRestrictions(1, p, g)
		})
		t.Run(name+", beside the old reason", func(t *testing.T) {
			g := NewEnforced(t)
			contact, both := g.Sent("first", "", p), g.Sent("second", `,"reason":"initial_positive"`, p)
			g.Says(Maker, RowsPath, RowsJSON(both, "", p), OneTaken)
			g.ApproveList(First, contact, 1, OneTaken)
			frees(g)
			g.Colours("green", p)
			g.ApproveList(First, both, 1, OneTaken)
			wantReasons("initial_positive", p, g)
		})
	}
}

func wantReasons(want string, p identity.Person, g *Enforced) {
	g.T.Helper()
	if got := strings.TrimSuffix(ReasonsOf(g.Show(p, "")), " never_tested"); got != want {
		g.T.Errorf("the code has the reasons %q, want %q", got, want)
	}
}

func TestAnAppealLeavesThePersonsOtherRowsOfItsList(t *testing.T) {
	for _, zone := range []string{"sealed_zone", "control_zone"} {
		t.Run(zone, func(t *testing.T) {
			g, p, cells := NewEnforced(t), Somebody(1), `,"reason":"`+zone+`"`
			both := g.Sent("first", "", p)
			g.Says(Maker, RowsPath, RowsJSON(both, cells, p), OneTaken)
			g.ApproveList(First, both, 1, OneTaken)
			rows := g.Restrictions(p)
			contact := rows[slices.IndexFunc(rows, func(r restrictions.Answer) bool { return r.Reason == "close_contact" })]
			g.Accepted(g.Appealed(p, `,"restriction":"`+contact.ID+`"`)[0])
			wantReasons(zone, p, g)

			g.Later(WholeDay)
			again := g.Sent("second", cells, p)
			g.Says(Maker, RowsPath, RowsJSON(again, "", p), "reference_closed")
			g.ApproveList(First, again, 0, OneTaken)
			wantReasons(zone, p, g)
		})
	}
}

func TestAnAcceptedAppealKeepsOutItsEventAlone(t *testing.T) {
	for cells, want := range map[string]string{
		"":                                       "reference_closed",
		`,"reason":"secondary_contact"`:          "reference_closed",
		`,"from":"2022-02-28T00:00:00Z"`:         "reference_closed",
		`,"last_contact":"2022-02-28T00:00:00Z"`: "reference_closed",
		`,"last_contact":"2022-03-03T00:00:00Z"`: OneTaken,
		`,"reason":"sealed_zone"`:                OneTaken,
	} {
		t.Run(cells, func(t *testing.T) {
			g, p := NewEnforced(t), Somebody(1)
			g.Imposes("first", "", p)
			g.Accepted(g.Appealed(p, "")[0])
			g.Later(2 * WholeDay)
			next := g.Sent("second", "", Somebody(2))
			g.Says(Maker, RowsPath, RowsJSON(next, cells, p), want)
			if want == OneTaken {
				g.ApproveList(First, next, 2, OneTaken)
				g.Colours("red", p)
				g.Surveyed(time.Minute)
				g.Told(Maker, "/v1/tasks?division=520103&kind=spared", `"tasks":[]`, "")
			}
		})
	}
}

func TestAnAppealIsHandedOnOnlyToAnotherOfficeThatCanLift(t *testing.T) {
	const handsOn = `{"person":%q,"outcome":"handed_on","reason":"not ours","division":%q}`
	g, p := NewEnforced(t), Somebody(1)
	g.Imposes("first", "", p)
	a := g.Appealed(p, `,"urgent":true`)[0]
	if got := a.Against[0]; got.Source != "520103" || got.From != g.Restrictions(p)[0].From {
		t.Errorf("the appeal is against %+v", got)
	}
	acceptance := g.ProposeAcceptance(a)
	g.Later(50 * time.Minute)
	g.Told(Maker, AnswerPath(a), `"duplicate":1`, handsOn, p, "520103")
	if due := g.AppealsOf(p)[0].Due; due != a.Due {
		t.Errorf("it is due at %s, and was at %s", due, a.Due)
	}
	g.Imposes("second", `,"reason":"confirmed"`, p)
	g.Told(Maker, AnswerPath(a), Forbidden, handsOn, p, "520102")
	g.MustDecide(First, acceptance, false)
	if state := g.AppealsOf(p)[0].State; state != "accepted" {
		t.Errorf("it is %s", state)
	}
}

// Goal: the restriction that a mistaken edition had replaced stays, however it came back.
func TestAnAcceptanceLeavesTheEventThatIsBack(t *testing.T) {
	const from = `,"from":"2022-03-01T00:00:00Z"`
	p := Somebody(1)
	for name, mends := range map[string]func(g *Enforced, mistake string, a appeals.Answer){
		"withdrawn while the acceptance waits": func(g *Enforced, mistake string, a appeals.Answer) {
			acceptance := g.ProposeAcceptance(a)
			g.Undo(mistake)
			g.Approves(acceptance, "still_restricted")
		},
		"withdrawn after the acceptance": func(g *Enforced, mistake string, a appeals.Answer) {
			g.Accepted(a)
			g.Undo(mistake)
		},
		"withdrawn before the next edition": func(g *Enforced, mistake string, a appeals.Answer) {
			g.Undo(mistake)
			nextEdition(g, 1, "", 1)
			g.Accepted(a)
		},
		"put right by the next edition": func(g *Enforced, _ string, a appeals.Answer) {
			nextEdition(g, 1, from, 1)
			g.Accepted(a)
		},
	} {
		for _, cells := range []string{`,"reason":"confirmed"`, `,"reason":"initial_positive"`, `,"last_contact":"2022-03-03T00:00:00Z"`} {
			t.Run(name+cells, func(t *testing.T) {
				g := NewEnforced(t)
				g.Imposes("first", from, p)
				g.Later(2 * WholeDay)
				mistake := g.Imposes("second", from+cells, p)
				a := g.Appealed(p, "")[0]
				mends(g, mistake, a)
				WantRestrictions(1, p, g)
			})
		}
	}
}

func TestAnAcceptanceLeavesTheMilderReasonThatAMistakeHadReplaced(t *testing.T) {
	p := Somebody(1)
	for _, from := range []string{"", `,"from":"2022-03-01T00:00:00Z"`} {
		for right, wrong := range map[string]string{"sealed_zone": "confirmed", "secondary_contact": "close_contact", "spacetime": "close_contact"} {
			for _, how := range []string{"put right", "withdrawn before", "withdrawn after"} {
				t.Run(right+", "+how+from, func(t *testing.T) {
					g, cells := NewEnforced(t), from+`,"reason":"`+right+`"`
					g.Imposes("first", cells, p)
					g.Later(WholeDay)
					mistake := g.Imposes("second", from+`,"reason":"`+wrong+`"`, p)
					a := g.Appealed(p, "")[0]
					switch how {
					case "put right":
						nextEdition(g, 1, cells, 1)
					case "withdrawn before":
						g.Undo(mistake)
					}
					if g.Accepted(a); how == "withdrawn after" {
						g.Undo(mistake)
					}
					nextEdition(g, 2, cells, 1)
					wantReasons(right, p, g)

					for _, second := range g.Appealed(p, "") {
						if second.State == "open" {
							g.Accepted(second)
						}
					}
					g.Colours("green", p)
				})
			}
		}
	}
}

func TestNobodyIsFreedOfANewContactThatWaits(t *testing.T) {
	p := Somebody(1)
	for name, frees := range map[string]func(*Enforced){
		"release": func(g *Enforced) { g.Frees(p) },
		"appeal":  func(g *Enforced) { g.Accepted(g.Appealed(p, "")[0]) },
	} {
		for _, cells := range []string{newContact, `,"from":"2022-03-03T00:00:00Z"`} {
			t.Run(name+cells, func(t *testing.T) {
				g := NewEnforced(t)
				g.Imposes("first", "", p)
				g.Later(2 * WholeDay)
				daily, contact := g.Sent("second", "", p), g.Sent("third", cells, p)
				g.ApproveList(First, daily, 0, OneTaken)
				frees(g)
				WantRestrictions(0, p, g)
				g.ApproveList(First, contact, 1, OneTaken)
				WantRestrictions(1, p, g)
			})
		}
	}
}

func TestAnAcceptanceReachesTheUploadThatItsListHadOvertaken(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	overtaken := g.Sent("first", "", p)
	g.Says(Maker, RowsPath, RowsJSON(overtaken, "", Somebody(2)), Taken)
	list := g.Imposes("second", "", p)
	g.Accepted(g.Appealed(p, "")[0])
	g.Undo(list)
	g.ApproveList(First, overtaken, 1, OneTaken)
	g.Colours("green", p)
}

func TestARowThatReturnsAfterAnAcceptanceKeepsItsNewEvent(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	editionIn(g, "520103", 1, ByOneTest, p)
	g.Accepted(g.Appealed(p, "")[0])
	g.Later(5 * WholeDay)
	cells := ByOneTest + `,"last_contact":"2022-03-05T16:00:00Z"`
	editionIn(g, "520102", 2, cells, p)
	g.Later(WholeDay)
	g.NegativeNow(p)
	editionIn(g, "520103", 3, cells, p)
	g.Colours("green", p)
}

func TestNobodyIsFreedOfTheOtherContactOfTheirList(t *testing.T) {
	const wrong, right = `,"last_contact":"2022-02-27T16:00:00Z","evidence":"case 1"`, `,"last_contact":"2022-02-25T16:00:00Z","evidence":"case 2"`
	p := Somebody(1)
	for name, frees := range map[string]func(g *Enforced, id string){
		"appeal": func(g *Enforced, id string) { g.Accepted(g.Appealed(p, `,"restriction":"`+id+`"`)[0]) },
		"release": func(g *Enforced, id string) {
			g.Approves(g.Propose("/v1/releases", `{"person":"`+p.String()+`","restrictions":["`+id+`"],"reason":"ruled out","evidence":"form 4"}`), "still_restricted")
		},
	} {
		t.Run(name, func(t *testing.T) {
			g := NewEnforced(t)
			both := g.Sent("first", wrong, p)
			g.Says(Maker, RowsPath, RowsJSON(both, right, p), OneTaken)
			g.ApproveList(First, both, 1, OneTaken)
			rows := g.Restrictions(p)
			frees(g, rows[slices.IndexFunc(rows, func(r restrictions.Answer) bool { return r.Evidence == "case 1" })].ID)
			WantRestrictions(1, p, g)

			g.Later(WholeDay)
			again := g.Sent("second", right, p)
			g.Says(Maker, RowsPath, RowsJSON(again, wrong, p), "reference_closed")
			g.ApproveList(First, again, 0, OneTaken)
			WantRestrictions(1, p, g)
		})
	}
}

func TestAnAppealNamesItsCaseToTheOfficeAlone(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	g.EditionWith("first", p, CaseA, CaseB)
	a := appealAgainst(g, p, rowOfCase(g, p, "case B"))
	for _, path := range []string{"/v1/appeals?division=" + a.Division, "/v1/appeals?person=" + p.String()} {
		if said := g.Told(Maker, path, `"evidence":"case B"`, "") + g.Told(First, path, `"evidence":"case B"`, ""); strings.Contains(said, "case A") {
			t.Errorf("%s names the other case: %s", path, said)
		}
	}
	if said := g.Told(PhoneOf(p), "/v1/appeals?person="+p.String(), a.Appeal, ""); strings.Contains(said, "case B") {
		t.Errorf("the person is told of the case: %s", said)
	}
	g.Told(First, "/v1/approvals/"+g.ProposeAcceptance(a), `"evidence":"case B"`, "")
}
