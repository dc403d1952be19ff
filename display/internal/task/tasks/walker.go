package tasks

import (
	"sync/atomic"
	"time"

	"qianma/cluster/pace"
	"qianma/display/internal/task/taskstore"
)

// walker paces a round-robin walk over all tubes, which finds the changes that the follower was not
// told of. Any goroutine may set askedAt; the rest belongs to the follower. Times are Unix milliseconds.
type walker struct {
	askedAt atomic.Int64 // when tasks were last listed

	debt     int // how many tubes have not been walked since changes were missed
	walkedAt int64
	took     time.Duration // to read the last batch
}

const (
	// Tubes in a batch: more within watchedFor of a request for tasks, and more again after missed changes.
	idleBatch, watchedBatch = 5, 50
	watchedFor              = 5 * time.Minute
	debtFactor              = 4

	// idlePause separates batches while no change was missed, if there is a wave or nobody asks for tasks.
	idlePause = 10 * time.Second
	// walkShare is the walk's part of a processor here, in nucleic and in the middle store together.
	// Only a walk that makes up for missed changes outside a wave takes more.
	walkShare = 0.02
)

// due returns how many tubes the walk should read now.
func (w *walker) due(now int64, wave bool) int {
	batch, pause := idleBatch, idlePause
	if now-w.askedAt.Load() < watchedFor.Milliseconds() {
		batch = watchedBatch
		if !wave {
			pause = 0
		}
	}
	if w.debt > 0 {
		batch, pause = batch*debtFactor, 0
	}
	if wave { // a larger batch would only make codes wait longer at the middle store
		batch = min(batch, watchedBatch)
	}
	if wave || w.debt == 0 {
		pause = max(pause, pace.RestAt(walkShare, w.took))
	}
	if rested := time.Duration(now-w.walkedAt) * time.Millisecond; rested.Abs() < pause {
		return 0
	}
	return batch
}

// advance names the next n tubes, or fewer at the end of the store.
func (w *walker) advance(store *taskstore.Store, n int) ([]string, error) {
	progress := store.Progress()
	names, err := store.After(progress.Walked, n)
	progress.Walked = ""
	if len(names) == n {
		progress.Walked = names[n-1]
	}
	store.SetProgress(progress)
	w.debt = max(0, w.debt-len(names))
	return names, err
}
