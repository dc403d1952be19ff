package api

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/identity"
	"qianma/display/rules"
)

func TestARequestThatIsSentAgain(t *testing.T) {
	g, body := newGate(t), contactJSON(identity.Person{1, 1}, `,"at":"2022-03-01T11:00:00Z","from":"2022-03-01T11:00:00Z"`)
	id := g.propose("/v1/restrictions", body)
	if again := g.propose("/v1/restrictions", body); again != id {
		t.Errorf("while it waits it is %s, then %s", id, again)
	}
	g.mustDecide(maker, id, true)
	next := g.propose("/v1/restrictions", body)
	if waits := g.waiting(); next == id || !slices.Equal(waits, []string{next}) {
		t.Fatalf("after %s was withdrawn it is %s, and %v wait", id, next, waits)
	}
	g.mustDecide(first, next, false)
	if _, said, _ := g.as(maker, "POST", "/v1/restrictions", body); !strings.Contains(said, `"duplicate":1`) || len(g.waiting()) != 0 {
		t.Errorf("after its approval: %s", said)
	}
}

// Goal: no row is said to wait, or to be held, that the proposal of the first try left out.
func TestARepeatWithARowThatIsGoodByNow(t *testing.T) {
	for _, approved := range []bool{false, true} {
		g, early := newGate(t), identity.Person{1, 2}
		at := fmt.Sprintf(`,"at":%q`, g.clock.Now().Add(rules.Skew+time.Minute).Format(time.RFC3339))
		send := func() (id, said string) {
			_, said, head := g.as(maker, "POST", "/v1/restrictions/batch", `{"rows":[`+contactJSON(identity.Person{1, 1}, "")+","+contactJSON(early, at)+"]}", "train-12")
			_, id, _ = strings.Cut(head.Get("Location"), "proposal=")
			return id, said
		}
		id, said := send()
		if !strings.Contains(said, `"rejected":1`) {
			t.Fatalf("the first try: %s", said)
		}
		if approved {
			g.mustDecide(first, id, false)
		}
		g.clock.Advance(rules.Skew + 2*time.Minute)
		id, _ = send()
		if again, _ := send(); again != id {
			t.Errorf("the third try is %s, the second %s", again, id)
		}
		if g.mustDecide(first, id, false); len(g.inForce(early)) != 1 {
			t.Errorf("approved before: %t: the row is lost", approved)
		}
	}
}

// Goal: what a request has committed does not stand against its own repeat.
func TestARepeatOfAnApprovedRuleSetIsADuplicate(t *testing.T) {
	g := newGate(t)
	body := strings.Replace(ruleSetJSON(t), `"operator":"n17",`, "", 1)
	send := func(key string) (int, string, http.Header) {
		return g.as(caller("zhao", "", access.Operator), "POST", "/v1/rule-sets", body, key)
	}
	_, said, head := send("edition-1")
	_, id, _ := strings.Cut(head.Get("Location"), "proposal=")
	if !strings.Contains(said, "the role operator") || !strings.Contains(said, id+" --rules") {
		t.Errorf("who approves a rule set: %s", said)
	}
	g.mustDecide(caller("qian", "", access.Operator), id, false)
	g.clock.Advance(time.Second)
	if status, said, _ := send("edition-1"); status != http.StatusOK || !strings.Contains(said, `"duplicate":1`) || len(g.waiting()) != 0 {
		t.Errorf("under its key: %d %s", status, said)
	}
	if _, said, _ := send("another"); !strings.Contains(said, rules.CodeVersionTaken) {
		t.Errorf("under another key: %s", said)
	}
}

func releasesJSON(people ...identity.Person) string {
	var rows []string
	for _, p := range people {
		rows = append(rows, fmt.Sprintf(`{"person":%q,"reason":"wrong seat","evidence":"ticket","source":"520103"}`, p))
	}
	return `{"rows":[` + strings.Join(rows, ",") + "]}"
}

func TestARepeatWithAnotherGoodRow(t *testing.T) {
	inBothForms(t, func(t *testing.T, g *gate) {
		one, other := identity.Person{1}, identity.Person{2}
		for _, p := range []identity.Person{one, other} {
			g.mustDecide(first, g.propose("/v1/restrictions", contactJSON(p, "")), false)
			_, said, head := g.as(maker, "POST", "/v1/releases/batch", releasesJSON(one, other), "train-12")
			_, id, waits := strings.Cut(head.Get("Location"), "proposal=")
			if !waits {
				t.Fatalf("the release of %s does not wait: %s", p, said)
			}
			if g.mustDecide(first, id, false); len(g.inForce(p)) != 0 {
				t.Errorf("%s is still restricted", p)
			}
		}
	})
}
