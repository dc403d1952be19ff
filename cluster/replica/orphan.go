package replica

import (
	"context"
	"errors"
	"slices"

	"qianma/cluster/problem"
)

// A non-voter outlives its group when all voters lose their disks and form another. Raft tells logs
// apart by index and term alone, so it would take the old entries for the new group's and skip the
// new entries. Such an orphan is not admitted, and restarts empty.

// orphanKey, in the log store, makes the next start set the directory aside.
const orphanKey = "orphan"

var errOrphan = errors.New("replica: this copy is of a group whose voters have all lost their disks; it begins again empty")

// isOrphan reports whether a copy belongs to a different group than the leader's. known is the copy's own list of
// members, and group is the leader's.
func isOrphan(life string, known, group []Member) bool {
	has := func(life string) bool {
		return slices.ContainsFunc(group, func(m Member) bool { return m.Life == life })
	}
	sharesVoter := slices.ContainsFunc(known, func(m Member) bool { return m.Voter && has(m.Life) })
	return len(known) > 0 && !has(life) && !sharesVoter
}

func (m *membership) refuseOrphan(ctx context.Context, name string) error {
	if !m.layout.Load().isNonvoter(name) {
		return nil
	}
	h, err := m.askHello(ctx, name)
	if err == nil && isOrphan(h.life, h.members, m.raft.members()) {
		return problem.New(problem.Unavailable, name+" has the copy of an earlier group", "wait: it begins again empty once this group has all its facts")
	}
	return err
}

// isCoveredBy reports whether the leader holds every fact of this copy, so that emptying the copy loses nothing.
func (s *shared) isCoveredBy(leader string) bool {
	ctx, cancel := context.WithTimeout(s.ctx, s.cfg.Tuning.RPCTimeout)
	defer cancel()
	theirs, err := Remote{Calls: s.cfg.Calls, Process: leader, Shard: s.shard}.Catalog(ctx)
	for o, mark := range s.fsm.Marks() {
		if err == nil && theirs.Marks[o].Seq < mark.Seq {
			s.log.Warn("this copy of an earlier group is kept until the new one has its facts", "origin", o.String())
			return false
		}
	}
	return err == nil
}
