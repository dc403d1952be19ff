package store

import (
	"context"
	"errors"

	"qianma/cluster/retention"
	"qianma/middle-store/fold"
	"qianma/middle-store/memtable"
)

// A lookup seeks in each level that holds rows of its person, and the newest levels are
// many. Their filters spare most seeks while those levels are a small part of the store.
// After a mass test they are not, so the store merges them once the uploads have paused.

// mergeShare: the newest levels are merged when they are one part in so many. It bounds
// what a merge rewrites by a multiple of what was folded.
const mergeShare = 8

// mergeWhenQuiet looks four times a flush interval whether facts still arrive, until ctx ends.
func (s *Store) mergeWhenQuiet(ctx context.Context) {
	var before, merged uint64
	for {
		select {
		case <-ctx.Done():
			return
		case <-s.cfg.Clock.After(s.cfg.FlushInterval / 4):
		}
		folded := s.Facts() // of earlier runs too: a restart may have interrupted their merge
		if folded-before <= quietFacts && folded-merged >= uint64(s.cfg.MemTableBytes/rowBytes) {
			merged = folded
			if err := s.merge(ctx); err != nil && !errors.Is(err, context.Canceled) {
				s.cfg.Logger.Warn("merging the newest levels", "err", err)
			}
		}
		before = folded
	}
}

const (
	quietFacts = 1000 // between two looks
	rowBytes   = 128  // of a memtable for each fact, at most
)

func (s *Store) merge(ctx context.Context) error {
	leave, err := s.enter()
	if err != nil {
		return err
	}
	defer leave()
	if err := s.flushNow(); err != nil {
		return err
	}
	m, share := s.db.Metrics(), int64(mergeShare)
	if s.orders.agree(s.cfg.Shards).Horizons[retention.Tests] > 0 {
		share /= 2 // what ordinary days bring is left to the next sweep, which merges too
	}
	if all := m.Total().TablesSize; m.Levels[0].TablesSize*share < all {
		return nil
	}
	first, end := fold.PersonRows()
	return s.pace.Compact(ctx, s.db, first, end)
}

// cacheTubes reads the tubes that got a result into the cache: their people are about to look.
func (s *Store) cacheTubes(flushed memtable.View) error {
	_, err := s.readEntered(func(r *fold.Reader, it *rows) error {
		for key := range flushed.All() {
			r.CacheResulted(it, key)
		}
		return nil
	})
	return err
}
