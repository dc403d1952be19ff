//go:build system

package systemtest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// mockGateway stands for a province's SMS gateway.
type mockGateway struct {
	failing atomic.Bool
	uneven  atomic.Bool // one reply in slowReplyEvery takes slowReply
	replies atomic.Int64
	changed chan struct{} // signalled after a message is accepted
	mu      sync.Mutex
	ids     map[string]bool
	people  map[string]bool
}

const (
	slowReplyEvery = 100
	slowReply      = 5 * time.Second
)

// connectGateway turns the webhook on until the test ends.
func (w *world) connectGateway() *mockGateway {
	g := &mockGateway{changed: make(chan struct{}, 1), ids: map[string]bool{}, people: map[string]bool{}}
	server, file := httptest.NewServer(g), filepath.Join(w.data, "secrets", "webhook.json")
	w.t.Cleanup(func() { _ = os.Remove(file); server.Close() })
	settings := fmt.Sprintf(`{"url":%q,"secrets":["whsec_%s"]}`, server.URL, strings.Repeat("dGVz", 8))
	if err := os.WriteFile(file, []byte(settings), 0o600); err != nil {
		w.t.Fatal(err)
	}
	return g
}

func (g *mockGateway) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var message struct{ Data struct{ Person string } }
	if json.NewDecoder(r.Body).Decode(&message) != nil || g.failing.Load() {
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	if g.uneven.Load() && g.replies.Add(1)%slowReplyEvery == 0 {
		select {
		case <-time.After(slowReply):
		case <-r.Context().Done(): // the sender gave up
			return
		}
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	g.ids[r.Header.Get("webhook-id")], g.people[message.Data.Person] = true, true
	select {
	case g.changed <- struct{}{}:
	default:
	}
}

func (g *mockGateway) accepted() (people, ids int) {
	g.mu.Lock()
	defer g.mu.Unlock()
	return len(g.people), len(g.ids)
}

// BenchmarkWebhook approves a list while the gateway fails, and kills a carrier once delivery has begun.
// Some replies are slow. Everybody must get one message.
// QIANMA_PEOPLE and QIANMA_OUTAGE change the size and the length of the failure.
func BenchmarkWebhook(b *testing.B) {
	people, badPeople := strconv.Atoi(cmp.Or(os.Getenv("QIANMA_PEOPLE"), "100000"))
	outage, badOutage := time.ParseDuration(cmp.Or(os.Getenv("QIANMA_OUTAGE"), "10m"))
	if err := cmp.Or(badPeople, badOutage); err != nil {
		b.Fatal(err)
	}
	w := start(b)
	gateway := w.connectGateway()
	gateway.failing.Store(true)
	gateway.uneven.Store(true)
	w.approveListWithPhones(people)
	time.AfterFunc(outage, func() { gateway.failing.Store(false) })
	recovered := time.Now().Add(outage)
	await := func(want int) {
		for told, _ := gateway.accepted(); told < want; told, _ = gateway.accepted() {
			select {
			case <-gateway.changed:
			case <-time.After(time.Until(recovered) + 20*time.Minute):
				b.Fatalf("%d of %d people were told", told, people)
			}
		}
	}
	await(people / 4)
	peak := w.peakMiB("unicom", "display")
	w.must("kill", "--carrier", "unicom", "--hold")
	await(people)
	if _, ids := gateway.accepted(); ids != people {
		b.Errorf("%d ids for %d people", ids, people)
	}
	b.ReportMetric(time.Since(recovered).Seconds(), "s/delivery")
	if peak = max(peak, w.peakMiB("mobile", "display")); peak > displayLimitMiB {
		b.Errorf("a display has used %d MiB", peak)
	}
	b.ReportMetric(float64(peak), "MiB/display")
}

// displayLimitMiB is the soft limit that the default memory setting gives a display.
const displayLimitMiB = 512

// peakMiB returns the most resident memory that a process of the carrier's subsystem has had.
func (w *world) peakMiB(carrier, subsystem string) (peak int) {
	commands, _ := filepath.Glob("/proc/*/cmdline")
	for _, file := range commands {
		command, _ := os.ReadFile(file)
		if !strings.Contains(string(command), filepath.Join(w.data, carrier, carrier+"-"+subsystem+"-")) {
			continue
		}
		status, _ := os.ReadFile(filepath.Join(filepath.Dir(file), "status"))
		_, value, _ := strings.Cut(string(status), "VmHWM:")
		var kiB int
		if _, err := fmt.Sscan(value, &kiB); err == nil {
			peak = max(peak, kiB>>10)
		}
	}
	if peak == 0 {
		w.t.Errorf("no %s of %s is running", subsystem, carrier)
	}
	return peak
}

func (w *world) approveListWithPhones(people int) {
	const display, batch = "unicom-display-1", 1000
	var receipt any
	var opened struct{ Lists []struct{ List string } }
	w.post(display, "/v1/lists", map[string]any{"source": "520103", "reference": "SEALED-1", "reason": "sealed_zone"}, &receipt)
	w.get(display, "/v1/lists", &opened)
	list := opened.Lists[0].List
	for first := 0; first < people; first += batch {
		var rows []map[string]any
		for i := first; i < min(first+batch, people); i++ {
			permit := document{kind: "hk_macau_permit", number: fmt.Sprintf("H%08d", i+1)}
			rows = append(rows, map[string]any{"list": list, "document": permit.json(), "phone": fmt.Sprintf("199%08d", i)})
		}
		w.post(display, "/v1/lists/rows/batch?ack=replicated&wait=20s", map[string]any{"rows": rows}, &receipt)
	}
	w.must("list", "approve", list, "--rows", fmt.Sprint(people))
}
