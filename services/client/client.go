package client

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"
)

// Client calls a province. Set its fields before the first call; it is then safe for
// concurrent use.
type Client struct {
	Endpoints Endpoints
	Prefer    string        // the carrier to try first; if empty, carriers are tried in name order
	Pass      PassSource    // if nil, requests carry no access token
	HTTP      *http.Client  // nil: http.DefaultClient
	Timeout   time.Duration // for one request to one node; default: 10 s for a GET or ack=committed, else 15 s

	retries retryBudget

	mu       sync.Mutex
	failures map[string]failure // each node's last failure, by URL
	expired  string             // the token last refused as expired, until a node accepts it again
}

// failure is a node's temporary error.
type failure struct {
	err    *Error
	at     time.Time
	waited time.Duration // the time spent waiting for an answer that never came; 0 if the node answered
}

// demotes reports whether the failure is recent enough for its node to be tried last.
func (f failure) demotes() bool { return time.Since(f.at) < max(demotion, silenceFactor*f.waited) }

const (
	defaultTimeout  = 10 * time.Second
	replicationWait = 5 * time.Second  // how long a node waits for the other carrier after a commit, by default
	demotion        = 15 * time.Second // how long a node that failed is asked last

	// A node that gave no answer is tried last for silenceFactor times as long as the client waited for it. If
	// darkNodes nodes of a carrier were each silent for at least silenceMin, the whole carrier is tried late.
	silenceFactor = 30
	silenceMin    = time.Second
	darkNodes     = 2
)

// Do repeats Try until it succeeds, the error is not temporary, no node has a trusted certificate, or ctx ends. If ctx
// ends, the error joins ctx's error with the last *Error. Once an attempt may have taken effect, every error has
// CodeUnknown, and wraps the error that ended the call.
func (c *Client) Do(ctx context.Context, r Request) (*Response, error) {
	r, err := r.repeatable()
	if err != nil {
		return nil, err
	}
	var last *Error
	for retries := 0; ; retries++ {
		res, err := c.Try(ctx, r)
		e, ok := errors.AsType[*Error](err)
		if !ok || !e.Temporary() || e.untrusted() {
			return last.then(res, err)
		}
		last = weightier(last, e)
		if err := c.AwaitRetry(ctx, retries, e.RetryAfter); err != nil {
			return nil, errors.Join(last, err)
		}
	}
}

// Try asks the nodes in turn, each once, and returns the first success or final refusal.
// Nodes that failed lately are asked last, and none before its Retry-After has passed.
// After an overloaded node, it asks the next only if the retry budget allows.
// A pass that is refused as expired is asked for anew, and another one gets a second round.
func (c *Client) Try(ctx context.Context, r Request) (*Response, error) {
	r, err := r.repeatable()
	if err != nil {
		return nil, err
	}
	if c.Pass == nil {
		return c.try(ctx, r)
	}
	if r.pass, err = c.Pass(ctx, c); err != nil {
		return nil, err
	}
	res, err := c.try(ctx, r)
	first, refused := errors.AsType[*Error](err)
	if !refused || !c.hasExpired(r.pass) {
		return res, err
	}
	fresh, err := c.Pass(ctx, c)
	switch {
	case err != nil:
		return nil, first.before(err)
	case fresh == r.pass:
		return res, first
	}
	r.pass = fresh
	return first.then(c.try(ctx, r))
}

// hasExpired reports whether the province has refused the token as expired. It ignores this machine's clock.
func (c *Client) hasExpired(pass string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return pass != "" && pass == c.expired
}

// Get requests a path with Try, and decodes the response into out.
func (c *Client) Get(ctx context.Context, subsystem, path string, out any) error {
	res, err := c.Try(ctx, Request{Subsystem: subsystem, Path: path})
	if err != nil {
		return err
	}
	return res.Decode(out)
}

func (c *Client) try(ctx context.Context, r Request) (*Response, error) {
	nodes, worst := c.order(c.Endpoints.nodes(r.Subsystem, cmp.Or(r.Prefer, c.Prefer)))
	for len(nodes) > 0 {
		res, err := c.send(ctx, nodes[0], r)
		e, ok := errors.AsType[*Error](err)
		if !ok || e.final() {
			return worst.then(res, err)
		}
		if worst = weightier(worst, e); ctx.Err() != nil {
			break
		}
		nodes, _ = c.order(nodes[1:])
		if len(nodes) > 0 && e.showsOverload() && !c.retries.take() {
			break
		}
	}
	if worst == nil {
		return nil, &Error{Code: "not_found", Message: "no " + cmp.Or(r.Subsystem, "such") + " node is known", Fix: "start the province, or name its endpoints", Status: http.StatusNotFound}
	}
	return nil, worst
}

// timeout returns the default of Client.Timeout for the request.
func (r Request) timeout() time.Duration {
	if r.Method == http.MethodGet || strings.Contains(r.Path, "ack=committed") {
		return defaultTimeout
	}
	return defaultTimeout + replicationWait
}

func (c *Client) send(ctx context.Context, n node, r Request) (*Response, error) {
	bounded, cancel := context.WithTimeout(ctx, cmp.Or(c.Timeout, r.timeout()))
	defer cancel()
	began := time.Now()
	res, err := Send(bounded, cmp.Or(c.HTTP, http.DefaultClient), n.url, r)
	if res != nil {
		res.Carrier = n.carrier
	}
	if err == nil {
		c.retries.earn()
	}
	e, failed := errors.AsType[*Error](err)
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.failures, n.url)
	if err == nil && r.pass == c.expired {
		c.expired = ""
	}
	if failed {
		if e.Carrier = n.carrier; e.Code == "pass_expired" || e.Code == "pass_issuer" { // a new token fixes both errors
			c.expired = r.pass
		}
		if e.Temporary() && !e.final() && ctx.Err() == nil {
			if c.failures == nil {
				c.failures = map[string]failure{}
			}
			f := failure{err: e, at: time.Now()}
			if e.Status == 0 {
				f.waited = f.at.Sub(began)
			}
			c.failures[n.url] = f
		}
	}
	return res, err
}

// order sorts the nodes to try. Nodes of a silent carrier come late, and nodes that failed recently come last. Nodes
// whose Retry-After has not passed are left out; waiting is the error of the one that will be available first.
func (c *Client) order(nodes []node) (ask []node, waiting *Error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	silent := map[string]int{} // the number of silent nodes, by carrier
	for _, f := range c.failures {
		if f.waited >= silenceMin && f.demotes() {
			silent[f.err.Carrier]++
		}
	}
	var dark, demoted []node
	for _, n := range nodes {
		f, failed := c.failures[n.url]
		switch ago := time.Since(f.at); {
		case failed && ago < f.err.RetryAfter:
			e := *f.err.undone() // the error belongs to an earlier request
			e.RetryAfter -= ago
			waiting = weightier(waiting, &e)
		case failed && f.demotes():
			demoted = append(demoted, n)
		case silent[n.carrier] >= darkNodes:
			dark = append(dark, n)
		default:
			ask = append(ask, n)
		}
	}
	return slices.Concat(ask, dark, demoted), waiting
}

// weightier returns the error that matters more to the caller. In order of priority: a write that may have taken
// effect, a refusal by the province, a temporary error in a response, any other error, and an untrusted certificate.
// Between errors of equal rank, the shorter RetryAfter wins.
func weightier(a, b *Error) *Error {
	rank := func(e *Error) int {
		switch {
		case e == nil:
			return 0
		case e.unsure():
			return 5
		case !e.Temporary() && !e.Foreign():
			return 4
		case e.Temporary() && e.Status != 0:
			return 3
		case !e.untrusted():
			return 2
		}
		return 1
	}
	if rank(b) > rank(a) || rank(b) == rank(a) && b.RetryAfter < a.RetryAfter {
		return b
	}
	return a
}

// repeatable encodes the body and gives a write its idempotency key, so that every attempt sends the same request.
func (r Request) repeatable() (Request, error) {
	r, err := r.encoded()
	if r.Key == "" && r.Method != http.MethodGet {
		r.Key = NewKey()
	}
	return r, err
}
