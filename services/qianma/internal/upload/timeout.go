package upload

import (
	"context"
	"io"
	"net/http"
	"sync/atomic"
	"time"
)

const (
	// requestLimit bounds one request. A paused node thus holds a batch little longer than a
	// healthy node that waits for `replicated`.
	requestLimit = replicationWait + 3*time.Second
	// Once a batch has taken slowBatch or longer, or a node has said that it is overloaded, requests get
	// requestLimitSlow instead. The short limit returns when neither has happened for the period slowFor.
	requestLimitSlow = 16 * time.Second
	slowBatch        = replicationWait + time.Second
	slowFor          = 30 * time.Second
)

// timeoutTransport limits the time of each request, and allows more while the province is slow.
//
// With a fixed limit, an upload to a busy province stalls: every batch is abandoned half done and
// sent to the next node, and the repeated work makes the province busier still.
type timeoutTransport struct {
	next     http.RoundTripper
	lastSlow atomic.Pointer[time.Time]
}

// observe records how long a batch took, over all nodes that it was sent to.
func (t *timeoutTransport) observe(took time.Duration) {
	if took >= slowBatch {
		t.lastSlow.Store(new(time.Now()))
	}
}

func (t *timeoutTransport) limit() time.Duration {
	if at := t.lastSlow.Load(); at != nil && time.Since(*at) < slowFor {
		return requestLimitSlow
	}
	return requestLimit
}

// RoundTrip implements http.RoundTripper. The limit includes reading the response.
func (t *timeoutTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	ctx, cancel := context.WithTimeout(r.Context(), t.limit())
	res, err := t.next.RoundTrip(r.WithContext(ctx))
	if err != nil {
		cancel()
		return nil, err
	}
	if res.StatusCode == http.StatusTooManyRequests || res.Header.Get("X-Busy") != "" {
		t.lastSlow.Store(new(time.Now()))
	}
	res.Body = cancelOnClose{res.Body, cancel}
	return res, nil
}

// CloseIdleConnections forwards the call of http.Client.
func (t *timeoutTransport) CloseIdleConnections() {
	(&http.Client{Transport: t.next}).CloseIdleConnections()
}

type cancelOnClose struct {
	io.ReadCloser
	cancel context.CancelFunc
}

func (b cancelOnClose) Close() error {
	defer b.cancel()
	return b.ReadCloser.Close()
}
