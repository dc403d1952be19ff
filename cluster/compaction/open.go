package compaction

import (
	"errors"
	"fmt"
	"io"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// flushAttempts is how often the flush of an opening may fail before the opening is abandoned.
const flushAttempts = 3

// openOrAbandon is pebble.Open that also returns on a full disk.
//
// Pebble's Open waits for a flush, which it repeats for ever. After a failed write to the manifest
// the flush cannot succeed, even when the disk has room again, and nothing cancels it. So the
// opening is abandoned, as by a crash: its goroutines stay blocked, and its directory is unlocked.
func openOrAbandon(dir string, o *pebble.Options, s *scheduler) (*pebble.DB, error) {
	fs := &lockKeeper{FS: o.FS}
	abandoned := make(chan error, 1)
	var failures atomic.Int32
	listener := pebble.TeeEventListener(*o.EventListener, pebble.EventListener{FlushEnd: func(flush pebble.FlushInfo) {
		failed := flush.Err != nil && flush.Err.Error() != emptyFlush
		if failed && s.pace.opening.Load() && failures.Add(1) == flushAttempts {
			abandoned <- flush.Err
			select {} // with the store's mutex held, so nothing more is written
		}
	}})
	o.FS, o.EventListener = fs, &listener

	var db *pebble.DB
	opened := make(chan error, 1)
	go func() {
		var err error
		db, err = pebble.Open(dir, o)
		opened <- err
	}()
	select {
	case err := <-opened:
		return db, err
	case err := <-abandoned:
		s.Unregister()
		return nil, errors.Join(fmt.Errorf("the store in %s cannot be written: %w", dir, err), fs.unlock())
	}
}

// emptyFlush is the text of the unexported error with which Pebble reports a flush that wrote no table.
const emptyFlush = "pebble: empty table"

// lockKeeper is a file system that can release the lock on a store's directory.
type lockKeeper struct {
	vfs.FS
	unlock func() error
}

// Lock implements vfs.FS.
func (k *lockKeeper) Lock(name string) (io.Closer, error) {
	lock, err := k.FS.Lock(name)
	if err == nil {
		k.unlock = lock.Close
	}
	return lock, err
}

// Unwrap implements vfs.FS.
func (k *lockKeeper) Unwrap() vfs.FS { return k.FS }
