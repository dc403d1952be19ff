package access

import (
	"testing"
	"time"

	"qianma/cluster/problem"
)

// Goal: the name that consents go by is in one territory. A second is refused, or after a cut excluded,
// whichever record arrives first and also where the first is renewed.
func TestTwoTerritoriesDoNotShareAHolder(t *testing.T) {
	group := func(principal, unit, division string) Wish {
		return Wish{Principal: principal, Roles: []string{"group"}, Unit: unit, Division: division}
	}
	for name, c := range map[string]struct{ first, second Wish }{
		"a worker":         {wish("chen", "community", "520103"), wish("Chen", "community", "520102")},
		"two townships":    {wish("chen", "community", "520103001"), wish("chen", "community", "520103002")},
		"a unit":           {group("a", "yizhong", "520103"), group("b", "YiZhong", "520102")},
		"a name as a unit": {group("yizhong", "", "520103"), group("b", "yizhong", "520102")},
	} {
		t.Run(name, func(t *testing.T) {
			h := open(t, Enforce)
			sign := func(w Wish) (line, id string) {
				line, id, _, err := h.grants.Grant(w, nil, h.clock.Now())
				if h.clock.Advance(time.Minute); err != nil {
					t.Fatal(err)
				}
				return line, id
			}
			firstLine, first := sign(c.first)
			secondLine, second := sign(c.second)
			renewalLine, renewal := sign(c.first)
			h.take(secondLine, nil)
			pass := h.passOf(second)
			h.take(renewalLine, nil)
			h.take(firstLine, nil)
			h.take(h.grants.Revoke(first, "renewed", nil, h.clock.Now()))
			if h.stateOf(renewal) != Granted || h.stateOf(second) != Excluded {
				t.Errorf("the renewal is %s, the second %s", h.stateOf(renewal), h.stateOf(second))
			}
			h.wantFault(pass, excluded)
			if _, _, _, err := h.grants.Grant(c.second, operatorOf("li", ""), h.clock.Now()); codeOfError(err) != problem.Conflict {
				t.Errorf("with the line up: %v", err)
			}
			h.take(h.grants.Revoke(second, "taken", nil, h.clock.Now()))
			c.second.Division = "520100"
			if both, _ := h.give(c.second, nil); h.stateOf(both) != Granted {
				t.Errorf("a territory that contains both: %s", h.stateOf(both))
			}
		})
	}
}

// Goal: two operators who each give a worker's name behind a cut have named two people, also in one county.
// A grant that was given in sight of another continues it, whoever gave it.
func TestTwoOperatorsDoNotShareAWorkerBehindACut(t *testing.T) {
	for _, division := range []string{"520103", "520103001", "520100"} {
		h := open(t, Enforce)
		sign := func(by, division string) (line, id string) {
			line, id, _, err := h.grants.Grant(wish("chen", "community", division), operatorOf(by, ""), h.clock.Now())
			if h.clock.Advance(time.Minute); err != nil {
				t.Fatal(err)
			}
			return line, id
		}
		give := func(by, division string) string {
			line, id := sign(by, division)
			h.take(line, nil)
			return id
		}
		line, first := sign("li", "520103")
		second, secondRenewed := give("wu", division), give("li", division)
		h.take(line, nil)
		firstRenewed := give("wu", "520103")
		h.take(h.grants.Revoke(first, "renewed", nil, h.clock.Now()))
		if a, b, c := h.stateOf(firstRenewed), h.stateOf(second), h.stateOf(secondRenewed); a != Granted || b != Excluded || c != Excluded {
			t.Errorf("%s: the first's renewal is %s, the second %s, its renewal %s", division, a, b, c)
		}
	}
}
