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
	Prefer    string        // the carrier to ask first; empty: by the order of their names
	Pass      PassSource    // nil: requests carry no pass
	HTTP      *http.Client  // nil: http.DefaultClient
	Timeout   time.Duration // of one request to one node; 0: 10 s for a GET or with ack=committed, otherwise 15 s

	retries retryBudget

	mu       sync.Mutex
	failures map[string]failure // the last of each node, by its URL
	expired  string             // the pass that a node last refused as expired, if none has taken it since
}

// failure is a node's temporary error.
type failure struct {
	err    *Error
	at     time.Time
	waited time.Duration // in vain; 0: the node answered
}

// demotes reports whether its node is still asked last.
func (f failure) demotes() bool { return time.Since(f.at) < max(demotion, silenceFactor*f.waited) }

const (
	defaultTimeout  = 10 * time.Second
	replicationWait = 5 * time.Second  // how long a node waits for the other carrier after a commit, by default
	demotion        = 15 * time.Second // how long a node that failed is asked last

	// A node that gave no answer is asked last for silenceFactor times as long as it was waited
	// for. With darkNodes that each took silenceMin, so is its whole carrier.
	silenceFactor = 30
	silenceMin    = time.Second
	darkNodes     = 2
)

// Do is Try until there is an answer, a refusal that would not pass, no node with a trusted
// certificate, or ctx ends. Then the error is that of ctx, joined with the last *Error. After a
// try that may have been done, every error has CodeUnknown, and wraps what ended the call.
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

// hasExpired reports whether the province says so of a pass, whatever this machine's clock says.
func (c *Client) hasExpired(pass string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return pass != "" && pass == c.expired
}

// Get reads the answer of Try for a path into out.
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

// timeout is the default of Client.Timeout for a request.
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
		if e.Carrier = n.carrier; e.Code == "pass_expired" || e.Code == "pass_issuer" { // a new pass cures both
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

// order puts last the nodes that failed lately and those of a carrier that is dark, and leaves
// out those that asked for time.
// waiting is the refusal of the one whose time is over first.
func (c *Client) order(nodes []node) (ask []node, waiting *Error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	silent := map[string]int{} // nodes, by carrier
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
			e := *f.err.undone() // it was another request's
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

// weightier is the error that the caller must hear of: that a write may have been done, else
// the province's refusal, else the shortest wait that a node named. A certificate counts only
// where every node's is refused.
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

// repeatable is the request as it is sent each time.
func (r Request) repeatable() (Request, error) {
	r, err := r.encoded()
	if r.Key == "" && r.Method != http.MethodGet {
		r.Key = NewKey()
	}
	return r, err
}
