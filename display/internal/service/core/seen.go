package core

import (
	"context"
	"slices"

	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// ReadSeen rereads a person's state linearizably, for a client that has seen newer data.
// *facts is the number of facts about the person that the client has seen.
// It returns false if the read fails. If facts are still missing after a sync with the other carrier,
// they were deleted, and ReadSeen lowers *facts.
func (c *Core) ReadSeen(ctx context.Context, s *rules.State, p identity.Person, facts *int) bool {
	mayDelete := false
	read := func() bool {
		s.Reset()
		v, err := c.Proposer.View(ctx, c.ShardOf(p), true)
		if err != nil {
			return false
		}
		s.Read(v, displaypb.Person(p))
		mayDelete = retention.HeadOf(v).VotesSum != 0 || c.Erased(displaypb.Person(p)) > 0
		return v.Close() == nil
	}
	if !read() {
		return false
	}
	mayHaveBeenDeleted := mayDelete && s.Facts < *facts
	if mayHaveBeenDeleted && c.Sync(ctx, c.ShardOf(p)) {
		if !read() {
			return false
		}
		*facts = min(*facts, s.Facts)
	}
	return true
}

// CountOf returns how many of the lists with a row in s are approved or withdrawn at this replica, and how many are neither.
func (l *Lists) CountOf(s *rules.State) (decided, waiting int) {
	var counted []displaypb.ID
	for _, rows := range [...][]rules.Held{s.Held, s.Waiting, s.TakenOff} {
		for i := range rows {
			id := rows[i].List
			if id == (displaypb.ID{}) || slices.Contains(counted, id) {
				continue
			}
			counted = append(counted, id)
			if found := l.Find(id, false); found.Approved == nil && found.Withdrawn == nil {
				waiting++
			}
		}
	}
	return len(counted) - waiting, waiting
}
