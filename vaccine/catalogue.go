package vaccine

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"time"

	"qianma/cluster/atomicfile"
	"qianma/cluster/catalog"
	"qianma/cluster/clock"
	"qianma/cluster/node"
	"qianma/vaccine/schedule"
)

const (
	fetchTimeout    = 500 * time.Millisecond // for all displays together
	refreshInterval = time.Second
	retryInterval   = 10 * time.Second
	idleInterval    = 5 * time.Second // between polls while no dose is uploaded

	productsFile = "products.json" // the last answer, in the process's directory
)

// productCache caches the products that the province has published, fetched from this carrier's displays. While
// no display answers, doses are checked against the last answer, which survives a restart.
type productCache struct {
	clock    clock.Clock
	log      *slog.Logger
	path     string
	displays func() []string
	call     func(ctx context.Context, display string, digest []byte) ([]byte, error)

	mu        sync.Mutex
	catalogue *schedule.Catalogue
	digest    [sha256.Size]byte // the SHA-256 of the last answer
	next      time.Duration     // when to ask again
	first     int               // the display that answered last
}

func newProductCache(n *node.Node) *productCache {
	p := &productCache{clock: n.Clock, log: n.Log, path: filepath.Join(n.Config.Dir, productsFile)}
	p.displays = func() (names []string) {
		for _, d := range n.Current().Select(n.Config.Carrier, catalog.Governor) {
			names = append(names, d.Name)
		}
		return names
	}
	p.call = func(ctx context.Context, display string, digest []byte) ([]byte, error) {
		return n.Calls.Call(ctx, display, schedule.MethodFiles, digest)
	}
	return p.load()
}

// load starts with the built-in products, and adds the last saved answer if there is one.
func (p *productCache) load() *productCache {
	p.catalogue = schedule.Shipped()
	if raw, err := os.ReadFile(p.path); err == nil {
		p.merge(raw)
	}
	return p
}

// merge merges an answer into the catalogue, so a lagging display cannot remove products.
func (p *productCache) merge(raw []byte) bool {
	var listing schedule.Listing
	if json.Unmarshal(raw, &listing) != nil {
		return false
	}
	p.catalogue = p.catalogue.With(listing.Catalogue().Files()...)
	return true
}

// follow polls until ctx ends, so that even an idle process knows the products when display fails.
func (p *productCache) follow(ctx context.Context, pause time.Duration) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-p.clock.After(pause):
		}
		p.mu.Lock()
		if p.clock.Elapsed() >= p.next {
			p.fetch(ctx)
		}
		p.mu.Unlock()
	}
}

// get returns the catalogue. It refreshes it at most once a second, and less often after a failure.
func (p *productCache) get(ctx context.Context) *schedule.Catalogue {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.clock.Elapsed() >= p.next {
		pause := retryInterval
		if p.fetch(context.WithoutCancel(ctx)) {
			pause = refreshInterval
		}
		p.next = p.clock.Elapsed() + pause
	}
	return p.catalogue
}

func (p *productCache) fetch(ctx context.Context) (answered bool) {
	ctx, cancel := context.WithTimeout(ctx, fetchTimeout)
	defer cancel()
	displays := p.displays()
	for i := 0; i < len(displays) && ctx.Err() == nil; i, p.first = i+1, p.first+1 {
		raw, err := p.call(ctx, displays[p.first%len(displays)], p.digest[:])
		if err == nil && len(raw) == 0 { // nothing has changed
			return true
		}
		if err == nil && p.merge(raw) {
			p.digest = sha256.Sum256(raw)
			if err := atomicfile.Replace(p.path, raw, 0o600); err != nil {
				p.log.Warn("the published products are not kept for the next start", "error", err)
			}
			return true
		}
	}
	return false
}
