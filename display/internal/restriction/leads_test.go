package restriction_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/display/internal/approval/approvals"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/report/figures"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/task/tasks"
	"qianma/display/rules"
)

// TestALeadColoursNobodyUntilItIsMatched: on a list that waits the person becomes a row,
// and once the list is in force two people restrict the person.
func TestALeadColoursNobodyUntilItIsMatched(t *testing.T) {
	for _, shards := range []int{1, 4} {
		h := NewDisplay(t, shards)
		list := h.OpenedList("G1")
		if r := h.Post("/v1/leads/batch", "", LeadJSON(list, `,"urgency":"immediate"`)); r.Body.Accepted != 1 {
			t.Fatalf("%s", r.Raw)
		}
		if r := h.Post("/v1/leads/batch", "", strings.Replace(LeadJSON(list, ""), "+86 139-8555-0123", LeadPhone, 1)); r.Body.Duplicate != 1 {
			t.Fatalf("the same telephone again: %s", r.Raw)
		}
		if r := h.Post("/v1/leads/batch", "", strings.Replace(LeadJSON(list, ""), "+86 139-8555-0123", "none", 1)); r.Body.Rows[0].Code != rest.CodePhone {
			t.Fatalf("%s", r.Raw)
		}
		h.Post("/v1/leads/batch", "", strings.Replace(LeadJSON(list, ""), "0123", "9999", 1))
		got := h.Tasks("520103")
		if got.Open != 2 || len(got.Tasks) != 2 || got.Tasks[0].State != "open" || got.Tasks[0].Reference != "G1" || got.Tasks[0].Division != "520103001" || len(h.Tasks("520115").Tasks) != 0 {
			t.Fatalf("%+v", got)
		}
		first, second := got.Tasks[0].Task, got.Tasks[1].Task // the one of 12 hours is due first
		match := func(task, operator, more string) Reply {
			return h.Post("/v1/leads/match", "", fmt.Sprintf(`{"task":%q,"person":%q,"operator":%q%s}`, task, Somebody(1), operator, more))
		}
		if r := match(first, "n18", ""); r.Body.Code != rules.CodeNotInCharge {
			t.Fatalf("%s", r.Raw)
		}
		for _, task := range []string{first, second} {
			h.Accept("/v1/tasks/batch", ActJSON(task, "claimed", "n18", ""))
		}
		if r := match(first, "n18", ""); r.Status != http.StatusOK || r.Body.Accepted != 1 {
			t.Fatalf("%s", r.Raw)
		}
		h.Colours("green", Somebody(1))
		h.Accept("/v1/lists/"+list+"/approval", `{"approver":"n19","rows":1}`)
		h.Colours("red", Somebody(1))

		if r := h.Post("/v1/leads/match", "", fmt.Sprintf(`{"task":%q,"person":%q,"operator":"n18"}`, second, Somebody(2))); r.Body.Rejected != 1 || r.Body.Rows[0].Code != rules.CodeTwoPeople {
			t.Fatalf("one person restricted another: %s", r.Raw)
		}
		h.Colours("green", Somebody(2))
		body := fmt.Sprintf(`{"task":%q,"person":%q,"operator":"n18","approver":"n19"}`, second, Somebody(2))
		for range 2 { // the answer to the first was lost
			if r := h.Post("/v1/leads/match", "m1", body); r.Status != http.StatusOK || r.Body.Accepted+r.Body.Duplicate != 1 {
				t.Fatalf("%s", r.Raw)
			}
		}
		h.Colours("red", Somebody(2))
		if x := h.Restrictions(Somebody(2)); len(x) != 1 || x[0].Reference != "G1" || x[0].Approver != "n19" {
			t.Fatalf("%+v", x)
		}
		if got := h.Tasks("520103"); len(got.Tasks) != 0 || got.Open != 0 {
			t.Fatalf("%+v", got)
		}
	}
}

// TestALeadIsHandedOnAndReturned, and the evening report counts it.
func TestALeadIsHandedOnAndReturned(t *testing.T) {
	h := NewDisplay(t, 4)
	h.Post("/v1/leads/batch", "", LeadJSON(h.OpenedList("G1"), ""))
	task := h.Tasks("520103").Tasks[0].Task
	h.Accept("/v1/tasks/batch", ActJSON(task, "handed_on", "n17", `,"division":"520115"`))
	if got := h.Tasks("520115"); len(got.Tasks) != 1 || len(h.Tasks("520103").Tasks) != 0 {
		t.Fatalf("%+v", got)
	}
	h.Clock.Advance(49 * time.Hour)
	if got := h.Tasks("520115"); got.Overdue != 1 || !got.Tasks[0].Overdue {
		t.Fatalf("%+v", got)
	}
	h.Accept("/v1/tasks/batch", ActJSON(task, "claimed", "n18", ""))
	if r := h.Post("/v1/tasks/batch", "", ActJSON(task, "returned", "n18", "")); r.Body.Rows[0].Code != rules.CodeAct {
		t.Fatalf("returned without a reason: %s", r.Raw)
	}
	h.Accept("/v1/tasks/batch", ActJSON(task, "returned", "n18", `,"reason":"number_dead"`))
	if got := h.Tasks("520115&state=returned"); len(got.Tasks) != 1 || got.Tasks[0].Returned != "number_dead" || got.Returned != 1 || got.Open != 0 {
		t.Fatalf("%+v", got)
	}
	var report Evening
	h.Read(h.Get("/v1/reports/evening"), &report)
	if len(report.Work) != 1 || report.Work[0] != (figures.Work{Division: "520115", Kind: "leads", Returned: 1}) {
		t.Fatalf("%+v", report.Work)
	}
}

// Goal: a telephone is told to the officer in charge alone, who is written down, and
// stands nowhere in the clear. Method: everybody else asks too; then all that is stored
// and answered is searched.
func TestOnlyWhoIsInChargeSeesATelephone(t *testing.T) {
	g := NewEnforced(t)
	var looks []access.Note
	g.Guard.Listen(func(n access.Note) { looks = append(looks, n) })
	li, wang, away := Caller("li", "520100", access.Officer), Caller("wang", "520100", access.Officer), Caller("zhao", "520300", access.Officer)
	_, body, head := g.As(li, "POST", "/v1/lists", `{"source":"520103","reference":"G1","reason":"close_contact","territory":"520100"}`)
	list := strings.TrimPrefix(head.Get("Location"), "/v1/lists/")
	_, added, _ := g.As(li, "POST", "/v1/leads/batch", strings.Replace(LeadJSON(list, ""), `,"operator":"n17"`, "", 1))
	_, listed, _ := g.As(li, "GET", "/v1/tasks?division=520103", "")
	_, task, _ := strings.Cut(listed, `"task":"`)
	task, _, _ = strings.Cut(task, `"`)
	open := func(c access.Caller) (int, string) {
		status, body, _ := g.As(c, "POST", "/v1/tasks/contact", fmt.Sprintf(`{"task":%q}`, task))
		return status, body
	}
	if status, told := open(li); status/100 != 4 || !strings.Contains(told, rules.CodeNotInCharge) {
		t.Fatalf("before anybody is in charge: %d %s; %s %s", status, told, body, added)
	}
	note := fmt.Sprintf(`{"rows":[{"task":%q,"act":"claimed","note":"rang %s"}]}`, task, LeadPhone)
	if _, body, _ := g.As(wang, "POST", "/v1/tasks/batch", note); !strings.Contains(body, `"accepted":1`) {
		t.Fatal(body)
	}
	for who, c := range map[string]access.Caller{"who sent it": li, "another city": away, "a gate": Caller("gate-1", "520100", access.Gate)} {
		if status, told := open(c); status/100 != 4 || strings.Contains(told, LeadPhone) {
			t.Errorf("%s: %d %s", who, status, told)
		}
	}
	looks = nil
	if status, told := open(wang); status != http.StatusOK || !strings.Contains(told, LeadPhone) || !strings.Contains(told, LeadName) || !strings.Contains(told, "rang") {
		t.Fatalf("%d %s", status, told)
	}
	if len(looks) != 2 || !strings.HasPrefix(looks[1].Why, "contact opened") || looks[0].Caller.Principal != "wang" || looks[0].Route != "POST /v1/tasks/contact" || looks[0].Person == "" {
		t.Fatalf("written down: %+v", looks)
	}
	_, after, _ := g.As(wang, "GET", "/v1/tasks?division=520103", "")
	for shard := range 2 {
		g.Proposer.State(shard).Scan(nil, []byte{0xff}, func(key, value []byte) bool {
			for _, secret := range []string{LeadPhone, LeadName} {
				if bytes.Contains(key, []byte(secret)) || bytes.Contains(value, []byte(secret)) || strings.Contains(added+listed+after, secret) {
					t.Errorf("%q is kept or answered in the clear", secret)
				}
			}
			return true
		})
	}
}

// Goal: a lead stays open when the restriction that closes it is refused at its approval.
// Method: the person comes to have as many restrictions as anybody may, after the match was
// proposed; another lead shows that the way is open otherwise.
func TestALeadStaysOpenWhenItsRestrictionIsRefused(t *testing.T) {
	g := NewEnforced(t)
	li, wang, zhao := Caller("li", "520100", access.Officer), Caller("wang", "520100", access.Officer), Caller("zhao", "520100", access.Approver)
	want := func(c access.Caller, path, body, said string) string {
		t.Helper()
		_, out, _ := g.As(c, "POST", path, body)
		if !strings.Contains(out, said) {
			t.Fatalf("%s: %s", path, out)
		}
		return out
	}
	_, _, head := g.As(li, "POST", "/v1/lists", `{"source":"520103","reference":"G1","reason":"close_contact","territory":"520100"}`)
	list := strings.TrimPrefix(head.Get("Location"), "/v1/lists/")
	for i := range 2 {
		want(li, "/v1/leads/batch", strings.Replace(strings.Replace(LeadJSON(list, ""), `,"operator":"n17"`, "", 1), "0123", fmt.Sprintf("012%d", i), 1), `"accepted":1`)
	}
	want(li, "/v1/lists/rows/batch", fmt.Sprintf(`{"rows":[{"list":%q,"person":%q}]}`, list, Somebody(9)), `"accepted":1`)
	want(zhao, "/v1/lists/"+list+"/approval", `{"rows":1}`, `"accepted":1`)
	var got struct{ Tasks []tasks.Answer }
	_, listed, _ := g.As(li, "GET", "/v1/tasks?division=520103", "")
	if err := json.Unmarshal([]byte(listed), &got); err != nil || len(got.Tasks) != 2 {
		t.Fatal(err, listed)
	}
	for i, task := range got.Tasks {
		want(wang, "/v1/tasks/batch", fmt.Sprintf(`{"rows":[{"task":%q,"act":"claimed"}]}`, task.Task), `"accepted":1`)
		waits := want(wang, "/v1/leads/match", fmt.Sprintf(`{"task":%q,"person":%q}`, task.Task, Somebody(i+1)), approvals.CodeAwaits)
		_, id, _ := strings.Cut(waits, "approves ")
		id, _, _ = strings.Cut(id, `"`)
		said := `"accepted":2`
		if i == 1 {
			g.Crowd(Somebody(2))
			said = "task_still_open"
		}
		want(zhao, "/v1/approvals", fmt.Sprintf(`{"proposal":%q}`, id), said)
	}
	g.Clock.Advance(3 * time.Second)
	_, listed, _ = g.As(li, "GET", "/v1/tasks?division=520103", "")
	if err := json.Unmarshal([]byte(listed), &got); err != nil || len(got.Tasks) != 1 || got.Tasks[0].State != "claimed" {
		t.Fatal(err, listed)
	}
}

func TestTheCountyThatFindsALeadFollowsItsPersonUp(t *testing.T) {
	g, p := NewEnforced(t), Somebody(2)
	list := g.Imposes("first", "", Somebody(1))
	g.Says(Maker, "/v1/leads/batch", fmt.Sprintf(`{"rows":[{"list":%q,"phone":%q,"division":"520102"}]}`, list, LeadPhone), OneTaken)
	var owed struct{ Tasks []tasks.Answer }
	g.GetAs(Neighbour, "/v1/tasks?kind=lead", &owed)
	task := owed.Tasks[0].Task
	g.Says(Neighbour, "/v1/tasks/batch", fmt.Sprintf(`{"rows":[{"task":%q,"act":"claimed"}]}`, task), OneTaken)
	g.MustDecide(CityApprover, g.ProposeAs(Neighbour, "/v1/leads/match", fmt.Sprintf(`{"task":%q,"person":%q}`, task, p)), false)
	g.MustPass("roster")
	g.Says(Neighbour, "/v1/restricted?division=520102", "", p.String())
	g.Says(Maker, "/v1/restricted?source=520103", "", p.String())

	g.Later(WholeDay)
	g.ApproveAsShown(g.Sent("with the number, and no home", "", p))
	g.MustPass("roster")
	g.Says(Neighbour, "/v1/restricted?division=520102", "", p.String())
}

// Goal: a release ends the editions that continue what a lead came to, also after its list is withdrawn.
func TestTheReleaseOfAMatchOutlastsItsList(t *testing.T) {
	g, found, other := NewEnforced(t), Somebody(2), Somebody(3)
	list := g.Imposes("first", "", Somebody(1))
	g.MustDecide(First, g.MatchLead(list, 2), false)
	g.Later(time.Minute)
	release := g.Propose("/v1/releases/batch", ReleasesJSON(found))
	edition := g.Sent("second", "", found)
	g.Says(Maker, RowsPath, RowsJSON(edition, "", other), OneTaken)
	g.Undo(list)
	g.MustDecide(First, release, false)
	g.Later(time.Minute)
	g.ApproveAsShown(edition)
	g.Colours("green", found)
	g.Colours("red", other)
}
