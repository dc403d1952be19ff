package api_test

import (
	"encoding/json"
	"strings"
	"testing"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/internal/domain/identity"
	"qianma/nucleic/nucleicpb"
)

// Goal: before any sweep, no answer names somebody who is erased, and the pool's others keep their result and their county.
func TestAnErasureHidesAtOnce(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.booth.atOnce("/v1/registrations", c.swab(2))
	c.test("positive")
	id := c.booth.waits("/v1/corrections", c.void(1, "rebind", m{"person": c.someone(3)}))
	c.approver.atOnce("/v1/approvals", m{"proposal": id})
	paths := []string{"/v1/tubes/TUBE1", "/v1/sites/" + siteB + "/tubes", "/v1/approvals/" + id}
	for _, path := range paths {
		c.officer.showsCode(path, true, c.someone(1), "wrong card")
	}
	person, _ := identity.ParsePerson(c.someone(1))
	for shard := range c.proposer.Shards() {
		if _, err := c.proposer.Propose(t.Context(), shard, machine.Proposal{Commands: [][]byte{retention.Erasure{Person: person, Until: noon.UnixMilli()}.Fact()}}); err != nil {
			t.Fatal(err)
		}
	}
	for _, path := range paths {
		c.officer.showsCode(path, false, c.someone(1), "wrong card")
		c.officer.showsCode(path, true, c.someone(3), "positive")
	}
	if a := c.officerA.do("GET", paths[0], nil); a.str("code") != "scope_forbidden" {
		t.Errorf("another county is told %s", a.body)
	}
	var swabs []nucleicpb.Swab
	if raw, err := c.api.Swabs(t.Context(), []byte(`["TUBE1"]`)); err != nil || json.Unmarshal(raw, &swabs) != nil || len(swabs) != 2 {
		t.Errorf("a middle store is told %s, %v", raw, err)
	}
	if a := c.booth.do("POST", "/v1/registrations", c.swab(1)); a.str("code") != retention.CodeErased || !strings.Contains(string(a.body), "delete your copy") {
		t.Errorf("the old row is answered %d %s", a.status, a.body)
	}
}

func TestAReasonCountsCharacters(t *testing.T) {
	c := newCarrier(t, access.Enforce)
	c.test("positive")
	if a := c.booth.do("POST", "/v1/corrections", c.void(1, "reason", strings.Repeat("错", 501))); a.str("code") != "invalid_reason" {
		t.Errorf("501 characters: %d %s", a.status, a.body)
	}
	c.booth.waits("/v1/corrections", c.void(1, "reason", strings.Repeat("错", 500)))
}

// No sweep of nucleic reads a reason, so none may keep another person's number.
func TestAReasonKeepsNoNumber(t *testing.T) {
	const reason = "it is 11010519491231002X"
	c := newCarrier(t, access.Enforce)
	c.test("positive")
	id := c.booth.waits("/v1/corrections", c.void(1, "reason", reason))
	c.approver.atOnce("/v1/approvals", m{"proposal": id, "refuse": true, "reason": reason})
	c.officer.showsCode("/v1/approvals/"+id, false, reason)
	c.officer.showsCode("/v1/approvals/"+id, true, "it is 110***********002X")
}
