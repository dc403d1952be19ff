package replica

import "context"

// AddMember takes a process into the shard's group while it runs. The process must be up, with this
// subsystem and shard. It returns when the process has a vote; a ctx that ends before leaves it a
// non-voter.
func (r *Replica) AddMember(ctx context.Context, shard int, name string) error {
	return r.changeMember(ctx, shard, name, true)
}

// RemoveMember takes a process out of the shard's group.
func (r *Replica) RemoveMember(ctx context.Context, shard int, name string) error {
	return r.changeMember(ctx, shard, name, false)
}
