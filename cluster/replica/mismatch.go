package replica

import (
	"context"
	"errors"
)

// reportMismatch tells the leader that this replica would have validated an entry differently.
func (m *membership) reportMismatch(entry uint64) {
	m.metrics.differs.Inc()
	m.log.Error("the leader judged commands otherwise than this replica, which runs the same build", "entry", entry)
	m.spawn(func() {
		to, self := m.raft.leader()
		if self || to == "" {
			return
		}
		ctx, cancel := context.WithTimeout(m.ctx, m.cfg.Tuning.RPCTimeout)
		defer cancel()
		e := m.request()
		e.num(entry)
		e.str(m.cfg.Name)
		if _, err := m.cfg.Calls.Call(ctx, to, methodDoubt, e.b); err != nil {
			m.log.Warn("the leader was not told", "error", err)
		}
	})
}

var errOutlier = errors.New("replica: every other replica of the same build judges otherwise than this one")

// handleMismatch stops this node once all other voters, and at least two, have validated one of its
// entries differently: this node is then the outlier.
func (m *membership) handleMismatch(entry uint64, by string) {
	others := 0
	for _, one := range m.raft.members() {
		if one.Voter && one.Name != m.cfg.Name {
			others++
		}
	}
	m.mu.Lock()
	if m.mismatches.entry != entry {
		m.mismatches = mismatchReports{entry: entry, by: map[string]bool{}}
	}
	m.mismatches.by[by] = true
	all := len(m.mismatches.by) >= max(2, others)
	m.mu.Unlock()
	if all {
		m.fatal(errOutlier)
	}
}
