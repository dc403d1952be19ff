package replica

import (
	"context"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// watch follows an instance's leadership. Raft writes to notify from its main
// loop, so nothing here may take long.
func (n *raftNode) watch(in *raftInstance) {
	var stop context.CancelFunc = func() {}
	var lead sync.WaitGroup
	defer func() {
		stop()
		lead.Wait()
	}()
	for {
		select {
		case leads := <-in.notify:
			n.stepDown(stop)
			if leads {
				ctx, cancel := context.WithCancel(n.ctx)
				stop = cancel
				lead.Go(func() { n.lead(ctx, in) })
			}
			n.changed.notify()
		case <-in.seen:
			n.changed.notify()
		case <-in.done:
			return
		}
	}
}

// lead makes a new leader ready: everything committed before it is applied here, and prepare has
// run.
func (n *raftNode) lead(ctx context.Context, in *raftInstance) {
	for ctx.Err() == nil {
		term := in.raft.CurrentTerm()
		err := n.barrier()
		if err == nil {
			err = n.prepare(ctx)
		}
		if err == nil && in.raft.CurrentTerm() == term && n.becomeLeader(ctx, term) {
			n.changed.notify()
			return
		}
		n.log.Debug("not ready to lead", "error", err)
		pause(ctx, 20*time.Millisecond)
	}
}

// becomeLeader makes this replica ready in a term, unless it has stepped down
// meanwhile: a late call must not overwrite the term of the next lead.
func (n *raftNode) becomeLeader(ctx context.Context, term uint64) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	if ctx.Err() != nil {
		return false
	}
	n.ready.Store(term)
	return true
}

// stepDown ends a term of leadership. The replica is no longer ready, and cannot become ready in
// that term.
func (n *raftNode) stepDown(stop context.CancelFunc) {
	n.mu.Lock()
	defer n.mu.Unlock()
	stop()
	n.ready.Store(0)
}

// transferLeadership hands leadership over before this node stops, so that writers wait for
// milliseconds instead of an election. The instance is about to stop, so a transfer that hangs
// (hashicorp/raft#696) does no harm.
func (n *raftNode) transferLeadership() {
	ra := n.currentRaft()
	if ra == nil || !n.leads() || n.fail.Err() != nil || len(ra.GetConfiguration().Configuration().Servers) < 2 {
		return
	}
	done := make(chan struct{})
	f := ra.LeadershipTransfer()
	go func() {
		defer close(done)
		_ = f.Error()
	}()
	select {
	case <-done:
	case <-time.After(n.cfg.Tuning.Heartbeat):
	}
}

// handOver makes a voter the leader. A transfer that hangs is left to watchTransfer.
func (n *raftNode) handOver(to Member) error {
	in, done, err := n.acquire()
	if err != nil {
		return err
	}
	defer done()
	id, ended := serverID(to.Name, to.Life), make(chan error, 1)
	go func() { ended <- in.await(in.raft.LeadershipTransferToServer(id, raft.ServerAddress(id))) }()
	select {
	case err := <-ended:
		return err
	case <-time.After(n.cfg.Tuning.Heartbeat):
		return context.DeadlineExceeded
	}
}
