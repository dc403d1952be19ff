package replica

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"qianma/cluster/fact"
	"qianma/cluster/problem"
)

// movable is the part of raftNode that the mover uses.
type movable interface {
	leadership
	members() []Member
	barrier() error
	handOver(to Member) error
}

// memberChanger is the part of membership that the mover uses.
type memberChanger interface {
	addLife(ctx context.Context, name, life string) error
	remove(name string) error
	wasAsked() bool
}

// Timing of leadership transfers, in heartbeats.
const (
	steadyFor     = 2  // how long a successor must have kept up
	handOverPause = 50 // between two tries under one map, so that a sick process cannot keep a group electing
)

// mover runs on the leader, and moves a placed group to the holders that the map names. It derives
// each step from the current members, so a new leader continues where the old leader stopped.
type mover struct {
	*shared
	raft       movable
	changes    memberChanger
	writes     writeTurns
	running    atomic.Bool
	stepErr    atomic.Pointer[error] // error of the last step
	releaseErr atomic.Pointer[error] // error of the last request to delete this copy

	// Owned by the goroutine that set running.
	successor       Member
	steadySince     time.Time // since when the successor has kept up
	transferredAt   time.Time
	transferVersion uint64 // the map's version at the last transfer
}

func (m *mover) upkeep() {
	if l := m.layout.Load(); l.placed() && m.raft.leads() {
		m.spawnOnce(&m.running, func() {
			previous, err := m.waitReason(), m.step(l)
			if m.stepErr.Store(&err); err != nil && m.waitReason() != previous {
				m.log.Info("the shard is not in its place yet", "error", err)
			}
		})
	}
}

// waitReason returns Status.MoveWaits.
func (m *mover) waitReason() string {
	if err := m.stepErr.Load(); err != nil && *err != nil && m.raft.leads() {
		return (*err).Error()
	}
	if err := m.releaseErr.Load(); err != nil && problem.Is(*err, problem.Conflict) && !m.layout.Load().wants(m.shard, m.cfg.Name) {
		return problem.From(*err).Message + ": " + problem.From(*err).Fix
	}
	return ""
}

// whyUnhealthy returns an error that explains the first holder missing from healthy.
func whyUnhealthy(holders []string, healthy []Member, hellos map[string]hello, version uint64) error {
	for _, name := range holders {
		switch h, answers := hellos[name]; {
		case isVotingMember(healthy, name):
		case !answers:
			return fmt.Errorf("%s does not answer the leader", name)
		case h.version != version:
			return fmt.Errorf("%s has version %d of the placement, not %d", name, h.version, version)
		case h.life == "":
			return fmt.Errorf("%s has not opened its copy", name)
		default:
			return fmt.Errorf("%s does not keep up with the leader", name)
		}
	}
	return nil
}

// step takes the next step of a move. To move from A, B, C to B, C, D under leader A: A adds D, and hands the lead to
// a holder, which then removes A. Adding comes first, so a move never reduces the number of copies.
func (m *mover) step(l *Layout) error {
	holders, members := l.holders(m.shard), m.raft.members()
	leaving := slices.DeleteFunc(slices.Clone(members), func(member Member) bool { return l.wants(m.shard, member.Name) })
	allHoldersVote := !slices.ContainsFunc(holders, func(name string) bool { return !isVotingMember(members, name) })
	inPlace := allHoldersVote && len(leaving) == 0 && holders[0] == m.cfg.Name
	if !m.changes.wasAsked() && inPlace {
		return nil
	}
	leaderApplied := m.applied()
	hellos := maps.Collect(m.hellos(union(holders, l.Nonvoters, namesOf(members)), m.cfg.Tuning.Heartbeat))
	for name, h := range hellos {
		if h.version > l.Version {
			return fmt.Errorf("%s has a newer map", name)
		}
	}
	if i := slices.IndexFunc(leaving, func(member Member) bool { return !member.Voter }); i >= 0 {
		return m.changes.remove(leaving[i].Name)
	}
	var addErrs []error
	var healthy []Member // holders that vote, answer and keep up
	for _, name := range union(holders, l.Nonvoters) {
		h := hellos[name]
		switch member := (Member{Name: name, Life: h.life, Voter: !l.isNonvoter(name)}); {
		case slices.Contains(members, member):
			if member.Voter && h.applied+maxPromotionLag > leaderApplied {
				healthy = append(healthy, member)
			}
		case h.life != "" && h.version == l.Version:
			addErrs = append(addErrs, m.add(member))
		}
	}
	mayHandOverAgain := m.transferVersion != l.Version || time.Since(m.transferredAt) > handOverPause*m.cfg.Tuning.Heartbeat
	switch {
	case len(addErrs) > 0:
		return cmp.Or(addErrs...)
	case !allHoldersVote || len(healthy) <= len(holders)/2:
		m.successor = Member{}
		return whyUnhealthy(holders, healthy, hellos, l.Version)
	case !slices.Contains(holders, m.cfg.Name):
		return m.handOver(healthy[0], l)
	case len(leaving) > 0:
		m.log.Info("a former holder leaves the group", "member", leaving[0].Name, "placement", l.Version)
		return m.changes.remove(leaving[0].Name)
	case healthy[0].Name == holders[0] && holders[0] != m.cfg.Name && mayHandOverAgain:
		return m.handOver(healthy[0], l)
	}
	m.successor = Member{}
	return nil
}

// add waits only a little for the process to catch up: the map may change meanwhile.
func (m *mover) add(member Member) error {
	ctx, cancel := context.WithTimeout(m.ctx, m.cfg.Tuning.RPCTimeout)
	defer cancel()
	switch err := m.changes.addLife(ctx, member.Name, member.Life); {
	case err == nil:
		return nil
	case ctx.Err() != nil:
		return fmt.Errorf("%s is catching up", member.Name)
	default:
		return fmt.Errorf("%s is not taken in: %w", member.Name, err)
	}
}

// handOver transfers leadership while no entry with facts is in flight, so that no write's outcome
// is lost.
func (m *mover) handOver(to Member, l *Layout) error {
	if m.successor != to {
		m.successor, m.steadySince = to, time.Now()
	}
	if time.Since(m.steadySince) < steadyFor*m.cfg.Tuning.Heartbeat {
		return nil
	}
	release, err := m.writes.reserve(m.ctx)
	if err != nil {
		return err
	}
	defer release()
	m.successor, m.transferredAt, m.transferVersion = Member{}, time.Now(), l.Version
	m.log.Info("the lead is handed over", "to", to.Name, "placement", l.Version)
	return m.raft.handOver(to)
}

// release returns nil if a process may delete its copy, which has these marks: it has left the
// group by a committed change, and has no fact that the group lacks.
func (m *mover) release(name string, has map[fact.Origin]fact.Mark) error {
	needed := func() bool {
		members := namesOf(m.raft.members())
		return len(members) == 0 || slices.Contains(members, name) || m.layout.Load().wants(m.shard, name)
	}
	if !m.raft.leads() {
		return errNotLeader
	}
	if needed() || m.raft.barrier() != nil || needed() {
		return problem.New(problem.Unavailable, name+" has not left the group", "ask again")
	}
	for o, mark := range has {
		if m.fsm.Marks()[o].Seq < mark.Seq {
			return problem.New(problem.Conflict, fmt.Sprintf("%s has facts of %s that the group lacks", name, o), "keep its directory until the other carrier or a restore has brought them back")
		}
	}
	return nil
}

func isVotingMember(members []Member, name string) bool {
	return slices.ContainsFunc(members, func(member Member) bool { return member.Name == name && member.Voter })
}
