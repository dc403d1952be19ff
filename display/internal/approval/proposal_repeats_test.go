package approval_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	. "qianma/display/internal/displaytest"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

func TestARequestThatIsSentAgain(t *testing.T) {
	g, body := NewEnforced(t), ContactJSON(identity.Person{1, 1}, `,"at":"2022-03-01T11:00:00Z","from":"2022-03-01T11:00:00Z"`)
	id := g.Propose("/v1/restrictions", body)
	if again := g.Propose("/v1/restrictions", body); again != id {
		t.Errorf("while it waits it is %s, then %s", id, again)
	}
	g.MustDecide(Maker, id, true)
	next := g.Propose("/v1/restrictions", body)
	if waits := g.Waiting(); next == id || !slices.Equal(waits, []string{next}) {
		t.Fatalf("after %s was withdrawn it is %s, and %v wait", id, next, waits)
	}
	g.MustDecide(First, next, false)
	if _, said, _ := g.As(Maker, "POST", "/v1/restrictions", body); !strings.Contains(said, `"duplicate":1`) || len(g.Waiting()) != 0 {
		t.Errorf("after its approval: %s", said)
	}
}

// Goal: no row is said to wait, or to be held, that the proposal of the first try left out.
func TestARepeatWithARowThatIsGoodByNow(t *testing.T) {
	for _, approved := range []bool{false, true} {
		g, early := NewEnforced(t), identity.Person{1, 2}
		at := fmt.Sprintf(`,"at":%q`, g.Clock.Now().Add(rules.Skew+time.Minute).Format(time.RFC3339))
		send := func() (id, said string) {
			_, said, head := g.As(Maker, "POST", "/v1/restrictions/batch", `{"rows":[`+ContactJSON(identity.Person{1, 1}, "")+","+ContactJSON(early, at)+"]}", "train-12")
			_, id, _ = strings.Cut(head.Get("Location"), "proposal=")
			return id, said
		}
		id, said := send()
		if !strings.Contains(said, `"rejected":1`) {
			t.Fatalf("the first try: %s", said)
		}
		if approved {
			g.MustDecide(First, id, false)
		}
		g.Clock.Advance(rules.Skew + 2*time.Minute)
		id, _ = send()
		if again, _ := send(); again != id {
			t.Errorf("the third try is %s, the second %s", again, id)
		}
		if g.MustDecide(First, id, false); len(g.InForce(early)) != 1 {
			t.Errorf("approved before: %t: the row is lost", approved)
		}
	}
}

// Goal: what a request has committed does not stand against its own repeat.
func TestARepeatOfAnApprovedRuleSetIsADuplicate(t *testing.T) {
	g := NewEnforced(t)
	body := strings.Replace(RuleSetJSON(t), `"operator":"n17",`, "", 1)
	send := func(key string) (int, string, http.Header) {
		return g.As(Caller("zhao", "", access.Operator), "POST", "/v1/rule-sets", body, key)
	}
	_, said, head := send("edition-1")
	_, id, _ := strings.Cut(head.Get("Location"), "proposal=")
	if !strings.Contains(said, "the role operator") || !strings.Contains(said, id+" --rules") {
		t.Errorf("who approves a rule set: %s", said)
	}
	g.MustDecide(Caller("qian", "", access.Operator), id, false)
	g.Clock.Advance(time.Second)
	if status, said, _ := send("edition-1"); status != http.StatusOK || !strings.Contains(said, `"duplicate":1`) || len(g.Waiting()) != 0 {
		t.Errorf("under its key: %d %s", status, said)
	}
	if _, said, _ := send("another"); !strings.Contains(said, rules.CodeVersionTaken) {
		t.Errorf("under another key: %s", said)
	}
}

func TestARepeatWithAnotherGoodRow(t *testing.T) {
	g := NewEnforced(t)
	one, other := identity.Person{1}, identity.Person{2}
	for _, p := range []identity.Person{one, other} {
		g.MustDecide(First, g.Propose("/v1/restrictions", ContactJSON(p, "")), false)
		_, said, head := g.As(Maker, "POST", "/v1/releases/batch", ReleasesJSON(one, other), "train-12")
		_, id, waits := strings.Cut(head.Get("Location"), "proposal=")
		if !waits {
			t.Fatalf("the release of %s does not wait: %s", p, said)
		}
		if g.MustDecide(First, id, false); len(g.InForce(p)) != 0 {
			t.Errorf("%s is still restricted", p)
		}
	}
}

// Goal: a decision that is made again, later, by a colleague and in other words, joins the proposal that waits.
func TestTheSameDecisionDoesNotWaitTwice(t *testing.T) {
	g, p, colleague := NewEnforced(t), Somebody(1), Caller("zhou", "520103", access.Officer)
	g.Restrict(p, "")
	g.FoundPositive(p, "TUBE1")
	list := g.WaitingList("L-1", Somebody(2))
	g.ApproveList(First, list, 1, Taken)
	for path, body := range map[string]string{
		"/v1/releases":                      fmt.Sprintf(`{"person":%q,"restrictions":[%q],"reason":"WHY","evidence":"paper"}`, p, g.InForce(p)[0]),
		"/v1/restrictions":                  fmt.Sprintf(`{"person":%q,"reason":"confirmed","evidence":"WHY"}`, p),
		"/v1/discharges":                    fmt.Sprintf(`{"person":%q,"evidence":"WHY"}`, p),
		"/v1/lists/" + list + "/withdrawal": `{"reason":"WHY"}`,
	} {
		id := g.Propose(path, body)
		g.Later(time.Minute)
		again := strings.Replace(body, "WHY", "other words", 1)
		if g.ProposeAs(colleague, path, again); !slices.Equal(g.Waiting(), []string{id}) {
			t.Fatalf("%s: %v wait, want %s alone", path, g.Waiting(), id)
		}
		g.MustDecide(Maker, id, true)
		g.MustDecide(colleague, g.ProposeAs(colleague, path, again), true)
	}

	for _, other := range []string{`"evidence":"train"`, `"evidence":"canteen"`, `"evidence":"train","level":"purple"`} {
		g.Propose("/v1/restrictions", fmt.Sprintf(`{"person":%q,"reason":"close_contact",%s}`, p, other))
	}
	if waiting := g.Waiting(); len(waiting) != 3 {
		t.Errorf("%v wait, want each exposure and each level", waiting)
	}
}

func TestARecoveryAlsoEndsTheDiagnosis(t *testing.T) {
	g, p := NewEnforced(t), Somebody(1)
	g.FoundPositive(p, "TUBE1")
	g.Restrict(p, "")
	contact := g.InForce(p)
	g.MustDecide(First, g.Propose("/v1/restrictions", fmt.Sprintf(`{"person":%q,"reason":"confirmed","evidence":"ward 3"}`, p)), false)
	g.Later(time.Hour)
	g.MustDecide(First, g.Propose("/v1/discharges", fmt.Sprintf(`{"person":%q,"evidence":"recovered"}`, p)), false)
	if left := g.InForce(p); !slices.Equal(left, contact) {
		t.Errorf("%v are in force, want only the exposure %v", left, contact)
	}
}
