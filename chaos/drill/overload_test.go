package drill

import (
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/chaos/check"
	"qianma/chaos/traffic"
)

// TestLiesUnderOverloadAreFound plants a refusal without Retry-After and a code without its tests.
func TestLiesUnderOverloadAreFound(t *testing.T) {
	honest := []traffic.Try{{Outcome: "ok"}, {Outcome: "ok"}, {Outcome: "refused", Code: "overloaded"}, {Outcome: "unknown", Code: "timeout"}}
	lies := append(slices.Clone(honest),
		traffic.Try{Outcome: "refused", Code: "unavailable", NoRetryAfter: true},
		traffic.Try{Outcome: "ok", End: time.Second, Untested: true})
	for broken, tries := range [][]traffic.Try{honest, lies} {
		if f := checkRetryAfter(tries); f.Looked != 1+broken || f.Broken != broken || len(f.First) != broken {
			t.Errorf("refusals with %d lies: %+v", broken, f)
		}
		var f check.Finding
		if addUntestedCodes(&f, tries); f.Looked != 2+broken || f.Broken != broken || len(f.First) != broken {
			t.Errorf("codes with %d lies: %+v", broken, f)
		}
	}
}

// TestOnlyDrillsThatAskAreHeldToRetryAfter: a drill that overloads nothing has no refusal to look at.
func TestOnlyDrillsThatAskAreHeldToRetryAfter(t *testing.T) {
	for name, want := range map[string]bool{"morning-without-middle-stores": true, "carrier-lost": false} {
		d, err := Load(name)
		if err != nil {
			t.Fatal(err)
		}
		if got := slices.Contains(d.invariants(), check.RetryAfter); got != want {
			t.Errorf("%s is held to retry_after: %v", name, got)
		}
	}
}

func TestAMorningNeedsTestedPeople(t *testing.T) {
	_, err := Parse([]byte("name: x\nsays: x\nsteps: [{fault: morning, times: 10, for: 5s}]\n"))
	if err == nil || !strings.Contains(err.Error(), "traffic.tested") {
		t.Errorf("got %v", err)
	}
}

func TestSheddingAllowsRefusalsButNoLateFailureAndNoLastingOverload(t *testing.T) {
	for name, c := range map[string]struct {
		from, to      int // of 100 requests
		outcome, code string
		wantBroken    int
	}{
		"refusals in the middle": {20, 80, "refused", "overloaded", 0},
		"a few timeouts":         {20, 25, "unknown", "timeout", 0},
		"many timeouts":          {20, 30, "unknown", "timeout", 10},
		"many 503":               {20, 30, "refused", "unavailable", 10},
		"refusals to the end":    {20, 100, "refused", "overloaded", 10},
	} {
		tries := make([]traffic.Try, 100)
		for i := range tries {
			tries[i] = traffic.Try{Write: true, Swabs: 10, Due: time.Duration(i), Outcome: "ok"}
			if i >= c.from && i < c.to {
				tries[i].Outcome, tries[i].Code = c.outcome, c.code
			}
		}
		if f := checkShedding(tries); f.Broken != c.wantBroken {
			t.Errorf("%s: %+v", name, f)
		}
	}
}
