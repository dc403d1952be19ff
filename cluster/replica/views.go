package replica

import (
	"errors"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
)

// Bounds of the views that a group holds open for other processes.
const (
	viewsMax   = 4096
	viewIdle   = 30 * time.Second // idle time after which a view is closed: its reader has gone
	fetchBytes = 1 << 20          // size of an answer; it may be exceeded by one row
)

// keyRange is one read of a view: the key from, a scan up to to, or a scan to the end.
type keyRange struct {
	kind     uint64
	from, to string
}

const (
	rangeKey = iota
	rangeBounded
	rangeOpen
)

// lentViews are the views of a group that are open for other processes.
type lentViews struct {
	mu     sync.Mutex
	open   map[uint64]*lentView
	closed bool
}

type lentView struct {
	mu   sync.Mutex
	view machine.View // nil once it is closed
	idle *time.Timer
}

var errViewGone = problem.New(problem.Unavailable, "the shard was closed while it was being read", "ask again").After(millis(50))

// lend takes ownership of a view and returns its id, which is never 0.
func (l *lentViews) lend(v machine.View) (uint64, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch {
	case l.closed:
		return 0, errors.Join(errClosing, v.Close())
	case len(l.open) >= viewsMax:
		return 0, errors.Join(problem.New(problem.Overloaded, "too many reads of this shard are under way", "wait a moment and ask again").After(millis(200)), v.Close())
	case l.open == nil:
		l.open = map[uint64]*lentView{}
	}
	id := rand.Uint64() | 1
	l.open[id] = &lentView{view: v, idle: time.AfterFunc(viewIdle, func() { l.end(id) })}
	return id, nil
}

func (l *lentViews) end(id uint64) {
	l.mu.Lock()
	v := l.open[id]
	delete(l.open, id)
	l.mu.Unlock()
	if v == nil {
		return
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	v.idle.Stop()
	_ = v.view.Close() // its reader was told of a failure with the read
	v.view = nil
}

func (l *lentViews) close() {
	l.mu.Lock()
	l.closed = true
	ids := slices.Collect(maps.Keys(l.open))
	l.mu.Unlock()
	for _, id := range ids {
		l.end(id)
	}
}

// fetch answers as many of the ranges as fit, one at least.
func (l *lentViews) fetch(d *dec) ([]byte, error) {
	id, rows := d.num(), d.num()
	l.mu.Lock()
	v := l.open[id]
	l.mu.Unlock()
	if v == nil {
		return nil, errViewGone
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.view == nil {
		return nil, errViewGone
	}
	v.idle.Reset(viewIdle)
	e := newEnc()
	for len(d.p) > 0 && len(e.b) < fetchBytes {
		r := keyRange{d.num(), d.str(), d.str()}
		if d.bad || rows == 0 {
			return nil, malformed()
		}
		r.read(e, v.view, rows)
	}
	if f, ok := v.view.(interface{ Err() error }); ok && f.Err() != nil {
		return nil, f.Err()
	}
	return e.b, nil
}

// read writes the first rows of a range, each behind a flag, and then whether more follow.
func (r keyRange) read(e *enc, from machine.Reader, rows uint64) {
	more := false
	add := func(key, value []byte) bool {
		if more = rows == 0 || len(e.b) >= fetchBytes; !more {
			rows--
			e.flag(true)
			e.bytes(key)
			e.bytes(value)
		}
		return !more
	}
	switch r.kind {
	case rangeKey:
		if value, ok := from.Get([]byte(r.from)); ok {
			add(nil, value)
		}
	case rangeBounded:
		from.Scan([]byte(r.from), []byte(r.to), add)
	default:
		from.Scan([]byte(r.from), nil, add)
	}
	e.flag(false)
	e.flag(more)
}
