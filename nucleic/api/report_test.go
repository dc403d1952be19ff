package api_test

import (
	"encoding/binary"
	"strings"
	"testing"
	"time"

	"qianma/cluster/web"
	"qianma/nucleic/nucleicpb"
)

func TestAResultIsCorrectedAndWithdrawnByItsStatus(t *testing.T) {
	everyShards(t, func(t *testing.T, d *door) {
		d.ok("POST", "/v1/registrations", d.registration("TUBE1", 1))
		batch := m{"rows": []m{
			result("TUBE1", "revision", nil, "status", "corrected", "outcome", "positive", "reported_at", stamp(-time.Minute)),
			result("TUBE1", "status", "final"),
		}}
		for _, path := range []string{"/v1/results/check", "/v1/results/batch"} {
			if a := d.ok("POST", path, batch); a.str("accepted") != "2" || !strings.Contains(a.str("rows"), "result_superseded") {
				t.Fatalf("%s: %s", path, a.body)
			}
		}
		if a := d.ok("POST", "/v1/results/batch", batch); a.str("duplicate") != "2" {
			t.Fatalf("%s", a.body)
		}
		if a := d.ok("GET", "/v1/tubes/TUBE1", nil); a.str("outcome") != "positive" || a.str("conflicts") != "[]" {
			t.Fatalf("%s", a.body)
		}

		d.refused(422, "withdrawal_unclear", "POST", "/v1/results", m{"tube": "TUBE1", "lab": "lab-2", "status": "withdrawn"})
		d.ok("POST", "/v1/results", m{"tube": "TUBE1", "lab": "lab-1", "status": "withdrawn"})
		if a := d.ok("GET", "/v1/tubes/TUBE1", nil); a.str("outcome") != "pending" || strings.Contains(a.str("results"), "voided:false") || a.json["withdrawals"] == nil {
			t.Fatalf("%s", a.body)
		}
		d.refused(422, "invalid_status", "POST", "/v1/results", result("TUBE1", "status", "preliminary"))
		d.refused(422, "invalid_outcome", "POST", "/v1/results", result("TUBE1", "status", "corrected", "outcome", nil))
		d.refused(422, "time_missing", "POST", "/v1/results", result("TUBE1", "status", "corrected", "reported_at", nil))
	})
}

func TestOnlyANucleicAcidTestIsAResult(t *testing.T) {
	d := newDoor(t, 1)
	d.ok("POST", "/v1/results", result("TUBE1", "method", "RT-PCR"))
	d.refused(422, "not_nucleic_acid", "POST", "/v1/results", result("TUBE2", "method", "抗原自测"))
	d.refused(422, "not_nucleic_acid", "POST", "/v1/results", result("TUBE1", "method", "IgG", "status", "withdrawn"))
}

// A status in a plain result would be lost on a reader that knows none.
func TestEncodedResultsAreJudgedAsJSONOnes(t *testing.T) {
	d := newDoor(t, 1)
	at := noon.Add(-time.Hour).UnixMilli()
	plain := nucleicpb.Resulted{Tube: []byte("TUBE1"), Lab: []byte("lab-1"), Revision: 1, Outcome: nucleicpb.OutcomePositive, TestedAt: at, ReportedAt: at}
	antigen, withdrawn := plain, plain
	antigen.Method, withdrawn.Status = []byte("rapid antigen"), nucleicpb.StatusWithdrawn
	for code, fact := range map[string][]byte{
		"not_nucleic_acid":  antigen.AppendFact(nil),
		"invalid_status":    withdrawn.AppendFact(nil),
		"nothing_withdrawn": (&nucleicpb.Amended{Result: withdrawn}).AppendFact(nil),
	} {
		body := append(binary.AppendUvarint(nil, uint64(len(fact))), fact...)
		if a := d.do("POST", "/v1/results/batch", body, "Content-Type", web.Facts); !strings.Contains(string(a.body), code) {
			t.Errorf("%s, want %s", a.body, code)
		}
	}
}

// Goal: a batch that is judged again, as it is at the other carrier, keeps what it reports last.
func TestARepeatTakesBackNothingThatFollowsItsWithdrawal(t *testing.T) {
	for name, times := range map[string][]any{
		"no time":           nil,
		"tested":            {"tested_at", stamp(-2 * time.Hour)},
		"reported with it":  {"reported_at", stamp(-time.Hour)},
		"reported after it": {"reported_at", stamp(-time.Minute)},
	} {
		for _, earlier := range []bool{false, true} {
			d := newDoor(t, 1)
			d.ok("POST", "/v1/registrations", d.registration("TUBE1", 1))
			if earlier {
				d.ok("POST", "/v1/results", result("TUBE1", "reported_at", stamp(-90*time.Minute)))
			}
			batch := m{"rows": []m{with(m{"tube": "TUBE1", "lab": "lab-1", "status": "withdrawn"}, times...), result("TUBE1", "outcome", "positive")}}
			for try := range 3 {
				told := d.ok("POST", "/v1/results/batch", batch)
				if a := d.ok("GET", "/v1/tubes/TUBE1", nil); a.str("outcome") != "positive" || earlier && told.str("rejected") != "0" {
					t.Errorf("%s, after a result: %t, try %d: the tube is %s after %s", name, earlier, try, a.str("outcome"), told.body)
				}
			}
		}
	}
}

// Goal: a lab that sends a positive again to restore it is told that it does not count.
func TestAPositiveThatWasTakenBackIsNoPlainDuplicate(t *testing.T) {
	for _, status := range []string{"withdrawn", "corrected"} {
		d := newDoor(t, 2)
		positive := result("TUBE1", "outcome", "positive")
		amendment := m{"tube": "TUBE1", "lab": "lab-1", "status": status, "tested_at": stamp(-2 * time.Hour), "reported_at": stamp(-time.Minute)}
		if status == "corrected" {
			amendment["outcome"] = "negative"
		}
		d.ok("POST", "/v1/registrations", d.registration("TUBE1", 1))
		d.ok("POST", "/v1/results", positive)
		if a := d.ok("POST", "/v1/results", positive); a.str("duplicate") != "1" {
			t.Errorf("while it counts: %s", a.body)
		}
		d.ok("POST", "/v1/results", amendment)
		alone := m{"rows": []m{positive}}
		for path, body := range map[string]m{"/v1/results": positive, "/v1/results/batch": alone, "/v1/results/check": alone} {
			if a := d.ok("POST", path, body); !strings.Contains(a.str("rows"), "result_superseded") {
				t.Errorf("%s, %s: %s", status, path, a.body)
			}
		}
		if a := d.ok("POST", "/v1/results/batch", m{"rows": []m{positive, amendment}}); a.str("duplicate") != "2" {
			t.Errorf("%s in the same request: %s", status, a.body)
		}
	}
}

// Goal: a lab is told when its newest report does not count because of its number.
func TestANewerResultOfALowerRevisionIsSaidNotToCount(t *testing.T) {
	d := newDoor(t, 2)
	d.ok("POST", "/v1/registrations", d.registration("TUBE1", 1))
	d.ok("POST", "/v1/results", result("TUBE1", "revision", 2))
	positive := result("TUBE1", "outcome", "positive", "reported_at", stamp(-30*time.Minute))
	if a := d.ok("POST", "/v1/results", positive); !strings.Contains(a.str("rows"), "result_superseded") {
		t.Errorf("%s", a.body)
	}
	d.ok("POST", "/v1/results", with(positive, "status", "corrected", "reported_at", stamp(-time.Minute)))
	d.showsCode("/v1/tubes/TUBE1", false, `"outcome":"conflict"`)
	if got := d.ok("GET", "/v1/tubes/TUBE1", nil).str("outcome"); got != "positive" {
		t.Errorf("sent as a correction: %s", got)
	}
}
