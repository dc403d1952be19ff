//go:build system

package systemtest

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// Goal: a positive that a plain HTTP sender saw acknowledged stops its person at the other carrier, after
// the first has been killed. Method: the carriers are killed in turn, each in the middle of an upload.
func TestAcknowledgedPositivesSurviveTheirCarrier(t *testing.T) {
	kills, _ := strconv.Atoi(os.Getenv("QIANMA_KILLS"))
	if kills == 0 {
		t.Skip("make carrier-kills runs it")
	}
	w, carriers := start(t), []string{"unicom", "mobile"}
	for n := range kills {
		killed, survivor := carriers[n%2], carriers[1-n%2]
		acknowledged := w.killWhileReporting(killed, w.swabsOfRound(n))
		for _, s := range acknowledged {
			eventually(t, s.tube+" stops its person at "+survivor, func() bool {
				var lookup struct{ Present struct{ Colour string } }
				status := w.postAs("gate", w.url(survivor+"-display-1")+"/v1/verify", map[string]any{"document": s.person.json()}, &lookup)
				return status == http.StatusOK && lookup.Present.Colour == "red"
			})
		}
		t.Logf("kill %d, of %s: all %d acknowledged positives are red at %s", n+1, killed, len(acknowledged), survivor)
		w.must("release", "--all")
		w.must("start", "--carrier", killed)
		w.equal()
	}
}

type singleSwab struct {
	tube   string
	person document
}

// swabsOfRound registers more swabs than a round can report.
func (w *world) swabsOfRound(round int) (swabs []singleSwab) {
	var rows []map[string]any
	for i := range 200 {
		s := singleSwab{fmt.Sprintf("KILL-%d-%d", round, i), newResident()}
		swabs = append(swabs, s)
		rows = append(rows, map[string]any{"tube": s.tube, "pool": 1, "site": "520103-01", "sampled_at": time.Now().Add(-time.Hour), "document": s.person.json()})
	}
	w.post("unicom-nucleic-1", "/v1/registrations/batch?ack=replicated&wait=30s", map[string]any{"rows": rows}, new(struct{}))
	return swabs
}

// killWhileReporting reports positives without `ack` on several connections, kills their carrier
// once a fifth of them are acknowledged, and returns those that got status 200.
func (w *world) killWhileReporting(carrier string, swabs []singleSwab) (acknowledged []singleSwab) {
	var (
		senders sync.WaitGroup
		next    atomic.Int32
		mu      sync.Mutex
	)
	url := w.url(carrier+"-nucleic-1") + "/v1/results"
	for range 8 {
		senders.Go(func() {
			for i := int(next.Add(1)); i <= len(swabs); i = int(next.Add(1)) {
				s, at := swabs[i-1], time.Now().Add(-time.Minute)
				result := map[string]any{"tube": s.tube, "lab": "lab-1", "outcome": "positive", "tested_at": at, "reported_at": at}
				if w.postAs("lab", url, result, new(struct{})) != http.StatusOK {
					return
				}
				mu.Lock()
				acknowledged = append(acknowledged, s)
				mu.Unlock()
			}
		})
	}
	eventually(w.t, "positives are acknowledged", func() bool {
		mu.Lock()
		defer mu.Unlock()
		return len(acknowledged) >= len(swabs)/5
	})
	w.must("kill", "--carrier", carrier, "--hold")
	senders.Wait()
	if len(acknowledged) == len(swabs) {
		w.t.Error("the upload had ended before its carrier was killed")
	}
	return acknowledged
}

// postAs sends JSON with a role's access token. It returns the status, or 0 if no whole answer came.
func (w *world) postAs(role, url string, body, into any) int {
	raw, _ := json.Marshal(body)
	pass, _ := os.ReadFile(w.data + "/secrets/passes/" + role + ".pass")
	req, err := http.NewRequest(http.MethodPost, url, bytes.NewReader(raw))
	if err != nil {
		return 0
	}
	req.Header.Set("Authorization", "Bearer "+string(bytes.TrimSpace(pass)))
	res, err := (&http.Client{Timeout: patience}).Do(req)
	if err != nil {
		return 0
	}
	defer res.Body.Close()
	if json.NewDecoder(res.Body).Decode(into) != nil {
		return 0
	}
	return res.StatusCode
}
