// Package nucleic is the nucleic daemon. It runs the state machine of tests (package rules) on the replicated store, and
// serves its HTTP API (package api).
//
// It knows nothing of vaccine, display or the middle store: others read its facts
// from the feed. See docs/reference/records.md.
package nucleic

import (
	"context"
	"fmt"
	"path/filepath"

	"qianma/cluster/catalog"
	"qianma/cluster/machine"
	"qianma/cluster/node"
	"qianma/cluster/rpc"
	"qianma/cluster/topology"
	"qianma/internal/contract/particulars"
	"qianma/internal/domain/identity"
	"qianma/nucleic/api"
	"qianma/nucleic/nucleicpb"
	"qianma/nucleic/rules"
)

// PersonKey is the secret file that holds the key from which pseudonyms are derived.
const PersonKey = "person.key"

// Service is one running replica of the subsystem. Wait blocks until the process must end.
type Service struct {
	*node.Node
	labIndexes  *labIndexes
	stopLoading context.CancelFunc
}

// Open starts a replica and its listeners. files reads the files that labs send, and may be nil.
func Open(cfg node.Config, files api.FileReader) (*Service, error) {
	hasher, err := identity.LoadHasher(filepath.Join(cfg.Secrets, PersonKey))
	if err != nil {
		return nil, fmt.Errorf("the province's secret of pseudonyms: %w", err)
	}
	t, err := topology.Load(cfg.Topology)
	if err != nil {
		return nil, err
	}
	cacheBytes := max(cfg.MemoryMiB, 256) << 20 / 4 / max(1, t.ShardsOf(cfg.Subsystem)) // all shards share a quarter of the memory
	cfg.Subject = nucleicpb.Subject
	cfg.Charted = []string{"qianma_tests_total", "qianma_feed_other_carrier_age_seconds"}
	labIndexes := &labIndexes{shards: make([]rules.LabIndex, max(1, t.ShardsOf(cfg.Subsystem)))}
	n, err := node.Open(cfg, func(shard int) machine.Machine {
		m := rules.NewKeyed(cacheBytes, hasher)
		m.KeepLabIndex(&labIndexes.shards[shard])
		return m
	})
	if err != nil {
		return nil, err
	}
	level := n.WatchLevel()
	config := api.Config{Proposer: n.Proposer(level), Hasher: hasher, Carrier: n.Config.Carrier, Clock: n.Clock, Leader: n.LeaderHTTP, Rules: n.Replica.Rules, CatchingUp: level.CatchingUp, FileReader: files, Log: n.Log}
	if len(n.Topology.Others(n.Config.Carrier)) > 0 {
		config.Sync = level.Sync
	}
	config.Labs, config.LabPlaces = openLabs(n), labIndexes.find
	config.HistoryFrom, config.IsRestoring = n.HistoryFrom, n.IsRestoring
	config.NoteKey = n.Replica.NoteKey
	config.Seller, config.IsGuardian = openSales(n, config.Proposer), n.IsGuardian
	config.Sealer = particulars.NewSealer(filepath.Join(cfg.Secrets, particulars.KeyFile))
	a := api.New(config)
	n.ServeBrief(a.Bookings)
	a.Register(n.Web)
	stores := rpc.Callers{Subsystems: []string{catalog.MiddleStore}}
	n.RPC.Permit(map[string]rpc.Callers{nucleicpb.MethodSwabs: stores, nucleicpb.MethodAssaySwabs: stores, nucleicpb.MethodPlaces: stores})
	n.RPC.Handle(nucleicpb.MethodSwabs, a.Swabs)
	n.RPC.Handle(nucleicpb.MethodPlaces, a.Places)
	n.RPC.Handle(nucleicpb.MethodAssaySwabs, api.AssaySwabs(a))
	followDiseases(n)
	placeWaiting(n, a)
	serveParticulars(n, a, config.Sealer)
	loading, stopLoading := context.WithCancel(context.Background())
	labIndexes.serve(loading, n)
	n.Serve()
	return &Service{n, labIndexes, stopLoading}, nil
}

// Close ends the replica.
func (s *Service) Close() error {
	s.stopLoading()
	return s.Node.Close()
}
