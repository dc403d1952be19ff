package middlestore

import (
	"context"
	"time"

	"qianma/cluster/problem"
	"qianma/middle-store/serve"
	"qianma/middle-store/store"
)

// copyPhase says from where a new store is copying a peer, if at all.
type copyPhase int

const (
	notCopying  copyPhase = iota
	copyingNear           // from a store of this carrier, or waiting for such a store
	copyingFar            // from the other carrier, until the copy has caught up
)

// copyRetry is the pause before busy stores of this carrier are asked again.
const copyRetry = 250 * time.Millisecond

// copyFromPeer replaces the store with a copy of another middle store. If no peer has a copy, the
// store stays as it is, to be completed by replay.
func (s *Service) copyFromPeer(ctx context.Context) error {
	var near, far []serve.Peer
	for _, p := range s.peers(subsystem) {
		if process, _ := s.Current().Find(p.Name); process.Carrier == s.Config.Carrier {
			near = append(near, p)
		} else {
			far = append(far, p)
		}
	}
	s.mu.Lock()
	st := s.store
	s.store = nil
	s.mu.Unlock()
	if err := st.Close(); err != nil {
		return err
	}
	if err := s.copyNearest(ctx, near, far); err != nil {
		return err
	}
	st, err := store.Open(s.config)
	if err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.store = st
	return nil
}

// copyNearest copies from the other carrier only if no store of this carrier has a copy or is getting a copy.
// The stores of an emptied carrier therefore share one transfer.
func (s *Service) copyNearest(ctx context.Context, near, far []serve.Peer) error {
	copied, busy := s.copyAny(ctx, near)
	if busy != nil {
		s.Log.Info("waiting to copy a store of this carrier", "peer", busy[0].Name)
	}
	for busy != nil {
		select {
		case <-s.Clock.After(copyRetry):
		case <-ctx.Done():
			return ctx.Err()
		}
		copied, busy = s.copyAny(ctx, busy)
	}
	if copied {
		return nil
	}
	s.setCopyPhase(copyingFar)
	if copied, _ = s.copyAny(ctx, far); !copied {
		s.setCopyPhase(notCopying)
	}
	return nil
}

// copyAny copies the first peer that offers its store. Otherwise it returns the peers that will offer theirs later.
func (s *Service) copyAny(ctx context.Context, peers []serve.Peer) (copied bool, busy []serve.Peer) {
	for _, p := range peers {
		start := s.Clock.Elapsed()
		facts, err := store.Take(ctx, s.config, p)
		switch {
		case err == nil:
			s.Log.Info("copied a peer's store", "peer", p.Name, "facts", facts, "took", s.Clock.Elapsed()-start)
			return true, nil
		case problem.Is(err, problem.Overloaded):
			busy = append(busy, p)
		default:
			s.Log.Info("no copy to be had", "peer", p.Name, "why", err)
		}
	}
	return false, busy
}

func (s *Service) setCopyPhase(phase copyPhase) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.copyPhase = phase
}

// promisesCopy reports whether a peer should wait for this store. Among stores that start together, the first by name
// copies first, so that no two wait for each other.
func (s *Service) promisesCopy(peer string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.copyPhase == copyingNear {
		return s.Config.Name < peer
	}
	return s.copyPhase == copyingFar
}
