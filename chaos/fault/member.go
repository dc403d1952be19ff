package fault

import (
	"context"
	"fmt"

	"qianma/cluster/catalog"
	"qianma/cluster/clock"
	"qianma/internal/admin"
)

func init() {
	register(Fault{Name: "member-removed", Says: "a raft group loses one of its voters, by an operator's word, and is given it back", plan: memberRemoved})
	register(Fault{Name: "member-added", Says: "a process that holds nothing is taken into a raft group as a voter, in the place of one that was removed", plan: memberAdded})
	register(Fault{Name: "member-replaced", Says: "a voter's machine is replaced: the process comes back with an empty disk, and its group puts its new life in the place of the old one", plan: memberReplaced})
}

// newcomerMax bounds the wait for a new member to be resynchronised and become a voter.
const newcomerMax = Duration(90e9)

// restoreVoters adds the actions that undo any membership change, so that each target ends up as a voter.
func (p *Plan) restoreVoters(t Targets) {
	for _, name := range t.Names() {
		p.undo(Action{Do: "member-add", On: name, For: newcomerMax})
		p.verify(Action{Do: "votes", On: name, For: newcomerMax})
	}
}

func memberRemoved(p *Plan, s Spec, t Targets) error {
	if s.For == 0 {
		return fmt.Errorf("a member that is removed needs for: how long until it is given back")
	}
	for _, name := range t.Names() {
		p.inject(Action{Do: "member-remove", On: name})
	}
	p.Down = t.Names()
	p.restoreVoters(t)
	return t.needRemovable()
}

// memberAdded first removes and wipes the target, because only an empty member has to be resynchronised under traffic.
func memberAdded(p *Plan, _ Spec, t Targets) error {
	for _, name := range t.Names() {
		p.inject(Action{Do: "member-remove", On: name}, Action{Do: "hold", On: name, For: p.expiry()}, Action{Do: "kill", On: name},
			Action{Do: "wipe", On: name}, Action{Do: "release", On: name}, Action{Do: "start", On: name},
			Action{Do: "member-add", On: name, For: newcomerMax}, Action{Do: "votes", On: name, For: newcomerMax})
	}
	p.markDown(t)
	p.restoreVoters(t)
	return t.needRemovable()
}

func memberReplaced(p *Plan, s Spec, t Targets) error {
	if err := destroy(p, s, t); err != nil {
		return err
	}
	for _, name := range t.Names() {
		p.verify(Action{Do: "votes", On: name, For: newcomerMax})
	}
	return t.needReplicas()
}

// needRemovable also refuses holders of placed shards.
func (t Targets) needRemovable() error {
	if t.placed {
		return fmt.Errorf("the shards of %s are placed, so only qianma apply changes their voters: use member-replaced", t.Text)
	}
	return t.needReplicas()
}

// needReplicas refuses processes that are in no raft group.
func (t Targets) needReplicas() error {
	for _, x := range t.Processes {
		if catalog.Of(x.Subsystem).Kind != catalog.Raft {
			return fmt.Errorf("%s is in no raft group", x.Name)
		}
	}
	return t.needProcesses()
}

func memberRemove(ctx context.Context, w *admin.World, a Action) error {
	return w.ChangeMember(ctx, a.On, false)
}

// memberAdd retries until the process has joined its group. A process that has just started does not answer yet, and its
// resynchronisation may outlast one request.
func memberAdd(ctx context.Context, w *admin.World, a Action) error {
	return retryUntil(ctx, a.For, func(ctx context.Context) error { return w.ChangeMember(ctx, a.On, true) })
}

func awaitVoter(ctx context.Context, w *admin.World, a Action) error {
	return retryUntil(ctx, a.For, func(ctx context.Context) error {
		on, err := w.Votes(ctx, a.On)
		if err == nil && !on {
			err = fmt.Errorf("%s has no vote in its group", a.On)
		}
		return err
	})
}

// retryUntil calls try until it succeeds. If the time runs out, it returns the last error.
func retryUntil(ctx context.Context, within Duration, try func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, within.D())
	defer cancel()
	for {
		err := try(ctx)
		if err == nil {
			return nil
		}
		if !clock.Wait(ctx, clock.Real, pollEvery) {
			return err
		}
	}
}
