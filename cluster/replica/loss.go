package replica

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"qianma/cluster/member"
	"qianma/cluster/problem"
)

// loss asks each voter for its disk, and sorts the voters into Kept (same disk), Lost (new disk) and Away (no answer).
func (m *membership) loss(ctx context.Context) member.Loss {
	l := member.Loss{Shard: m.shard, Alone: m.carrier.lacks()}
	l.Leader, _ = m.raft.leader()
	var mu sync.Mutex // protects l
	var wait sync.WaitGroup
	for _, one := range m.raft.members() {
		if !one.Voter {
			continue
		}
		wait.Go(func() {
			life, err := m.life, error(nil)
			if one.Name != m.cfg.Name {
				var h hello
				h, err = m.askHello(ctx, one.Name)
				life = h.life
			}
			mu.Lock()
			defer mu.Unlock()
			switch {
			case err != nil:
				l.Away = append(l.Away, one.Name)
			case life != one.Life:
				l.Lost = append(l.Lost, one.Name)
			default:
				l.Kept = append(l.Kept, one.Name)
			}
		})
	}
	wait.Wait()
	for _, names := range [][]string{l.Kept, l.Lost, l.Away} {
		slices.Sort(names)
	}
	return l
}

// watchLoss checks, while there is no leader, whether the quorum is permanently lost.
func (m *membership) watchLoss() {
	if name, _ := m.raft.leader(); name != "" || !m.raft.isMember() {
		m.lost.Store(nil)
		return
	}
	m.spawnOnce(&m.checkingLoss, func() {
		if l := m.loss(m.ctx); l.Final() {
			m.lost.Store(&l)
		} else {
			m.lost.Store(nil)
		}
	})
}

// lostMembers returns the members that came back without their disks, if they are a majority.
func (m *membership) lostMembers() []string {
	if l := m.lost.Load(); l != nil {
		return l.Lost
	}
	return nil
}

// recover makes this replica the only voter of its group, when the others' disks are gone and no
// quorum is possible. The others remain members, so each is resynchronised as after any loss of a
// disk.
func (m *membership) recover(ctx context.Context, how member.Recover) error {
	l := m.loss(ctx)
	if err := recoverable(&l, how.Force); err != nil || how.Check {
		return err
	}
	if err := m.raft.takeOver(ctx); err != nil {
		return err
	}
	m.lost.Store(nil)
	return nil
}

func recoverable(l *member.Loss, force bool) error {
	names := func(s []string) string { return strings.Join(s, " and ") }
	switch {
	case l.Leader != "":
		return problem.New(problem.Invalid, l.Leader+" leads the group: nothing has to be recovered", "look at the status")
	case len(l.Kept) == 0:
		return problem.New(problem.Invalid, "this replica has nothing to recover from", "ask one that has its disk")
	case len(l.Away) > 0:
		return problem.New(problem.Unavailable, names(l.Away)+" cannot be asked for its disk, which may hold what was acknowledged",
			"start it; if its disk is gone for good, start it with an empty directory")
	case !l.Final():
		return problem.New(problem.Unavailable, "a majority has its disks: "+names(l.Kept), "wait for their election")
	case len(l.Kept) > 1:
		return problem.New(problem.Conflict, names(l.Kept)+" have their disks, and may hold different things",
			"keep the one that has applied most, delete the directories of the others, and try again")
	case l.Alone > 0 && !force:
		return problem.New(member.OnlyCopy, fmt.Sprintf("%s holds %d facts that nobody else is known to have", l.Kept[0], l.Alone),
			"wait until the other carrier has taken them, which it does by itself while it can reach this one; if it cannot for long, save a copy of the directory and use --force")
	}
	return nil
}
