package client

import (
	"encoding/json"
	"encoding/pem"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

var refuses = answers(429, `{"code":"overloaded","retry_after_ms":1000}`)

// slowNodes answer every request after 100 ms. It is safe for concurrent use.
type slowNodes http.HandlerFunc

func (serve slowNodes) RoundTrip(r *http.Request) (*http.Response, error) {
	time.Sleep(100 * time.Millisecond)
	w := httptest.NewRecorder()
	serve(w, r)
	return w.Result(), nil
}

// Goal: a client's retries are bounded, and yet every row arrives. Method: four nodes refuse 200 callers
// for a simulated minute.
func TestRetriesStayWithinTheirBudget(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const callers, seconds = 200, 60
		var refused, taken atomic.Int32
		end := time.Now().Add(seconds * time.Second)
		c := new(network).client()
		c.HTTP.Transport = slowNodes(func(w http.ResponseWriter, r *http.Request) {
			if time.Now().Before(end) {
				refused.Add(1)
				refuses(w, r)
				return
			}
			taken.Add(1)
			answers(200, `{"receipt":{"level":"replicated"},"accepted":1}`)(w, r)
		})
		var wg sync.WaitGroup
		for range callers {
			wg.Go(func() {
				if _, err := c.Report(t.Context(), Result{}); err != nil {
					t.Error(err)
				}
			})
		}
		time.Sleep(2 * seconds * time.Second)
		if retries := refused.Load() - callers; retries > 10+seconds || taken.Load() != callers {
			t.Errorf("%d retries were refused, and %d of %d rows have arrived a minute later", retries, taken.Load(), callers)
		}
		wg.Wait()
	})
}

// Goal: a client without budget still leaves a carrier that is down.
func TestFailoverFromADeadNodeNeedsNoBudget(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := (&network{nodes: map[string]http.HandlerFunc{"u2": answers(503, `{"code":"unavailable"}`), "m1": hangs, "m2": answers(200, `{}`)}}).client()
		c.retries.fullAt = time.Now().Add(time.Hour)
		if _, err := c.Try(t.Context(), write); err != nil {
			t.Error(err)
		}
	})
}

// Goal: refusals cost no handshake. Method: a node answers only when all callers wait, and counts its connections.
func TestRefusedCallersKeepTheirConnections(t *testing.T) {
	const callers = 40
	var connections atomic.Int32
	var arrived sync.WaitGroup
	node := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		arrived.Done()
		arrived.Wait()
		answers(429, `{"code":"overloaded"}`)(w, r)
	}))
	node.Config.ConnState = func(_ net.Conn, state http.ConnState) {
		if state == http.StateNew {
			connections.Add(1)
		}
	}
	node.StartTLS()
	defer node.Close()
	file := filepath.Join(t.TempDir(), "endpoints.json")
	raw, _ := json.Marshal(map[string]any{
		"carriers":  Endpoints{"unicom": {"nucleic": {node.URL}}},
		"authority": string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: node.Certificate().Raw})),
	})
	if err := os.WriteFile(file, raw, 0o600); err != nil {
		t.Fatal(err)
	}
	c, err := Open(file)
	if err != nil {
		t.Fatal(err)
	}
	c.Timeout = time.Minute
	for range 3 {
		arrived.Add(callers)
		var wg sync.WaitGroup
		for range callers {
			wg.Go(func() { _, _ = c.Try(t.Context(), write) })
		}
		wg.Wait()
	}
	if connections.Load() != callers {
		t.Errorf("%d callers opened %d connections", callers, connections.Load())
	}
}

// An overloaded node queues a write, commits it slowly, and only then waits for the other carrier.
func TestASlowReplicatedWriteIsSentOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tries := 0
		c := new(network).client()
		c.Timeout = 0
		c.HTTP.Transport = roundTrip(func(r *http.Request) (*http.Response, error) {
			tries++
			select {
			case <-time.After(13 * time.Second):
				return slowNodes(answers(200, `{}`)).RoundTrip(r)
			case <-r.Context().Done():
				return nil, r.Context().Err()
			}
		})
		if _, err := c.Try(t.Context(), Request{Subsystem: "nucleic", Path: "/v1/results", Body: Result{}}); err != nil || tries != 1 {
			t.Errorf("%d tries, error %v; want one try and no error", tries, err)
		}
	})
}

type roundTrip func(*http.Request) (*http.Response, error)

func (f roundTrip) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }
