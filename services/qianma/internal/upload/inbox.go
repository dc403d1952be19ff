package upload

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"qianma/cluster/seal"
	"qianma/internal/sheet"
)

// The listener's part of a spool is a directory of parcels. A parcel is a file of encrypted blocks (block.go),
// one for each message, and is named by its creation time. Only the newest parcel is written to, and it is
// closed before it is sent. A parcel is removed when both carriers hold its rows.

const (
	inboxDir  = "listener"
	parcelExt = ".1" // the version of the format
)

// parcelCost estimates the disk space that a file needs in addition to its content.
const parcelCost = 4 << 10

var errInboxFull = errors.New("the spool is full; messages are taken again when the province has taken those before them")

// inbox keeps the rows of messages. It is safe for concurrent use.
type inbox struct {
	dir   string
	lock  io.Closer
	ring  *seal.Ring
	limit int64
	wake  chan struct{} // signalled when there may be a parcel to take

	mu     sync.Mutex
	closed []*parcel // parcels that wait for take, oldest first
	open   *parcel   // the parcel being written, or nil
	last   int64     // the timestamp in the newest parcel's name
	bytes  int64
	count  int // parcels on disk, including those being sent
}

type parcel struct {
	name  string
	bytes int64

	// These fields are used while the parcel is open, and are changed under inbox.mu.
	blocks  blockWriter
	rows    int
	written atomic.Int64 // blocks written

	syncing    sync.Mutex
	file       *os.File
	synced     int64       // blocks synced
	failed     error       // the first error of a sync
	syncFailed atomic.Bool // whether failed is set; readable without the lock
}

func (p *parcel) begun() time.Time {
	nanos, _ := strconv.ParseInt(strings.TrimSuffix(p.name, parcelExt), 10, 64) // openInbox has validated the name
	return time.Unix(0, nanos)
}

// openInbox locks the listener's directory, and loads the parcels that an earlier process left.
func openInbox(spool string, limit int64) (_ *inbox, err error) {
	in := &inbox{dir: filepath.Join(spool, inboxDir), limit: limit, wake: make(chan struct{}, 1)}
	if err := os.MkdirAll(in.dir, 0o700); err != nil {
		return nil, err
	}
	if in.lock, err = lockDir(in.dir); err != nil {
		return nil, err
	}
	err = in.loadParcels()
	if err == nil {
		in.ring, err = openRing(spool)
	}
	if err = errors.Join(err, syncPath(spool), syncPath(filepath.Dir(spool))); err != nil {
		return nil, errors.Join(err, in.lock.Close())
	}
	if len(in.closed) > 0 { // report a wrong key before accepting any message
		if _, err := in.rows(in.closed[0]); err != nil && !errors.Is(err, errDamaged) {
			return nil, errors.Join(err, in.lock.Close())
		}
	}
	return in, nil
}

// loadParcels queues the parcels that are on disk.
func (in *inbox) loadParcels() error {
	files, err := os.ReadDir(in.dir)
	for _, f := range files {
		stem, hasExt := strings.CutSuffix(f.Name(), parcelExt)
		nanos, nameErr := strconv.ParseInt(stem, 10, 64)
		info, statErr := f.Info()
		if !hasExt || nameErr != nil || statErr != nil {
			return fmt.Errorf("%s is no file that this build knows; go on with the build that wrote it, or take it out", filepath.Join(in.dir, f.Name()))
		}
		in.closed = append(in.closed, &parcel{name: f.Name(), bytes: info.Size() + parcelCost})
		in.last = nanos
		in.bytes += info.Size() + parcelCost
		in.count++
	}
	return err
}

func (in *inbox) close() error {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.closeParcel()
	return in.lock.Close()
}

// put returns when the rows of a message are on disk. Concurrent calls share a sync.
func (in *inbox) put(rows []sheet.Row) error {
	p, block, err := in.write(rows)
	if err == nil {
		err = p.sync(block)
	}
	signal(in.wake)
	return err
}

// write appends the rows as one block, without syncing. It returns the block's number in p, counted from 1.
func (in *inbox) write(rows []sheet.Row) (p *parcel, block int64, err error) {
	in.mu.Lock()
	defer in.mu.Unlock()
	if in.bytes >= in.limit {
		return nil, 0, errInboxFull
	}
	if in.open != nil && (in.open.rows+len(rows) > batchRows || in.open.syncFailed.Load()) {
		in.closeParcel()
	}
	if in.open == nil {
		if err := in.openParcel(); err != nil {
			return nil, 0, err
		}
	}
	p = in.open
	for i := range rows {
		p.blocks.raw = appendRow(p.blocks.raw, &rows[i])
	}
	p.blocks.rows, p.rows = len(rows), p.rows+len(rows)
	size := int64(len(p.blocks.raw))
	p.bytes, in.bytes = p.bytes+size, in.bytes+size
	if err := errors.Join(p.blocks.flush(), p.blocks.out.Flush()); err != nil {
		in.closeParcel() // nothing may follow half a block
		return nil, 0, err
	}
	return p, p.written.Add(1), nil
}

func (in *inbox) openParcel() error {
	in.last = max(in.last+1, time.Now().UnixNano()) // names keep increasing if the clock is set back
	p := &parcel{name: fmt.Sprintf("%019d%s", in.last, parcelExt), bytes: parcelCost}
	f, err := os.OpenFile(filepath.Join(in.dir, p.name), os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	if err := syncPath(in.dir); err != nil {
		return errors.Join(err, f.Close(), os.Remove(f.Name()))
	}
	p.file, p.blocks = f, blockWriter{out: bufio.NewWriter(f), ring: in.ring, entry: p.name}
	in.open, in.bytes, in.count = p, in.bytes+parcelCost, in.count+1
	return nil
}

// sync makes a block durable, together with all blocks written so far. A failure is permanent, because the
// kernel may have dropped unsynced data even if a second fsync succeeds.
func (p *parcel) sync(block int64) error {
	p.syncing.Lock()
	defer p.syncing.Unlock()
	if block <= p.synced {
		return nil
	}
	if p.failed == nil {
		written := p.written.Load()
		if p.failed = p.file.Sync(); p.failed == nil {
			p.synced = written
		}
		p.syncFailed.Store(p.failed != nil)
	}
	return p.failed
}

// closeParcel closes the open parcel, if any, and queues it. in.mu must be held.
func (in *inbox) closeParcel() {
	if p := in.open; p != nil {
		_ = p.sync(p.written.Load()) // callers of put get the error from their own sync
		_ = p.file.Close()
		p.blocks = blockWriter{}
		in.closed, in.open = append(in.closed, p), nil
	}
}

// take dequeues the oldest parcel, closing the open parcel if there is no other. It returns nil if there is
// none.
func (in *inbox) take() *parcel {
	in.mu.Lock()
	defer in.mu.Unlock()
	if len(in.closed) == 0 {
		in.closeParcel()
	}
	if len(in.closed) == 0 {
		return nil
	}
	p := in.closed[0]
	in.closed = in.closed[1:]
	return p
}

// rows returns the rows of all messages in a parcel.
func (in *inbox) rows(p *parcel) ([]sheet.Row, error) {
	messages, err := in.messages(p)
	return slices.Concat(messages...), err
}

// messages reads a parcel, and numbers its rows from 1. If a block is corrupt, it returns the other messages
// together with errDamaged.
func (in *inbox) messages(p *parcel) (all [][]sheet.Row, err error) {
	f, err := os.Open(filepath.Join(in.dir, p.name))
	if err != nil {
		return nil, err
	}
	defer f.Close()
	b := &blocks{file: f, ring: in.ring, entry: p.name}
	if b.at, err = blockOffsets(f, blockHead); err != nil {
		return nil, err
	}
	var damage error
	number := 0
	for n := range b.at {
		rows, err := b.rows(n)
		switch {
		case errors.Is(err, errDamaged):
			damage = errDamaged
		case err != nil:
			return nil, err
		}
		for i := range rows {
			number++
			rows[i].Number = number
		}
		all = append(all, rows)
	}
	return all, damage
}

// remove deletes a parcel. The deletion is not synced, because resending the parcel after a crash is harmless.
func (in *inbox) remove(p *parcel) error {
	if err := os.Remove(filepath.Join(in.dir, p.name)); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	in.mu.Lock()
	defer in.mu.Unlock()
	in.bytes, in.count = in.bytes-p.bytes, in.count-1
	return nil
}

// isBehind reports whether closed parcels are waiting to be taken.
func (in *inbox) isBehind() bool {
	in.mu.Lock()
	defer in.mu.Unlock()
	return len(in.closed) > 0
}

func (in *inbox) isEmpty() bool {
	in.mu.Lock()
	defer in.mu.Unlock()
	return in.count == 0
}
