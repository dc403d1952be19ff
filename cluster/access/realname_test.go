package access

import (
	"testing"
	"time"

	"qianma/cluster/clock/clocktest"
	"qianma/cluster/problem"
)

func TestARealNameServiceAlwaysTakesTwoOperators(t *testing.T) {
	h := open(t, Enforce)
	id, _ := h.give(wish("mini-program", "realname", ""), operatorOf("zhang", ""))
	if state := h.stateOf(id); state != Waiting {
		t.Errorf("one operator's grant is %s", state)
	}
	for name, w := range map[string]Wish{
		"with another role": {Principal: "bridge", Roles: []string{"realname", "booth"}},
		"for one county":    wish("bridge", "realname", "520103"),
	} {
		if err := w.check(Policy{}); codeOfError(err) != problem.Invalid {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestSignInsHaveTheirOwnRate(t *testing.T) {
	h, now := open(t, Enforce), clocktest.NewManual(time.Unix(0, 0))
	h.guard.cfg.Clock = now
	v := Visit{Caller: &Caller{Principal: "mini-program"}, door: &Door{guard: h.guard, rule: Only(RealName).Strict()}}
	for i := range SignInsPerMinute {
		if bad := v.CountSignIn(); bad != nil {
			t.Fatalf("sign-in %d: %v", i, bad)
		}
	}
	if bad := v.CountSignIn(); bad == nil || bad.Code != problem.RateExceeded {
		t.Errorf("beyond the rate: %v", bad)
	}
	now.Advance(time.Minute)
	if bad := v.CountSignIn(); bad != nil {
		t.Errorf("in the next minute: %v", bad)
	}
}
