package client

import (
	"context"
	"math/rand/v2"
	"sync"
	"time"
)

const (
	backoffMin = 100 * time.Millisecond
	backoffMax = 2 * time.Second

	retriesSaved  = 10
	retryInterval = time.Second
)

// retryBudget is a token bucket that holds up to retriesSaved retries. Each success adds a retry, and so does
// each retryInterval. A client's retries thus slow down with the province, however many callers it has.
// The zero value is full.
type retryBudget struct {
	mu     sync.Mutex
	fullAt time.Time // when the bucket is full again; each spent retry moves it retryInterval later
}

// take spends a retry, and reports whether there was one.
func (b *retryBudget) take() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	now := time.Now()
	spent := max(b.fullAt.Sub(now), 0) + retryInterval
	if spent > retriesSaved*retryInterval {
		return false
	}
	b.fullAt = now.Add(spent)
	return true
}

func (b *retryBudget) earn() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.fullAt = b.fullAt.Add(-retryInterval)
}

// AwaitRetry waits as Do does between two tries, for a caller that repeats Try itself. retries is how often
// the request was repeated so far, and retryAfter is the RetryAfter of its last Error. AwaitRetry waits at least that
// long, backs off with jitter, and then waits until the client's retry budget allows. It fails only if ctx ends.
func (c *Client) AwaitRetry(ctx context.Context, retries int, retryAfter time.Duration) error {
	for ; ; retries, retryAfter = retries+1, 0 {
		backoff := min(backoffMin<<min(retries, 10), backoffMax)
		least := max(retryAfter, backoff/2)
		if err := pause(ctx, least+rand.N(min(least, backoffMax))); err != nil || c.retries.take() {
			return err
		}
	}
}

func pause(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
		return ctx.Err()
	case <-ctx.Done():
		return ctx.Err()
	}
}
