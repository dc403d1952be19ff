package upload

import (
	"net/http"
	"time"
)

// ageTransport adds the upload's age to each request as it is sent, so that the age includes time lost on dead nodes.
type ageTransport struct {
	next  http.RoundTripper
	begun *time.Time // zero: requests state no age
}

// RoundTrip implements http.RoundTripper.
func (t ageTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	if !t.begun.IsZero() {
		r = r.Clone(r.Context())
		q := r.URL.Query()
		q.Set("age", max(0, time.Since(*t.begun)).Round(time.Millisecond).String())
		r.URL.RawQuery = q.Encode()
	}
	return t.next.RoundTrip(r)
}

// CloseIdleConnections forwards the call of http.Client.
func (t ageTransport) CloseIdleConnections() {
	(&http.Client{Transport: t.next}).CloseIdleConnections()
}
