//go:build system

package systemtest

import (
	"bytes"
	"crypto/sha256"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	otlp "go.opentelemetry.io/proto/otlp/collector/trace/v1"
	"google.golang.org/protobuf/proto"
)

// collector takes spans, and keeps those of one trace as "PROCESS: SPAN".
type collector struct {
	trace []byte

	mu    sync.Mutex
	spans []string
	raw   bytes.Buffer
}

func (c *collector) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var req otlp.ExportTraceServiceRequest
	raw, err := io.ReadAll(r.Body)
	if err != nil || proto.Unmarshal(raw, &req) != nil {
		http.Error(w, "not spans", http.StatusBadRequest)
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.raw.Write(raw)
	for _, of := range req.ResourceSpans {
		process := ""
		for _, a := range of.Resource.Attributes {
			if a.Key == "service.instance.id" {
				process = a.Value.GetStringValue()
			}
		}
		for _, scope := range of.ScopeSpans {
			for _, s := range scope.Spans {
				if bytes.Equal(s.TraceId, c.trace) {
					c.spans = append(c.spans, process+": "+s.Name)
				}
			}
		}
	}
}

// lacks returns the steps that no process has told yet; a step is told by any process of its
// subsystem.
func (c *collector) lacks(steps []string) (out []string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, step := range steps {
		process, name, _ := strings.Cut(step, ": ")
		if !slices.ContainsFunc(c.spans, func(s string) bool { return strings.HasPrefix(s, process) && strings.HasSuffix(s, ": "+name) }) {
			out = append(out, step)
		}
	}
	return out
}

const tracedTube = "T0001"

// TestSingleTubes follows a few tubes through a province that sends traces.
func TestSingleTubes(t *testing.T) {
	t.Parallel()
	id := sha256.Sum256([]byte(tracedTube))
	c := &collector{trace: id[:16]}
	s := httptest.NewServer(c)
	t.Cleanup(s.Close)
	w := startObserving(t, "--traces", s.URL, "--traces-ratio", "1")
	w.run("a tube is one trace", c.tubeIsOneTrace)
	w.run("an offline positive outlives an erasure", offlinePositiveOutlivesErasure)
}

// tubeIsOneTrace uploads a swab and its result at one carrier, and looks at the code at
// the other: the collector has the whole way in one trace, and nothing about the person.
func (c *collector) tubeIsOneTrace(t *testing.T, w *world) {
	const number, tube = "11010519491231002X", tracedTube
	now := time.Now().UTC()
	document := map[string]string{"kind": "resident", "number": number}
	var done any
	w.post("unicom-nucleic-1", "/v1/registrations", map[string]any{"tube": tube, "pool": 1, "site": "gy-001", "sampled_at": now, "document": document}, &done)
	w.post("unicom-nucleic-2", "/v1/results", map[string]any{"tube": tube, "lab": "lab-1", "outcome": "negative", "tested_at": now, "reported_at": now}, &done)
	var who struct{ Person string }
	w.post("mobile-display-1", "/v1/persons/resolve", map[string]any{"document": document}, &who)
	var missing []string
	way := []string{
		"unicom-nucleic-1: commit registered", "unicom-nucleic-2: commit resulted",
		"mobile-nucleic: replicate registered", "mobile-nucleic: replicate resulted",
		"mobile-middlestore: fold registered", "mobile-middlestore: fold resulted", "mobile-display: show code",
	}
	eventually(t, "the trace is whole", func() bool {
		var a answer
		_ = get(client, w.url("mobile-display-1")+"/v1/code?person="+who.Person, &a) // asked again if it has no answer yet
		lacks := c.lacks(way)
		if !slices.Equal(lacks, missing) {
			t.Logf("not told yet: %q", lacks)
			missing = lacks
		}
		return len(lacks) == 0
	})
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, private := range []string{number, who.Person, tube, "gy-001", "negative"} {
		if bytes.Contains(c.raw.Bytes(), []byte(private)) {
			t.Errorf("the spans say %s", private)
		}
	}
}
