package replica

import (
	"context"
	"sync/atomic"
	"time"

	"qianma/cluster/replica/state"
)

// Intervals between searches for the leader of a shard that is held elsewhere.
const (
	locateEager = 50 * time.Millisecond // while callers fail or wait
	locateIdle  = time.Second           // while there is no leader
	locateCalm  = 10 * time.Second      // while all is well
)

// locator finds the leader of a group that this process is not a raft member of.
type locator struct {
	*shared
	known     atomic.Pointer[string]
	level     atomic.Pointer[state.Level] // versions in force in the group; nil until a leader reports them
	refreshes chan struct{}               // capacity 1
}

func (l *locator) leader() (name string, self bool) {
	if p := l.known.Load(); p != nil {
		name = *p
	}
	return name, false
}

func (*locator) leads() bool    { return false }
func (*locator) isMember() bool { return false }

// requestRefresh asks for a new search for the leader soon.
func (l *locator) requestRefresh() {
	select {
	case l.refreshes <- struct{}{}:
	default:
	}
}

// refresh asks the last known leader, then if necessary the holders. If none of them is in the
// group, it asks all peers: the group has yet to move, or has moved under a newer map.
func (l *locator) refresh() (found bool) {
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

// ask returns the first process that says it leads. If none does, it returns the leader named by
// the answer with the highest term.
func (l *locator) ask(names []string, limit time.Duration) (leader string, sure, formed bool) {
	var term uint64
	for name, h := range l.hellos(names, limit) {
		if h.leads {
			l.level.Store(&h.activeLevel)
			return name, true, true
		}
		if formed = formed || h.formed; h.leader != "" && h.term >= term {
			leader, term = h.leader, h.term
		}
	}
	return leader, false, formed
}

// callLeader calls the known leader once.
func (l *locator) callLeader(ctx context.Context, method string, req []byte) (raw []byte, to string, err error) {
	if to, _ = l.leader(); to == "" {
		err = errUnreached
	} else {
		raw, err = l.cfg.Calls.Call(ctx, to, method, req)
	}
	if err != nil {
		l.requestRefresh()
	}
	return raw, to, err
}

// callUntilAnswered retries a call until a leader answers or ctx ends.
func (l *locator) callUntilAnswered(ctx context.Context, method string, req []byte) (raw []byte, to string, err error) {
	for {
		if raw, to, err = l.callLeader(ctx, method, req); err == nil || ctx.Err() != nil || l.ctx.Err() != nil {
			return raw, to, err
		}
		pause(ctx, locateEager)
	}
}
