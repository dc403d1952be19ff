package approval_test

import (
	"bytes"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/display/api"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/service/rest"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// Goal: a list is approved as a proposal is, by the same people, and only as it was seen.
func TestAListWaitsAmongTheProposals(t *testing.T) {
	g, p, late := NewEnforced(t), identity.Person{1, 1}, identity.Person{1, 2}
	if g.WaitingList("G1"); len(g.Waiting()) != 0 {
		t.Error("an empty list waits")
	}
	g.WaitingList("G1", p)
	seen := g.Waiting()[0]
	for code, c := range map[string]access.Caller{"own_proposal": Caller("zhang", "520103", access.Approver), "scope_forbidden": Caller("wu", "520102", access.Approver), "role_forbidden": Caller("wu", "520103", access.Officer)} {
		if _, said := g.Decide(c, seen, false); !strings.Contains(said, code) {
			t.Errorf("want %s: %s", code, said)
		}
	}
	g.WaitingList("G1", late)
	if _, said := g.Decide(First, seen, false); !strings.Contains(said, rest.CodeRowsDiffer) || len(g.InForce(p)) != 0 {
		t.Fatalf("a row came after the approver looked: %s", said)
	}
	g.MustDecide(First, g.Waiting()[0], false)
	if len(g.InForce(p)) != 1 || len(g.InForce(late)) != 1 || len(g.Waiting()) != 0 {
		t.Error("the list is not in force, or waits still")
	}
}

func TestAProposalIsJudgedWhenItIsMade(t *testing.T) {
	g := NewEnforced(t)
	bad := strings.Replace(ContactJSON(identity.Person{1, 1}, ""), "seat 12", "", 1)
	if status, said, _ := g.As(Maker, "POST", "/v1/restrictions", bad); status != http.StatusUnprocessableEntity || !strings.Contains(said, rules.CodeText) || len(g.Waiting()) != 0 {
		t.Errorf("no evidence: %d %s", status, said)
	}
	_, said, head := g.As(Maker, "POST", "/v1/restrictions/batch", `{"rows":[`+bad+","+ContactJSON(identity.Person{1, 2}, "")+"]}")
	var shown struct{ Proposals []struct{ Count int } }
	if g.GetAs(First, head.Get("Location"), &shown); !strings.Contains(said, `"accepted":1`) || !strings.Contains(said, `"rejected":1`) || shown.Proposals[0].Count != 1 {
		t.Errorf("a batch: %s, %+v", said, shown)
	}
}

func TestWhatWaitsComesInPages(t *testing.T) {
	var lines []byte
	one, _, _ := bytes.Cut(sample(t, ""), []byte("\n"))
	for i := range 501 {
		lines = append(append(lines, bytes.Replace(one, []byte(`"q_`), fmt.Appendf(nil, `"q_%03d`, i), 1)...), '\n')
	}
	g, _ := NewEnforced(t).WithFile(lines, func(*api.Config) {})
	Reconcile(g)
	var page struct{ Proposals []struct{} }
	g.GetAs(First, "/v1/approvals", &page)
	if all := g.Waiting(); len(page.Proposals) != 500 || len(slices.Compact(all)) != 501 || len(all) != 501 {
		t.Errorf("%d on the first page, %d in all", len(page.Proposals), len(all))
	}
}

func TestARestrictionWhoseReferenceWasClosedWhileItWaited(t *testing.T) {
	g := NewEnforced(t)
	p := identity.Person{1}
	g.MustDecide(First, g.Propose("/v1/restrictions", ContactJSON(p, `,"reference":"G1"`)), false)
	longer := g.Propose("/v1/restrictions", ContactJSON(p, `,"reference":"G1","until":"2022-05-01T00:00:00Z"`))
	g.MustDecide(First, g.Propose("/v1/releases/batch", ReleasesJSON(p)), false)
	for _, try := range []string{"approved", "repeated"} {
		_, said, _ := g.As(First, "POST", "/v1/approvals", fmt.Sprintf(`{"proposal":%q}`, longer), "approval-1")
		if !strings.Contains(said, `"rejected":1`) || !strings.Contains(said, rest.Explain(rest.CodeReferenceClosed).Message) || len(g.InForce(p)) != 0 {
			t.Errorf("%s: %s; in force: %v", try, said, g.InForce(p))
		}
	}
}

func TestARestrictionThatWasOvertakenWhileItWaited(t *testing.T) {
	g, p := NewEnforced(t), identity.Person{1}
	red := g.Propose("/v1/restrictions", ContactJSON(p, `,"reference":"G1","level":"red"`))
	g.Clock.Advance(time.Second)
	orange := g.Propose("/v1/restrictions", ContactJSON(p, `,"reference":"G1","level":"orange"`))
	for _, id := range []string{orange, red} {
		_, said := g.Decide(First, id, false)
		if !strings.Contains(said, `"accepted":1`) || strings.Contains(said, rest.Explain(rules.CodeReplaced).Message) != (id == red) {
			t.Errorf("overtaken: %t: %s", id == red, said)
		}
	}
}

func TestAnApprovedReleaseMissesOnlyWhatIsNotHere(t *testing.T) {
	g, p := NewEnforced(t), identity.Person{1}
	g.WaitingList("G1", p)
	g.MustDecide(First, g.Waiting()[0], false)
	for _, c := range []struct {
		restriction string
		missing     bool
	}{{"f_" + strings.Repeat("a", 26), true}, {g.InForce(p)[0], false}} {
		_, said := g.Decide(Caller("qian", "", access.Approver), g.ProposeAs(Provincial, "/v1/releases", LiftJSON(p, c.restriction)), false)
		if !strings.Contains(said, `"accepted":1`) || strings.Contains(said, rules.CodeNotHereYet) != c.missing {
			t.Errorf("missing: %t: %s", c.missing, said)
		}
	}
}
