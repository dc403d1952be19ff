package tasks

import (
	"context"

	"qianma/display/internal/task/taskstore"
)

// beginRecheck has every tube read again, because the follower knows that it has missed changes. Until that
// ends, worklists say that they are catching up. A recheck under way continues from its position, so repeated
// misses starve no tube. The position is stored, and survives a restart.
func (f *follower) beginRecheck() {
	tubes, unread := f.store.Size()
	progress := f.store.Progress()
	at := progress.Recheck.After
	progress.Recheck = taskstore.Recheck{Left: tubes - unread, After: at, Until: at}
	f.store.SetProgress(progress)
}

func (f *follower) isRechecking() bool { return f.store.Progress().Recheck.Left > 0 }

// tubesToCheck returns about how many tubes may have missing or outdated tasks.
func (f *follower) tubesToCheck() int {
	tubes, unread := f.store.Size()
	return min(tubes, unread+f.store.Progress().Recheck.Left)
}

// recheck reads the next n tubes of the recheck.
func (f *follower) recheck(ctx context.Context, n int, wave bool) error {
	progress := f.store.Progress()
	names, err := f.store.After(progress.Recheck.After, n)
	if err != nil {
		return err
	}
	if err := f.read(ctx, names, wave); err != nil {
		return err
	}
	progress.Recheck = advanced(progress.Recheck, names, len(names) < n)
	f.store.SetProgress(progress)
	if !f.isRechecking() {
		f.walker.debt = 0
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
