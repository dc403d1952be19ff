package replica

import (
	"cmp"
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"syscall"
	"time"

	"github.com/hashicorp/raft"
)

// Raft's own timeouts (Tuning.Election) are long, so that a group on a starved host keeps its
// leader. This file replaces a dead leader sooner. A follower that hears nothing asks the leader
// and the other voters, and campaigns only if their answers justify it. If the answers are slow
// too, the group is short of CPU, and an election would not help.

// slowLeaderFactor is how many times as long as the other followers a silent leader may take to answer.
const slowLeaderFactor = 10

// silenceBeforeProbe is how long a follower waits before it asks. Raft sends a heartbeat within a fifth of Election.
func (t *Tuning) silenceBeforeProbe() time.Duration { return max(t.Heartbeat/3, t.Election/4) }

// leaderState is the result of a follower's probe of its leader.
type leaderState int

const (
	leaderAnswers leaderState = iota // the leader answers, and still leads
	leaderGone                       // its port refuses, or the process no longer leads
	leaderSilent
)

// watchLeader starts a probe if this follower has not heard from a leader lately.
func (n *raftNode) watchLeader() {
	in := n.instance()
	if in == nil || !n.missesLeader(in) || !n.isVoter(in.raft) {
		return
	}
	n.spawnOnce(&n.probing, func() {
		_, leader := in.raft.LeaderWithID()
		why, wait := n.reasonToCampaign(in.raft, leader)
		if why == "" {
			return
		}
		pause(n.ctx, wait+rand.N(n.cfg.Tuning.Heartbeat/24))
		if _, current := in.raft.LeaderWithID(); current == leader && n.missesLeader(in) {
			n.log.Info("standing for election", "leader", leader, "why", why)
			n.campaign()
		}
	})
}

func (n *raftNode) missesLeader(in *raftInstance) bool {
	silence := min(time.Since(in.raft.LastContact()), time.Since(in.started))
	return in.raft.State() == raft.Follower && silence >= n.cfg.Tuning.silenceBeforeProbe()
}

func (n *raftNode) isVoter(ra *raft.Raft) bool { return slices.Contains(votersOf(ra), n.self) }

func votersOf(ra *raft.Raft) (ids []raft.ServerID) {
	for _, s := range ra.GetConfiguration().Configuration().Servers {
		if s.Suffrage == raft.Voter {
			ids = append(ids, s.ID)
		}
	}
	return ids
}

// reasonToCampaign returns why this follower should campaign, or "", and how long it should wait
// first. The leader is "" if none is known: after a start, or after an election without a winner.
//
// The followers campaign one after another, so that they do not split the vote: rank 0 at once, rank 1 a turn later, and
// so on. A turn exceeds the time by which their probes can differ: a tick, and the wait for a silent leader.
func (n *raftNode) reasonToCampaign(ra *raft.Raft, leader raft.ServerID) (why string, wait time.Duration) {
	state, turn := leaderGone, n.cfg.Tuning.Heartbeat/3
	if leader != "" {
		state = n.askLeader(leader, 2*turn)
	}
	if state == leaderAnswers {
		return "", 0
	}
	p := n.pollVoters(ra, leader)
	if !p.agreed {
		return "", 0
	}
	wait = time.Duration(p.rank) * turn
	switch {
	case leader == "":
		return "a majority knows no leader", wait
	case state == leaderGone:
		return "its process is gone or does not lead", wait
	case n.askLeader(leader, slowLeaderFactor*p.took) != leaderAnswers:
		return "it does not answer, and a majority has not heard from it", 3 * wait
	}
	return "", 0
}

func (n *raftNode) askLeader(id raft.ServerID, limit time.Duration) leaderState {
	name, life := splitID(id)
	ctx, cancel := context.WithTimeout(n.ctx, limit)
	defer cancel()
	if err := n.ping(ctx, name, life); errors.Is(err, syscall.ECONNREFUSED) {
		return leaderGone
	}
	switch h, err := n.askHello(ctx, name); {
	case err != nil:
		return leaderSilent
	case h.life == life && h.leader == name:
		return leaderAnswers
	}
	return leaderGone
}

// ping checks that a process's port is open. Where the dialer can, it spares the TLS handshake:
// the leader may be quiet only because it is short of CPU.
func (n *raftNode) ping(ctx context.Context, name, life string) error {
	if d, ok := n.cfg.Dialer.(interface {
		Ping(context.Context, string) error
	}); ok {
		return d.Ping(ctx, name)
	}
	c, err := n.cfg.Dialer.Group(ctx, name, n.groupID(life))
	if err == nil {
		c.Close()
	}
	return err
}

// poll summarises the other voters' answers to a member that has lost contact with its leader.
type poll struct {
	agreed bool          // a majority misses a leader
	took   time.Duration // time until that majority had answered
	rank   int           // this member's rank among the voters that miss a leader
}

// pollVoters asks the voters other than the leader. Longer logs rank first, because a candidate with a shorter log would lose.
func (n *raftNode) pollVoters(ra *raft.Raft, leader raft.ServerID) poll {
	voters := votersOf(ra)
	leaderName, _ := splitID(leader)
	var others []string
	for _, id := range voters {
		if name, _ := splitID(id); id != n.self && id != leader {
			others = append(others, name)
		}
	}
	last, _ := n.logs.LastIndex()
	began, missing := time.Now(), 1 // this member
	p := poll{agreed: len(voters) == 1}
	for name, h := range n.hellos(others, n.cfg.Tuning.Heartbeat/3) {
		if knowsAnotherLeader := h.leader != "" && h.leader != leaderName; knowsAnotherLeader {
			return poll{} // that voter leads, or asks its leader itself
		}
		if !slices.Contains(voters, serverID(name, h.life)) || h.silent < n.cfg.Tuning.silenceBeforeProbe() {
			continue
		}
		if missing++; missing == len(voters)/2+1 {
			p.agreed, p.took = true, time.Since(began)
		}
		if cmp.Or(cmp.Compare(last, h.last), n.layout.Load().compareLeaders(n.shard, name, n.cfg.Name)) < 0 {
			p.rank++
		}
	}
	return p
}

// campaign makes this follower a candidate at once, the way a leader hands over:
// raft has no other way for it. The message goes through the group's own port.
func (n *raftNode) campaign() {
	in := n.instance()
	if in == nil {
		return
	}
	var resp raft.TimeoutNowResponse
	req := &raft.TimeoutNowRequest{RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax}}
	if err := in.trans.TimeoutNow(n.self, raft.ServerAddress(n.self), req, &resp); err != nil {
		n.log.Debug("could not campaign", "error", err)
	}
}

// logLeader returns the current leader, and logs it if it differs from previous.
func (n *raftNode) logLeader(previous string) string {
	leader, _ := n.leader()
	if leader == previous {
		return leader
	}
	if _, term, _ := n.role(); leader == "" {
		n.log.Warn("leader lost", "previous", previous, "term", term)
	} else {
		n.log.Info("leader elected", "leader", leader, "term", term)
	}
	return leader
}
