package replica

import "time"

// confirm returns a read index: an entry at or after every write that any leader acknowledged
// before the call. A leader that became ready in this term has applied all such writes. If a quorum
// still follows it after the call, no other leader had acknowledged anything before the call. So
// its applied index at the time of the call is the read index.
func (n *raftNode) confirm() (index uint64, err error) {
	term := n.ready.Load()
	if term == 0 {
		return 0, errNotLeader
	}
	index = n.applied()
	return index, n.confirmTerm(term, index)
}

// confirmTerm returns nil when a majority has followed this leader in its term at some moment after
// the call. VerifyLeader sends a heartbeat to every follower; a reply to that heartbeat, or to any
// later message, counts. The heartbeats announce that applied is committed.
func (n *raftNode) confirmTerm(term, applied uint64) error {
	in, done, err := n.acquire()
	if err != nil {
		return err
	}
	defer done()
	ra, f := in.raft, &n.followers
	if ra.CurrentTerm() != term { // applied may then count a later leader's entries
		return errNotLeader
	}
	in.trans.commits.announce(term, applied)
	asked := f.begun()
	if in.await(ra.VerifyLeader()) != nil {
		return errNotLeader
	}
	timeout := time.NewTimer(n.cfg.Tuning.RPCTimeout)
	defer timeout.Stop()
	for {
		heard, change := f.wait(), n.changed.wait()
		if n.ready.Load() != term || ra.CurrentTerm() != term {
			return errNotLeader
		}
		if f.majority(ra.GetConfiguration().Configuration().Servers, n.self, term, asked) {
			return nil
		}
		select {
		case <-heard:
		case <-change:
		case <-timeout.C:
			return errNotLeader
		case <-n.ctx.Done():
			return errClosing
		}
	}
}
