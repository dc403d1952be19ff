package tasks

import (
	"context"
	"slices"

	"github.com/cespare/xxhash/v2"

	"qianma/display/internal/task/taskstore"
)

// beginRecheck has every tube read again, because the follower knows that it has missed changes. Until that
// ends, worklists say that they are catching up. A recheck under way continues from its position, so repeated
// misses starve no tube. The position is stored, and survives a restart.
func (f *follower) beginRecheck() {
	tubes, unread := f.store.Size()
	progress := f.store.Progress()
	at := progress.Recheck.After
	f.missedAgain = progress.Recheck.Left > 0
	progress.Recheck = taskstore.Recheck{Left: tubes - unread, After: at, Until: at}
	f.store.SetProgress(progress)
	f.rechecked = nil
}

func (f *follower) isRechecking() bool { return f.store.Progress().Recheck.Left > 0 }

// maxRechecked bounds follower.rechecked, which is emptied when it is full. A forgotten tube is read once more.
const maxRechecked = 1 << 19

func (f *follower) noteRechecked(names []string) {
	if !f.isRechecking() {
		return
	}
	if f.rechecked == nil || len(f.rechecked) >= maxRechecked {
		f.rechecked = map[uint64]bool{}
	}
	for _, name := range names {
		f.rechecked[xxhash.Sum64String(name)] = true
	}
}

// isChecked reports whether the follower knows of no missed change since it read a tube.
func (f *follower) isChecked(name string) bool {
	return !f.isRechecking() || f.rechecked[xxhash.Sum64String(name)]
}

// tubesToCheck returns about how many tubes may have missing or outdated tasks.
func (f *follower) tubesToCheck() int {
	tubes, unread := f.store.Size()
	return min(tubes, unread+f.store.Progress().Recheck.Left)
}

// recheck brings the next n tubes of the recheck up to date.
func (f *follower) recheck(ctx context.Context, n int, wave bool) error {
	progress := f.store.Progress()
	names, err := f.store.After(progress.Recheck.After, n)
	if err != nil {
		return err
	}
	outdated, err := f.copyFromLeader(ctx, slices.DeleteFunc(slices.Clone(names), f.isChecked), wave)
	if err != nil {
		return err
	}
	if err := f.read(ctx, outdated, wave); err != nil {
		return err
	}
	progress.Recheck = advanced(progress.Recheck, names, len(names) < n)
	f.store.SetProgress(progress)
	if !f.isRechecking() {
		f.walker.debt, f.rechecked = 0, nil
	}
	return nil
}

// advanced returns the position after some tubes were read. The names decide where a recheck ends, since tubes
// come and go meanwhile.
func advanced(r taskstore.Recheck, names []string, atEndOfStore bool) taskstore.Recheck {
	r.Left = max(1, r.Left-len(names))
	var ended bool
	if atEndOfStore {
		ended = r.Wrapped || r.Until == ""
		r.After, r.Wrapped = "", true
	} else {
		r.After = names[len(names)-1]
		ended = r.Wrapped && r.After >= r.Until
	}
	if ended {
		return taskstore.Recheck{}
	}
	return r
}
