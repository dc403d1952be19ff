package replica

import (
	"errors"
	"log/slog"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// heldLog is the log as raft sees it. It keeps the entries that follow a snapshot
// until the member that is sent the snapshot has them. Raft alone cuts them meanwhile,
// and a snapshot that outlasts the trailing log is followed by another, for ever.
//
// A hold only makes a cut of the head shorter. What it kept goes with the first cut
// after its end.
type heldLog struct {
	raft.LogStore
	limit int64 // of a hold's bytes
	log   *slog.Logger

	mu    sync.Mutex // protects holds; held during a cut
	holds map[raft.ServerID]*logHold
}

// heldSilence is how long a member that has its snapshot may take no entries before it
// counts as gone: longer than a restart.
const heldSilence = 5 * time.Minute

// logHold is what one member lacks.
type logHold struct {
	index uint64    // the last entry that it has, or will have with the snapshot
	began uint64    // the last entry of the log when the hold began
	bytes int64     // of the entries after both
	heard time.Time // when index last moved; zero while the snapshot travels
}

func newHeldLog(under raft.LogStore, limit int64, log *slog.Logger) *heldLog {
	return &heldLog{LogStore: under, limit: limit, log: log, holds: map[raft.ServerID]*logHold{}}
}

var errOvertaken = errors.New("replica: the log was cut while a snapshot was opened; a newer one will be sent")

// hold keeps the entries after a snapshot that is about to be sent. The caller says
// by sent whether it was installed.
func (l *heldLog) hold(id raft.ServerID, index uint64) (sent func(installed bool), err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if first, _ := l.FirstIndex(); first > index+1 {
		return nil, errOvertaken
	}
	h := &logHold{index: index}
	h.began, _ = l.LastIndex()
	l.holds[id] = h
	return func(installed bool) {
		l.mu.Lock()
		defer l.mu.Unlock()
		h.heard = time.Now()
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
	h.heard = time.Now()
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

// DeleteRange implements raft.LogStore. A tail goes whatever is held: it contradicts
// the leader. Of a head raftlog keeps the last entry, whose term the next message names.
func (l *heldLog) DeleteRange(lo, hi uint64) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if last, _ := l.LastIndex(); hi >= last {
		return l.LogStore.DeleteRange(lo, hi)
	}
	return l.cutLocked(lo, hi)
}

// cutHead cuts the entries before one, unless that is the last.
func (l *heldLog) cutHead(index uint64) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if last, _ := l.LastIndex(); index >= last {
		return nil
	}
	return l.cutLocked(0, index)
}

func (l *heldLog) cutLocked(lo, hi uint64) error {
	for id, h := range l.holds {
		switch {
		case !h.heard.IsZero() && time.Since(h.heard) > heldSilence:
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
