package teardown

import (
	"context"
	"encoding/json"
	"net/http"
	"sync"
	"time"

	"qianma/cluster/problem"
	"qianma/display/displaypb"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/host/supervise"
)

// Limits of one request. A host continues to delete after its caller has timed out.
const (
	requestMax = 4 << 20
	askMax     = 2 * time.Minute
	destroyMax = time.Hour
)

// Remote is a Host on another machine, reached through that machine's supervisor.
type Remote struct{ Client *control.Client }

func ask[Out any](ctx context.Context, r Remote, limit time.Duration, step string, in any) (out Out, err error) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	err = r.Client.Closing(ctx, step, in, &out)
	return out, err
}

// Offer implements Host.
func (r Remote) Offer(ctx context.Context) (Offer, error) {
	return ask[Offer](ctx, r, askMax, "offer", struct{}{})
}

// Freeze implements Host.
func (r Remote) Freeze(ctx context.Context, w *displaypb.Warrant) error {
	_, err := ask[struct{}](ctx, r, askMax, "freeze", w)
	return err
}

// Destroy implements Host.
func (r Remote) Destroy(ctx context.Context, m *Mandate) (Receipt, error) {
	return ask[Receipt](ctx, r, destroyMax, "destroy", m)
}

// Sign implements Host.
func (r Remote) Sign(ctx context.Context, c *Certificate) (map[string][]byte, error) {
	return ask[map[string][]byte](ctx, r, askMax, "sign", c)
}

// Handler serves the requests of a Remote, one at a time.
func Handler(h Host) http.Handler {
	mux := http.NewServeMux()
	serve(mux, "offer", func(ctx context.Context, _ *struct{}) (Offer, error) { return h.Offer(ctx) })
	serve(mux, "freeze", func(ctx context.Context, w *displaypb.Warrant) (struct{}, error) { return struct{}{}, h.Freeze(ctx, w) })
	serve(mux, "destroy", h.Destroy)
	serve(mux, "sign", h.Sign)
	var mu sync.Mutex
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		mux.ServeHTTP(w, r)
	})
}

func serve[In, Out any](mux *http.ServeMux, step string, do func(context.Context, *In) (Out, error)) {
	mux.HandleFunc("POST /closing/"+step, func(w http.ResponseWriter, r *http.Request) {
		var in In
		if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, requestMax)).Decode(&in); err != nil {
			supervise.Answer(w, nil, problem.Wrap(err, problem.Malformed, "the request cannot be read", "use the same release of qianma on all machines"))
			return
		}
		out, err := do(context.WithoutCancel(r.Context()), &in)
		supervise.Answer(w, out, err)
	})
}
