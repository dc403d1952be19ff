package store

import (
	"bytes"
	"context"
	"iter"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"qianma/cluster/clock"
	"qianma/cluster/pace"
	"qianma/middle-store/fold"
)

const (
	// Each step takes a few milliseconds.
	stepTubes   = 2048 // tubes in a step of a pass over all tubes, which needs no seeks
	stepResults = 256
	// maxQueuedResults bounds the memory of the queue. Beyond it, a pass over all tubes replaces the queue.
	maxQueuedResults = 1 << 15
	// gatherResults is how long results collect, so that they are read in key order and share disk blocks.
	gatherResults = 500 * time.Millisecond
)

// warmShare limits the rests, because a step takes long only if it waits for a disk or a processor. A longer
// rest would then save nothing, and would keep a restarted store on a busy host unready.
var warmShare = pace.Share{Least: pace.Awaited.Least, MaxRest: 25 * time.Millisecond}

// warmer is the work that keeps the tube cache full.
type warmer struct {
	wake chan struct{} // capacity 1; signals that there is work
	warm atomic.Bool   // the first pass since the start has ended

	mu        sync.Mutex
	results   [][]byte // keys of new results
	needsPass bool     // results were dropped
	inPass    bool
	taken     int // results that are being read
}

// add queues the results among a foldBatch's new rows.
func (w *warmer) add(keys iter.Seq[[]byte]) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for key := range keys {
		if !w.needsPass && fold.IsResult(key) {
			w.results = append(w.results, bytes.Clone(key))
		}
	}
	if len(w.results) > maxQueuedResults {
		w.results, w.needsPass = nil, true
	}
	if len(w.results) > 0 || w.needsPass {
		signal(w.wake)
	}
}

// take empties the queue. The caller calls done afterwards.
func (w *warmer) take() (results [][]byte, needsPass bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	results, needsPass = w.results, w.needsPass
	w.taken, w.inPass = len(results), needsPass
	w.results, w.needsPass = nil, false
	return results, needsPass
}

func (w *warmer) done() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.taken, w.inPass = 0, false
}

// lagsBy reports whether the cache may lack the tubes of at least the given number of results.
func (w *warmer) lagsBy(results int) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return !w.warm.Load() || w.needsPass || w.inPass || w.taken+len(w.results) >= results
}

// Warm reports whether the store has filled its tube cache since it was opened.
func (s *Store) Warm() bool { return s.warmer.warm.Load() }

// keepWarm reads all tubes into the cache, and from then on each tube that gets a result, until ctx ends.
// A failed read is not repeated, because a lookup reads whatever the cache lacks.
func (s *Store) keepWarm(ctx context.Context) {
	s.cacheAllTubes(ctx)
	s.warmer.warm.Store(true)
	for {
		select {
		case <-ctx.Done():
			return
		case <-s.warmer.wake:
		}
		clock.Wait(ctx, clock.Real, gatherResults)
		if results, needsPass := s.warmer.take(); needsPass {
			s.cacheAllTubes(ctx)
		} else {
			s.cacheResulted(ctx, results)
		}
		s.warmer.done()
	}
}

func (s *Store) cacheAllTubes(ctx context.Context) {
	next, _ := fold.TubeRows()
	for ok := true; ok && next != nil; {
		ok = s.cacheStep(ctx, func(r *fold.Reader, it *rows) error {
			walk, err := it.table(fold.TubeRows())
			if err != nil {
				return err
			}
			_, next = r.CacheTubes(walk, it, next, stepTubes)
			return walk.close()
		})
	}
}

func (s *Store) cacheResulted(ctx context.Context, results [][]byte) {
	slices.SortFunc(results, bytes.Compare)
	for keys := range slices.Chunk(results, stepResults) {
		ok := s.cacheStep(ctx, func(r *fold.Reader, it *rows) error {
			for _, key := range keys {
				r.CacheResulted(it, key)
			}
			return nil
		})
		if !ok {
			return
		}
	}
}

// cacheStep does one read, and reports whether the next may follow.
func (s *Store) cacheStep(ctx context.Context, read func(*fold.Reader, *rows) error) bool {
	began := time.Now()
	if _, err := s.read(read); err != nil {
		s.cfg.Logger.Warn("filling the tube cache", "err", err)
		return false
	}
	return pace.Rest(ctx, warmShare, time.Since(began)) == nil
}

// signal sends on a channel of capacity 1, without blocking.
func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
