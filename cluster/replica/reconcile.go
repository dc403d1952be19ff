package replica

import (
	"github.com/hashicorp/raft"

	"qianma/cluster/raftlog"
)

// reconcile makes a log agree with the snapshot the state is based on. Raft keeps a follower's
// entries after an installed snapshot; when that tail contradicts the snapshot, the follower can
// never append to it and is sent the same snapshot for ever (hashicorp/raft#697). This function
// follows the Raft paper: the tail stays if the log has the snapshot's last entry with its term,
// else the whole log goes. stale says that a running raft instance still believes in a tail that is
// gone, and must be restarted.
func reconcile(log *raftlog.Group, meta *raft.SnapshotMeta) (stale bool, err error) {
	first, _ := log.FirstIndex()
	last, _ := log.LastIndex()
	if last == 0 || first > meta.Index {
		return false, nil // empty, or cut at the snapshot
	}
	var at raft.Log
	if last >= meta.Index {
		if err := log.GetLog(meta.Index, &at); err != nil {
			return false, err
		}
		if at.Term == meta.Term {
			return false, nil
		}
	}
	return last >= meta.Index, log.DeleteRange(first, last)
}

// installs counts how often the same snapshot was received without progress in between.
type installs struct {
	index, term uint64
	times       int
}

// loop notes a received snapshot, and reports whether it came twice in a row.
func (i *installs) loop(meta *raft.SnapshotMeta) bool {
	if i.index != meta.Index || i.term != meta.Term {
		*i = installs{index: meta.Index, term: meta.Term}
	}
	i.times++
	loop := i.times >= 2
	if loop {
		i.times = 0
	}
	return loop
}
