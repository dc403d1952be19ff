package api_test

import (
	"strings"
	"testing"
)

func TestEarlierReceiptsAreConfirmedWithTheNextRows(t *testing.T) {
	d := newDoor(t, 1)
	const confirm = "?confirm=unicom/nucleic/0/1f:3,mobile/nucleic/0/2e:3,unicom/vaccine/0/1f:3"
	if got := d.ok("POST", "/v1/registrations"+confirm, d.registration("TUBE1", 1)).header.Get("X-Receipt-Levels"); got != "committed,none,none" {
		t.Errorf("before replication: %q", got)
	}
	d.proposer.Replicate()
	if got := d.ok("POST", "/v1/registrations/batch"+confirm, m{"rows": []m{d.registration("TUBE1", 2)}}).header.Get("X-Receipt-Levels"); got != "replicated,none,none" {
		t.Errorf("after it: %q", got)
	}
	d.showsCode("/v1/receipts"+confirm, true, `["replicated","none","none"]`)
	const good = "unicom/nucleic/0/1f:3"
	for _, bad := range []string{"x", "unicom/nucleic/0/1f", "unicom/nucleic/0/1f:0", strings.Repeat(good+",", 16) + good} {
		d.refused(422, "invalid", "GET", "/v1/receipts?confirm="+bad, nil)
		d.refused(422, "invalid", "POST", "/v1/registrations?confirm="+bad, d.registration("TUBE2", 3))
	}
	d.refused(404, "not_found", "GET", "/v1/tubes/TUBE2", nil)
}

func TestABoothsBatchIsOnItsSitesList(t *testing.T) {
	d := newDoor(t, 1)
	d.ok("POST", "/v1/registrations/batch?listed=true", m{"rows": []m{d.registration("BOOTH1", 1, "site", "s1")}})
	d.ok("POST", "/v1/registrations/batch", m{"rows": []m{d.registration("FILE1", 2, "site", "s1")}})
	d.showsCode("/v1/sites/s1/tubes", true, "BOOTH1")
	d.showsCode("/v1/sites/s1/tubes", false, "FILE1")
}
