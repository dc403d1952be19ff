package compare

import (
	"fmt"
	"os"
	"reflect"
	"strings"
	"testing"
)

const (
	taskA, taskB = `{"task":"a","kind":"pool","due":1}`, `{"task":"b","kind":"pool","due":2}`
	taskC        = `{"task":"c","kind":"test","due":3,"overdue":true}`
)

func tasks(items ...string) Answer {
	return Answer{Status: 200, Body: `{"tasks":[` + strings.Join(items, ",") + `]}`}
}

// reportOf compares one older answer with each of the newer answers.
func reportOf(suite Suite, was Answer, newer ...Answer) *Report {
	report := NewReport(suite, ".request_id")
	for _, is := range newer {
		report.Add(Request{Route: "display GET /v1/tasks"}, was, is)
	}
	return report
}

// acceptWithReasons goes through the text of the file, as a developer does.
func acceptWithReasons(t *testing.T, report *Report) Corrections {
	t.Helper()
	listed, err := ParseCorrections(strings.ReplaceAll(report.Accept(nil).String(), "  #\n", "  # it was wrong\n"))
	if err != nil {
		t.Fatal(err)
	}
	return listed
}

func TestPlantedDifferencesAreReported(t *testing.T) {
	was := tasks(taskA, taskB, taskC)
	for name, c := range map[string]struct {
		is   Answer
		want string
	}{
		"a new field":                   {tasks(`{"task":"a","kind":"pool","due":1,"new":1}`, taskB, taskC), ""},
		"an old field where it was not": {tasks(`{"task":"a","kind":"pool","due":1,"overdue":true}`, taskB, taskC), "body.tasks.overdue 1"},
		"another type":                  {tasks(`{"task":"a","kind":["pool"],"due":1}`, taskB, taskC), "body.tasks.kind 1"},
		"a lost field":                  {tasks(`{"task":"a","due":1}`, taskB, taskC), "body.tasks.kind 1"},
		"a lost item":                   {tasks(taskA, taskC), "body.tasks[removed] 1"},
		"a repeated item":               {tasks(taskA, taskA, taskB, taskC), "body.tasks[added] 1"},
		"a change behind a lost item":   {tasks(`{"task":"b","kind":"pool","due":9}`, taskC), "body.tasks.due 1, body.tasks[removed] 1"},
		"another order":                 {tasks(taskC, taskA, taskB), "body.tasks[added] 1, body.tasks[removed] 1"},
		"another status":                {Answer{Status: 503, Body: was.Body}, "status.200.503 1"},
	} {
		var found []string
		for _, g := range reportOf(Requests, was, c.is).groups() {
			found = append(found, strings.TrimPrefix(g.where, "display GET /v1/tasks ")+" "+g.count)
		}
		if got := strings.Join(found, ", "); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestAnAgeMayGrowByOneStep(t *testing.T) {
	for _, c := range []struct {
		was, is string
		same    bool
	}{
		{`{"age":12}`, `{"age":14}`, true},
		{`{"age":12}`, `{"age":16}`, false},
		{`{"age":12}`, `{"age":13}`, false},
		{`{"age":12}`, `{"age":10}`, false},
		{`{"age":12}`, `{"age":"14"}`, false},
		{`{"age":12}`, `{}`, false},
		{`{"age":0}`, `{"age":2}`, false}, // 0 means that there is nothing to age
		{`{"due":12}`, `{"due":14}`, false},
	} {
		report := NewReport(Data)
		report.AllowAgeing(".age", 2)
		report.Add(Request{Route: "display GET /v1/record"}, Answer{Status: 200, Body: c.was}, Answer{Status: 200, Body: c.is})
		if err := report.Check(nil); (err == nil) != c.same {
			t.Errorf("%s, then %s: got %v", c.was, c.is, err)
		}
	}
}

func TestACorrectionAcceptsOnlyItsOwnDifferences(t *testing.T) {
	was, corrected := tasks(taskA, taskB, taskC), tasks(taskA, taskC)
	listed := acceptWithReasons(t, reportOf(Requests, was, corrected, was))
	for name, c := range map[string]struct {
		answers []Answer
		want    string
	}{
		"the correction":           {[]Answer{corrected, was}, "<nil>"},
		"an emptied list":          {[]Answer{tasks(), was}, "not listed"},
		"another task is lost":     {[]Answer{tasks(taskA, taskB), was}, "not listed"},
		"in another answer":        {[]Answer{was, corrected}, "not listed"},
		"in one more answer":       {[]Answer{corrected, corrected}, "not listed"},
		"the correction is undone": {[]Answer{was, was}, "listed, but not found"},
	} {
		if got := fmt.Sprint(reportOf(Requests, was, c.answers...).Check(listed)); !strings.HasPrefix(got, c.want) {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestACorrectionOfDataHoldsForOtherPeoplesMasks(t *testing.T) {
	values := func(field string, was, is any) string {
		return difference{change: change{field: field, was: was, is: is}}.stableValues()
	}
	if values("body.name", "张示例", "张**") != values("body.name", "an", "a*") || values("body.phone", "199", nil) != values("body.phone", "188", nil) {
		t.Error("a correction holds for one person only")
	}
	if values("body.name", "张示例", "李**") == values("body.name", "an", "a*") || values("body.tube", "199", nil) == values("body.tube", "188", nil) {
		t.Error("a correction accepts another change")
	}
}

func TestACorrectionOfDataHoldsForOtherIDsAndTimes(t *testing.T) {
	added := func(kind string, run int) Answer {
		return tasks(fmt.Sprintf(`{"kind":%q,"person":"p_gd3e4bqq4nuofwmx44hom5lbr%d","due":"2022-09-05T0%[2]d:00:00Z","request_id":"%[2]d"}`, kind, run))
	}
	listed := acceptWithReasons(t, reportOf(Data, tasks(), added("stray", 2)))
	if err := reportOf(Data, tasks(), added("stray", 3), added("stray", 4)).Check(listed); err != nil {
		t.Error(err)
	}
	if reportOf(Data, tasks(), added("pool", 2)).Check(listed) == nil {
		t.Error("a task of another kind is accepted")
	}
	if got := reportOf(Requests, tasks(), tasks()).Accept(listed); !reflect.DeepEqual(got, listed) {
		t.Errorf("accepting the other suite left %v", got)
	}
}

func TestEveryCorrectionHasAReason(t *testing.T) {
	report := reportOf(Requests, tasks(taskA), tasks())
	if report.Check(report.Accept(nil)) == nil {
		t.Error("a correction without a reason is accepted")
	}
	if listed := acceptWithReasons(t, report); !reflect.DeepEqual(report.Accept(listed), listed) {
		t.Error("accepting again changes the corrections")
	}
	text, err := os.ReadFile("corrections.txt")
	if err != nil {
		t.Fatal(err)
	}
	listed, err := ParseCorrections(string(text))
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range listed {
		if c.reason == "" {
			t.Errorf("%s has no reason", c.key())
		}
	}
}

func TestRefusalsDoNotCountTowardsTheFloor(t *testing.T) {
	report := reportOf(Requests, tasks(), tasks())
	for route, refusal := range map[string]Answer{"a": {Status: 404}, "b": {Status: 200, Body: `{"rejected":1}`}} {
		report.Add(Request{Route: route}, refusal, refusal)
	}
	if report.CheckFloor(1) != nil || report.CheckFloor(2) == nil {
		t.Errorf("want exactly one route with a real answer: %s", report.Summary())
	}
}
