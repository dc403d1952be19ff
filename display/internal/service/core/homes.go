package core

import (
	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// AppliedHomes implements access.Homes from this replica's applications. A failed read leaves a home unknown.
func (c *Core) AppliedHomes(people []identity.Person) []string {
	homes := make([]string, len(people))
	for shard := range c.Proposer.Shards() {
		_ = c.ReadLocal(shard, func(r machine.Reader) {
			for i, p := range people {
				if c.ShardOf(p) != shard {
					continue
				}
				if application, _, applied := rules.Citizen(r, displaypb.Person(p)); applied {
					homes[i] = application.Division
				}
			}
		})
	}
	return homes
}
