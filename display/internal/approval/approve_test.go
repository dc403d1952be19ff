package approval_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"qianma/cluster/access"
	"qianma/display/internal/approval/approvals"
	. "qianma/display/internal/displaytest"
	"qianma/internal/domain/identity"
)

// Goal: a restriction by hand is in force once a second entitled person has approved
// that very fact, and by nobody else's word.
func TestTwoPassesMakeARestriction(t *testing.T) {
	g := NewEnforced(t)
	person := identity.Person{9}
	zhang := Caller("zhang", "520100", access.Officer, access.Approver)
	restriction := func(more string) string {
		return fmt.Sprintf(`{"person":%q,"reason":"close_contact","evidence":"list 7","source":"520103","level":"red","until":"2022-03-09T00:00:00Z"%s}`, person, more)
	}
	status, body, head := g.As(zhang, "POST", "/v1/restrictions", restriction(`,"scope":"520103","approver":"li"`))
	if status != http.StatusOK || !strings.Contains(body, approvals.CodeAwaits) {
		t.Fatalf("proposed: %d %s", status, body)
	}
	_, id, _ := strings.Cut(head.Get("Location"), "=")
	if got := g.Show(person, "&place=520103").Level; got == "red" {
		t.Fatal("one person restricted another")
	}
	approval := fmt.Sprintf(`{"proposal":%q}`, id)
	for who, c := range map[string]access.Caller{
		"own_proposal":    Caller("zhang", "520100", access.Approver), // another pass of the same person
		"scope_forbidden": Caller("wang", "520300", access.Approver),
		"role_forbidden":  Caller("wu", "520100", access.Officer),
	} {
		if status, body, _ := g.As(c, "POST", "/v1/approvals", approval); status != http.StatusForbidden || !strings.Contains(body, who) {
			t.Errorf("%s: %d %s", who, status, body)
		}
	}
	li := Caller("li", "520000", access.Approver)
	if _, body, _ := g.As(li, "GET", "/v1/approvals", ""); !strings.Contains(body, id) || !strings.Contains(body, person.String()) || !strings.Contains(body, `"by":"@zhang"`) {
		t.Errorf("what waits: %s", body)
	}
	if status, body, _ = g.As(li, "POST", "/v1/approvals", approval); status != http.StatusOK || !strings.Contains(body, `"accepted":1`) {
		t.Fatalf("approved: %d %s", status, body)
	}
	if got := g.Show(person, "&place=520103").Level; got != "red" {
		t.Fatalf("the level is %s", got)
	}
	var held struct {
		Restrictions []struct{ Operator, Approver string }
	}
	_, body, _ = g.As(li, "GET", "/v1/restrictions?person="+person.String(), "")
	if err := json.Unmarshal([]byte(body), &held); err != nil || len(held.Restrictions) != 1 ||
		held.Restrictions[0].Operator != "@zhang" || held.Restrictions[0].Approver != "@li" {
		t.Errorf("the fact names %s (%v)", body, err)
	}
	if status, _, _ := g.As(li, "POST", "/v1/approvals", approval); status != http.StatusNotFound {
		t.Errorf("it is approved twice: %d", status)
	}
	// A name that contradicts the pass, and a place beyond the territory.
	for want, more := range map[string]string{"name_contradicts_pass": `,"scope":"520103","operator":"li"`, "scope_forbidden": `,"scope":"520302"`} {
		if status, body, _ := g.As(zhang, "POST", "/v1/restrictions", restriction(more)); status != http.StatusForbidden || !strings.Contains(body, want) {
			t.Errorf("%s: %d %s", want, status, body)
		}
	}
	if status, _, _ := g.As(zhang, "POST", "/v1/restrictions", restriction(`,"scope":"520103","evidence":"another"`)); status != http.StatusBadRequest {
		t.Errorf("a field that stands twice: %d", status)
	}
}

func TestWhoeverProposedMayWithdraw(t *testing.T) {
	g := NewEnforced(t)
	zhang := Caller("zhang", "", access.Officer)
	_, _, head := g.As(zhang, "POST", "/v1/joins", fmt.Sprintf(`{"person":%q,"other":{"person":%q},"evidence":"one passport","source":"520103"}`, identity.Person{1}, identity.Person{2}))
	_, id, _ := strings.Cut(head.Get("Location"), "=")
	body := fmt.Sprintf(`{"proposal":%q,"withdraw":true}`, id)
	if status, said, _ := g.As(Caller("wu", "", access.Officer), "POST", "/v1/approvals", body); status != http.StatusForbidden {
		t.Errorf("another officer withdraws: %d %s", status, said)
	}
	if status, said, _ := g.As(zhang, "POST", "/v1/approvals", body); status != http.StatusOK {
		t.Errorf("%d %s", status, said)
	}
	if status, _, _ := g.As(Caller("li", "", access.Approver), "POST", "/v1/approvals", fmt.Sprintf(`{"proposal":%q}`, id)); status != http.StatusNotFound {
		t.Errorf("what was withdrawn is approved: %d", status)
	}
}

// Goal: under enforce a list comes into force by an approver's pass alone, and not by
// the officer's who sent it.
func TestAListNeedsAnApproversPass(t *testing.T) {
	g := NewEnforced(t)
	both := Caller("zhang", "520100", access.Officer, access.Approver)
	status, body, head := g.As(both, "POST", "/v1/lists", `{"source":"520103","reference":"G1","reason":"close_contact","title":"train","territory":"520103"}`)
	if status != http.StatusOK {
		t.Fatalf("%d %s", status, body)
	}
	list := strings.TrimPrefix(head.Get("Location"), "/v1/lists/")
	row := fmt.Sprintf(`{"rows":[{"list":%q,"person":%q,"scope":"520103"},{"list":%q,"person":%q,"scope":"530100"}]}`, list, identity.Person{1}, list, identity.Person{2})
	if _, body, _ := g.As(both, "POST", "/v1/lists/rows/batch", row); !strings.Contains(body, `"accepted":1`) || !strings.Contains(body, "scope_forbidden") {
		t.Fatalf("rows: %s", body)
	}
	path := "/v1/lists/" + list + "/approval"
	if status, body, _ := g.As(both, "POST", path, `{"rows":1}`); status != http.StatusForbidden || !strings.Contains(body, "own_proposal") {
		t.Errorf("the sender approves: %d %s", status, body)
	}
	if status, body, _ := g.As(Caller("li", "520000", access.Approver), "POST", path, `{"rows":1}`); status != http.StatusOK {
		t.Errorf("an approver: %d %s", status, body)
	}
	if got := g.Show(identity.Person{1}, "&place=520103").Colour; got == "green" || got == "unknown" {
		t.Errorf("the colour is %s", got)
	}
}
