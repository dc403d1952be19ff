package restriction_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/restriction/lists"
	"qianma/display/internal/task/tasks"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// editionIn sends an edition with a territory, of somebody who lives in a county, and has that county approve it.
func editionIn(g *Enforced, county string, n int, more string, p identity.Person) {
	g.T.Helper()
	g.Later(time.Minute)
	list := g.ListOf(fmt.Sprintf(`,"upload":"d%d","territory":"520103"`, n))
	g.Says(Maker, RowsPath, RowsJSON(list, fmt.Sprintf(`,"division":%q`, county)+more, p), `"rejected":0`)
	g.Says(Maker, RowsPath, RowsJSON(list, fmt.Sprintf(`,"division":%q`, county), Somebody(100+n)), Taken)
	approver := Caller("approver-"+county, county, access.Approver)
	var waiting struct{ Lists []lists.Answer }
	g.Decoded(approver, "/v1/lists?state=waiting&source="+county, &waiting)
	var shown struct{ Rows int }
	g.Decoded(approver, "/v1/lists/"+waiting.Lists[0].List, &shown)
	g.ApproveList(approver, waiting.Lists[0].List, shown.Rows, OneTaken)
}

// Goal: where a table says that somebody lives is no news of their exposure.
func TestARowThatMovesToAnotherCountysListIsOfTheSameEvent(t *testing.T) {
	p := Somebody(1)
	for _, counties := range [][2]string{{"520103", "520102"}, {"520102", "520103"}, {"520102", "520111"}} {
		was, is := counties[0], counties[1]
		run := func(name, cells string, story func(*Enforced)) {
			t.Run(was+" to "+is+", "+name, func(t *testing.T) {
				g := NewEnforced(t)
				editionIn(g, was, 1, cells, p)
				g.Later(5 * WholeDay)
				story(g)
			})
		}
		run("its clock", "", func(g *Enforced) {
			editionIn(g, is, 2, "", p)
			editionIn(g, is, 3, "", p)
			g.Later(15 * WholeDay)
			WantRestrictions(2, p, g)
			g.Later(2 * WholeDay)
			g.Colours("green", p)
		})
		run("freed by a test", ByOneTest, func(g *Enforced) {
			g.NegativeNow(p)
			editionIn(g, is, 2, ByOneTest, p)
			g.Colours("green", p)
			editionIn(g, is, 3, ByOneTest+`,"last_contact":"2022-03-05T16:00:00Z"`, p)
			g.Colours("red", p)
		})
		run("and back after a new contact", ByOneTest, func(g *Enforced) {
			cells := ByOneTest + `,"last_contact":"2022-03-05T16:00:00Z"`
			editionIn(g, is, 2, cells, p)
			g.Later(WholeDay)
			g.NegativeNow(p)
			g.Colours("green", p)
			editionIn(g, was, 3, cells, p)
			g.Colours("green", p)
		})
		run("released and withdrawn", "", func(g *Enforced) {
			g.MustDecide(CityApprover, g.ProposeAs(City, "/v1/releases", fmt.Sprintf(`{"person":%q,"restrictions":[%q],"reason":"over","evidence":"call"}`, p, g.InForce(p)[0])), false)
			g.MustDecide(CityApprover, g.ProposeAs(City, "/v1/lists/"+g.Restrictions(p)[0].List+"/withdrawal", `{"reason":"wrong train"}`), false)
			g.Says(Maker, RowsPath, RowsJSON(g.ListOf(`,"upload":"d2","territory":"520103"`), fmt.Sprintf(`,"division":%q`, is), p), "reference_closed")
		})
		run("freed by a test while it waits", ByOneTest, func(g *Enforced) {
			g.Says(Maker, RowsPath, RowsJSON(g.ListOf(`,"upload":"d2","territory":"520103"`), fmt.Sprintf(`,"division":%q,"ends_with":{"negatives":2}`, is), p), Taken)
			g.NegativeNow(p)
			var waiting struct{ Lists []lists.Answer }
			g.Decoded(CityApprover, "/v1/lists?state=waiting&source="+is, &waiting)
			g.ApproveList(CityApprover, waiting.Lists[0].List, 0, "list_empty")
			g.Colours("green", p)
		})
		run("is no duplicate", "", func(g *Enforced) {
			g.Says(Maker, RowsPath, RowsJSON(g.ListOf(`,"upload":"d2","territory":"520103"`), fmt.Sprintf(`,"division":%q`, is), p), Taken)
		})
		run("freed by rules", LongerTerm, func(g *Enforced) {
			g.Shorten(1, 0, g.Clock.Now())
			editionIn(g, is, 2, LongerTerm, p)
			g.Colours("green", p)
		})
		run("released while it waits", "", func(g *Enforced) {
			g.Says(Maker, RowsPath, RowsJSON(g.ListOf(`,"upload":"d2","territory":"520103"`), fmt.Sprintf(`,"division":%q`, is), p), Taken)
			release := g.ProposeAs(Caller("clerk", was, access.Officer), "/v1/releases/batch", fmt.Sprintf(`{"rows":[{"person":%q,"reason":"seen","evidence":"form 3"}]}`, p))
			g.MustDecide(Caller("chief", was, access.Approver), release, false)
			approver := Caller("approver-"+is, is, access.Approver)
			var waiting struct{ Lists []lists.Answer }
			g.Decoded(approver, "/v1/lists?state=waiting&source="+is, &waiting)
			g.ApproveList(approver, waiting.Lists[0].List, 0, "list_empty")
			g.Colours("green", p)
		})
		run("released", "", func(g *Enforced) {
			release := g.ProposeAs(Caller("clerk", was, access.Officer), "/v1/releases/batch", fmt.Sprintf(`{"rows":[{"person":%q,"reason":"seen","evidence":"form 3"}]}`, p))
			g.MustDecide(Caller("chief", was, access.Approver), release, false)
			list, moved := g.ListOf(`,"upload":"d2","territory":"520103"`), fmt.Sprintf(`,"division":%q`, is)
			g.Says(Maker, RowsPath, RowsJSON(list, moved, p), "reference_closed")
			g.Says(Maker, RowsPath, RowsJSON(list, moved+`,"reason":"confirmed"`, p), Taken)
		})
	}
}

func TestARowHasNotMovedBecauseItsSenderRestrictsItsPersonToo(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	editionIn(g, "520102", 1, ByOneTest, p)
	g.Later(3 * WholeDay)
	g.MustDecide(First, g.Propose("/v1/restrictions", fmt.Sprintf(`{"person":%q,"reference":"G1","reason":"spacetime","evidence":"mast 7"%s}`, p, ByOneTest)), false)
	g.NegativeNow(p)
	editionIn(g, "520102", 2, ByOneTest, p)
	g.Colours("green", p)
}

// Goal: a daily table keeps its rows with a telephone alone, and each edition has them as leads.
func TestALeadThatIsFoundAgain(t *testing.T) {
	p := Somebody(2)
	edition := func(g *Enforced, n int) string {
		g.Later(time.Minute)
		return g.Imposes(fmt.Sprint("day", n), "", Somebody(100+n))
	}
	found := func(g *Enforced, n int) string {
		list := edition(g, n)
		g.MustDecide(First, g.MatchLead(list, 2), false)
		return list
	}
	run := func(name string, story func(g *Enforced, old, last string)) {
		t.Run(name, func(t *testing.T) {
			g := NewEnforced(t)
			old := found(g, 1)
			g.Later(5 * WholeDay)
			last := found(g, 2)
			WantRestrictions(1, p, g)
			story(g, old, last)
		})
	}
	run("stays if the old edition is withdrawn", func(g *Enforced, old, last string) {
		g.Undo(old)
		wantConflict(g, Maker, old, "")
		g.Colours("red", p)
		g.Undo(last)
		g.Colours("green", p)
	})
	run("stays if the new edition is withdrawn", func(g *Enforced, _, last string) {
		withdrawal := g.Propose("/v1/lists/"+last+"/withdrawal", `{"reason":"wrong train"}`)
		if rows := g.Proposal(First, withdrawal).Facts; rows[len(rows)-1].To != "red" {
			g.T.Errorf("the approver is shown %+v", rows)
		}
		g.MustDecide(First, withdrawal, false)
		g.Colours("red", p)
	})
	run("stays with each of two editions whose matches wait", func(g *Enforced, old, last string) {
		third := edition(g, 3)
		one := g.MatchLead(third, 2)
		fourth := edition(g, 4)
		other := g.MatchLead(fourth, 2)
		g.MustDecide(First, one, false)
		g.MustDecide(First, other, false)
		WantRestrictions(1, p, g)
		for _, list := range []string{old, last, third} {
			g.Undo(list)
		}
		g.Colours("red", p)
		g.Undo(fourth)
		g.Colours("green", p)
	})
	run("gives way to a milder edition that waited", func(g *Enforced, _, _ string) {
		third := edition(g, 3)
		milder := g.Sent("d4", `,"level":"orange"`, p)
		g.Later(time.Minute)
		g.MustDecide(First, g.MatchLead(third, 2), false)
		g.ApproveList(First, milder, 1, OneTaken)
		g.Colours("orange", p)
	})
	run("keeps nothing of a withdrawn edition", func(g *Enforced, _, _ string) {
		third := edition(g, 3)
		milder := g.Imposes("d4", `,"level":"orange"`, p)
		g.Later(time.Minute)
		g.MustDecide(First, g.MatchLead(third, 2), false)
		g.Colours("orange", p)
		g.Undo(milder)
		g.Colours("red", p)
	})
	staysFree := func(g *Enforced, wait time.Duration) {
		list := edition(g, 3)
		g.Says(Maker, "/v1/leads/batch", fmt.Sprintf(`{"rows":[{"list":%q,"phone":"13900000002"}]}`, list), OneTaken)
		g.Later(wait)
		var owed struct{ Tasks []tasks.Answer }
		g.GetAs(Maker, "/v1/tasks?kind=lead&state=open", &owed)
		g.Says(Maker, "/v1/tasks/batch", fmt.Sprintf(`{"rows":[{"task":%q,"act":"claimed"}]}`, owed.Tasks[0].Task), OneTaken)
		g.Says(Maker, "/v1/leads/match", fmt.Sprintf(`{"task":%q,"person":%q}`, owed.Tasks[0].Task, p), `"status":"accepted","code":"already_ended"`)
		g.Colours("green", p)
	}
	run("restarts no clock", func(g *Enforced, _, _ string) {
		g.Later(17 * WholeDay)
		g.Colours("green", p)
		staysFree(g, time.Minute)
	})
	run("is released with the new edition", func(g *Enforced, _, last string) {
		g.Says(Maker, "/v1/releases/matching", fmt.Sprintf(`{"match":{"list":%q},"reason":"over","evidence":"notice 4","people":2}`, last), `"waiting"`)
		g.MustDecide(First, g.Waiting()[0], false)
		g.Colours("green", p)
	})
	run("is freed by rules", func(g *Enforced, _, _ string) {
		g.Shorten(1, 0, g.Clock.Now())
		staysFree(g, time.Minute)
	})
	run("is matched after its term", func(g *Enforced, _, _ string) {
		g.Later(15 * WholeDay)
		staysFree(g, 2*WholeDay)
	})
}

func TestPeopleWhoShareATelephoneAreEachFound(t *testing.T) {
	g, family := NewEnforced(t), map[string]identity.Person{"张*": Somebody(2), "李*": Somebody(3)}
	g.FindLeads(g.Imposes("d1", "", Somebody(101)), family, "张三", "李四", "张 三", "")
	g.Later(5 * WholeDay)
	g.FindLeads(g.Imposes("d2", "", Somebody(102)), family, "李四", "张三")
	g.Colours("red", Somebody(2), Somebody(3))
	g.Later(17 * WholeDay)
	g.Colours("green", Somebody(2), Somebody(3))
}

func TestALeadThatIsFoundUnderAJoinedDocumentRestartsNoClock(t *testing.T) {
	g, p, other := NewEnforced(t), Somebody(2), Somebody(3)
	old := g.Imposes("d1", "", Somebody(101))
	g.FindLeads(old, map[string]identity.Person{"张*": p}, "张三")
	g.MustDecide(First, g.Propose("/v1/joins", fmt.Sprintf(`{"person":%q,"other":%s,"evidence":"passport"}`, p, PersonJSON(other))), false)
	g.Later(5 * WholeDay)
	g.FindLeads(g.Imposes("d2", "", Somebody(102)), map[string]identity.Person{"张*": other}, "张三")
	g.Undo(old)
	g.Colours("red", p, other)
	g.Later(17 * WholeDay)
	g.Colours("green", p, other)
}

func TestALeadIsOfItsListThoughAnotherEditionNamesItsPerson(t *testing.T) {
	g, p := NewEnforced(t), Somebody(2)
	old := g.Imposes("d1", "", Somebody(101))
	g.Later(WholeDay)
	named := g.Imposes("d2", "", p)
	g.MustDecide(First, g.MatchLead(old, 2), false)
	g.Says(Maker, "/v1/releases/matching", fmt.Sprintf(`{"match":{"list":%q},"reason":"over"}`, old), `"people":2`)
	g.Undo(named)
	g.Colours("red", p)
	g.Undo(old)
	g.Colours("green", p)
}

// Goal: a lead is older news than the edition that has filled in its document, whenever it is cleared.
func TestALeadGivesWayToALaterEdition(t *testing.T) {
	p := Somebody(2)
	run := func(name string, story func(g *Enforced, match func())) {
		t.Run(name, func(t *testing.T) {
			g := NewEnforced(t)
			g.Says(Maker, "/v1/leads/batch", fmt.Sprintf(`{"rows":[{"list":%q,"phone":"13900000002"}]}`, g.Imposes("d1", "", Somebody(101))), OneTaken)
			g.Later(WholeDay)
			story(g, func() {
				var owed struct{ Tasks []tasks.Answer }
				g.GetAs(Maker, "/v1/tasks?kind=lead&state=open", &owed)
				g.Says(Maker, "/v1/tasks/batch", fmt.Sprintf(`{"rows":[{"task":%q,"act":"claimed"}]}`, owed.Tasks[0].Task), OneTaken)
				g.MustDecide(First, g.Propose("/v1/leads/match", fmt.Sprintf(`{"task":%q,"person":%q}`, owed.Tasks[0].Task, p)), false)
			})
		})
	}
	run("whose row a test has ended", func(g *Enforced, match func()) {
		g.Imposes("d2", ByOneTest, p)
		g.Later(8 * WholeDay)
		g.NegativeNow(p)
		match()
		g.Colours("green", p)
		nextEdition(g, 3, ByOneTest, 2)
		g.Colours("green", p)
	})
	run("that waits, and until it is withdrawn", func(g *Enforced, match func()) {
		milder := g.Sent("d2", `,"level":"orange"`, p)
		g.Later(time.Hour)
		match()
		g.Colours("red", p)
		g.ApproveList(First, milder, 1, OneTaken)
		g.Colours("orange", p)
		g.Undo(milder)
		g.Colours("red", p)
	})
	run("unless that has another reason", func(g *Enforced, match func()) {
		g.Imposes("d2", `,"reason":"confirmed","level":"orange"`, p)
		g.Later(time.Hour)
		match()
		g.Colours("red", p)
	})
}

func TestAContactThatIsFilledInLaterOutdatesEarlierTests(t *testing.T) {
	for _, end := range []string{"", LongerTerm} {
		g, p := NewEnforced(t), Somebody(1)
		cells := StatedFrom + end + `,"ends_with":{"negatives":2}`
		var tested pb.Person
		negative := func() {
			tube := pb.Tube{Tube: fmt.Sprint("TUBE", len(tested.Tubes)), Pool: 1, Outcome: pb.OutcomeNegative, SampledAt: g.Clock.Now().UnixMilli()}
			tested.Tubes = append([]pb.Tube{tube}, tested.Tubes...)
			g.Stores.Know(p, tested)
			g.Later(time.Hour)
		}
		negative()
		g.Later(3 * WholeDay)
		g.Imposes("d1", cells, p)
		nextEdition(g, 2, cells+`,"last_contact":"2022-03-03T16:00:00Z"`, 1)
		for _, want := range []string{"red", "green"} {
			g.Later(WholeDay)
			negative()
			g.Colours(want, p)
		}
	}
}

// Goal: however a table has named somebody, a lead to them is no news of their exposure.
func TestALeadIsReadAsARowOfItsTable(t *testing.T) {
	p, other := Somebody(2), Somebody(3)
	names := map[string]func(g *Enforced, n int){
		"by the document": func(g *Enforced, n int) { g.Imposes(fmt.Sprint("d", n), ByOneTest, p) },
		"by a joined one": func(g *Enforced, n int) { g.Imposes(fmt.Sprint("d", n), ByOneTest, other) },
		"and handed over": func(g *Enforced, n int) { editionIn(g, "520102", n, ByOneTest, p) },
	}
	for how, name := range names {
		for when, day := range map[string]int{"before": 1, "after": 3} {
			run := func(what string, story func(g *Enforced, match func() string)) {
				t.Run("named "+when+" "+how+", "+what, func(t *testing.T) {
					g := NewEnforced(t)
					g.MustDecide(First, g.Propose("/v1/joins", fmt.Sprintf(`{"person":%q,"other":%s,"evidence":"passport"}`, p, PersonJSON(other))), false)
					for n := 1; n <= 3; n++ {
						if n == day {
							name(g, n)
						} else if n == 2 {
							g.Says(Maker, "/v1/leads/batch", fmt.Sprintf(`{"rows":[{"list":%q,"phone":"13900000002"}]}`, g.Imposes("d2", "", Somebody(102))), OneTaken)
						}
					}
					g.Later(5 * WholeDay)
					story(g, func() string {
						var owed struct{ Tasks []tasks.Answer }
						g.GetAs(Maker, "/v1/tasks?kind=lead&state=open", &owed)
						g.Says(Maker, "/v1/tasks/batch", fmt.Sprintf(`{"rows":[{"task":%q,"act":"claimed"}]}`, owed.Tasks[0].Task), OneTaken)
						_, said, _ := g.As(Maker, "POST", "/v1/leads/match", fmt.Sprintf(`{"task":%q,"person":%q}`, owed.Tasks[0].Task, p))
						if strings.Contains(said, "awaits_approval") {
							g.MustDecide(First, g.Waiting()[len(g.Waiting())-1], false)
						}
						if g.GetAs(Maker, "/v1/tasks?kind=lead", &owed); len(owed.Tasks) > 0 {
							g.T.Errorf("the lead is still a task: %s", said)
						}
						return said
					})
				})
			}
			run("it restarts no clock", func(g *Enforced, match func() string) {
				match()
				g.Later(15 * WholeDay)
				g.Colours("red", p)
				g.Later(2 * WholeDay)
				g.Colours("green", p)
			})
			run("it reddens nobody whom a test has freed", func(g *Enforced, match func() string) {
				g.NegativeNow(p)
				if said := match(); day == 1 && !strings.Contains(said, "already_ended") {
					g.T.Errorf("the officer is told %s", said)
				}
				g.Colours("green", p)
			})
			if how != "and handed over" { // there each office ends its own
				run("it ends with that row", func(g *Enforced, match func() string) {
					match()
					named := map[bool]identity.Person{true: p, false: other}[how == "by the document"]
					var held struct{ Restrictions []struct{ ID, List string } }
					g.GetAs(Maker, "/v1/restrictions?person="+named.String(), &held)
					row := held.Restrictions[slices.IndexFunc(held.Restrictions, func(r struct{ ID, List string }) bool { return r.List != "" })]
					g.MustDecide(First, g.Propose("/v1/releases", fmt.Sprintf(`{"person":%q,"restrictions":[%q],"reason":"seen","evidence":"form 3"}`, named, row.ID)), false)
					g.Colours("green", p)
				})
			}
		}
	}
}

func TestWhoIsFoundByALeadIsNotMissingFromItsEdition(t *testing.T) {
	g := NewEnforced(t)
	g.Imposes("d1", "", Somebody(2))
	list := g.Imposes("d2", "", Somebody(102))
	wantMissing := func(want int) {
		t.Helper()
		var shown lists.Answer
		if g.GetAs(Maker, "/v1/lists/"+list, &shown); *shown.Missing != want {
			t.Errorf("%d are missing, want %d", *shown.Missing, want)
		}
	}
	wantMissing(1)
	g.MustDecide(First, g.MatchLead(list, 2), false)
	wantMissing(0)
}

func TestAnEditionThatOnlyDropsSomebodyStandsForTheOthers(t *testing.T) {
	g, right, wrong := NewEnforced(t), Somebody(1), Somebody(2)
	old := g.Sent("d1", "", right)
	g.Says(Maker, RowsPath, RowsJSON(old, "", wrong), OneTaken)
	g.ApproveList(First, old, 2, OneTaken)
	g.Later(WholeDay)
	g.ApproveList(First, g.ListOf(`,"upload":"empty"`), 0, "list_empty")
	g.ApproveList(First, g.Sent("d2", "", right), 0, OneTaken)
	g.Undo(old)
	g.Colours("red", right)
	g.Colours("green", wrong)
	g.Later(20*WholeDay + time.Hour)
	g.Colours("green", right)
}

// Goal: the approver finds an unchanged edition, and none that a later edition or its twin has made needless.
func TestAnUnchangedEditionWaitsInTheInbox(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	wantWaiting := func(n int) []string {
		t.Helper()
		ids := g.Waiting()
		if len(ids) != n {
			t.Fatalf("%d proposals wait, want %d", len(ids), n)
		}
		return ids
	}
	const from = `,"from":"2022-03-01T00:00:00Z"`
	other := g.OtherCarrier()
	old := g.Imposes("d1", from, p)
	other.Later(time.Second)
	other.Sent("d1", from, p)
	Exchange(g, other)
	wantWaiting(0)
	g.Sent("d2", "", p)
	g.Sent("d3", "", p)
	g.MustDecide(First, wantWaiting(2)[1], false)
	wantWaiting(0)
	g.Undo(old)
	g.Colours("red", p)
}

// Goal: no row is signed that restricts nobody, and would come into force unseen.
func TestAListThatWouldRestrictNobodyIsNotApproved(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	wantEmpty := func(list string) {
		t.Helper()
		if shown := g.Says(Maker, "/v1/lists/"+list, "", `"rows":0`); strings.Contains(shown, `"renews":true`) {
			t.Error(shown)
		}
		g.ApproveList(First, list, 0, "list_empty")
	}
	wantEmpty(g.Sent("over", `,"from":"2022-02-01T00:00:00Z","until":"2022-02-10T00:00:00Z"`, Somebody(2)))
	g.Imposes("d1", "", p)
	milder := g.Sent("d2", `,"level":"yellow"`, p)
	last := g.Imposes("d3", `,"level":"purple"`, p)
	wantEmpty(milder)
	g.Undo(last)
	g.Colours("red", p)
	g.Says(First, "/v1/lists/"+milder, "", `"milder":1`)
}

func TestAnUnchangedEditionKeepsItsCountsWhenItIsApproved(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	g.Imposes("d1", "", p)
	same := g.Sent("d2", "", p)
	g.Says(Maker, "/v1/lists/"+same, "", `"renews":true`)
	g.ApproveList(First, same, 0, OneTaken)
	g.Says(Maker, "/v1/lists/"+same, "", `"rows":0,"known":1`)
}

func TestAMendedFileGoesOnAnUnchangedEdition(t *testing.T) {
	const mended = `,"upload":"mended","adds":true`
	g, p := NewEnforced(t), Somebody(1)
	g.Imposes("d1", "", p)
	if same := g.Sent("d2", "", p); g.ListOf(mended) != same {
		t.Error("it has a list of its own")
	}
	g = NewEnforced(t)
	other := g.OtherCarrier()
	g.Imposes("d1", `,"from":"2022-03-01T00:00:00Z"`, p)
	other.Later(time.Second)
	twin := other.Sent("d1", `,"from":"2022-03-01T00:00:00Z"`, p)
	if Exchange(g, other); g.ListOf(mended) == twin {
		t.Error("it goes on a twin, whose withdrawal is that of the list in force")
	}
}

func TestWhoseRowHasItsOwnReferenceIsMissedToo(t *testing.T) {
	for _, indexed := range []bool{false, true} {
		g := NewEnforced(t)
		g.Imposes("d1", `,"reference":"letter 1"`, Somebody(1))
		g.Imposes("d2", `,"reference":"letter 2"`, Somebody(2))
		g.ApproveList(First, g.WaitingList("G2", Somebody(3)), 1, OneTaken)
		next := g.Sent("d3", `,"reference":"letter 2"`, Somebody(2))
		if indexed {
			g.MustPass("roster")
		}
		g.Says(Maker, "/v1/lists/"+next, "", `"missing":1`)
		g.Says(Maker, "/v1/lists/"+next+"/rows?missing=true", "", Somebody(1).String())
	}
}

func TestAWithdrawnListIsNotProposedForWithdrawal(t *testing.T) {
	g := NewEnforced(t)
	list := g.Imposes("d1", "", Somebody(1))
	g.Undo(list)
	g.Says(Maker, "/v1/lists/"+list+"/withdrawal", `{"reason":"again"}`, `"duplicate":1`)
	g.Says(Caller("zhou", "520102", access.Officer), "/v1/lists/"+list+"/withdrawal", `{"reason":"again"}`, "scope_forbidden")
	if ids := g.Waiting(); len(ids) > 0 {
		t.Errorf("%d proposals wait", len(ids))
	}
}

// Goal: an older row that another county's has overtaken is of the same event, unless it is a graver exposure.
func TestARowThatIsApprovedAfterAnotherCountys(t *testing.T) {
	p := Somebody(1)
	for cells, want := range map[string]string{"": "green", `,"reason":"secondary_contact"`: "red"} {
		g := NewEnforced(t)
		older := g.Sent("first", "", p)
		g.Says(Maker, RowsPath, RowsJSON(older, "", Somebody(2)), Taken)
		editionIn(g, "520102", 2, ByOneTest+cells, p)
		g.Later(time.Hour)
		g.NegativeNow(p)
		g.ApproveAsShown(older)
		g.Colours(want, p)
	}
}
