package replica

import (
	"fmt"
	"time"

	"qianma/cluster/replica/state"
)

// open begins to take part in the group, with the state and the log that are here.
func (n *raftNode) open() error {
	if err := n.checkLog(); err != nil {
		return err
	}
	n.listener = newListener(n.cfg.Mux.Group(n.groupID(n.life)))
	err := n.start()
	if err != nil {
		n.listener.close()
	}
	return err
}

// close undoes open. There must be no callers left.
func (n *raftNode) close() {
	n.stopInstance()
	n.listener.close()
}

// checkLog checks that log and state fit together: raft must be able to go on from the state with
// the entries the log has.
func (n *raftNode) checkLog() error {
	from := uint64(1)
	if meta := n.fsm.LastSnapshot(); meta != nil {
		if _, err := reconcile(n.logs, meta); err != nil {
			return err
		}
		if at := n.applied(); at < meta.Index {
			return fmt.Errorf("%w: state at %d, snapshot at %d", state.ErrDamaged, at, meta.Index)
		}
		from = meta.Index + 1
	}
	if first, _ := n.logs.FirstIndex(); first > from {
		return fmt.Errorf("%w: the log begins at %d, the state needs %d", state.ErrDamaged, first, from)
	}
	return nil
}

// start begins a raft instance.
func (n *raftNode) start() error {
	t := &n.cfg.Tuning
	conf := raftConfig(t, n.self)
	conf.Logger = newQuietLog(n.log)
	l := newStreamLayer(n.listener, n.self, n.cfg.Dialer, n.groupID)
	logs := newHeldLog(n.logs, t.HeldBytes/int64(n.cfg.Shards), n.log)
	logs.cutLimit = n.cutLimit
	in, err := newInstance(conf, logs, n.logs, n.fsm, l, t.RPCTimeout, &n.followers, n.resume, n.rateTo)
	if err != nil {
		return err
	}
	n.mu.Lock()
	n.inst = in
	n.mu.Unlock()
	in.wait.Go(func() { n.watch(in) })
	return nil
}

// stopInstance ends the raft instance and waits for everything it started.
//
// Raft never answers calls that are pending at its shutdown. So the instance is retired first: it
// takes no new calls, and pending calls get their answer, which takes at most a lease when there is
// no majority.
func (n *raftNode) stopInstance() {
	n.mu.Lock()
	in := n.inst
	n.inst = nil
	if in != nil && in.uses == 0 {
		close(in.idle)
	}
	n.mu.Unlock()
	if in == nil {
		return
	}
	n.ready.Store(0)
	n.changed.notify()
	select {
	case <-in.idle:
	case <-time.After(8 * n.cfg.Tuning.Heartbeat):
		n.log.Warn("raft did not answer before it was stopped")
	}
	if err := in.stop(); err != nil {
		n.log.Warn("raft did not stop cleanly", "error", err)
	}
	n.ready.Store(0)
	n.changed.notify()
}

// restartInstance replaces the raft instance with a fresh one on the same log and state.
func (n *raftNode) restartInstance(why string) {
	n.log.Warn("raft is restarted", "guard", why)
	n.metrics.restarts.WithLabelValues(why).Inc()
	n.stopInstance()
	n.transferStuckAt.Store(0)
	if meta := n.fsm.LastSnapshot(); meta != nil {
		if _, err := reconcile(n.logs, meta); err != nil {
			n.fatal(err)
			return
		}
	}
	if err := n.start(); err != nil {
		n.fatal(err)
	}
}
