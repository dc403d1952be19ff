package replica

import (
	"testing"

	"github.com/hashicorp/raft"
)

func TestAHeartbeatCommitsOnlyWhatTheFollowerHasFromThisLeader(t *testing.T) {
	var c commitNotices
	want := func(what string, term, index uint64) {
		t.Helper()
		if got := c.index("b", term); got != index {
			t.Errorf("%s: index %d, want %d", what, got, index)
		}
	}
	c.announce(3, 10)
	c.accepted("b", &raft.AppendEntriesRequest{Term: 3})
	want("the follower has answered only a heartbeat", 3, 0)
	c.accepted("b", &raft.AppendEntriesRequest{Term: 3, PrevLogEntry: 6, Entries: make([]*raft.Log, 2)})
	want("the follower lags", 3, 8)
	c.accepted("b", &raft.AppendEntriesRequest{Term: 3, PrevLogEntry: 12})
	want("the follower has uncommitted entries", 3, 10)
	c.announce(5, 14)
	want("the follower's entries are of an earlier lead", 5, 0)
	want("a late heartbeat of that earlier lead", 3, 0)
	c.accepted("b", &raft.AppendEntriesRequest{Term: 5, PrevLogEntry: 14})
	want("the follower has caught up", 5, 14)
	c.forget("b")
	want("the follower may have restarted", 5, 0)
}
