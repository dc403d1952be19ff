package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"qianma/cluster/catalog"
	"qianma/cluster/intake"
	"qianma/cluster/machine"
	"qianma/cluster/node"
	"qianma/cluster/rpc"
	"qianma/cluster/topology"
	"qianma/internal/contract/placespb"
	"qianma/internal/contract/reminder"
	"qianma/internal/domain/identity"
	"qianma/internal/places/api"
	"qianma/internal/places/core"
	"qianma/internal/places/daykeys"
	"qianma/internal/places/store"
)

const (
	methodKeys = "places.Keys"
	methodDays = "places.Days"

	callLimit = 2 * time.Second
	syncLimit = 4 * time.Second
	tendPace  = 15 * time.Second
)

type service struct {
	*node.Node
	core    *core.Core
	display atomic.Uint32 // the index of the display that answered last
	stop    context.CancelFunc
	tending sync.WaitGroup
}

func open(cfg node.Config) (*service, error) {
	hasher, err := identity.LoadHasher(filepath.Join(cfg.Secrets, "person.key"))
	if err != nil {
		return nil, fmt.Errorf("the province's secret of pseudonyms: %w", err)
	}
	n, err := node.Open(cfg, func(int) machine.Machine { return store.Rules{} })
	if err != nil {
		return nil, err
	}
	s, level := &service{Node: n}, n.WatchLevel()
	keys, err := daykeys.Open(daykeys.Config{
		Dir: filepath.Join(cfg.Dir, daykeys.Dir), Clock: n.Clock, Peers: s.askPeers, Log: n.Log,
		Host: func() string { return sharingHost(s.Current().Select(cfg.Carrier, catalog.Places), cfg.Name) },
	})
	if err != nil {
		return nil, errors.Join(err, n.Close())
	}
	s.core = &core.Core{
		Division: cfg.Division, Intake: &intake.Intake{Proposer: n.Proposer(level), Wait: 5 * time.Second}, Keys: keys, Hasher: hasher, Clock: n.Clock,
		Display: s.askDisplay, IsGuardian: n.IsGuardian,
		Sync: func(ctx context.Context) bool {
			ctx, cancel := context.WithTimeout(ctx, syncLimit)
			defer cancel()
			return level.Sync(ctx, store.Shard)
		},
	}
	self, _ := n.Topology.Find(cfg.Name)
	s.display.Store(uint32(self.Ordinal))
	a := api.New(s.core)
	s.core.Holders = func(ctx context.Context) map[string][]byte {
		answers := s.callPeers(ctx, methodDays, nil)
		answers[cfg.Name], _ = a.Days(ctx, nil)
		return answers
	}
	a.Register(n.Web)
	display := rpc.Callers{Subsystems: []string{catalog.Display}}
	n.RPC.Permit(map[string]rpc.Callers{methodKeys: {Kin: true}, methodDays: {Kin: true}, placespb.MethodExport: display, placespb.MethodBasis: display, placespb.MethodContacts: display})
	n.RPC.Handle(methodKeys, keys.Hear)
	n.RPC.Handle(placespb.MethodExport, a.Export)
	n.RPC.Handle(placespb.MethodBasis, a.Basis)
	n.RPC.Handle(placespb.MethodContacts, a.Contacts)
	n.RPC.Handle(methodDays, a.Days)
	n.RPC.Permit(map[string]rpc.Callers{reminder.Method: {Subsystems: []string{catalog.Display, catalog.CodeServer}}})
	n.RPC.Handle(reminder.Method, a.Reminders)
	s.followOutbreaks()
	n.Serve()
	ctx, stop := context.WithCancel(context.Background())
	s.stop = stop
	s.tending.Go(func() { s.maintainKeys(ctx) })
	return s, nil
}

// followOutbreaks makes the raft leader ask its carrier's display for the outbreaks, once a second.
func (s *service) followOutbreaks() {
	failed := false
	s.WhileLeading(store.Shard, func(ctx context.Context) {
		err := s.core.LearnOutbreaks(ctx)
		if err != nil && !failed {
			s.Log.Info("display does not say whether an outbreak is in force; places goes by what it said last", "reason", err)
		}
		failed = err != nil
	})
}

// sharingHost returns the named process's host if the carrier's holders run on at least three hosts, and otherwise "".
// With fewer hosts, keys are not split into shares: one host alone must supply them after the loss of another host and
// of the other carrier.
func sharingHost(holders []topology.Process, name string) (own string) {
	hosts := map[string]bool{}
	for _, p := range holders {
		host, _, _ := net.SplitHostPort(p.Node)
		hosts[host] = true
		if p.Name == name {
			own = host
		}
	}
	if len(hosts) < 3 {
		return ""
	}
	return own
}

// maintainKeys maintains the day keys until ctx ends. The first carrier's leader creates tomorrow's key at midnight.
// The other carrier's leader creates it at noon, if it has received none.
func (s *service) maintainKeys(ctx context.Context) {
	ahead := 24 * time.Hour / time.Duration(1+slices.Index(s.Topology.Carriers, s.Config.Carrier))
	for failed, next := false, time.Duration(0); ctx.Err() == nil; {
		if s.core.Ready() != nil || s.Clock.Elapsed() >= next {
			_, err := s.core.Keys.Tend(ctx)
			if _, leads := s.Replica.Leader(store.Shard); leads {
				err = errors.Join(err, s.core.Keys.Provide(ctx, ahead))
			}
			if err != nil && !failed {
				s.Log.Warn("the keys of days cannot be written or destroyed", "error", err)
			}
			failed, next = err != nil, s.Clock.Elapsed()+tendPace
		}
		select {
		case <-s.Clock.After(time.Second):
		case <-ctx.Done():
		}
	}
}

func (s *service) call(ctx context.Context, process, method string, request []byte) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, callLimit)
	defer cancel()
	return s.Calls.Call(ctx, process, method, request)
}

func (s *service) askPeers(ctx context.Context, message []byte) [][]byte {
	return slices.DeleteFunc(slices.Collect(maps.Values(s.callPeers(ctx, methodKeys, message))), func(a []byte) bool { return len(a) == 0 })
}

// callPeers calls every other process of places, and returns the answers by process name. The answer is empty for this
// process, and for each process that does not respond.
func (s *service) callPeers(ctx context.Context, method string, message []byte) map[string][]byte {
	peers := s.Current().Select("", catalog.Places)
	answers := make([][]byte, len(peers))
	var calls sync.WaitGroup
	for i, p := range peers {
		if p.Name != s.Config.Name {
			calls.Go(func() { answers[i], _ = s.call(ctx, p.Name, method, message) })
		}
	}
	calls.Wait()
	byName := map[string][]byte{}
	for i, p := range peers {
		byName[p.Name] = answers[i]
	}
	return byName
}

func (s *service) askDisplay(ctx context.Context, method string, request []byte) (answer []byte, err error) {
	displays, first := s.Current().Select(s.Config.Carrier, catalog.Display), int(s.display.Load())
	for i := range displays {
		at := (first + i) % len(displays)
		if answer, err = s.call(ctx, displays[at].Name, method, request); err == nil {
			s.display.Store(uint32(at))
			break
		}
	}
	return answer, err
}

// Close ends the service. It may be called twice.
func (s *service) Close() error {
	s.stop()
	s.tending.Wait()
	return s.Node.Close()
}
