package web

import (
	"context"
	"net/http"
	"time"
)

// lingerFor is how long a request continues after its client has disconnected.
const lingerFor = 5 * time.Second

// Lingering lets a handler continue for a few seconds after its client has disconnected, so that it
// learns and can record the outcome of its commit.
func Lingering(handle HandlerFunc) HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) error {
		ctx, cancel := context.WithCancel(context.WithoutCancel(r.Context()))
		defer cancel()
		defer context.AfterFunc(r.Context(), func() { time.AfterFunc(lingerFor, cancel) })()
		return handle(w, r.WithContext(ctx))
	}
}
