//go:build system

package systemtest

import (
	"fmt"
	"io"
	"strings"
	"testing"
	"time"
)

// codeServersFollowPositives reports a positive before its swab, which makes a stray. The swab then arrives, and the
// middle stores die before the person has opened their code again.
func codeServersFollowPositives(t *testing.T, w *world) {
	const tube, county = "LATE-SWAB-1", "520424"
	servers := []string{"unicom-codeserver-1", "mobile-codeserver-1"}
	card := newResident()
	infected := w.person(card)
	for _, server := range servers {
		w.awaitColour(server, infected, "green")
	}
	ago := func(hours time.Duration) string { return time.Now().Add(-hours * time.Hour).Format(time.RFC3339) }
	awaitLedger := func(line string) {
		t.Helper()
		eventually(t, "the ledger has "+line, func() bool {
			printed, err := w.try("positives", county)
			return err == nil && strings.Contains(strings.Join(strings.Fields(printed), " "), line+" "+tube)
		})
	}
	var receipt any
	w.post("unicom-nucleic-1", "/v1/results", map[string]any{
		"tube": tube, "lab": county + "-LAB", "outcome": "positive", "tested_at": ago(2), "reported_at": ago(1),
	}, &receipt)
	awaitLedger("stray 1 0")
	w.post("mobile-nucleic-1", "/v1/registrations", map[string]any{
		"tube": tube, "pool": 1, "site": county + "-01", "sampled_at": ago(5), "document": card.json(),
	}, &receipt)
	awaitLedger("awaiting_call 1 0")
	w.equal()
	for _, server := range servers { // asking for the code would put it into the copy
		before := followerPasses(w, server)
		eventually(t, server+" has read the log", func() bool { return followerPasses(w, server) > before+2 })
	}

	w.must("kill", "--subsystem", "middlestore", "--hold")
	for _, server := range servers {
		w.awaitColour(server, infected, "red")
	}
	w.must("release", "--all")
	w.equal()
}

func followerPasses(w *world, server string) (passes int) {
	w.t.Helper()
	res, err := client.Get(w.url(server) + "/metrics")
	if err != nil {
		w.t.Fatal(err)
	}
	defer res.Body.Close()
	metrics, err := io.ReadAll(res.Body)
	if err != nil {
		w.t.Fatal(err)
	}
	_, value, _ := strings.Cut(string(metrics), `qianma_display_job_passes_total{name="follow-positives"}`)
	if _, err := fmt.Sscan(value, &passes); err != nil {
		w.t.Fatalf("%s does not follow positives: %v", server, err)
	}
	return passes
}

// readLedger follows callPool, which leaves a tube that waits for a call.
func (o officePage) readLedger() {
	o.holds("Today accounts for the pool", `(async () =>
		/待电话通知|Waiting for a call/.test(ui.el("div", {}, await views.today()).querySelector("#ledger").textContent))()`)
}
