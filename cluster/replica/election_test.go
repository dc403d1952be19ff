package replica

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

// Goal: another stands for a leader that hangs once a majority has not heard
// from it, without waiting for raft's own timeouts. Method: the followers' are an
// hour, and the leader is cut off from both, which agree. An election that a busy
// machine began right before the cut leaves them without a leader to abandon, and
// without anything that this is about: then another carrier is tried.
func TestAHungLeaderIsFollowedSoon(t *testing.T) {
	for range 10 {
		w := three(t, func(c *Config) { c.Tuning.Heartbeat = 2 * time.Second })
		lead := w.leader()
		var rest []*raft.Raft
		for _, name := range w.besides(lead) {
			rest = append(rest, raftOf(w.node(name)))
			patient(t, rest[len(rest)-1])
		}
		w.split([]string{lead.name}, w.besides(lead))
		stands := func(ra *raft.Raft) bool { return ra.State() != raft.Follower }
		believes := func(ra *raft.Raft) bool {
			_, id := ra.LeaderWithID()
			return id == lead.group0().raft.self || stands(ra) // who stands has let go of its leader before
		}
		followed := false
		until(t, "another stands", func() bool { // and is elected, unless both stood and split the vote
			followed = slices.ContainsFunc(rest, stands)
			return followed || !believes(rest[0]) || !believes(rest[1])
		})
		if followed {
			return
		}
		w.stop()
	}
	t.Fatal("no carrier had two followers of the leader that was cut off")
}

// patient has raft itself never call an election.
func patient(t *testing.T, ra *raft.Raft) {
	t.Helper()
	c := ra.ReloadableConfig()
	c.HeartbeatTimeout, c.ElectionTimeout = time.Hour, time.Hour
	if err := ra.ReloadConfig(c); err != nil {
		t.Fatal(err)
	}
}

// Goal: a follower that alone does not hear the leader does not depose it. Method:
// it is asked, and seen not to stand, while the other follower has heard from the
// leader at every moment; where a busy machine kept that one from hearing it,
// another carrier is tried.
func TestAFollowerAloneDoesNotCallItsLeaderHung(t *testing.T) {
	for range 10 {
		if aloneInSilence(t) {
			return
		}
	}
	t.Fatal("no carrier had a follower that heard its leader all the time")
}

// aloneInSilence is false when one member's silence was not the only one.
func aloneInSilence(t *testing.T) bool {
	w := three(t, func(c *Config) { c.Tuning.Heartbeat = 4 * time.Second })
	defer w.stop()
	lead := w.leader()
	last, other := w.node(w.besides(lead)[0]), w.node(w.besides(lead)[1])
	g, ra, hears := last.group0(), raftOf(last), raftOf(other)
	until(t, "both followers to be members", func() bool { return g.raft.isMember() && other.group0().raft.isMember() })
	silence := g.cfg.Tuning.Heartbeat
	patient(t, ra)
	stood := make(chan raft.Observation, 1)
	ra.RegisterObserver(raft.NewObserver(stood, false, func(o *raft.Observation) bool { return o.Data == raft.Candidate }))
	w.split([]string{last.name}, []string{lead.name})
	heard, asked := hears.LastContact(), 0
	for asked < 20 {
		hung := false
		if time.Since(ra.LastContact()) >= silence {
			hung, asked = g.raft.pollVoters(ra, lead.group0().raft.self).agreed, asked+1
		}
		if time.Since(heard) >= g.cfg.Tuning.silenceBeforeProbe() {
			return false
		}
		if hung || len(stood) > 0 {
			t.Fatal("one member's silence was called a majority's")
		}
		heard = hears.LastContact()
		pause(t.Context(), 5*time.Millisecond)
	}
	return true
}

// Goal: who is in no group yet, and has never heard a leader, is no majority by
// itself. Method: one of three starts alone, and is asked.
func TestWhoIsInNoGroupCallsNobodyHung(t *testing.T) {
	w := newWorld(t, abc...)
	w.start(abc[1])
	n := w.node(abc[1])
	if n.group0().raft.pollVoters(raftOf(n), serverID(abc[0], "another")).agreed {
		t.Fatal("a process that is in no group called a leader hung")
	}
}

// Goal: a leader whose raft messages are late is not deposed while it answers, also if it answers as slowly as a
// starved host does. Method: only raft's connections are partitioned, and calls are delayed. Once both followers miss
// the leader, one is asked whether it would stand. If the lease has ended by then, another carrier is tried.
func TestALeaderThatAnswersIsNotDeposed(t *testing.T) {
	for name, c := range map[string]struct{ leader, follower time.Duration }{
		"at once": {}, "slowly, like the other follower": {1300 * time.Millisecond, 250 * time.Millisecond},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for range 10 {
				if keepsItsLead(t, c.leader, c.follower) {
					return
				}
			}
			t.Fatal("no leader kept its lease for long enough")
		})
	}
}

func keepsItsLead(t *testing.T, leaderDelay, followerDelay time.Duration) (ledThroughout bool) {
	w := newWorld(t, abc...)
	defer w.stop()
	w.callsPass = true
	w.tune = func(c *Config) {
		c.Tuning.Heartbeat, c.Tuning.Election, c.Tuning.Lease, c.Tuning.RPCTimeout = 1800*time.Millisecond, 8*time.Second, 8*time.Second, time.Minute
	}
	w.startAll()
	lead := w.leader()
	w.equal()
	follower, leader := w.node(w.besides(lead)[0]), lead.group0().raft.self
	n := follower.group0().raft
	w.delays.Store(&map[string]time.Duration{lead.name: leaderDelay, follower.name: followerDelay, w.besides(lead)[1]: followerDelay})
	w.split([]string{lead.name}, w.besides(lead))
	leads := func() bool { return raftOf(lead).State() == raft.Leader }
	until(t, "a majority to miss the leader", func() bool { return !leads() || n.pollVoters(raftOf(follower), leader).agreed })
	why, _ := n.reasonToCampaign(raftOf(follower), leader)
	if ledThroughout = leads(); ledThroughout && why != "" {
		t.Fatalf("a follower stands because %s", why)
	}
	return ledThroughout
}

// Goal: of two members that know no leader, the longer log stands first. Method: the follower that the layout prefers
// misses an entry, and the leader dies. Both followers restart with timeouts of an hour, and are asked.
func TestTheLongerLogStandsFirst(t *testing.T) {
	w := three(t, func(c *Config) { c.Tuning.Heartbeat = 2 * time.Second })
	lead := w.leader()
	w.equal()
	behind, ahead := slices.Min(w.besides(lead)), slices.Max(w.besides(lead))
	w.node(behind).crash()
	if err := lead.group0().raft.barrier(); err != nil {
		t.Fatal(err)
	}
	lead.crash()
	w.node(ahead).crash()
	w.tune = func(c *Config) { c.Tuning.Heartbeat = time.Hour }
	for name, restarted := range map[string]*node{behind: w.start(behind), ahead: w.start(ahead)} {
		n := restarted.group0().raft
		var why string
		var wait time.Duration
		until(t, name+" to find a reason to stand", func() bool {
			why, wait = n.reasonToCampaign(n.currentRaft(), "")
			return why != ""
		})
		if waits := wait > 0; waits != (name == behind) {
			t.Errorf("%s waits for %s; the shorter log is that of %s", name, wait, behind)
		}
	}
}

func TestShardsPreferDifferentLeaders(t *testing.T) {
	spread, placed := Layout{Peers: abc}, Layout{Peers: abc, Version: 1, Holders: [][]string{{"c", "a", "b"}, {"c", "b", "a"}}}
	for _, c := range []struct {
		layout *Layout
		shard  int
		want   string
	}{{&spread, 0, "abc"}, {&spread, 1, "bca"}, {&spread, 5, "cab"}, {&placed, 0, "cab"}, {&placed, 1, "cba"}} {
		order := slices.SortedFunc(slices.Values(abc), func(a, b string) int { return c.layout.compareLeaders(c.shard, a, b) })
		if got := strings.Join(order, ""); got != c.want {
			t.Errorf("shard %d of version %d: %s, want %s", c.shard, c.layout.Version, got, c.want)
		}
	}
}
