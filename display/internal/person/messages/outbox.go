package messages

import (
	"context"
	"encoding/binary"
	"encoding/json/v2"
	"errors"
	"log/slog"
	"math"
	"sync"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"qianma/cluster/compaction"
	"qianma/cluster/format"
	"qianma/cluster/raftlog"
)

// The outbox has two tables:
//
//	'm' key           -> message, as JSON
//	'd' NextTry, key  -> nothing
const (
	tableMessages = "m"
	tableDue      = "d"
	dueKeyOffset  = len(tableDue) + 8

	outboxFormat  = 1
	memTableBytes = 2 << 20
	cacheBytes    = 8 << 20 // Pebble charges memtables to the cache
)

// outbox stores messages. Writes are not synced: what a crash loses is derived and sent again, under the same id.
type outbox struct {
	db        *pebble.DB
	pace      *compaction.Pace
	healthy   context.Context // ends with the first failure of the disk
	failure   *raftlog.Failure
	writing   sync.Mutex
	unflushed atomic.Int64 // bytes

	// searches has the last run of each search that was queued since the opening. Only one job uses it.
	searches map[string]int64
}

func openOutbox(fs vfs.FS, dir string, log *slog.Logger) (_ *outbox, err error) {
	if err := raftlog.MakeDir(fs, dir); err != nil {
		return nil, err
	}
	numbers := format.Numbers{Format: outboxFormat}
	if err := format.Check(fs, dir, numbers, func() (format.Numbers, error) { return numbers, nil }); err != nil {
		return nil, err
	}
	// The outbox is tried every few seconds, and an opening that fails on a full disk leaks its goroutines.
	if disk, err := fs.GetDiskUsage(dir); err == nil && disk.AvailBytes < memTableBytes {
		return nil, errors.New("the disk has no room for the outbox; it opens when space is freed")
	}
	healthy, fail := context.WithCancelCause(context.Background())
	o := &outbox{healthy: healthy, searches: map[string]int64{}, failure: raftlog.NewFailure(log.With("store", "outbox"), fail)}
	cache := pebble.NewCache(cacheBytes)
	defer cache.Unref()
	o.db, o.pace, err = compaction.Open(dir, &pebble.Options{
		FS: fs, Cache: cache, MemTableSize: memTableBytes, DisableWAL: true, MaxOpenFiles: 64,
		Logger: o.failure, EventListener: o.failure.Listener(),
		// A write to a failed disk would stall for ever. Writers wait in flush instead.
		MemTableStopWritesThreshold: math.MaxInt, L0StopWritesThreshold: math.MaxInt,
	})
	if err != nil {
		return nil, err
	}
	return o, nil
}

// isUsable reports whether the outbox is open, and has not failed.
func (o *outbox) isUsable() bool { return o != nil && o.healthy.Err() == nil }

// flush writes to disk what is only in memory, if that is more than the given size.
func (o *outbox) flush(aboveBytes int64) error {
	if o.unflushed.Load() <= aboveBytes {
		return nil
	}
	o.unflushed.Store(0)
	return o.pace.FlushUnless(o.db, o.healthy.Done())
}

func (o *outbox) close() error { return errors.Join(o.flush(0), o.db.Close()) }

// purge removes deleted messages from the files.
func (o *outbox) purge(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(o.healthy, cancel)()
	return o.pace.Purge(ctx, o.db)
}

// reportFailure reports an error as a failure of the outbox, which is then reopened.
func (o *outbox) reportFailure(err error) error {
	if err != nil {
		o.failure.Report(err)
	}
	return err
}

// get returns a message, or nil.
func (o *outbox) get(key string) (*message, error) {
	value, closer, err := o.db.Get([]byte(tableMessages + key))
	if errors.Is(err, pebble.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, o.reportFailure(err)
	}
	defer closer.Close()
	m := &message{Key: key}
	return m, o.reportFailure(json.Unmarshal(value, m))
}

func dueKey(at int64, key string) []byte {
	return append(binary.BigEndian.AppendUint64([]byte(tableDue), uint64(at)), key...)
}

// update replaces a message with what change returns. In both directions nil stands for no message.
// change must not modify its argument, and returns it to write nothing.
func (o *outbox) update(key string, change func(stored *message) *message) error {
	o.writing.Lock()
	defer o.writing.Unlock()
	stored, err := o.get(key)
	if err != nil {
		return err
	}
	next := change(stored)
	if next == stored {
		return nil
	}
	batch := o.db.NewBatch() // its Set and Delete cannot fail
	defer batch.Close()
	if stored != nil && stored.NextTry != 0 {
		_ = batch.Delete(dueKey(stored.NextTry, key), nil)
	}
	if next == nil {
		_ = batch.Delete([]byte(tableMessages+key), nil)
	} else if err := addMessage(batch, next); err != nil {
		return err
	}
	o.unflushed.Add(int64(batch.Len()))
	if err := batch.Commit(pebble.NoSync); err != nil {
		return o.reportFailure(err)
	}
	return o.flush(2 * memTableBytes)
}

func addMessage(batch *pebble.Batch, m *message) error {
	value, err := json.Marshal(m)
	if err != nil {
		return err
	}
	if m.NextTry != 0 {
		_ = batch.Set(dueKey(m.NextTry, m.Key), nil, nil)
	}
	return batch.Set([]byte(tableMessages+m.Key), value, nil)
}

// replace stores next in place of a message, unless that has changed since it was read.
func (o *outbox) replace(old, next *message) error {
	return o.update(old.Key, func(stored *message) *message {
		if stored == nil || *stored != *old {
			return stored
		}
		return next
	})
}

// page returns up to pageSize messages whose keys have a prefix and follow after.
func (o *outbox) page(prefix, after string) (page []*message, err error) {
	err = o.scan([]byte(tableMessages+max(prefix, after+"\x00")), []byte(tableMessages+prefix+"\xff"), func(key, value []byte) error {
		m := &message{Key: string(key[len(tableMessages):])}
		page = append(page, m)
		return json.Unmarshal(value, m)
	})
	return page, err
}

// due returns up to pageSize messages that follow after and are to be tried by now, the longest due first.
func (o *outbox) due(after message, now int64) (page []*message, err error) {
	o.writing.Lock()
	defer o.writing.Unlock()
	err = o.scan(dueKey(after.NextTry, after.Key+"\x00"), dueKey(max(now, after.NextTry)+1, ""), func(key, _ []byte) error {
		m, err := o.get(string(key[dueKeyOffset:]))
		if m != nil {
			page = append(page, m)
		}
		return err
	})
	return page, err
}

func (o *outbox) scan(first, end []byte, fn func(key, value []byte) error) error {
	it, err := o.db.NewIter(&pebble.IterOptions{LowerBound: first, UpperBound: end})
	if err != nil {
		return o.reportFailure(err)
	}
	it.First()
	for n := 0; n < pageSize && it.Valid() && err == nil; n++ {
		err = fn(it.Key(), it.Value())
		it.Next()
	}
	return o.reportFailure(errors.Join(err, it.Close()))
}
