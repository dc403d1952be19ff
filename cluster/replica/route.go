package replica

import (
	"sync/atomic"
	"time"
)

// following is what a router needs of the node in the raft group.
type following interface {
	leadership
	isMember() bool
}

// router knows where writes go.
type router struct {
	*shared
	raft    following
	doubt   func() // hears that a forwarded call has failed, or takes long
	hint    atomic.Pointer[hint]
	looking atomic.Bool // for a hint
	routed  time.Time   // when writes last had somewhere to go; owned by who calls isLeaderless
}

// hint is who leads according to another process. It serves a process that is
// not a member (any more, or yet), whom raft tells nothing, and a member that has just restarted.
type hint struct {
	leader string
	at     time.Time
}

const hintAge = 2 * time.Second

func newRouter(s *shared, raft following) *router {
	r := &router{shared: s, raft: raft, doubt: func() {}}
	if s.cfg.Tuning.Leaderless >= patience {
		r.routed = time.Now()
	} // else: who has just started knows nobody, and callers have elsewhere to go
	return r
}

// route says where calls go: here, to another process, or nowhere yet.
func (r *router) route() (to string, here bool) {
	if r.raft.leads() {
		return "", true
	}
	switch name, self := r.raft.leader(); {
	case self:
		return "", false // elected, and not ready yet
	case name != "":
		return name, false
	}
	if h := r.hint.Load(); h != nil && time.Since(h.at) < hintAge {
		return h.leader, false
	}
	return "", false
}

// await waits until it is known where calls go; false when the group closes.
func (r *router) await() bool {
	for {
		change := r.changed.wait()
		if to, here := r.route(); here || to != "" {
			return true
		}
		select {
		case <-change:
		case <-time.After(r.cfg.Tuning.Heartbeat): // being notified is a help, not the truth
		case <-r.ctx.Done():
			return false
		}
	}
}

// isLeaderless reports whether nobody has been known to lead for so long that a caller
// does better to go elsewhere.
func (r *router) isLeaderless(now time.Time) bool {
	if to, here := r.route(); here || to != "" {
		r.routed = now
		return false
	}
	return now.Sub(r.routed) > r.cfg.Tuning.Leaderless
}

// lookAround looks for a hint, if this process knows no leader. Raft calls a restarted member only after its
// back-off. A member takes only a leader's own word, because the others may still name a dead one.
func (r *router) lookAround() {
	if h := r.hint.Load(); h != nil && time.Since(h.at) < hintAge/2 {
		return
	}
	if name, _ := r.raft.leader(); name != "" {
		return
	}
	isMember := r.raft.isMember()
	r.spawnOnce(&r.looking, func() {
		for _, p := range r.layout.Load().holders(r.shard) {
			if p == r.cfg.Name {
				continue
			}
			h, err := r.askHello(r.ctx, p)
			namesAnother := err == nil && h.leader != "" && h.leader != r.cfg.Name
			if namesAnother && (h.leads || !isMember) {
				r.hint.Store(&hint{leader: h.leader, at: time.Now()})
				r.changed.notify()
				return
			}
		}
	})
}
