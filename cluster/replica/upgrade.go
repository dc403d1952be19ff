package replica

import (
	"context"
	"encoding/binary"
	"fmt"
	"slices"
	"sync"
	"time"

	"qianma/cluster/problem"
	"qianma/cluster/replica/state"
)

// levelPoll summarises the versions that a set of processes support.
type levelPoll struct {
	maxLevel    state.Level // newest versions that this process and all responders support
	unreachable []string    // processes that did not answer
	older       []string    // processes that cannot read this build's newest format
}

// levelTimeout bounds one request for a process's supported versions.
const levelTimeout = time.Second

// askLevel asks processes which versions their builds support.
func (m *membership) askLevel(ctx context.Context, processes []string) levelPoll {
	ctx, cancel := context.WithTimeout(ctx, min(levelTimeout, m.cfg.Tuning.RPCTimeout))
	defer cancel()
	answers, errs := make([]hello, len(processes)), make([]error, len(processes))
	var wait sync.WaitGroup
	for i, p := range processes {
		wait.Go(func() { answers[i], errs[i] = m.askHello(ctx, p) })
	}
	wait.Wait()
	out := levelPoll{maxLevel: m.fsm.MaxVersions()}
	for i, p := range processes {
		if errs[i] != nil {
			out.unreachable = append(out.unreachable, p)
			continue
		}
		out.maxLevel = out.maxLevel.Meet(answers[i].maxLevel)
		if answers[i].maxLevel.Format < m.fsm.MaxVersions().Format {
			out.older = append(out.older, p)
		}
	}
	return out
}

// askMembers asks the other members of the group, and the processes that read a placed group from
// outside.
func (m *membership) askMembers(ctx context.Context) levelPoll {
	names := union(namesOf(m.raft.members()))
	if l := m.layout.Load(); l.placed() {
		names = union(names, l.Peers)
	}
	return m.askLevel(ctx, slices.DeleteFunc(names, func(name string) bool { return name == m.cfg.Name }))
}

// firstLevelTimeout is how long a new group waits for every member to report its versions.
const firstLevelTimeout = 30 * time.Second

// firstLevel gives a new group the newest level that all support, before its
// first fact. Other carriers may not be up yet, and then count as no older than
// this one: a fact that one of them does not understand waits there for a newer
// build. So does a member that stays silent.
func (m *membership) firstLevel(ctx context.Context) error {
	members := m.askMembers(ctx)
	if len(members.unreachable) > 0 {
		m.unanswered.CompareAndSwap(nil, new(time.Now()))
		if time.Since(*m.unanswered.Load()) < firstLevelTimeout {
			return fmt.Errorf("replica: %v did not say what they know", members.unreachable)
		}
		m.log.Warn("the group begins without a silent member, which needs this release to join", "silent", members.unreachable)
	}
	first := members.maxLevel
	first.Rules = min(first.Rules, m.askLevel(ctx, m.layout.Load().Others).maxLevel.Rules)
	if first == (state.Level{}) {
		return nil
	}
	_, err := m.raft.apply(state.KindLevel, first.Append(nil))
	return err
}

// begin gives a new group a level and an origin, which it needs before its first fact.
func (m *membership) begin(ctx context.Context) error {
	if _, ok := m.fsm.Own(); ok {
		return nil
	}
	if err := m.firstLevel(ctx); err != nil {
		return err
	}
	inc := binary.BigEndian.AppendUint64(nil, uint64(m.cfg.Clock.Now().UnixNano()))
	_, err := m.raft.apply(state.KindGenesis, inc)
	return err
}

// raiseRules moves the group to the newest rules that every member and every process of the other
// carriers knows. The version stays until the upgrade is finished: up to then a member may go back
// to a release that cannot fold the new kinds of fact.
func (m *membership) raiseRules() {
	now, knows := m.activeLevel(), m.fsm.MaxVersions()
	if now.Rules >= knows.Rules || now.Format < max(knows.Format, state.FormatJudged) || !m.raft.leads() {
		return
	}
	m.spawnOnce(&m.raising, func() {
		members, others := m.askMembers(m.ctx), m.askLevel(m.ctx, m.layout.Load().Others)
		newest := min(members.maxLevel.Rules, others.maxLevel.Rules)
		if len(members.unreachable)+len(others.unreachable) > 0 || newest <= now.Rules {
			pause(m.ctx, rulesPause*m.cfg.Tuning.Heartbeat)
			return
		}
		if _, err := m.raft.apply(state.KindLevel, state.Level{Rules: newest}.Append(nil)); err != nil {
			m.log.Debug("the rules were not raised", "error", err)
		}
	})
}

// rulesPause is the interval, in heartbeats, between checks whether all processes support newer
// rules.
const rulesPause = 8

// finish raises the format of a group that an older build made. Afterwards its
// members cannot go back to that build.
func (m *membership) finish(ctx context.Context) error {
	if !m.raft.leads() {
		return errNotLeader
	}
	if m.activeLevel().Format >= m.fsm.MaxVersions().Format {
		return nil
	}
	members := m.askMembers(ctx)
	if len(members.unreachable) > 0 {
		slices.Sort(members.unreachable)
		return problem.New(problem.Unavailable, fmt.Sprintf("%s of shard %d did not answer; nothing was changed", listed(members.unreachable), m.shard),
			"start every process of the group, then finish the upgrade").After(time.Second)
	}
	if len(members.older) > 0 {
		slices.Sort(members.older)
		return m.tooOld(members.older)
	}
	_, err := m.raft.apply(state.KindLevel, state.Level{Format: members.maxLevel.Format}.Append(nil))
	if isNotWritten(err) {
		return errNotLeader
	}
	if err != nil {
		return outcomeUnknown(err)
	}
	return nil
}

func (m *membership) tooOld(names []string) error {
	return problem.New(problem.Conflict, fmt.Sprintf("%s of shard %d cannot read the new log yet; nothing was changed", listed(names), m.shard),
		"start the new build there, then finish the upgrade")
}

// canFinish refuses if the leader's build is too old to be asked.
func (m *membership) canFinish(ctx context.Context, leader string) error {
	h, err := m.askHello(ctx, leader)
	if err == nil && h.maxLevel.Format < m.fsm.MaxVersions().Format {
		return m.tooOld([]string{leader})
	}
	return err
}

// admit refuses a process whose build cannot read the format of the group's log.
func (m *membership) admit(ctx context.Context, name string) error {
	if h, err := m.askHello(ctx, name); err == nil && h.maxLevel.Format < m.activeLevel().Format {
		return problem.New(problem.Conflict, name+" runs a build that cannot read this group's log", "start a build there that the group's other members run")
	}
	return nil
}

func listed(names []string) string {
	if len(names) == 1 {
		return names[0]
	}
	return fmt.Sprintf("%d processes (%s, …)", len(names), names[0])
}
