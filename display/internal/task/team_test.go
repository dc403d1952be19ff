package task_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"qianma/cluster/access"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/task/tasks"
)

// pagesOf reads a worklist one task at a time.
func pagesOf(g *Enforced, c access.Caller, query string) (all []tasks.Answer) {
	for after := ""; ; {
		var page struct {
			Tasks []tasks.Answer
			Next  string
		}
		g.GetAs(c, "/v1/tasks?limit=1&after="+after+query, &page)
		if all, after = append(all, page.Tasks...), page.Next; after == "" {
			return all
		}
	}
}

func TestAnUrgentRequestComesBeforeOverdueTasks(t *testing.T) {
	g, p, _ := WithTask(t, "positive")
	g.Later(5 * time.Hour)
	g.Told(PhoneOf(p), "/v1/help", Taken, `{"person":%q,"need":"food"}`, p)
	g.Told(PhoneOf(p), "/v1/help", Taken, `{"person":%q,"need":"medicine","urgent":true}`, p)
	for query, want := range map[string][]string{
		"":                 {"helpmedicine", "positive", "helpfood"},
		"&urgency=urgent":  {"helpmedicine"},
		"&urgency=overdue": {"positive"},
	} {
		var got []string
		for _, task := range pagesOf(g, Maker, query) {
			got = append(got, task.Kind+task.Need)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%q: got %v, want %v", query, got, want)
		}
	}
}

func TestBothOfficersSeeATaskThatTwoCarriersGaveOut(t *testing.T) {
	here, _, task := WithTask(t, "help")
	there, colleague := here.OtherCarrier(), Caller("colleague", "520103", access.Officer)
	Exchange(here, there)
	claim := fmt.Sprintf(`{"rows":[{"task":%q,"act":"claimed"}]}`, task)
	here.Answers(Maker, "/v1/tasks/batch", claim, Taken)
	if mine := pagesOf(here, Maker, "&mine=true"); len(mine) != 1 || mine[0].AlsoClaimedBy != "" {
		t.Fatalf("the claimant has %+v", mine)
	}
	if mine := pagesOf(here, colleague, "&mine=true"); len(mine) != 0 {
		t.Fatalf("the colleague has %+v", mine)
	}
	there.Later(time.Minute)
	there.Answers(colleague, "/v1/tasks/batch", claim, Taken)
	Exchange(here, there)
	for g, officer := range map[*Enforced]access.Caller{here: Maker, there: colleague} {
		mine := pagesOf(g, officer, "&mine=true")
		if len(mine) != 1 || mine[0].Operator != "@colleague" || mine[0].AlsoClaimedBy != "@"+Maker.Principal {
			t.Errorf("%s has %+v", officer.Principal, mine)
		}
	}
}
