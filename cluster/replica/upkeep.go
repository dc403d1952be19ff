package replica

import (
	"encoding/binary"
	"time"

	"qianma/cluster/replica/state"
)

// upkeep runs membership's periodic work.
func (m *membership) upkeep() {
	m.compact()
	m.raft.watchMembers()
	m.rotate()
	m.watchLoss()
	m.raiseRules()
}

// compact records a snapshot once enough bytes have been applied, and keeps
// fewer entries behind it the larger they are: both the log on disk and the
// replay at the next start stay bounded in bytes.
func (m *membership) compact() {
	t := &m.cfg.Tuning
	bytes := m.fsm.Unsaved()
	if bytes < t.SnapshotBytes {
		return
	}
	m.spawnOnce(&m.snapshotting, func() {
		before := uint64(0)
		if meta := m.fsm.LastSnapshot(); meta != nil {
			before = meta.Index
		}
		mean := uint64(bytes)/max(1, m.applied()-min(before, m.applied())) + 1
		if err := m.raft.snapshot(min(t.TrailingLogs, max(uint64(t.TrailingBytes)/mean, min(t.TrailingLogs, 256)))); err != nil {
			m.log.Debug("no snapshot was recorded", "error", err)
		}
	})
}

// minRotation keeps a clock that jumps there and back from ending two
// generations of keys at once.
const minRotation = time.Hour

// rotate begins a new generation of idempotency keys when the current generation reaches
// Tuning.KeyAge. A generation that was begun by a clock ahead of ours gets its full age by this
// process's monotonic clock. If it were ended at once, a wrong clock and a right clock would
// alternate and forget every key between them.
func (m *membership) rotate() {
	age := m.cfg.Tuning.KeyAge
	now := m.fsm.Meta()
	m.mu.Lock()
	if now.Generation != m.seenKeys {
		if m.seenKeys != 0 {
			m.rotated = time.Now()
		}
		m.seenKeys = now.Generation
	}
	lived := time.Since(m.rotated)
	m.mu.Unlock()
	since := m.cfg.Clock.Now().Sub(time.Unix(0, now.Rotated))
	mayRotateAgain := now.Generation == 1 || lived >= min(minRotation, age)
	agedByClock := since >= age && mayRotateAgain
	agedByTimer := since < 0 && lived >= age
	if due := agedByClock || agedByTimer; !due || now.Generation == 0 || !m.raft.leads() {
		return
	}
	m.spawnOnce(&m.snapshotting, func() {
		if _, err := m.raft.apply(state.KindRotate, binary.BigEndian.AppendUint32(nil, now.Generation)); err == nil {
			m.mu.Lock()
			m.rotated = time.Now()
			m.mu.Unlock()
		}
	})
}
