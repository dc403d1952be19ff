package upload

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func refuse(w http.ResponseWriter, retryAfter time.Duration) {
	w.WriteHeader(http.StatusTooManyRequests)
	fmt.Fprintf(w, `{"code":"overloaded","message":"m","retry_after_ms":%d}`, retryAfter.Milliseconds())
}

func TestRefusalsCostNoConnectionAndNoRow(t *testing.T) {
	s := newSite(t)
	s.before = func(post int, w http.ResponseWriter) bool {
		if post%2 == 1 {
			refuse(w, time.Millisecond)
		}
		return post%2 == 1
	}
	var connections atomic.Int32
	s.Server = httptest.NewUnstartedServer(http.HandlerFunc(s.serve))
	s.Config.ConnState = func(_ net.Conn, state http.ConnState) {
		if state == http.StateNew {
			connections.Add(1)
		}
	}
	s.Start()
	defer s.Close()
	cfg := config(t.TempDir(), s)
	cfg.Workers = 1
	check(t, upload(t, cfg, file(t, 1700)), 1700)
	if connections.Load() != 1 || s.posts != 8 {
		t.Errorf("four batches took %d connections and %d requests", connections.Load(), s.posts)
	}
}

// inMemory serves requests without a socket, so that a test can own the clock.
type inMemory http.HandlerFunc

func (serve inMemory) RoundTrip(r *http.Request) (*http.Response, error) {
	time.Sleep(100 * time.Millisecond)
	w := httptest.NewRecorder()
	serve(w, r)
	return w.Result(), nil
}

// spooledRun spools a file, and returns the run that will upload it.
func spooledRun(t *testing.T, cfg Config, path string) *run {
	w, err := copyToSpool(cfg.Spool, source(path))
	if err != nil {
		t.Fatal(err)
	}
	defer w.remove()
	e, err := spoolFile(&cfg, w, source(path))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = e.close() })
	return newRun(cfg, e)
}

// Method: six nodes refuse everything for a simulated minute, and count the requests.
func TestAnUploadRetriesWithinItsBudget(t *testing.T) {
	const batches, seconds = 8, 60
	s := newSite(t)
	cfg, path := config(t.TempDir(), s), file(t, batches*batchRows-2)
	cfg.Workers, cfg.Carriers[0].URLs = batches, []string{"http://1", "http://2", "http://3", "http://4", "http://5", "http://6"}
	synctest.Test(t, func(t *testing.T) {
		var refused atomic.Int32
		end := time.Now().Add(seconds * time.Second)
		r := spooledRun(t, cfg, path)
		r.sender.timeout.next = inMemory(func(w http.ResponseWriter, r *http.Request) {
			if time.Now().After(end) {
				s.serve(w, r)
				return
			}
			refused.Add(1)
			refuse(w, time.Second)
		})
		if err := r.run(t.Context()); err != nil || len(s.rows) != batches*batchRows-2 || refused.Load() > batches+10+seconds {
			t.Errorf("%d requests were refused, and %d rows have arrived: %v", refused.Load(), len(s.rows), err)
		}
	})
}
