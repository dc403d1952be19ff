package replica

import (
	"errors"
	"log/slog"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// heldLog is the log as raft sees it. It keeps the entries that follow a snapshot until the member
// that is sent the snapshot has them. Raft alone would truncate them meanwhile, and a snapshot that
// outlasts the trailing log is followed by another, for ever.
//
// A hold only shortens a truncation of the log's head. The retained entries are deleted by the
// first truncation after the hold ends.
type heldLog struct {
	raft.LogStore
	limit int64 // maximum bytes of one hold
	log   *slog.Logger
	// cutLimit returns how far raft may truncate the head, for the sake of members that are behind.
	// It does not restrain truncateHead, by which swept facts leave the log. nil: no limit.
	cutLimit func() uint64

	mu    sync.Mutex // protects holds; held during a truncation
	holds map[raft.ServerID]*logHold
}

// holdTimeout is how long a member that has its snapshot may take no entries before it
// counts as gone: longer than a restart.
const holdTimeout = 5 * time.Minute

// logHold describes the entries that one member still needs.
type logHold struct {
	index      uint64    // the last entry that it has, or will have with the snapshot
	began      uint64    // the last entry of the log when the hold began
	bytes      int64     // size of the entries after both index and began
	progressAt time.Time // when index last moved; zero while the snapshot travels
}

func newHeldLog(under raft.LogStore, limit int64, log *slog.Logger) *heldLog {
	return &heldLog{LogStore: under, limit: limit, log: log, holds: map[raft.ServerID]*logHold{}}
}

var errLogTruncated = errors.New("replica: the log was cut while a snapshot was opened; a newer one will be sent")

// hold keeps the entries after a snapshot that is about to be sent. The caller calls sent to report
// whether the snapshot was installed.
func (l *heldLog) hold(id raft.ServerID, index uint64) (sent func(installed bool), err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if first, _ := l.FirstIndex(); first > index+1 {
		return nil, errLogTruncated
	}
	h := &logHold{index: index}
	h.began, _ = l.LastIndex()
	l.holds[id] = h
	return func(installed bool) {
		l.mu.Lock()
		defer l.mu.Unlock()
		h.progressAt = time.Now()
		if !installed && l.holds[id] == h { // a later term may have begun another
			delete(l.holds, id)
		}
	}, nil
}

// appended notes that a member has stored entries.
func (l *heldLog) appended(id raft.ServerID, entries []*raft.Log) {
	if len(entries) == 0 {
		return // a heartbeat must not wait for a cut
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	h := l.holds[id]
	if h == nil {
		return
	}
	for _, e := range entries {
		if e.Index > max(h.index, h.began) {
			h.bytes -= int64(len(e.Data))
		}
		h.index = max(h.index, e.Index)
	}
	h.progressAt = time.Now()
	if last, _ := l.LastIndex(); h.index >= last {
		delete(l.holds, id)
	}
}

// StoreLog implements raft.LogStore.
func (l *heldLog) StoreLog(e *raft.Log) error { return l.StoreLogs([]*raft.Log{e}) }

// StoreLogs implements raft.LogStore.
func (l *heldLog) StoreLogs(entries []*raft.Log) error {
	l.mu.Lock()
	for _, h := range l.holds {
		for _, e := range entries {
			h.bytes += int64(len(e.Data))
		}
	}
	l.mu.Unlock()
	return l.LogStore.StoreLogs(entries)
}

// DeleteRange implements raft.LogStore. A tail is deleted regardless of holds, because it
// contradicts the leader. When the head is truncated, raftlog keeps the last entry, whose term the
// next message needs.
func (l *heldLog) DeleteRange(lo, hi uint64) error {
	limit := hi
	if l.cutLimit != nil {
		limit = min(hi, l.cutLimit()) // outside the lock, for which writes wait
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if last, _ := l.LastIndex(); hi >= last {
		return l.LogStore.DeleteRange(lo, hi)
	}
	return l.truncateLocked(lo, limit)
}

// truncateHead deletes the entries before index, unless index is the last entry.
func (l *heldLog) truncateHead(index uint64) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if last, _ := l.LastIndex(); index >= last {
		return nil
	}
	return l.truncateLocked(0, index)
}

func (l *heldLog) truncateLocked(lo, hi uint64) error {
	for id, h := range l.holds {
		switch {
		case !h.progressAt.IsZero() && time.Since(h.progressAt) > holdTimeout:
			delete(l.holds, id)
		case h.bytes > l.limit:
			delete(l.holds, id)
			l.log.Warn("a member is too far behind to hold the log for it, and will need another snapshot: check its link and its disk",
				"member", id, "bytes", h.bytes)
		default:
			hi = min(hi, h.index)
		}
	}
	if hi < lo {
		return nil
	}
	return l.LogStore.DeleteRange(lo, hi)
}
