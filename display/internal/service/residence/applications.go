package residence

import (
	"context"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/service/core"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// ByApplications returns the current home of a person who has no restriction and no linked document. Only a fact
// about the person can change that home. If a grant or a new key could change it too, the result is the zero Home.
func ByApplications(c *core.Core, r machine.Reader, p displaypb.Person) Home {
	var all []*displaypb.CitizenApplied
	rules.EachApplication(r, p, func(a *displaypb.CitizenApplied, _ displaypb.ID) { all = append(all, a) })
	for _, a := range all {
		dependsOnGrants := !access.IsListed(a.Division)
		dependsOnKey := len(all) > 1 && !canDecrypt(c, a) // see IsEntry
		if dependsOnGrants || dependsOnKey {
			return Home{}
		}
	}
	withoutLists := func(yield func(identity.Person, *rules.State) bool) { yield(identity.Person(p), new(rules.State)) }
	return At(c, func(displaypb.Person) machine.Reader { return r }, withoutLists, Latest)
}

func canDecrypt(c *core.Core, a *displaypb.CitizenApplied) bool {
	if c.Vault == nil {
		return false
	}
	_, err := c.Vault.Open(a.Person, a.KeyID, a.Sealed)
	return err == nil
}

// OnDemand calls fn with a Reader of the local replica that opens a shard when fn first asks for it. It returns
// false if a shard could not be read. The shard has then looked empty to fn.
func OnDemand(c *core.Core, fn func(Reader)) (ok bool) {
	ok = true
	views := map[int]machine.View{}
	defer func() {
		for _, v := range views {
			ok = v.Close() == nil && ok
		}
	}()
	fn(func(p displaypb.Person) machine.Reader {
		shard := c.ShardOf(identity.Person(p))
		if views[shard] == nil {
			v, err := c.Proposer.View(context.Background(), shard, false)
			if err != nil {
				ok = false
				return noRows{}
			}
			views[shard] = v
		}
		return views[shard]
	})
	return ok
}

type noRows struct{}

func (noRows) Get([]byte) ([]byte, bool)                  { return nil, false }
func (noRows) Scan(_, _ []byte, _ func(_, _ []byte) bool) {}
