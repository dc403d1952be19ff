package restriction_test

import (
	"fmt"
	"path"
	"strings"
	"testing"
	"time"

	. "qianma/display/internal/displaytest"
	"qianma/internal/domain/identity"
)

// Goal: a table that keeps its column of beginnings still tells of a new contact.
func TestALaterContactBesideTheSameBeginningIsANewEvent(t *testing.T) {
	p := Somebody(1)
	for name, end := range map[string]string{"counted": "", "stated": LongerTerm} {
		again := StatedFrom + newContact + end
		t.Run(name+", behind a cut", func(t *testing.T) {
			g := NewEnforced(t)
			other := g.OtherCarrier()
			g.Imposes("first", StatedFrom, p)
			Exchange(g, other)
			g.Later(48 * time.Hour)
			other.Imposes("second", again, p)
			other.Imposes("third", again+`,"evidence":"bus 7"`, p)
			g.Frees(p)
			Exchange(g, other)
			WantRestrictions(1, p, g, other)
		})
		t.Run(name+", after an appeal", func(t *testing.T) {
			g := NewEnforced(t)
			g.Imposes("first", StatedFrom, p)
			a := g.Appealed(p, "")[0]
			g.Later(48 * time.Hour)
			g.Imposes("second", again, p)
			g.Accepted(a)
			g.Colours("red", p)
		})
		t.Run(name+", after a test", func(t *testing.T) {
			g := NewEnforced(t)
			g.Imposes("first", StatedFrom+ByOneTest, p)
			g.Later(time.Hour)
			g.NegativeNow(p)
			g.Later(48 * time.Hour)
			g.Imposes("second", again+ByOneTest, p)
			g.Colours("red", p)
			g.Says(Maker, RowsPath, RowsJSON(g.ListOf(`,"upload":"third"`), again+ByOneTest, p), `"duplicate":1`)
		})
	}
}

// Goal: a day counts with all of its hours, and is no later contact for that.
func TestALongerTermBesideTheSameContactReddensNobodyWhoWasFreed(t *testing.T) {
	for name, same := range map[string]string{
		"on the day of the list":   ContactToday,
		"with a beginning":         ContactToday + StatedFrom,
		"after an early beginning": `,"last_contact":"2022-02-28T16:00:00Z","from":"2022-02-26T00:00:00Z"`,
	} {
		t.Run(name, func(t *testing.T) {
			g, p := NewEnforced(t), Somebody(1)
			g.Imposes("first", same+ByOneTest, p)
			g.Later(24 * time.Hour)
			g.NegativeNow(p)
			g.Says(Maker, RowsPath, RowsJSON(g.ListOf(`,"upload":"second"`), same+ByOneTest+LongerTerm, p), "already_ended")
		})
	}
}

func TestAnEarlyBeginningHidesNobodyFromTheirCounty(t *testing.T) {
	g := NewEnforced(t)
	p, _ := g.Resident()
	g.Later(time.Hour)
	_, _, head := g.As(ClerkB, "POST", "/v1/lists", `{"reference":"B1","reason":"close_contact"}`)
	list := path.Base(head.Get("Location"))
	g.Says(ClerkB, RowsPath, RowsJSON(list, `,"from":"2022-02-27T00:00:00Z"`, p), Taken)
	g.ApproveList(ApproverB, list, 1, OneTaken)
	g.Says(Maker, "/v1/restricted?division=520103", "", p.String())
	g.MustPass("roster")
	g.Says(Maker, "/v1/restricted?division=520103", "", p.String())
	g.Surveyed(time.Minute)
	g.Says(Maker, "/v1/tasks?division=520103&kind=handover", "", p.String())
}

// Goal: an appeal ends its row however an edition softens it, and no new event of the same level.
func TestAnAppealLeavesANewEventOfTheSameLevel(t *testing.T) {
	for more, want := range map[string]string{
		`,"reason":"initial_positive"`:                                "red",
		`,"reason":"initial_positive","adds":true`:                    "red",
		`,"reason":"confirmed","level":"red"`:                         "red",
		`,"reason":"secondary_contact","from":"2022-03-03T00:00:00Z"`: "red",
		`,"reason":"secondary_contact"`:                               "green",
		`,"reason":"control_zone"`:                                    "green",
	} {
		t.Run(more, func(t *testing.T) {
			g, p := NewEnforced(t), Somebody(1)
			g.Imposes("first", "", p)
			a := g.Appealed(p, "")[0]
			g.Later(48 * time.Hour)
			g.Imposes("second", more, p)
			g.Accepted(a)
			g.Colours(want, p)
		})
	}
}

func TestAnEditionUnderAJoinedDocumentFollowsTheOneBefore(t *testing.T) {
	passport := Somebody(1)
	listed := func(t *testing.T) (*Enforced, identity.Person) {
		g := NewEnforced(t)
		card, _ := g.Resident()
		g.Imposes("first", ByOneTest, passport)
		g.MustDecide(First, g.Propose("/v1/joins", JoinJSON(card, passport)), false)
		g.Later(48 * time.Hour)
		return g, card
	}
	t.Run("released", func(t *testing.T) {
		g, card := listed(t)
		g.Frees(card)
		g.Says(Maker, RowsPath, RowsJSON(g.ListOf(`,"upload":"second"`), "", card), "reference_closed")
	})
	t.Run("freed by a test", func(t *testing.T) {
		g, card := listed(t)
		g.NegativeNow(passport)
		g.Says(Maker, RowsPath, RowsJSON(g.ListOf(`,"upload":"second"`), "", card), "already_ended")
	})
	t.Run("its clock", func(t *testing.T) {
		g, card := listed(t)
		g.Imposes("second", "", card)
		g.Later(19*24*time.Hour + time.Hour)
		g.Colours("green", card, passport)
	})
}

// Goal: an edition that tests have overtaken leaves their people free, and so does the same file again.
func TestAnEditionThatWaitedReddensNobodyWhoWasFreed(t *testing.T) {
	const byTwoTests = `,"ends_with":{"negatives":2}`
	p := Somebody(1)
	for name, waiting := range map[string]func(*Enforced) (list, more string){
		"it asks for more tests": func(g *Enforced) (string, string) {
			g.Imposes("first", ByOneTest, p)
			list := g.Sent("second", byTwoTests, p)
			g.NegativeNow(p)
			return list, byTwoTests
		},
		"the first one was behind a cut": func(g *Enforced) (string, string) {
			other := g.OtherCarrier()
			other.Imposes("first", ByOneTest, p)
			g.Later(time.Hour)
			g.NegativeNow(p)
			list := g.Sent("second", ByOneTest, p)
			Exchange(g, other)
			return list, ByOneTest
		},
	} {
		t.Run(name, func(t *testing.T) {
			g := NewEnforced(t)
			list, more := waiting(g)
			g.Says(Maker, RowsPath, RowsJSON(list, "", Somebody(2)), Taken)
			g.ApproveList(First, list, 1, OneTaken)
			g.Colours("green", p)
			g.Later(time.Minute)
			g.Says(Maker, RowsPath, RowsJSON(g.ListOf(`,"upload":"third"`), more, p), "already_ended")
			g.Colours("green", p)
		})
	}
}

// Goal: an edition that is sent while the first waits restarts no clock if that is approved, and has its own term if not.
func TestAnEditionThatIsSentWhileTheFirstWaits(t *testing.T) {
	p := Somebody(1)
	for name, c := range map[string]struct {
		first, second string
		after         time.Duration
	}{
		"the same row":       {"", "", time.Hour},
		"a milder exposure":  {"", `,"reason":"secondary_contact"`, time.Hour},
		"tests that end it":  {"", ByOneTest, time.Hour},
		"days later":         {"", `,"level":"orange"`, 4 * WholeDay},
		"without its tests":  {ByOneTest, "", time.Hour},
		"without its end":    {LongerTerm, "", time.Hour},
		"without its from":   {`,"from":"2022-03-01T11:00:00Z"`, "", time.Hour},
		"rules that shorten": {"", "", 0},
	} {
		send := func(t *testing.T) (g *Enforced, earlier, list string, began time.Time) {
			g = NewEnforced(t)
			earlier = g.Sent("first", c.first, p)
			if g.Later(c.after + time.Minute); c.after == 0 {
				g.Shorten(1, 48, g.Clock.Now())
			}
			list = g.Sent("second", c.second, p)
			return g, earlier, list, g.Clock.Now()
		}
		t.Run(name+", alone", func(t *testing.T) {
			g, _, list, want := send(t)
			g.ApproveList(First, list, 1, OneTaken)
			if got, err := time.Parse(time.RFC3339, g.Restrictions(p)[0].From); err != nil || !got.Equal(want) {
				t.Errorf("it begins at %v (%v), want %v", got, err, want)
			}
		})
		t.Run(name+", after the first", func(t *testing.T) {
			g, earlier, list, _ := send(t)
			g.ApproveList(First, earlier, 1, OneTaken)
			a := g.Appealed(p, "")[0]
			g.ApproveAsShown(list)
			if held := g.Restrictions(p); held[0].From != held[1].From {
				t.Errorf("the editions begin at %s and %s", held[0].From, held[1].From)
			}
			g.Accepted(a)
			g.Colours("green", p)
		})
	}
}

// Goal: a row that only repeats a person undoes nothing, whenever the edition before it is approved.
func TestAnEditionUndoesNoneThatWaitedBeforeIt(t *testing.T) {
	for _, change := range []string{newContact, LongerTerm, ByOneTest, `,"ends_with":{"negatives":2,"hours_apart":72}`} {
		g, p := NewEnforced(t), Somebody(1)
		g.Imposes("first", `,"ends_with":{"negatives":2}`, p)
		g.Later(48 * time.Hour)
		second, third := g.Sent("second", change, p), g.Sent("third", "", p)
		g.Says(Maker, RowsPath, RowsJSON(third, "", Somebody(2)), Taken)
		g.Later(time.Minute)
		g.ApproveList(First, second, 1, OneTaken)
		g.ApproveList(First, third, 1, OneTaken)
		of := map[string]string{}
		for _, r := range g.Restrictions(p) {
			of[r.List] += fmt.Sprint(r.From, r.Until, r.EndsWith)
		}
		if of[third] != of[second] {
			t.Errorf("%s: it is %s, and was %s", change, of[third], of[second])
		}
	}
}

// Goal: an event is ended in both editions, whichever is approved first.
func TestAnAppealOutlastsTheNewerOfTwoEditions(t *testing.T) {
	for _, olderFirst := range []bool{true, false} {
		g, p := NewEnforced(t), Somebody(1)
		older := g.Sent("first", "", p)
		g.Says(Maker, RowsPath, RowsJSON(older, "", Somebody(2)), Taken)
		g.Later(WholeDay)
		newer := g.Imposes("second", "", p)
		if g.Later(time.Minute); olderFirst {
			g.ApproveList(First, older, 2, OneTaken)
		}
		if g.Accepted(g.Appealed(p, "")[0]); !olderFirst {
			g.ApproveList(First, older, 1, OneTaken)
		}
		g.Undo(newer)
		g.Colours("green", p)
	}
}

func TestAnAppealLeavesTheOtherEventBeneathItsRow(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	older := g.Sent("first", "", p)
	g.Says(Maker, RowsPath, RowsJSON(older, "", Somebody(2)), Taken)
	g.Later(2 * WholeDay)
	newer := g.Imposes("second", `,"reason":"secondary_contact"`+newContact, p)
	g.Later(time.Minute)
	g.ApproveList(First, older, 2, OneTaken)
	g.Accepted(g.Appealed(p, "")[0])
	g.Undo(newer)
	g.Colours("red", p)
}

func TestAnEditionThatWaitedDoesNotRenewWhatTheFirstLetRunOut(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	g.Imposes("first", "", p)
	shorter, list := g.Sent("second", `,"until":"2022-03-03T00:00:00Z"`, p), g.Sent("third", "", p)
	g.Later(time.Minute)
	g.ApproveList(First, shorter, 1, OneTaken)
	g.Later(3 * WholeDay)
	g.Says(Maker, RowsPath, RowsJSON(list, "", Somebody(2)), Taken)
	g.ApproveList(First, list, 1, OneTaken)
	g.Colours("green", p)
}

// Goal: a table that goes on stating its first end brings back nobody whom rules have freed, however often it is sent.
func TestEditionsKeepWhatRulesHaveShortened(t *testing.T) {
	for _, same := range []string{LongerTerm, ContactToday, `,"last_contact":"2022-02-27T16:00:00Z"`} {
		h, p := NewDisplay(t, 1), Somebody(1)
		h.InForce(same, p)
		shorter := RuleSetJSON(t, `"words": {}`, `"words": {}, "shorten": {"close_contact": 48}`)
		h.Accept("/v1/rule-sets", strings.Replace(shorter, "12:00:05Z", "13:00:00Z", 1))
		h.Later(72 * time.Hour)
		for n := range 3 {
			if _, codes := h.InForce(same, p, Somebody(2+n)); len(codes) == 0 || codes[0] != "already_ended" {
				t.Errorf("%s, edition %d: %v", same, n+2, codes)
			}
			h.Colours("green", p)
		}
		h.InForce(`,"until":"2022-04-02T00:00:00Z"`, p)
		h.Colours("red", p)
	}
}

// Goal: a first row that began before its upload is ended by no test before its contact, and says so if others have ended it.
func TestTestsBeforeARowWasSent(t *testing.T) {
	const cells = StatedFrom + ByOneTest
	g, exposedSince, freed := NewEnforced(t), Somebody(1), Somebody(2)
	g.NegativeNow(exposedSince)
	g.NegativeNow(freed)
	g.Later(48 * time.Hour)
	list := g.Sent("first", cells+newContact, exposedSince)
	g.Says(Maker, RowsPath, RowsJSON(list, cells+newContact, exposedSince), `"duplicate":1`)
	g.Says(Maker, RowsPath, RowsJSON(list, cells, freed), "outside_period")
	g.ApproveList(First, list, 1, OneTaken)
	g.Colours("red", exposedSince)
	g.Says(Maker, RowsPath, RowsJSON(g.ListOf(`,"upload":"second"`), cells+newContact, exposedSince), `"duplicate":1`)
	g.NegativeNow(exposedSince)
	g.Later(7 * time.Hour)
	g.Colours("green", exposedSince, freed)
}
