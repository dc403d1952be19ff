package replica

import (
	"math"

	"github.com/hashicorp/raft"
)

// watchMembers asks the members how far they have come, once after each snapshot.
func (n *raftNode) watchMembers() {
	p, meta := &n.progress, n.fsm.LastSnapshot()
	if meta == nil || meta.Index == p.askedAt.Load() {
		return
	}
	n.spawnOnce(&p.asking, func() {
		if n.logHasRoom() {
			n.askProgress()
		}
		p.askedAt.Store(meta.Index)
	})
}

func (n *raftNode) askProgress() {
	p, members := &n.progress, n.members()
	if len(members) == 0 {
		return // raft restarts
	}
	first, _ := n.logs.FirstIndex()
	applied := map[raft.ServerID]uint64{}
	var others []string
	for _, m := range members {
		id := serverID(m.Name, m.Life)
		if id == n.self {
			continue
		}
		others = append(others, m.Name)
		index, known := p.applied[id]
		if !known {
			index = first // a member that has never answered may need the whole log
		}
		applied[id] = index
	}
	for name, h := range n.hellos(others, n.cfg.Tuning.RPCTimeout) {
		id := serverID(name, h.life)
		if _, isMember := applied[id]; isMember {
			applied[id] = h.applied
		}
	}
	slowest := uint64(math.MaxUint64)
	for _, index := range applied {
		if needsSnapshot := index+1 < first; !needsSnapshot {
			slowest = min(slowest, index)
		}
	}
	p.applied = applied
	p.slowest.Store(min(slowest, n.applied()))
}

// cutLimit returns the last entry up to which a snapshot may truncate the log.
func (n *raftNode) cutLimit() uint64 {
	if !n.logHasRoom() {
		return math.MaxUint64
	}
	return n.progress.slowest.Load()
}

// logHasRoom reports whether the log may grow for a member that is behind. The logs of a process
// never take more of the disk than they leave free. A log that has outgrown its state is not worth
// keeping, since a snapshot is then the shorter transfer.
func (n *raftNode) logHasRoom() bool {
	t := &n.cfg.Tuning
	room := uint64(t.AbsentBytes)
	if disk, err := n.cfg.FS.GetDiskUsage(n.cfg.Dir); err == nil {
		room = min(room, disk.AvailBytes)
	}
	size, err := n.logs.Bytes()
	if err != nil || size >= room/uint64(n.cfg.Shards) {
		return false
	}
	return size < max(uint64(t.TrailingBytes), n.fsm.DiskBytes())
}
