// Package vaccine is the vaccine daemon. It runs the state machine of package rules on a replicated node, and
// serves the HTTP API of package api.
//
// It knows nothing of nucleic or the middle store, and asks display only for the published
// products: others read its facts from the feed. See docs/features/vaccines.md.
package vaccine

import (
	"context"
	"fmt"
	"path/filepath"
	"sync"

	"qianma/cluster/node"
	"qianma/internal/domain/identity"
	"qianma/vaccine/api"
	"qianma/vaccine/rules"
)

// PersonKey is the name of the secret file that holds the key for pseudonyms.
const PersonKey = "person.key"

// Service is one running replica of the subsystem. Wait blocks until the replica must stop.
type Service struct {
	*node.Node
	stopFollowing func() // stops polling for published products; may be nil
}

// Close ends the replica.
func (s Service) Close() error {
	if s.stopFollowing != nil {
		s.stopFollowing()
	}
	return s.Node.Close()
}

// Open starts a replica and its servers.
func Open(cfg node.Config) (*Service, error) {
	hasher, err := identity.LoadHasher(filepath.Join(cfg.Secrets, PersonKey))
	if err != nil {
		return nil, fmt.Errorf("the province's secret of pseudonyms: %w", err)
	}
	n, err := node.Open(cfg, rules.New)
	if err != nil {
		return nil, err
	}
	products := newProductCache(n)
	api.New(api.Config{Proposer: n.Proposer(n.WatchLevel()), Hasher: hasher, Clock: n.Clock, Catalogue: products.get, Rules: n.Replica.Rules, HistoryFrom: n.HistoryFrom}).Register(n.Web)
	n.Serve()
	ctx, stop := context.WithCancel(context.Background())
	var following sync.WaitGroup
	following.Go(func() { products.follow(ctx, idleInterval) })
	return &Service{Node: n, stopFollowing: func() { stop(); following.Wait() }}, nil
}
