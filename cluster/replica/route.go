package replica

import (
	"sync/atomic"
	"time"
)

// routerNode is the part of raftNode that a router uses.
type routerNode interface {
	leadership
	isMember() bool
}

// router decides where writes are sent.
type router struct {
	*shared
	raft          routerNode
	suspectLeader func() // called when a forwarded call fails or is slow
	hint          atomic.Pointer[hint]
	looking       atomic.Bool // a search for a hint is running
	routed        time.Time   // when writes last had a destination; owned by the caller of isLeaderless
}

// hint is the leader according to another process. It serves a process that is not a member (any
// more, or yet), whom raft tells nothing, and a member that has just restarted.
type hint struct {
	leader string
	at     time.Time
}

const hintAge = 2 * time.Second

func newRouter(s *shared, raft routerNode) *router {
	r := &router{shared: s, raft: raft, suspectLeader: func() {}}
	if s.cfg.Tuning.Leaderless >= maxLeaderWait {
		r.routed = time.Now()
	} // otherwise a process that has just started refuses at once, and callers go elsewhere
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
		case <-time.After(r.cfg.Tuning.Heartbeat): // a fallback: notifications are only an optimisation
		case <-r.ctx.Done():
			return false
		}
	}
}

// isLeaderless reports whether no leader has been known for so long that callers should try
// elsewhere.
func (r *router) isLeaderless(now time.Time) bool {
	if to, here := r.route(); here || to != "" {
		r.routed = now
		return false
	}
	return now.Sub(r.routed) > r.cfg.Tuning.Leaderless
}

// refreshHint looks for a hint, if this process knows no leader. Raft calls a restarted member only
// after its back-off. A member trusts only the leader's own answer, because the others may still
// name a dead leader.
func (r *router) refreshHint() {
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
