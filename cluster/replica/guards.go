package replica

import (
	"time"

	"github.com/hashicorp/raft"
)

// Names of the guards, as metrics and logs show them.
const (
	guardTransfer = "stuck_transfer" // hashicorp/raft#696
	guardSnapshot = "stale_tail"     // hashicorp/raft#697
)

// watchTransfer restarts raft on a leader that has answered "leadership transfer in progress" for
// longer than a transfer can take: an interrupted transfer leaves the flag set, and the leader
// refuses every entry for ever (hashicorp/raft#696).
func (n *raftNode) watchTransfer() {
	if since := n.transferStuckAt.Load(); since != 0 && time.Since(time.Unix(0, since)) > 2*n.cfg.Tuning.Election {
		n.restartInstance(guardTransfer)
	}
}

// installed is called for every received snapshot, on raft's goroutine. A tail that contradicts the
// snapshot is gone from the log now, but raft still believes in it: the instance must be restarted,
// else it refuses every entry and is sent the same snapshot for ever (hashicorp/raft#697). The same
// snapshot twice indicates that loop, regardless of its cause.
func (n *raftNode) installed(meta *raft.SnapshotMeta) {
	stale, err := reconcile(n.logs, meta)
	if err != nil {
		n.fatal(err)
		return
	}
	n.mu.Lock()
	loop := n.installs.loop(meta)
	n.mu.Unlock()
	if stale || loop {
		n.requestRestart(guardSnapshot)
	}
}

// requestRestart asks for a restart of the raft instance.
func (n *raftNode) requestRestart(why string) {
	select {
	case n.restart <- why:
	default: // a restart is already pending
	}
}
