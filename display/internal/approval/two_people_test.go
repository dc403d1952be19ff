package approval_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"qianma/cluster/access"
	"qianma/display/internal/approval/approvals"
	. "qianma/display/internal/displaytest"
	"qianma/internal/domain/identity"
)

// Goal: one person is never two, whatever passes, devices and names that person has.
// Method: somebody proposes a red code in each way that names a second person, then
// approves it with all that one person can have.
func TestOnePersonIsNeverTwo(t *testing.T) {
	g := NewEnforced(t)
	both := access.RolesOf(access.Officer, access.Approver)
	zhang := access.Caller{Principal: "zhang.wei", Division: "520100", Roles: both, Grant: "aaaaaaaaaaaaaaaa"}
	for i, named := range []string{
		``,
		`,"approver":"li"`,        // a name proves nothing
		`,"approver":"ZHANG.WEI"`, // the same, spelt differently
		`,"approver":"ｚｈａｎｇ．ｗｅｉ"`, // and in full width
		`,"approver":"@li"`,       // the form of a name that a pass proved
		`,"rule":"guizhou"`,       // a rule's name stands for nobody
		`,"rule":"guizhou","approver":"guizhou"`,
	} {
		person := identity.Person{9, byte(i)}
		status, body, head := g.As(zhang, "POST", "/v1/restrictions", fmt.Sprintf(
			`{"person":%q,"reason":"close_contact","evidence":"list 7","source":"520103","scope":"520103","level":"red","until":"2022-03-09T00:00:00Z"%s}`, person, named))
		if status != http.StatusOK || !strings.Contains(body, approvals.CodeAwaits) {
			t.Errorf("%s: %d %s", named, status, body)
			continue
		}
		_, id, _ := strings.Cut(head.Get("Location"), "=")
		for who, c := range map[string]access.Caller{
			"another pass":          zhang,
			"another device":        {Principal: "zhang.wei", Division: "520100", Roles: both, Grant: "bbbbbbbbbbbbbbbb"},
			"a pass for this alone": {Principal: "zhang.wei", Roles: access.RolesOf(access.Approver)},
			"another spelling":      {Principal: "Zhang.Wei", Roles: access.RolesOf(access.Approver)},
		} {
			if status, body, _ := g.As(c, "POST", "/v1/approvals", fmt.Sprintf(`{"proposal":%q}`, id)); status/100 != 4 {
				t.Errorf("%s, then %s: %d %s", named, who, status, body)
			}
		}
		if got := g.Show(person, "&place=520103").Level; got == "red" {
			t.Errorf("%s: one person turned a code red", named)
		}
	}
}

// Goal: a rule service decides what a rule says, and names nobody to decide more.
func TestARuleServiceHasNoSecondPerson(t *testing.T) {
	g := NewEnforced(t)
	service := Caller("rules-1", "", access.RuleService)
	send := func(n byte, more string) (int, string) {
		status, body, _ := g.As(service, "POST", "/v1/restrictions", fmt.Sprintf(
			`{"person":%q,"reason":"close_contact","evidence":"list 7","source":"520103"%s}`, identity.Person{8, n}, more))
		return status, body
	}
	if status, body := send(1, `,"rule":"guizhou","operator":"wu"`); status != http.StatusOK {
		t.Errorf("what the rule says: %d %s", status, body)
	}
	for i, more := range []string{
		`,"operator":"wu","approver":"li"`,
		`,"rule":"guizhou","operator":"wu","approver":"li","level":"red","until":"2022-09-09T00:00:00Z"`,
		`,"rule":"guizhou","operator":"wu","approver":"guizhou","until":"2022-09-09T00:00:00Z"`,
	} {
		if status, body := send(2+byte(i), more); status/100 != 4 || !strings.Contains(body, "approver_missing") {
			t.Errorf("%s: %d %s", more, status, body)
		}
	}
}
