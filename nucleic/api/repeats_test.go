package api_test

import (
	"strings"
	"testing"

	"qianma/cluster/access"
	"qianma/nucleic/rules"
)

func TestARepeatUnderItsKeySaysWhatBecameOfItsProposal(t *testing.T) {
	for _, path := range []string{"/v1/corrections", "/v1/results/batch"} {
		for want, decision := range map[string]m{`"duplicate":1`: {}, rules.ProposalEnded: {"refuse": true, "reason": "no"}} {
			c := newCarrier(t, access.Enforce)
			c.test("positive")
			by, body := c.booth, c.void(1)
			if path != "/v1/corrections" {
				by, body = c.lab2, m{"rows": []m{result("TUBE1", "lab", "lab-2", "revision", 2)}}
			}
			by.waits(path, body, "Idempotency-Key", "k")
			c.approver.ok("POST", "/v1/approvals", with(decision, "proposal", by.waits(path, body, "Idempotency-Key", "k")))
			a := by.do("POST", path, body, "Idempotency-Key", "k")
			if said := string(a.body); !strings.Contains(said, want) || strings.Contains(said, rules.AwaitsApproval) || a.header.Get("Location") != "" {
				t.Errorf("%s: want %s: %s", path, want, said)
			}
		}
	}
}
