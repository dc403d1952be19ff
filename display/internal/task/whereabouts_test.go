package task_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/task/tasks"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

const migrantID = "11010519491231002X"

func enterResident(g *Enforced, division string) {
	g.Later(time.Hour)
	g.Told(Provincial, "/v1/residents/batch", Taken, `{"rows":[{"document":%s,"name":"王示例","division":%q}]}`, Resident(migrantID), division)
	g.Later(time.Hour)
}

// wantTasks compares the kinds and divisions of all tasks about tubes.
func wantTasks(g *Enforced, want ...string) {
	g.T.Helper()
	g.Later(time.Minute)
	g.MustPass("positives")
	var got []string
	for _, task := range g.Tasks("520000").Tasks {
		if task.Tube != "" {
			got = append(got, task.Kind+" "+task.Division)
		}
	}
	if slices.Sort(got); !slices.Equal(got, want) {
		g.T.Errorf("tasks %q, want %q", got, want)
	}
}

func wantListed(g *Enforced, divisions ...string) {
	g.T.Helper()
	g.Surveyed(time.Minute)
	for _, division := range divisions {
		if list := g.GateList(division); !list.Has("resident:" + migrantID) {
			g.T.Errorf("the offline list of %s lacks the person", division)
		}
	}
}

// Goal: what a person or an office has said comes before the place of the swab, and that before a register. Each
// story ends with a positive swab in 520103, whose county always has a task, and whose gates all list the person.
func TestAPositiveGoesWhereThePersonIs(t *testing.T) {
	for story, want := range map[string][]string{
		"register:520521001":                     {"household 520521001", "positive 520103"},
		"register:520521001 register:520102001":  {"household 520102001", "positive 520103"},
		"register:520103002":                     {"positive 520103002"},
		"register:520103002 register:520521001":  {"positive 520103002"},
		"register:520521001 applies:520102":      {"nonresident 520103", "positive 520102"},
		"applies:520103002":                      {"positive 520103002"},
		"register:520521001 listed:520102":       {"nonresident 520103", "positive 520102"},
		"register:520102001 listed:520102":       {"nonresident 520103", "positive 520102001"},
		"listed:520102 month register:520521001": {"household 520521001", "positive 520103"},
	} {
		t.Run(story, func(t *testing.T) {
			g := NewEnforced(t)
			p := g.PersonOf(migrantID)
			for step := range strings.FieldsSeq(story) {
				switch what, division, _ := strings.Cut(step, ":"); what {
				case "register":
					enterResident(g, division)
				case "applies":
					g.Told(PhoneOf(p), "/v1/citizens", Taken, "%s", ApplicationJSON(migrantID, division))
				case "listed":
					list := g.ListOf("")
					g.Says(Maker, RowsPath, RowsJSON(list, fmt.Sprintf(`,"division":%q`, division), p), Taken)
					g.ApproveList(First, list, 1, Taken)
				case "month":
					g.Later(30 * WholeDay)
				}
			}
			g.Later(time.Hour)
			g.FoundPositive(p, "TUBE1")
			wantTasks(g, want...)
			_, caller, _ := strings.Cut(want[len(want)-1], " ")
			wantListed(g, "520103", "520103001", caller)
			if got := g.Appealed(p, `,"tube":"TUBE1"`); len(got) != 1 || got[0].Division != caller[:6] {
				t.Errorf("appeals %+v, want one in %s", got, caller[:6])
			}
		})
	}
}

func TestEachCountyThatSwabsACaseHearsOfItOnce(t *testing.T) {
	g := NewEnforced(t)
	p := g.PersonOf(migrantID)
	enterResident(g, "520521001")
	g.Stores.Sites = map[int64]string{}
	for day, county := range []string{"520103", "520103", "520102", "520102"} {
		g.Stores.Sites[g.Clock.Now().UnixMilli()] = county
		g.FoundPositive(p, fmt.Sprint("TUBE", day))
		g.Later(WholeDay)
	}
	wantTasks(g, "household 520521001", "nonresident 520102", "positive 520103")
	var ledger tasks.Ledger
	if g.GetAs(Provincial, "/v1/positives?division=520000", &ledger); ledger.Tubes != 4 || ledger.Overdue != 1 {
		t.Errorf("%+v, want one of four tubes overdue", ledger)
	}
	task := g.Tasks("520102").Tasks[0].Task
	for _, act := range []string{"claimed", "done"} {
		g.Told(Caller("wu", "520102", access.Officer), "/v1/tasks/batch", Taken, `{"rows":[{"task":%q,"act":%q}]}`, task, act)
	}
	wantTasks(g, "household 520521001", "positive 520103")
	wantListed(g, "520102001", "520103001")
}

func TestACountyThatCallsAMemberOfAPoolNeedsNoOtherTask(t *testing.T) {
	g := NewEnforced(t)
	commuter := g.PersonOf(migrantID)
	g.Told(PhoneOf(commuter), "/v1/citizens", Taken, "%s", ApplicationJSON(migrantID, "520102"))
	g.Later(time.Hour)
	now := g.Clock.Now().UnixMilli()
	for _, p := range []identity.Person{commuter, Somebody(1)} {
		g.Stores.Know(p, pb.Person{Tubes: []pb.Tube{{Tube: "TUBE1", Pool: 10, Outcome: pb.OutcomePositive, SampledAt: now, ReportedAt: now}}})
	}
	wantTasks(g, "pool 520102", "pool 520103")
	wantListed(g, "520103001", "520102")
}

func TestACaseIsFollowedUpByTheCountyThatFoundIt(t *testing.T) {
	for cause, want := range map[string]string{"confirmed": "520103", "close_contact": "520521001"} {
		g := NewEnforced(t)
		enterResident(g, "520521001")
		g.Imposed(g.PersonOf(migrantID), "520103", cause, fmt.Sprintf(`,"until":%q`, g.Clock.Now().Add(20*time.Hour).Format(time.RFC3339)))
		g.Surveyed(time.Minute)
		if got := g.Tasks("520000&kind=ending").Tasks; len(got) != 1 || got[0].Division != want {
			t.Errorf("%s: tasks %+v, want one in %s", cause, got, want)
		}
	}
}

func TestTheOfficerSeesThatANumberFailsItsCheckDigit(t *testing.T) {
	for number, want := range map[string]bool{migrantID: false, migrantID[:17] + "1": true} {
		g := NewEnforced(t)
		g.Told(Maker, "/v1/citizens", Taken, "%s", ApplicationJSON(number, "520103"))
		g.FoundPositive(g.PersonOf(number), "TUBE1")
		task := g.OwedBy(Maker)[0].Task
		g.Told(Maker, "/v1/tasks/batch", Taken, `{"rows":[{"task":%q,"act":"claimed"}]}`, task)
		if answer := g.Told(Maker, "/v1/tasks/contact", number, `{"task":%q}`, task); strings.Contains(answer, `"doubtful":true`) != want {
			t.Errorf("want doubtful %t: %s", want, answer)
		}
	}
}
