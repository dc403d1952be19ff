//go:build system

package systemtest

import (
	"bytes"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

// peerWorld is a province that enforces access, with a second operator.
type peerWorld struct {
	*world
	division, second string
}

func startPeer(t testing.TB, name, division string, args ...string) *peerWorld {
	w := &peerWorld{start(t, append(args, "--name", name, "--division", division)...), division, filepath.Join(t.TempDir(), "second", "pass")}
	w.must("access", "enrol", regexp.MustCompile(`code +(\S+)`).FindStringSubmatch(w.must("access", "grant", "second", "--role", "operator"))[1], "--out", filepath.Dir(w.second))
	return w
}

var proposalID = regexp.MustCompile(`q_\w+`)

func (w *peerWorld) trusts(other *peerWorld, args ...string) {
	card := filepath.Join(w.t.TempDir(), "card.json")
	for _, p := range []*peerWorld{w, other} {
		p.must(append([]string{"exchange", "card", "--name", "省", "--telephone", "12345", "--out", card}, args...)...)
	}
	said := w.must("exchange", "trust", card)
	if shown := w.must("access", "waiting", "--rules", "--pass", w.second); !strings.Contains(shown, strings.Fields(said)[1]) {
		w.t.Errorf("the approver is not shown the fingerprint:\n%s", shown)
	}
	w.must("access", "approve", proposalID.FindString(said), "--rules", "--pass", w.second)
}

func travelDocument(n int) map[string]string {
	return map[string]string{"kind": "passport", "number": fmt.Sprintf("E7%07d", n), "country": "CHN"}
}

func (w *peerWorld) write(subsystem, path string, body map[string]any) {
	w.t.Helper()
	var said any
	w.post("unicom-"+subsystem+"-1", path, body, &said)
	if id := proposalID.FindString(fmt.Sprint(said)); id != "" {
		w.must("access", "approve", id)
	}
}

// arrives returns the traveller's pseudonym here.
func (w *peerWorld) arrives(n int, from *peerWorld) string {
	var who struct{ Person string }
	w.post("unicom-display-1", "/v1/persons/resolve", map[string]any{"document": travelDocument(n)}, &who)
	w.write("display", "/v1/citizens", map[string]any{"document": travelDocument(n), "name": secretName, "division": w.division[:2] + "0103"})
	w.write("display", "/v1/arrivals", map[string]any{"document": travelDocument(n), "from": []string{from.division}, "phone": secretPhone})
	return who.Person
}

func (w *peerWorld) swabs(n int) {
	w.write("nucleic", "/v1/registrations", map[string]any{"tube": fmt.Sprint("TUBE-", n), "pool": 1, "site": "station", "document": travelDocument(n), "sampled_at": lately()})
}

func (w *peerWorld) reports(n, revision int, outcome string) {
	w.write("nucleic", "/v1/results", map[string]any{"tube": fmt.Sprint("TUBE-", n), "lab": "cdc", "revision": revision, "outcome": outcome, "tested_at": lately(), "reported_at": lately()})
}

// comesTo waits for a colour and its first reason.
func (w *peerWorld) comesTo(carrier, person, want string) {
	w.t.Helper()
	eventually(w.t, w.division+" shows "+want, func() bool {
		var a struct {
			Colour  string
			Reasons []struct{ Code string }
		}
		w.get(carrier+"-display-1", "/v1/code?person="+person, &a)
		return len(a.Reasons) > 0 && a.Colour+" "+a.Reasons[0].Code == want
	})
}

// tap stands before a display, where TLS would have ended, and keeps all that passes.
type tap struct {
	sync.Mutex
	traffic []byte
}

func (t *tap) RoundTrip(r *http.Request) (*http.Response, error) {
	sent, _ := httputil.DumpRequest(r, true)
	res, err := http.DefaultTransport.RoundTrip(r)
	if err == nil {
		answered, _ := httputil.DumpResponse(res, true)
		t.Lock()
		defer t.Unlock()
		t.traffic = slices.Concat(t.traffic, sent, answered)
	}
	return res, err
}

// Guizhou is reached over HTTPS, and Tianjin through a tap. People travel both ways, so both carry questions and statements.
func TestTwoProvincesExchange(t *testing.T) {
	tianjin, guizhou := startPeer(t, "tianjin", "120000"), startPeer(t, "guizhou", "520000")
	target, err := url.Parse(tianjin.url("unicom-display-2"))
	if err != nil {
		t.Fatal(err)
	}
	var line tap
	front := httptest.NewServer(&httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) { r.SetURL(target) }, Transport: &line})
	defer front.Close()
	tianjin.trusts(guizhou)
	guizhou.trusts(tianjin, "--url", front.URL)
	if said := tianjin.must("exchange", "status"); !strings.Contains(said, "https://") {
		t.Fatal(said)
	}

	tested, local, confirmed, back := guizhou.arrives(1, tianjin), guizhou.arrives(2, tianjin), guizhou.arrives(3, tianjin), tianjin.arrives(4, guizhou)
	for n, cause := range map[int]string{2: "sealed_zone", 3: "confirmed"} {
		tianjin.write("display", "/v1/restrictions", map[string]any{"document": travelDocument(n), "reason": cause, "evidence": "case 7", "source": "120103"})
	}
	for n, w := range map[int]*peerWorld{1: tianjin, 2: tianjin, 4: guizhou} {
		w.swabs(n)
		w.reports(n, 1, "negative")
	}
	guizhou.comesTo("mobile", tested, "green negative_valid")
	guizhou.comesTo("mobile", local, "green negative_valid")
	guizhou.comesTo("mobile", confirmed, "red confirmed")
	tianjin.comesTo("unicom", back, "green negative_valid")

	file := importsADay(t, tianjin, guizhou)
	measure := regexp.MustCompile(`measure (\S+)`).FindStringSubmatch(guizhou.must("exchange", "show", confirmed))[1]
	guizhou.must("access", "approve", proposalID.FindString(guizhou.must("exchange", "set-aside", confirmed, measure, "--evidence", "form 4")))
	guizhou.comesTo("mobile", confirmed, "green never_tested")
	if said := tianjin.must("audit", "search", "--by", "peer:520000"); strings.Count(said, "asked for tests") < 3 {
		t.Errorf("the audit has:\n%s", said)
	}

	t.Run("a peer written from the manual", func(t *testing.T) { meetsAnOutsider(t, guizhou) })

	guizhou.must("kill", "--carrier", "unicom", "--hold")
	tianjin.must("kill", "--carrier", "mobile", "--hold")
	var sender marks
	tianjin.get("unicom-display-1", "/v1/marks", &sender)
	tianjin.must("kill", sender.leader(), "--hold")
	tianjin.reports(1, 2, "positive")
	guizhou.comesTo("mobile", tested, "red positive")

	line.Lock()
	defer line.Unlock()
	if n := bytes.Count(line.traffic, []byte("age-encryption.org")); n < 4 {
		t.Errorf("the tap has seen %d envelopes", n)
	}
	for _, secret := range []string{secretName, secretPhone, "E7000000", "TUBE-", "negative", tested, back} {
		if bytes.Contains(slices.Concat(line.traffic, file), []byte(secret)) {
			t.Errorf("%q travels in the clear", secret)
		}
	}
}

// importsADay moves a file, which is refused where it is cut or misdirected, and returns it.
func importsADay(t *testing.T, from, to *peerWorld) []byte {
	path := filepath.Join(t.TempDir(), "day")
	from.must("exchange", "export", to.division, "--out", path)
	file, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := from.try("exchange", "import", path); err == nil {
		t.Error("a province imports its own file")
	}
	if said := to.must("exchange", "import", path); !strings.Contains(said, "taken: 4") {
		t.Error(said)
	}
	first, rest, _ := bytes.Cut(file, []byte("\n"))
	for _, part := range [][]byte{first, rest, file[:len(file)-9], nil} {
		if err := os.WriteFile(path, part, 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := to.try("exchange", "import", path); err == nil || !strings.Contains(err.Error(), "nothing was taken") {
			t.Errorf("%d of %d bytes: %v", len(part), len(file), err)
		}
	}
	return file
}

// BenchmarkExchange times one result after another, from its receipt in one province to the code in the next.
func BenchmarkExchange(b *testing.B) {
	tianjin, guizhou := startPeer(b, "tianjin", "120000"), startPeer(b, "guizhou", "520000")
	tianjin.trusts(guizhou)
	guizhou.trusts(tianjin)
	var took []time.Duration
	for n := 0; b.Loop(); n++ {
		tianjin.swabs(n)
		person := guizhou.arrives(n, tianjin)
		guizhou.comesTo("mobile", person, "green result_pending")
		tianjin.reports(n, 1, "negative")
		began := time.Now()
		guizhou.comesTo("mobile", person, "green negative_valid")
		took = append(took, time.Since(began))
	}
	slices.Sort(took)
	for name, part := range map[string]int{"p50-ms": 50, "p99-ms": 99, "max-ms": 100} {
		b.ReportMetric(float64(took[(len(took)*part+99)/100-1].Milliseconds()), name)
	}
}
