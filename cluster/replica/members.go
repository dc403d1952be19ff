package replica

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"qianma/cluster/problem"
)

// form brings this replica into its group. A "life" is the random id of a replica's directory: a lost disk means a new life.
//
// A group is formed once, by the first of its Peers, when every other peer has said that it has
// never been part of one. Members are named with the life of their directory, so a peer that later
// comes back empty is not a member: it neither votes nor forms a second group, but asks the leader
// to put its new life in the place of the old one. It asks until it is a voter, because the leader
// that added it may have lost leadership before the last step.
//
// A placed group is formed by the first of its holders, when every process of the carrier has the same
// placement map and has never been part of the group: the group may still be where an earlier map placed it.
func (m *membership) form() {
	for m.ctx.Err() == nil {
		members := m.raft.members()
		i := slices.IndexFunc(members, m.isSelf)
		var err error
		wait := 100 * time.Millisecond
		switch {
		case i < 0:
			err = m.formOnce(members)
		case members[i].Voter || m.layout.Load().isNonvoter(m.cfg.Name):
			return
		default:
			leader, _ := m.raft.leader()
			err, wait = m.askForPlace(leader), time.Second
		}
		if err != nil {
			m.log.Debug("not in the group yet", "error", err)
		}
		pause(m.ctx, wait)
	}
}

// isSelf reports whether a member is this life of this process.
func (m *membership) isSelf(one Member) bool { return one.Name == m.cfg.Name && one.Life == m.life }

var errWaiting = errors.New("replica: waiting for the other peers")

// formOnce asks the peers once. It rejoins their group if they have one, and otherwise bootstraps it if this process is first.
func (m *membership) formOnce(known []Member) error {
	var missing error
	fresh := []Member{{Name: m.cfg.Name, Life: m.life, Voter: true}}
	l := m.layout.Load()
	asked := union(l.holders(m.shard), namesOf(known))
	first := l.holders(m.shard)[0] == m.cfg.Name
	slices.Sort(asked)
	if first && l.placed() {
		asked = union(asked, l.Peers)
	}
	for _, p := range asked {
		if p == m.cfg.Name {
			continue
		}
		h, err := m.askHello(m.ctx, p)
		switch {
		case err != nil:
			missing = errors.Join(missing, fmt.Errorf("%s: %w", p, err))
		case h.formed:
			return m.rejoin(h)
		case h.version != l.Version || h.life == "" && l.wants(m.shard, p):
			missing = errors.Join(missing, fmt.Errorf("%s goes by another map", p))
		case l.wants(m.shard, p) && !l.isNonvoter(p):
			fresh = append(fresh, Member{Name: p, Life: h.life, Voter: true})
		}
	}
	switch {
	case missing != nil:
		return missing
	case !first:
		return errWaiting
	}
	return m.raft.bootstrap(fresh)
}

// rejoin asks to take the place of this process's former life.
func (m *membership) rejoin(h hello) error {
	switch {
	case !slices.Contains(namesOf(h.members), m.cfg.Name) && !m.layout.Load().isNonvoter(m.cfg.Name):
		return errors.New("replica: this process is not a member; an operator must add it")
	case slices.ContainsFunc(h.members, m.isSelf):
		return errWaiting // the leader is about to call
	}
	return m.askForPlace(h.leader)
}

// askForPlace asks the leader to give this life its role in the group. A replacement takes as long
// as copying the state, so the call does not wait for it: the result shows in the configuration.
func (m *membership) askForPlace(leader string) error {
	if leader == "" {
		return errors.New("replica: the group has no leader")
	}
	e := m.request()
	e.str(m.cfg.Name)
	e.str(m.life)
	ctx, cancel := context.WithTimeout(m.ctx, m.cfg.Tuning.RPCTimeout)
	defer cancel()
	_, err := m.cfg.Calls.Call(ctx, leader, methodReplace, e.b)
	return err
}

// add adds a process to the group: first as a non-voter, so that it does not count while it is
// empty, then as a voter when it has caught up. It may be repeated.
func (m *membership) add(ctx context.Context, name string) error {
	if !m.layout.Load().wants(m.shard, name) {
		return errPlaced
	}
	h, err := m.askHello(ctx, name)
	if err != nil || h.life == "" {
		return problem.Wrap(err, problem.Unavailable, "the process to add does not answer", "start it, then try again")
	}
	return m.addLife(ctx, name, h.life)
}

// addLife adds one life of a process as a non-voter, removes the process's former lives, and promotes the new life when it
// has caught up, unless the layout wants a non-voter. It skips the steps that an earlier call has done.
func (m *membership) addLife(ctx context.Context, name, life string) error {
	if !m.changing.CompareAndSwap(false, true) {
		return problem.New(problem.Overloaded, "another change of the membership is under way", "wait for it, then try again").After(millis(1000))
	}
	defer m.changing.Store(false)
	if err := m.admit(ctx, name); err != nil {
		return err
	}
	voter, member := false, false
	var former []Member
	for _, one := range m.raft.members() {
		switch {
		case one.Name != name:
		case one.Life == life:
			member, voter = true, one.Voter
		default:
			former = append(former, one)
		}
	}
	if !member {
		if err := m.refuseOrphan(ctx, name); err != nil {
			return err
		}
		if err := m.raft.addNonvoter(name, life); err != nil {
			return err
		}
	}
	// A former life is removed only after the new life is added. If leadership changes in between,
	// the next leader still finds the process among the members.
	for _, one := range former {
		if err := m.raft.removeServer(one.Name, one.Life); err != nil {
			return err
		}
		m.log.Info("a member lost its disk; its new life takes its place", "member", name)
	}
	if voter && m.layout.Load().isNonvoter(name) {
		return m.raft.demote(name, life)
	}
	if voter {
		return nil
	}
	if m.layout.Load().isNonvoter(name) { // no other change has to wait for its catching up
		return nil
	}
	if h, err := m.awaitCaughtUp(ctx, name, life); err != nil || h.nonvoter || m.layout.Load().isNonvoter(name) {
		return err
	}
	return m.raft.addVoter(name, life)
}

// maxPromotionLag is how many entries a follower may lag and still be promoted to voter.
const maxPromotionLag = 256

func (m *membership) awaitCaughtUp(ctx context.Context, name, life string) (hello, error) {
	for {
		switch h, err := m.askHello(ctx, name); {
		case err != nil:
		case h.life != life:
			return h, problem.New(problem.Unavailable, "the new member has lost its copy while catching up", "repeat the request")
		case h.formed && h.applied+maxPromotionLag > m.applied():
			return h, nil
		}
		if !m.raft.leads() {
			return hello{}, errNotLeader
		}
		pause(ctx, 50*time.Millisecond)
		if ctx.Err() != nil || m.ctx.Err() != nil {
			return hello{}, problem.Wrap(ctx.Err(), problem.Unavailable, "the new member has not caught up yet; it follows without a vote", "repeat the request to go on")
		}
	}
}

// replace serves rejoin: only a process that is a member by name, or a read replica, gets in.
func (m *membership) replace(name, life string) error {
	if !m.raft.leads() {
		return errNotLeader
	}
	l := m.layout.Load()
	if l.placed() { // the mover handles it
		m.asked.Store(true)
		return nil
	}
	if !slices.Contains(namesOf(m.raft.members()), name) && !l.isNonvoter(name) {
		return problem.New(problem.NotFound, "that process is not a member of the group", "add it as a member")
	}
	if m.changing.Load() { // most likely for this very process, which asks until it has its vote
		return nil
	}
	m.spawn(func() {
		ctx, cancel := context.WithTimeout(m.ctx, replaceTimeout)
		defer cancel()
		if err := m.addLife(ctx, name, life); err != nil {
			m.log.Info("a member's new life is not in its place yet", "member", name, "error", err)
		}
	})
	return nil
}

// wasAsked reports whether a process has asked for its place since the last call.
func (m *membership) wasAsked() bool { return m.asked.Swap(false) }

// replaceTimeout bounds one attempt to add a member's new life; the member asks again.
const replaceTimeout = 10 * time.Minute

// remove takes a process out of the group.
func (m *membership) remove(name string) error {
	if l := m.layout.Load(); l.placed() && l.wants(m.shard, name) {
		return errPlaced
	}
	members := m.raft.members()
	if len(members) > 0 && !slices.ContainsFunc(members, func(one Member) bool { return one.Name != name }) {
		return problem.New(problem.Invalid, "the last member of a group cannot be removed", "add another member first")
	}
	for _, one := range members { // while a process is replaced it is there twice
		if one.Name != name {
			continue
		}
		if err := m.raft.removeServer(name, one.Life); err != nil {
			return err
		}
	}
	return nil
}
