package replica

import "time"

// supervise runs until the group closes. It runs the watchdogs for the raft library's known hangs,
// and every operation that replaces the instance. Its tick also drives upkeep, the other parts'
// periodic work, because wake-ups are most of the cost of an idle process.
func (n *raftNode) supervise(upkeep func(tick int)) {
	tick := time.NewTicker(n.cfg.Tuning.Heartbeat / 6)
	defer tick.Stop()
	leader := ""
	for count := 0; ; count++ {
		select {
		case <-n.ctx.Done():
			return
		case why := <-n.restart:
			if !n.dying.Load() {
				n.restartInstance(why)
			}
		case do := <-n.instanceOps:
			do()
		case <-tick.C:
			if n.dying.Load() {
				n.stopInstance() // a leader that cannot apply must not stay one until its process ends
				continue
			}
			n.watchTransfer()
			n.watchLeader()
			leader = n.logLeader(leader)
			upkeep(count)
		}
	}
}
