package task_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"qianma/cluster/access"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/task/tasks"
	"qianma/internal/domain/identity"
)

func historyOf(g *Enforced, c access.Caller, p identity.Person) (h tasks.History) {
	g.T.Helper()
	g.MustPass("positives")
	g.GetAs(c, "/v1/record?person="+p.String(), &h)
	return h
}

func wantOnRecord(g *Enforced, p identity.Person, want string) {
	g.T.Helper()
	var got []string
	for _, task := range historyOf(g, Maker, p).Tasks {
		got = append(got, fmt.Sprint(task.Kind, " ", task.Tube, " ", task.Division, " done=", task.Done))
	}
	if !slices.Equal(got, []string{want}) {
		g.T.Errorf("the record has the tasks %q, want %q", got, want)
	}
}

// Goal: the task of a case belongs to its oldest tube, and may be in another county. The record shows it all the same.
func TestARecordSaysWhetherACaseWasCalled(t *testing.T) {
	g := NewEnforced(t)
	p := g.PersonOf(migrantID)
	g.FoundPositive(p, "TUBE1")
	g.Later(time.Hour)
	g.FoundPositive(p, "TUBE2")
	wantOnRecord(g, p, "positive TUBE1 520103 done=false")

	task := g.OwedBy(Maker)[0].Task
	does(g, Maker, task, "reopened", "act_invalid")
	does(g, Maker, task, "claimed done", Taken)
	wantOnRecord(g, p, "positive TUBE1 520103 done=true")

	does(g, Maker, task, "reopened", Taken)
	does(g, Maker, task, "reopened", Duplicated)
	wantOnRecord(g, p, "positive TUBE1 520103 done=false")
	wantTasks(g, "positive 520103")

	does(g, Maker, task, "handed_on", Taken)
	wantOnRecord(g, p, "positive TUBE1 520102 done=false")
}

func TestARecordKeepsEachCallAfterItsTaskHasEnded(t *testing.T) {
	g := NewEnforced(t)
	p := g.PersonOf(migrantID)
	g.FoundPositive(p, "TUBE1")
	task := g.OwedBy(Maker)[0].Task
	for _, act := range [][2]string{
		{"claimed"}, {"noted", `,"reason":"no_answer"`}, {"done", `,"note":"son: 19900000001"`}, {"reopened"},
	} {
		g.Later(time.Minute)
		g.Told(Maker, "/v1/tasks/batch", Taken, "%s", ActJSON(task, act[0], "", act[1]))
	}
	g.Later(15 * WholeDay)
	story := func(c access.Caller) (acts []string) {
		for _, act := range historyOf(g, c, p).Acts {
			acts = append(acts, act.Act+"/"+act.Reason+"/"+act.Note)
		}
		return acts
	}
	if got, want := story(Maker), []string{"claimed//", "noted/no_answer/", "done//son: " + identity.MaskNumber("19900000001"), "reopened//"}; !slices.Equal(got, want) {
		t.Errorf("the office reads %q, want %q", got, want)
	}
	if got := story(Neighbour); len(got) != 4 || got[2] != "done//" {
		t.Errorf("another county reads %q, want no note", got)
	}
	if got := story(PhoneOf(p)); got != nil {
		t.Errorf("the person's phone reads %q", got)
	}
}

func TestARecordHasTheDecisionsThatWait(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	want := func(c access.Caller, kinds ...string) {
		t.Helper()
		var record struct{ Proposals []ShownProposal }
		g.GetAs(c, "/v1/record?person="+p.String(), &record)
		var got []string
		for _, proposal := range record.Proposals {
			for _, row := range proposal.Facts {
				got = append(got, row.Kind)
			}
		}
		if !slices.Equal(got, kinds) {
			t.Errorf("%s sees %q, want %q", c.Principal, got, kinds)
		}
	}
	id := g.Propose("/v1/restrictions/batch", `{"rows":[`+ContactJSON(Somebody(2), "")+","+ContactJSON(p, "")+"]}")
	g.Later(time.Minute)
	g.WaitingList("L-1", p)
	want(Maker, "restriction", "list")
	want(Neighbour)
	g.MustDecide(First, id, false)
	want(Maker, "list")
}
