package store

import (
	"context"
	"errors"

	"qianma/middle-store/fold"
)

const (
	quietFacts = 1000 // the most facts between two checks while uploads count as paused
	rowBytes   = 128  // of a memtable for each fact, at most
	stepTubes  = 2048 // cached in one step, which takes a few milliseconds
)

// prepareWhenQuiet makes lookups cheaper whenever uploads pause, until ctx ends. It merges levels and then
// fills the tube cache. It takes one step at a time, so that it stops soon after uploads resume.
func (s *Store) prepareWhenQuiet(ctx context.Context) {
	interval, work := s.cfg.FlushInterval/4, preparation{s: s}
	for {
		before, began := s.Facts(), s.cfg.Clock.Elapsed()
		select {
		case <-ctx.Done():
			return
		case <-s.cfg.Clock.After(interval):
		}
		isQuiet := func() bool {
			intervals := max(1, uint64((s.cfg.Clock.Elapsed()-began)/interval))
			return s.Facts()-before <= quietFacts*intervals
		}
		for ctx.Err() == nil && isQuiet() {
			done, err := work.step(ctx)
			if err != nil && !errors.Is(err, context.Canceled) {
				s.cfg.Logger.Warn("preparing the store for lookups", "err", err)
			}
			if done || err != nil {
				break
			}
		}
	}
}

// preparation is the progress of prepareWhenQuiet. Its counts of facts start at zero, so both kinds of
// work are due after a restart, which empties the cache and may have interrupted a merge.
type preparation struct {
	s *Store

	factsAtMerge uint64 // Store.Facts when the last merge began
	spans        []span // left to merge

	factsAtFill uint64 // Store.Facts when the last pass over the tubes began
	tubes       uint64 // read by this pass
	nextTube    []byte // where this pass continues; nil if it has ended
}

// step does the next piece of work. done is true if there was none. A failed piece is not retried.
func (p *preparation) step(ctx context.Context) (done bool, err error) {
	switch facts := p.s.Facts(); {
	case len(p.spans) > 0:
		err = p.s.merge(ctx, p.spans[0])
		p.spans = p.spans[1:]
	case p.nextTube != nil:
		err = p.cacheTubes(ctx)
	case facts-p.factsAtMerge > uint64(p.s.cfg.MemTableBytes/rowBytes):
		p.factsAtMerge = facts
		p.spans, err = p.s.planMerge(spanBytes)
	case facts-p.factsAtFill > p.tubes: // so that passes read about one tube for each new fact, at most
		p.factsAtFill, p.tubes = facts, 0
		p.nextTube, _ = fold.TubeRows()
	default:
		return true, nil
	}
	return false, err
}

// cacheTubes reads the next tubes into the cache, and then rests for as long as it has worked.
func (p *preparation) cacheTubes(ctx context.Context) error {
	from, began := p.nextTube, p.s.cfg.Clock.Elapsed()
	p.nextTube = nil
	_, err := p.s.read(func(r *fold.Reader, it *rows) error {
		walk, err := it.table(fold.TubeRows())
		if err != nil {
			return err
		}
		tubes, next := r.CacheTubes(walk, it, from, stepTubes)
		p.tubes, p.nextTube = p.tubes+uint64(tubes), next
		return walk.close()
	})
	if p.nextTube != nil {
		select {
		case <-ctx.Done():
		case <-p.s.cfg.Clock.After(p.s.cfg.Clock.Elapsed() - began):
		}
	}
	return err
}
