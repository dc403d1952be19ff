package consent

import (
	"math"
	"strings"

	"qianma/cluster/access"
	"qianma/display/internal/service/core"
	"qianma/internal/domain/identity"
)

// Reader implements core.Consents.
type Reader struct{}

// Mandate returns the consent by which a caller may act for a person. Like a code, it reads only the local replica.
func (Reader) Mandate(shared *core.Core, c *access.Caller, p identity.Person) (core.Mandate, error) {
	local := &replica{core: shared}
	f := local.mandate(c, p)
	if f == nil {
		return core.Mandate{}, local.err
	}
	m := core.Mandate{Role: f.Role, Document: identity.Person(f.Person), GivenAt: f.At}
	if giver, ok := giverOf(f); ok {
		f = giver.newestAmong(local, local.documents(p))
	}
	if f == nil || local.err != nil {
		return core.Mandate{}, local.err
	}
	if f.By != "" {
		m.Officer, m.EnteredAt = strings.TrimPrefix(f.By, access.Proven), f.At
	}
	return m, nil
}

// Wards returns the people for whom somebody acts, either as a community worker with the given name, or as a guardian
// whose documents are in own. It ignores roles, because one person may have several access tokens.
func (Reader) Wards(shared *core.Core, tx *core.Tx, name string, own []identity.Person) (wards []identity.Person) {
	all := []holder{namedHolder(community, name)}
	for _, p := range own {
		all = append(all, holder{guardian, p.String()})
	}
	r, local := tx.Shard(shard), &replica{core: shared}
	for _, grantee := range all {
		for _, f := range scanActive(r, grantee.prefix(), nil, shared.Now(), math.MaxInt) {
			if local.isCurrent(r, f) {
				wards = append(wards, identity.Person(f.Person))
			}
		}
	}
	tx.Fail(local.err)
	return wards
}
