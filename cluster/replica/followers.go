package replica

import (
	"sync"
	"sync/atomic"

	"github.com/hashicorp/raft"
)

// followers records the latest message that each member has acknowledged as a follower of this
// leader. Only a reply to a message sent after a read began proves leadership at the time of the
// read. Raft's own VerifyLeader counts any reply that arrives, even a reply that lay unread while
// this process was paused and a new leader acknowledged writes.
type followers struct {
	sent atomic.Uint64 // messages begun so far

	mu       sync.Mutex // protects answered
	answered map[raft.ServerID]lastAck
	changed  notifier // an answer has come
}

// lastAck is the newest message that a member has answered, and the term in which
// it follows.
type lastAck struct{ term, message uint64 }

// begin numbers a message that is about to be sent.
func (f *followers) begin() (message uint64) { return f.sent.Add(1) }

// begun is the number of the last message that was begun.
func (f *followers) begun() (message uint64) { return f.sent.Load() }

// wait returns a channel that is closed at the next answer.
func (f *followers) wait() <-chan struct{} { return f.changed.wait() }

// follows notes that a member follows in a term, as of an answered message.
func (f *followers) follows(id raft.ServerID, term, message uint64) {
	f.mu.Lock()
	if f.answered == nil {
		f.answered = map[raft.ServerID]lastAck{}
	}
	if a := f.answered[id]; term > a.term || term == a.term && message > a.message {
		f.answered[id] = lastAck{term, message}
	}
	f.mu.Unlock()
	f.changed.notify()
}

// majority reports whether a majority of the voters, including self, followed in the term when they
// answered a message numbered above after.
func (f *followers) majority(members []raft.Server, self raft.ServerID, term, after uint64) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	voters, agree := 0, 0
	for _, m := range members {
		if m.Suffrage != raft.Voter {
			continue
		}
		voters++
		a := f.answered[m.ID]
		if ackedSince := a.term == term && a.message > after; m.ID == self || ackedSince {
			agree++
		}
	}
	return agree > voters/2
}
