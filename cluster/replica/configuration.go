package replica

import (
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"qianma/cluster/problem"
)

// members returns the group's members as this replica knows them; none before the group is formed.
func (n *raftNode) members() []Member {
	ra := n.currentRaft()
	if ra == nil {
		return nil
	}
	var out []Member
	for _, s := range ra.GetConfiguration().Configuration().Servers {
		name, life := splitID(s.ID)
		out = append(out, Member{Name: name, Life: life, Voter: s.Suffrage == raft.Voter})
	}
	return out
}

// isMember reports whether this life of this process is in the group.
func (n *raftNode) isMember() bool {
	return slices.ContainsFunc(n.members(), func(m Member) bool { return serverID(m.Name, m.Life) == n.self })
}

// hello returns this replica's status, for its peers.
func (n *raftNode) hello() hello {
	h := n.greeting()
	h.life, h.applied, h.members, h.leads = n.life, n.applied(), n.members(), n.leads()
	h.maxLevel, h.activeLevel = n.fsm.MaxVersions(), n.activeLevel()
	h.leader, _ = n.leader()
	h.last, _ = n.logs.LastIndex()
	// While raft restarts no members are known. If this replica then reported no group, its peers
	// would bootstrap a second one.
	h.formed = len(h.members) > 0 || h.last > 0 || n.fsm.LastSnapshot() != nil
	if ra := n.currentRaft(); ra != nil {
		h.term = ra.CurrentTerm()
		if ra.State() != raft.Leader {
			h.silent = time.Since(ra.LastContact())
		}
	}
	return h
}

// bootstrap forms the group from its initial members.
func (n *raftNode) bootstrap(members []Member) error {
	var conf raft.Configuration
	for _, m := range members {
		id := serverID(m.Name, m.Life)
		conf.Servers = append(conf.Servers, raft.Server{ID: id, Address: raft.ServerAddress(id)})
	}
	in, done, err := n.acquire()
	if err != nil {
		return err
	}
	defer done()
	return in.await(in.raft.BootstrapCluster(conf))
}

// addNonvoter adds a process as a non-voter.
func (n *raftNode) addNonvoter(name, life string) error {
	id := serverID(name, life)
	return n.change(func(ra *raft.Raft) raft.Future {
		return ra.AddNonvoter(id, raft.ServerAddress(id), 0, n.cfg.Tuning.RPCTimeout)
	})
}

// addVoter gives a process a vote.
func (n *raftNode) addVoter(name, life string) error {
	id := serverID(name, life)
	return n.change(func(ra *raft.Raft) raft.Future {
		return ra.AddVoter(id, raft.ServerAddress(id), 0, n.cfg.Tuning.RPCTimeout)
	})
}

// demote makes a voter a non-voter.
func (n *raftNode) demote(name, life string) error {
	return n.change(func(ra *raft.Raft) raft.Future {
		return ra.DemoteVoter(serverID(name, life), 0, n.cfg.Tuning.RPCTimeout)
	})
}

// removeServer takes one life of a process out of the group.
func (n *raftNode) removeServer(name, life string) error {
	return n.change(func(ra *raft.Raft) raft.Future {
		return ra.RemoveServer(serverID(name, life), 0, n.cfg.Tuning.RPCTimeout)
	})
}

// change asks raft for one change of the membership and waits for its commit.
func (n *raftNode) change(f func(*raft.Raft) raft.Future) error {
	in, done, err := n.acquire()
	if err != nil {
		return err
	}
	defer done()
	if !n.leads() {
		return errNotLeader
	}
	switch err := in.await(f(in.raft)); {
	case err == nil:
		return nil
	case isNotWritten(err):
		return errNotLeader
	default:
		return problem.Wrap(err, problem.Unknown, "the membership may or may not have changed", "look at the status and try again")
	}
}

// rateTo calls Layout.rateTo with the current layout and members.
func (n *raftNode) rateTo(id raft.ServerID) int64 {
	name, _ := splitID(id)
	return n.layout.Load().rateTo(n.shard, name, n.members())
}
