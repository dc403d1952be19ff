package approval_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	. "qianma/display/internal/displaytest"
)

// Goal: two callers who happen to choose one key each have their request done, once.
func TestAKeyIsItsCallers(t *testing.T) {
	for path, form := range map[string]string{"/v1/restrictions": "%s", "/v1/restrictions/batch": `{"rows":[%s]}`} {
		g, p := NewEnforced(t), Somebody(1)
		send := func(county, evidence string) string {
			row := fmt.Sprintf(`{"person":%q,"reason":"close_contact","evidence":%q,"rule":"guizhou","rule_version":0}`, p, evidence)
			_, said, _ := g.As(Caller("tracing-"+county, county, access.RuleService), "POST", path, fmt.Sprintf(form, row), "event-1")
			return said
		}
		for i, one := range [][2]string{{"520103", "seat 12"}, {"520102", "seat 12"}, {"520111", "seat 14"}} {
			if said := send(one[0], one[1]); len(g.InForce(p)) != i+1 {
				t.Errorf("%s: the row of %s is not in force: %s", path, one[0], said)
			}
			if said := send(one[0], "seat 99"); !strings.Contains(said, "key_reused") {
				t.Errorf("%s: another request of %s: %s", path, one[0], said)
			}
		}
	}
}

func TestAReleaseByMatchThatIsSentAgain(t *testing.T) {
	g := NewEnforced(t)
	p := Somebody(1)
	send := func() string {
		g.Clock.Advance(time.Second)
		_, said, _ := g.As(Maker, "POST", "/v1/releases/matching", `{"match":{"source":"520103"},"people":1,"reason":"mistake","evidence":"wrong train"}`, "k1")
		return said
	}
	for _, reference := range []string{"first", "imposed since"} { // the approval of one says nothing of the next
		g.MustDecide(First, g.Propose("/v1/restrictions", ContactJSON(p, `,"reference":"`+reference+`"`)), false)
		if said, again := send(), send(); said != again || len(g.Waiting()) != 1 {
			t.Fatalf("%s: %s, then %s", reference, said, again)
		}
		g.MustDecide(First, g.Waiting()[0], false)
		if said := send(); !strings.Contains(said, "rows_differ") || len(g.InForce(p))+len(g.Waiting()) != 0 {
			t.Fatalf("%s, after the approval: %s", reference, said)
		}
	}
}
