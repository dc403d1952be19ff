package access

import (
	"testing"
	"time"
)

// Each story leaves a grant that is over on some day. On no later day does it count or wait: neither at
// a process that runs and forgets, nor at one that starts with the lines that are left.
func TestAGrantThatIsOverNeverReturns(t *testing.T) {
	day := func(n int) time.Time { return noon.AddDate(0, 0, n) }
	for name, c := range map[string]struct {
		days, over, repeated int
		revoked              string
	}{
		"shorter than its request":   {days: 1, over: 4},
		"confirmed again much later": {days: 365, over: 368, repeated: 300},
		"its name revoked in a cut":  {days: maxDays, over: 3, revoked: "li"},
		"refused in a cut":           {days: maxDays, over: 3, revoked: "aaaaaaaaaaaaaaaa"},
	} {
		t.Run(name, func(t *testing.T) {
			h, kept := open(t, Enforce), map[string]time.Time{}
			g := h.grants
			g.Policy.TwoOperators = true
			take := func(line string, err error) {
				h.take(line, err)
				kept[line], _ = g.Take(line)
			}
			w := Wish{Principal: "li", Roles: []string{"officer"}, Division: "520103", Days: c.days, Code: "aaaaaaaaaaaaaaaa-bbbbbbbbbbbbbbbb"}
			line, id, _, err := g.Grant(w, operatorOf("wu", ""), noon)
			take(line, err)
			line, err = g.Countersign(id, operatorOf("xu", ""), day(3))
			if c.revoked != "" {
				take(g.Revoke(c.revoked, "", nil, noon))
			}
			if take(line, err); c.repeated > 0 {
				take(g.Countersign(id, operatorOf("xu", ""), day(c.repeated)))
			}
			for n := c.over; n < 1200; n += 2 {
				g.Forget(day(n))
				started := NewGrants(g.keys, g.province)
				for line, until := range kept {
					if until.After(day(n)) {
						_, _ = started.Take(line)
					}
				}
				if len(g.liveTerms("li", day(n)))+len(started.liveTerms("li", day(n))) > 0 {
					t.Fatalf("it is back on day %d", n)
				}
			}
			if left := len(g.byID) + len(g.byName) + len(g.ended); left > 0 {
				t.Errorf("%d entries are left", left)
			}
		})
	}
}

// Two counties give one name behind a cut. The first renews it, and its first grant grows old.
func TestForgettingLeavesANameWithItsHolder(t *testing.T) {
	h := open(t, Enforce)
	w := wish("school", "group", "520102")
	w.Days = maxDays
	second, rival, _, err := h.grants.Grant(w, nil, noon.Add(time.Hour))
	h.give(wish("school", "group", "520103"), nil)
	h.clock.Advance(360 * 24 * time.Hour)
	own, _ := h.give(wish("school", "group", "520103"), nil)
	h.take(second, err)
	h.clock.Advance(200 * 24 * time.Hour)
	if h.grants.Forget(h.clock.Now()); h.stateOf(own) != Granted || h.stateOf(rival) != Excluded {
		t.Errorf("the holder's is %s, the other %s", h.stateOf(own), h.stateOf(rival))
	}
	if h.grants.Forget(noon.AddDate(4, 0, 0)); len(h.grants.byHolder) > 0 {
		t.Error("the name is kept after all its grants")
	}
}
