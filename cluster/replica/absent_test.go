package replica

import (
	"strings"
	"sync/atomic"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// watchedDisk reports a chosen free space, and counts the links by which a checkpoint is made.
type watchedDisk struct {
	vfs.FS
	free, links *atomic.Uint64
}

func (d watchedDisk) GetDiskUsage(string) (vfs.DiskUsage, error) {
	return vfs.DiskUsage{AvailBytes: d.free.Load()}, nil
}

func (d watchedDisk) Link(from, to string) error {
	d.links.Add(1)
	return d.FS.Link(from, to)
}

// absence is a group whose trailing log has four entries, and from which a follower is away.
type absence struct {
	*world
	free, links atomic.Uint64
	writes      uint64
	away        string
	had         uint64 // the last entry that the follower applied
}

func newAbsence(t *testing.T, absentBytes int64) *absence {
	a := &absence{}
	a.free.Store(1 << 40)
	a.world = three(t, func(c *Config) {
		c.Tuning.TrailingLogs, c.Tuning.AbsentBytes = 4, absentBytes
		c.FS = watchedDisk{c.FS, &a.free, &a.links}
	})
	until(t, "the log to be cut while all members keep up", a.cutsBeyond(t, 8))
	a.equal()
	follower := a.follower()
	a.away, a.had = follower.name, follower.group0().applied()
	follower.shut()
	return a
}

// cutsBeyond returns a function that writes, takes snapshots, and reports whether every running
// replica has lost the entry.
func (a *absence) cutsBeyond(t *testing.T, index uint64) func() bool {
	return func() bool {
		for range 4 {
			a.writes++
			a.leader().put(t, toyCommand(a.writes, strings.Repeat("x", 100)))
		}
		cut := true
		for _, n := range a.up() {
			r := n.group0().raft
			if r.snapshot(4) == nil && r.fsm.LastSnapshot() != nil {
				until(t, "the members to be asked", func() bool { return r.progress.askedAt.Load() == r.fsm.LastSnapshot().Index })
			}
			first, _ := r.logs.FirstIndex()
			cut = cut && first > index
		}
		return cut
	}
}

// Goal: a member that has missed five trailing logs is sent no snapshot, even though the leader
// was restarted meanwhile, and the log is short again afterwards.
func TestAMemberThatWasAwayCatchesUpFromTheLog(t *testing.T) {
	t.Parallel()
	a := newAbsence(t, 0)
	for round := range 5 {
		if round == 2 {
			leader := a.leader()
			leader.shut()
			a.start(leader.name)
		}
		a.cutsBeyond(t, a.had)()
	}
	for _, n := range a.up() {
		if first, _ := n.group0().raft.logs.FirstIndex(); first > a.had {
			t.Errorf("the log of %s begins at %d, but the member that is away has only %d", n.name, first, a.had)
		}
	}
	a.start(a.away)
	a.equal()
	if links := a.links.Load(); links > 0 {
		t.Errorf("%d tables were linked for a snapshot", links)
	}
	until(t, "the log to be let go", a.cutsBeyond(t, a.leader().group0().applied()))
}

// Goal: the log gives way to its limit and to a filling disk, and the member then gets a snapshot.
func TestTheLogForAMemberThatIsAwayIsBounded(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ limit, free uint64 }{"limit": {8 << 10, 1 << 40}, "disk": {0, 1 << 10}} {
		t.Run(name, func(t *testing.T) {
			a := newAbsence(t, int64(c.limit))
			a.free.Store(c.free)
			until(t, "the log to be cut", a.cutsBeyond(t, a.had+1))
			a.start(a.away)
			a.equal()
			if a.links.Load() == 0 {
				t.Error("no snapshot was sent")
			}
		})
	}
}

// Goal: a leader makes no checkpoint for a member that does not answer. Method: do what raft does
// every ten seconds for such a member.
func TestNoSnapshotIsPreparedForAMemberThatIsAway(t *testing.T) {
	t.Parallel()
	a := newAbsence(t, 1)
	until(t, "the log to be cut", a.cutsBeyond(t, a.had+1))
	r := a.leader().group0().raft
	_, snapshot, err := r.fsm.Snapshots().Open(r.fsm.LastSnapshot().ID)
	if err != nil {
		t.Fatal(err)
	}
	if err := r.resume(t.Context(), serverID(a.away, ""), nil, snapshot); err == nil {
		t.Error("the member answered")
	}
	if err := snapshot.Close(); err != nil || a.links.Load() > 0 {
		t.Errorf("%d tables were linked: %v", a.links.Load(), err)
	}
}
