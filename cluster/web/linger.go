package web

import (
	"context"
	"net/http"
	"time"
)

// lingerFor is how long a request goes on without its client.
const lingerFor = 5 * time.Second

// Lingering lets a handler go on for some seconds after its client has hung up, so that it
// learns what it has committed and can record that.
func Lingering(handle HandlerFunc) HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) error {
		ctx, cancel := context.WithCancel(context.WithoutCancel(r.Context()))
		defer cancel()
		defer context.AfterFunc(r.Context(), func() { time.AfterFunc(lingerFor, cancel) })()
		return handle(w, r.WithContext(ctx))
	}
}
