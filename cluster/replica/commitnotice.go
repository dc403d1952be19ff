package replica

import (
	"sync"

	"github.com/hashicorp/raft"
)

// commitNotices lets a leader's heartbeats carry a commit index, as etcd's do. In hashicorp/raft a follower
// hears of a commit only with the next entry, or after CommitTimeout, and a read at that follower would wait as long.
//
// A heartbeat names no previous entry, so the follower cannot check it against its log. The index is therefore
// never beyond the last entry at which the follower's log is known to match the leader's, in the leader's term.
type commitNotices struct {
	mu        sync.Mutex
	committed logPosition
	matched   map[raft.ServerID]logPosition
}

// logPosition is an index in the log of the leader of a term.
type logPosition struct{ term, index uint64 }

func (p logPosition) orLater(other logPosition) logPosition {
	if other.term > p.term || other.term == p.term && other.index > p.index {
		return other
	}
	return p
}

// announce makes the heartbeats of a term carry index as committed.
func (c *commitNotices) announce(term, index uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.committed = c.committed.orLater(logPosition{term, index})
}

// accepted notes that a follower has accepted a request. A heartbeat changes nothing.
func (c *commitNotices) accepted(id raft.ServerID, req *raft.AppendEntriesRequest) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.matched == nil {
		c.matched = map[raft.ServerID]logPosition{}
	}
	c.matched[id] = c.matched[id].orLater(logPosition{req.Term, req.PrevLogEntry + uint64(len(req.Entries))})
}

// forget drops the match index of a follower whose connection has failed, because it may restart
// with a different log.
func (c *commitNotices) forget(id raft.ServerID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.matched, id)
}

// index returns the commit index that a heartbeat of a term may carry to a follower, or 0.
func (c *commitNotices) index(id raft.ServerID, term uint64) uint64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	matched := c.matched[id]
	if matched.term != term || c.committed.term != term {
		return 0
	}
	return min(matched.index, c.committed.index)
}
