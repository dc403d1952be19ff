package task_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	. "qianma/display/internal/displaytest"
	"qianma/display/internal/report/figures"
	"qianma/display/internal/task/tasks"
	pb "qianma/middle-store/middlestorepb"
)

func TestACaseIsCalledOnce(t *testing.T) {
	const day = 24 * time.Hour
	for name, c := range map[string]struct {
		story []string
		owed  int
	}{
		"the first positive is discharged": {[]string{"call", "positive", "discharge"}, 0},
		"the first positives grow old":     {[]string{"call", "ten days", "positive", "ten days", "positive", "ten days"}, 0},
		"a negative lies in between":       {[]string{"call", "ten days", "positive", "negative", "ten days"}, 0},
		"nobody has called":                {[]string{"positive", "discharge"}, 1},
		"positive after the discharge":     {[]string{"call", "discharge", "positive"}, 1},
		"positive again after weeks":       {[]string{"call", "ten days", "ten days", "positive"}, 1},
	} {
		t.Run(name, func(t *testing.T) {
			g, p := NewEnforced(t), Somebody(1)
			sampled := g.FoundPositive(p, "TUBE1")
			owed := func() []tasks.Answer {
				g.Later(time.Minute)
				g.MustPass("positives")
				return g.Tasks("520103&kind=" + tasks.KindPositive).Tasks
			}
			for i, step := range c.story {
				switch before := owed(); step {
				case "call":
					g.Accept("/v1/tasks/batch", ActJSON(before[0].Task, "claimed", "n20", ""))
					g.Accept("/v1/tasks/batch", ActJSON(before[0].Task, "done", "n20", ""))
				case "positive":
					g.FoundPositive(p, fmt.Sprint("LATER", i))
				case "negative":
					g.Found(p, fmt.Sprint("LATER", i), pb.OutcomeNegative)
					g.Later(time.Hour)
				case "discharge":
					g.Approves(g.Propose("/v1/discharges", DischargeJSON(p, "TUBE1", sampled)), Taken)
				case "ten days":
					g.Later(10 * day)
				}
			}
			if got := owed(); len(got) != c.owed {
				t.Errorf("want %d tasks: %+v", c.owed, got)
			}
		})
	}
}

// Goal: a pool's task costs no more after a month of tests.
func TestAPoolsMemberIsReadOnlyWithinTheRulesReach(t *testing.T) {
	const day = 24 * time.Hour
	g, pool := NewEnforced(t), Tested(pb.OutcomePositive, 10, 6*time.Hour)
	pool.Tube = "POOL"
	g.Stores.Know(Somebody(1), pb.Person{Tubes: []pb.Tube{pool, Tested(pb.OutcomeNegative, 10, 2*day), Tested(pb.OutcomeNegative, 10, 30*day)}})
	g.Later(time.Minute)
	g.MustPass("positives")
	if trimmed := g.Stores.Trimmed.Load(); trimmed == 0 {
		t.Error("the stores were asked for all tests")
	}
	if owed := g.OwedBy(Maker); len(owed) != 1 {
		t.Errorf("want the pool's task: %+v", owed)
	}
}

func TestAPositiveAfterTheTermOfTheFirstIsCalledAgain(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	g.Accept("/v1/rule-sets", RulesJSON(t, 1, g.Clock.Now(), `"positive": {"level": "red", "hours": 336}`, `"positive": {"level": "red", "hours": 168}`))
	for _, tube := range []string{"TUBE1", "TUBE2"} {
		g.FoundPositive(p, tube)
		g.MustPass("positives")
		owed := g.Tasks("520103").Tasks
		if len(owed) != 1 || owed[0].Tube != tube {
			t.Fatalf("want a task about %s: %+v", tube, owed)
		}
		g.Accept("/v1/tasks/batch", ActJSON(owed[0].Task, "claimed", "n20", ""))
		g.Accept("/v1/tasks/batch", ActJSON(owed[0].Task, "done", "n20", ""))
		g.Later(10 * 24 * time.Hour)
	}
}

func TestEachFindingOfASwabIsATaskOfItsOwn(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	at := g.Clock.Now().UnixMilli()
	tube := func(name string, pool uint32, outcome pb.Outcome, hours int64) pb.Tube {
		return pb.Tube{Tube: name, Pool: pool, Outcome: outcome, SampledAt: at - hours*time.Hour.Milliseconds(), ReportedAt: at}
	}
	owed := func(want string, tubes ...pb.Tube) []tasks.Answer {
		t.Helper()
		g.Stores.Know(p, pb.Person{Tubes: tubes})
		g.Later(time.Minute)
		g.MustPass("positives")
		all := g.Tasks("520103").Tasks
		var got []string
		for _, c := range all {
			got = append(got, fmt.Sprint(c.Tube, ":", c.ResultsConflict))
		}
		if slices.Sort(got); fmt.Sprint(got) != want {
			t.Fatalf("got %v, want %s", got, want)
		}
		return all
	}
	conflict := tube("OWN", 1, pb.OutcomeInconclusive, 2)
	conflict.Conflict = true
	owed("[OWN:true POOL:false]", conflict, tube("POOL", 10, pb.OutcomePositive, 3))
	owed("[OWN:true POOL:false]", tube("POOL", 10, pb.OutcomePositive, 1), conflict)
	for _, told := range []pb.Tube{conflict, tube("OWN", 10, pb.OutcomePositive, 2)} {
		task := owed(fmt.Sprintf("[OWN:%t]", told.Conflict), told)[0].Task
		g.Accept("/v1/tasks/batch", ActJSON(task, "claimed", "n20", ""))
		g.Accept("/v1/tasks/batch", ActJSON(task, "done", "n20", ""))
		owed("[]", told)
	}
	owed("[OWN:false]", tube("OWN", 1, pb.OutcomePositive, 2))
}

func TestATaskStaysInItsProvinceAndFindsAJoinedTelephone(t *testing.T) {
	g, passport := NewEnforced(t), Somebody(1)
	card, _ := g.Resident()
	g.Join(card, passport)
	g.FoundPositive(passport, "TUBE1")
	g.MustPass("positives")
	task := g.Tasks("520103").Tasks[0].Task
	g.Answers(Maker, "/v1/tasks/batch", ActJSON(task, "handed_on", "", `,"division":"510104"`), "out_of_territory")
	g.Answers(Maker, "/v1/tasks/batch", ActJSON(task, "claimed", "", ""), Taken)
	g.Told(Maker, "/v1/tasks/contact", "13800000000", `{"task":%q}`, task)
	g.Answers(Maker, "/v1/tasks/batch", ActJSON(task, "handed_on", "", `,"division":"520102"`), Taken)
}

func TestTheListOfTheDayCountsPositivesThatCannotBeRead(t *testing.T) {
	g := NewEnforced(t)
	p, _ := g.Resident()
	g.FoundPositive(p, "TUBE1")
	g.Stores.Kill("nucleic")
	if g.API.Internals().JobsNamed("positives")[0].Begin().Finish(t.Context()) == nil {
		t.Fatal("the tube was read")
	}
	g.Surveyed(time.Minute)
	if l := g.GateList("520103"); l.People != 0 || l.Missing != 1 || !l.PositivesUnknown {
		t.Errorf("%+v", l)
	}
	g.Stores.Revive("nucleic")
	g.MustPass("positives")
	if l := g.GateList("520103"); l.People != 1 || l.PositivesUnknown {
		t.Errorf("after the outage: %+v", l)
	}
}

func TestWhoMovesIsOnTheListsOfBothHomes(t *testing.T) {
	g := NewEnforced(t)
	g.FoundPositive(g.PersonOf(NumberHere), "TUBE1")
	g.Restrict(g.PersonOf(NumberNextTo), "")
	g.Later(time.Hour)
	for _, number := range []string{NumberHere, NumberNextTo} {
		g.Told(PhoneOf(g.PersonOf(number)), "/v1/citizens", Taken, `{"document":%s,"name":"王芳","division":"520111"}`, Resident(number))
	}
	g.MustPass("positives")
	g.Surveyed(time.Minute)
	for _, division := range []string{"520103", "520111"} {
		if l := g.GateList(division); l.People != 2 {
			t.Errorf("%s: %+v", division, l)
		}
	}
}

func TestTheRecordSaysWhichResultsHaveLapsed(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	g.FoundPositive(p, "TUBE1")
	for _, want := range []bool{false, true} {
		if _, said, _ := g.As(PhoneOf(p), "GET", "/v1/record?person="+p.String(), ""); strings.Contains(said, `"lapsed":true`) != want {
			t.Errorf("lapsed is not %t: %s", want, said)
		}
		g.Later(40 * WholeDay)
	}
}

func TestADischargeThatStandsIsNotProposedAgain(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	discharge := DischargeJSON(p, "TUBE1", g.FoundPositive(p, "TUBE1"))
	g.Approves(g.Propose("/v1/discharges", discharge), Taken)
	g.Answers(Maker, "/v1/discharges", discharge, `"duplicate":1`)
	g.Answers(Neighbour, "/v1/discharges", discharge, Forbidden)
	if ids := g.Waiting(); len(ids) > 0 {
		t.Errorf("%v wait", ids)
	}
}

func TestAnAppealAgainstAPoolLiftsNoOwnPositive(t *testing.T) {
	g := NewEnforced(t)
	p, _ := g.Resident()
	at := g.Clock.Now().UnixMilli()
	swabbed := func(pool uint32) {
		g.Stores.Know(p, pb.Person{Tubes: []pb.Tube{{Tube: "TUBE1", Pool: pool, Outcome: pb.OutcomePositive, SampledAt: at - time.Hour.Milliseconds(), ReportedAt: at}}})
		g.Later(time.Minute)
	}
	swabbed(10)
	acceptance := g.ProposeAcceptance(g.Appealed(p, "")[0])
	swabbed(1)
	g.Approves(acceptance, "proposal_outdated")
	swabbed(10)
	g.Approves(acceptance, NoRemark)
	g.Colours("green", p)
	discharge := fmt.Sprintf(`{"person":%q,"tube":"TUBE1","evidence":"form 9"}`, p)
	g.Answers(Maker, "/v1/discharges", discharge, `"duplicate":1`)
	swabbed(1)
	g.Colours("red", p)
	g.Approves(g.Propose("/v1/discharges", discharge), NoRemark)
	g.Colours("green", p)
}

func TestWithoutStoresADischargeIsUnavailableAndNotForbidden(t *testing.T) {
	g := NewEnforced(t)
	for _, p := range People(1, 3) {
		g.FoundPositive(p, "TUBE1")
	}
	g.Imposed(Somebody(2), "520102", "close_contact", "") // which is then all that is known of a county
	g.Stores.Kill("own", "other")
	for _, p := range People(1, 3) {
		g.Told(Maker, "/v1/discharges", `"unavailable"`, `{"person":%q,"tube":"TUBE1","evidence":"form 9"}`, p)
	}
}

func TestPositivesAreOnTheListOfTheDayUntilTheirDischarge(t *testing.T) {
	g := NewEnforced(t)
	p, _ := g.Resident()
	sampled := g.FoundPositive(p, "TUBE1")
	g.FoundPositive(Somebody(1), "TUBE2") // whose document is not known
	want := func(division string, people, missing int) {
		t.Helper()
		g.Later(time.Minute)
		g.MustPass("positives")
		g.Surveyed(figures.GateListPace)
		if l := g.GateList(division); l.People != people || l.Missing != missing {
			t.Fatalf("%s: %+v; want %d people, and %d missing", division, l, people, missing)
		}
	}
	want("520102", 0, 0)
	for _, task := range g.Tasks("520103").Tasks {
		g.Accept("/v1/tasks/batch", ActJSON(task.Task, "claimed", "n20", ""))
		g.Accept("/v1/tasks/batch", ActJSON(task.Task, "done", "n20", ""))
	}
	want("520103", 1, 1)
	g.Approves(g.Propose("/v1/discharges", DischargeJSON(p, "TUBE1", sampled)), Taken)
	want("520103", 0, 1)
}

func TestAVisitorIsFollowedUpByTheOfficeThatRestrictsThem(t *testing.T) {
	const number = "11010519491231002X"
	g := NewEnforced(t)
	list, visitor := g.ListOf(""), g.PersonOf(number).String()
	g.Told(Maker, RowsPath, Taken, `{"rows":[{"document":%s,"list":%q,"division":"510104"}]}`, Resident(number), list)
	g.ApproveList(First, list, 1, Taken)
	g.Surveyed(20*24*time.Hour + time.Hour) // the last day
	for _, division := range []string{"520103", "520000"} {
		if l := g.GateList(division); l.People != 1 {
			t.Errorf("%s: %+v", division, l)
		}
		g.Told(Provincial, "/v1/restricted?division="+division, visitor, "")
		g.Told(Provincial, "/v1/tasks?division="+division, visitor, "")
	}
}
