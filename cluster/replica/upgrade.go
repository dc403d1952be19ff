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

// levelPoll is what was heard from processes that were asked what they know.
type levelPoll struct {
	knows  state.Level // of all that answered, and of this process
	silent []string    // did not answer
	older  []string    // cannot read the newest format that this process can
}

// levelAsk bounds one question after what a process knows.
const levelAsk = time.Second

// askLevel asks processes what their builds know.
func (m *membership) askLevel(ctx context.Context, processes []string) levelPoll {
	ctx, cancel := context.WithTimeout(ctx, min(levelAsk, m.cfg.Tuning.RPCTimeout))
	defer cancel()
	answers, errs := make([]hello, len(processes)), make([]error, len(processes))
	var wait sync.WaitGroup
	for i, p := range processes {
		wait.Go(func() { answers[i], errs[i] = m.askHello(ctx, p) })
	}
	wait.Wait()
	out := levelPoll{knows: m.fsm.Knows()}
	for i, p := range processes {
		if errs[i] != nil {
			out.silent = append(out.silent, p)
			continue
		}
		out.knows = out.knows.Meet(answers[i].knows)
		if answers[i].knows.Format < m.fsm.Knows().Format {
			out.older = append(out.older, p)
		}
	}
	return out
}

// askMembers asks the other members of the group, and those who read a placed one from outside.
func (m *membership) askMembers(ctx context.Context) levelPoll {
	names := union(namesOf(m.raft.members()))
	if l := m.layout.Load(); l.placed() {
		names = union(names, l.Peers)
	}
	return m.askLevel(ctx, slices.DeleteFunc(names, func(name string) bool { return name == m.cfg.Name }))
}

// firstLevelPatience is how long a new group waits for every member to say what it knows.
const firstLevelPatience = 30 * time.Second

// firstLevel gives a new group the newest level that everybody knows, before its
// first fact. Other carriers may not be up yet, and then count as no older than
// this one: a fact that one of them does not understand waits there for a newer
// build. So does a member that stays silent.
func (m *membership) firstLevel(ctx context.Context) error {
	members := m.askMembers(ctx)
	if len(members.silent) > 0 {
		m.unanswered.CompareAndSwap(nil, new(time.Now()))
		if time.Since(*m.unanswered.Load()) < firstLevelPatience {
			return fmt.Errorf("replica: %v did not say what they know", members.silent)
		}
		m.log.Warn("the group begins without a silent member, which needs this release to join", "silent", members.silent)
	}
	first := members.knows
	first.Rules = min(first.Rules, m.askLevel(ctx, m.layout.Load().Others).knows.Rules)
	if first == (state.Level{}) {
		return nil
	}
	_, err := m.raft.apply(state.KindLevel, first.Append(nil))
	return err
}

// begin gives a new group what it needs before its first fact: a level and an origin.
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

// raiseRules has the group judge by the newest rules that every member and every
// process of the other carriers knows. The version stays until the upgrade is finished:
// up to then a member may go back to a release that cannot fold the new kinds of fact.
func (m *membership) raiseRules() {
	now, knows := m.reached(), m.fsm.Knows()
	if now.Rules >= knows.Rules || now.Format < max(knows.Format, state.FormatJudged) || !m.raft.leads() {
		return
	}
	m.spawnOnce(&m.raising, func() {
		members, others := m.askMembers(m.ctx), m.askLevel(m.ctx, m.layout.Load().Others)
		newest := min(members.knows.Rules, others.knows.Rules)
		if len(members.silent)+len(others.silent) > 0 || newest <= now.Rules {
			pause(m.ctx, rulesPause*m.cfg.Tuning.Heartbeat)
			return
		}
		if _, err := m.raft.apply(state.KindLevel, state.Level{Rules: newest}.Append(nil)); err != nil {
			m.log.Debug("the rules were not raised", "error", err)
		}
	})
}

// rulesPause is between two questions whether all know newer rules, in heartbeats.
const rulesPause = 8

// finish raises the format of a group that an older build made. Afterwards its
// members cannot go back to that build.
func (m *membership) finish(ctx context.Context) error {
	if !m.raft.leads() {
		return errNotLeader
	}
	if m.reached().Format >= m.fsm.Knows().Format {
		return nil
	}
	members := m.askMembers(ctx)
	if len(members.silent) > 0 {
		slices.Sort(members.silent)
		return problem.New(problem.Unavailable, fmt.Sprintf("%s of shard %d did not answer; nothing was changed", listed(members.silent), m.shard),
			"start every process of the group, then finish the upgrade").After(time.Second)
	}
	if len(members.older) > 0 {
		slices.Sort(members.older)
		return m.tooOld(members.older)
	}
	_, err := m.raft.apply(state.KindLevel, state.Level{Format: members.knows.Format}.Append(nil))
	if surelyNot(err) {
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

// canFinish refuses where the leader is of a build that cannot be asked.
func (m *membership) canFinish(ctx context.Context, leader string) error {
	h, err := m.askHello(ctx, leader)
	if err == nil && h.knows.Format < m.fsm.Knows().Format {
		return m.tooOld([]string{leader})
	}
	return err
}

// admit refuses a process whose build cannot read what the group's log holds.
func (m *membership) admit(ctx context.Context, name string) error {
	if h, err := m.askHello(ctx, name); err == nil && h.knows.Format < m.reached().Format {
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
