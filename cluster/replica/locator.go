package replica

import (
	"context"
	"sync/atomic"
	"time"

	"qianma/cluster/replica/state"
)

// The paces of looking for the leader of a shard that lies elsewhere.
const (
	locateEager = 50 * time.Millisecond // while callers fail or wait
	locateIdle  = time.Second           // while nobody leads
	locateCalm  = 10 * time.Second      // while all is well
)

// locator knows who leads a group of which raft tells this process nothing.
type locator struct {
	*shared
	known  atomic.Pointer[string]
	level  atomic.Pointer[state.Level] // in force there; nil: no leader has said
	doubts chan struct{}               // holds one
}

func (l *locator) leader() (name string, self bool) {
	if p := l.known.Load(); p != nil {
		name = *p
	}
	return name, false
}

func (*locator) leads() bool    { return false }
func (*locator) isMember() bool { return false }

// doubt has the leader looked for soon.
func (l *locator) doubt() {
	select {
	case l.doubts <- struct{}{}:
	default:
	}
}

// look asks the last leader; if need be the holders; and everybody if none of those is in the
// group, which then has yet to move, or has moved by a newer map.
func (l *locator) look() (found bool) {
	was, _ := l.leader()
	layout := l.layout.Load()
	name, sure, formed := l.ask(union([]string{was}), l.cfg.Tuning.Heartbeat/6)
	if !sure {
		name, _, formed = l.ask(union([]string{was}, layout.holders(l.shard)), l.cfg.Tuning.Heartbeat/2)
	}
	if !formed {
		began := time.Now()
		name, _, formed = l.ask(layout.Peers, l.cfg.Tuning.Heartbeat)
		if !formed && time.Since(began) >= l.cfg.Tuning.Heartbeat {
			name = was // silence may be overload, also this process's own
		}
	}
	if name != was {
		l.known.Store(&name)
		l.changed.notify()
	}
	return name != ""
}

// ask ends at the first process that leads. Without one, the word of the highest term counts.
func (l *locator) ask(names []string, limit time.Duration) (leader string, sure, formed bool) {
	var term uint64
	for name, h := range l.hellos(names, limit) {
		if h.leads {
			l.level.Store(&h.reached)
			return name, true, true
		}
		if formed = formed || h.formed; h.leader != "" && h.term >= term {
			leader, term = h.leader, h.term
		}
	}
	return leader, false, formed
}

// callLeader is one try.
func (l *locator) callLeader(ctx context.Context, method string, req []byte) (raw []byte, to string, err error) {
	if to, _ = l.leader(); to == "" {
		err = errUnreached
	} else {
		raw, err = l.cfg.Calls.Call(ctx, to, method, req)
	}
	if err != nil {
		l.doubt()
	}
	return raw, to, err
}

// insist repeats a question until a leader answers or ctx ends.
func (l *locator) insist(ctx context.Context, method string, req []byte) (raw []byte, to string, err error) {
	for {
		if raw, to, err = l.callLeader(ctx, method, req); err == nil || ctx.Err() != nil || l.ctx.Err() != nil {
			return raw, to, err
		}
		pause(ctx, locateEager)
	}
}
