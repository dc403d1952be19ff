package access

import (
	"strings"
	"testing"
	"time"

	"qianma/cluster/problem"
)

// Goal: who proves a name gets what a person of that name was granted, and no device's.
func TestSignedInHasWhatThePersonWasGranted(t *testing.T) {
	h := open(t, Enforce)
	grant := func(principal string, days int, roles ...string) (id string) {
		line, id, _, err := h.grants.Grant(Wish{Principal: principal, Roles: roles, Days: days, Division: "520100"}, nil, h.clock.Now())
		h.take(line, err)
		h.clock.Advance(time.Second)
		return id
	}
	grant("zhang", 1, "officer")
	grant("zhang", 9, "officer", "approver")
	grant("zhang", 9, "auditor")
	grant("gy-001", 9, "booth")
	grant("gy-001", 9, "booth", "officer")
	gone := grant("wu", 9, "officer")
	h.take(h.grants.Revoke(gone, "left", nil, h.clock.Now()))
	codes := []string{"p_aaaaaaaaaaaaaaaaaaaaaaaaaa"}
	for _, c := range []struct {
		principal, role string
		persons         []string
		want            string // roles, or a code
	}{
		{"zhang", "", nil, "auditor"},
		{"zhang", "officer", nil, "officer, approver"},
		{"zhang", "operator", nil, "role_forbidden"},
		{"zhang", "operator,approver", nil, "officer, approver"},
		{"li", "officer,approver", codes, "role_forbidden"},
		{"zhang", "nonsense", nil, "role_forbidden"},
		{"gy-001", "", nil, "role_forbidden"},
		{"wu", "", nil, "role_forbidden"},
		{gone, "", nil, "role_forbidden"}, // a name that is the id of a grant
		{"li", "", codes, "citizen"},
		{"li", "citizen", codes, "citizen"},
		{"li", "officer", codes, "role_forbidden"},
		{"li", "", []string{EveryPerson}, "role_forbidden"},
		{"li", "", []string{"5201031990"}, "role_forbidden"},
		{"auth0|5f7c8ec7c33c6c004bbafe82", "", codes, "citizen"},
		{"https://id.example/张/" + strings.Repeat("x", 200), "citizen", codes, "citizen"},
		{"a b", "", nil, "invalid"},
		{"a b", "officer", codes, "invalid"},
		{"", "", codes, "invalid"},
	} {
		_, pass, err := h.grants.SignedIn(c.principal, c.role, c.persons, h.clock.Now())
		got := ""
		if err != nil {
			got = string(problem.From(err).Code)
		} else if who, why := h.guard.identify(pass); why != fine {
			got = refusals[why].Message
		} else {
			got = who.Roles.String()
		}
		if got != c.want {
			t.Errorf("%s as %q: %s, want %s", c.principal, c.role, got, c.want)
		}
	}
}

// Goal: a pass for somebody who cannot sign in takes two operators, neither of them that
// person, and gives nothing that was not granted.
func TestAnEmergencyPassTakesTwoOperators(t *testing.T) {
	h := open(t, Enforce)
	line, _, _, err := h.grants.Grant(Wish{Principal: "zhang", Roles: []string{"officer"}}, nil, noon)
	h.take(line, err)
	operator := func(name string) *Caller { return &Caller{Principal: name, Roles: RolesOf(Operator)} }
	for who, want := range map[string]problem.Code{"zhang": problem.OwnProposal, "ZHANG": problem.OwnProposal} {
		if _, err := h.grants.Vouch("zhang", "", "the provider is away", operator(who), noon); problem.From(err).Code != want {
			t.Errorf("%s vouches for zhang: %v", who, err)
		}
	}
	if _, err := h.grants.Vouch("zhang", "operator", "the provider is away", operator("li"), noon); problem.From(err).Code != problem.RoleForbidden {
		t.Errorf("a role that was not granted: %v", err)
	}
	if _, err := h.grants.Vouch("zhang", "", " ", operator("li"), noon); problem.From(err).Code != problem.Invalid {
		t.Errorf("without a reason: %v", err)
	}
	request, err := h.grants.Vouch("zhang", "officer", "the provider is away", operator("li"), noon)
	if err != nil {
		t.Fatal(err)
	}
	if _, why := h.guard.identify(request); why == fine {
		t.Error("the request is a pass")
	}
	for who, want := range map[string]problem.Code{"li": problem.OwnProposal, "Li": problem.OwnProposal, "zhang": problem.OwnProposal, "wu": ""} {
		_, pass, err := h.grants.Confirm(request, operator(who), noon.Add(time.Minute))
		if got := problem.From(err); err != nil && got.Code != want || err == nil && want != "" {
			t.Errorf("%s confirms: %v, want %s", who, err, want)
		}
		if err != nil {
			continue
		}
		h.clock.Advance(time.Minute)
		if c, why := h.guard.identify(pass); why != fine || c.Principal != "zhang" || c.Ends.Sub(c.Issued) > time.Hour {
			t.Errorf("the pass: %+v, %v", c, why)
		}
	}
	for name, broken := range map[string]string{"late": request, "forged": request + "x", "a record": line} {
		if _, _, err := h.grants.Confirm(broken, operator("wu"), noon.Add(16*time.Minute)); problem.From(err).Code != problem.Invalid {
			t.Errorf("%s: %v", name, err)
		}
	}
}
