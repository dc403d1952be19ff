package consent

import (
	"qianma/display/displaypb"
	"qianma/display/internal/service/core"
	"qianma/display/internal/store/stored"
	"qianma/internal/domain/identity"
)

// Of returns the newest fact of each consent that p has given, or has received as a guardian. It includes
// ended and expired consents.
func Of(tx *core.Tx, p identity.Person) (all []*displaypb.Consented) {
	for _, prefix := range [][]byte{personPrefix(displaypb.Person(p)), holder{guardian, p.String()}.prefix()} {
		tx.Shard(shard).Scan(prefix, stored.After(prefix), func(_, value []byte) bool {
			all = append(all, decode(value))
			return true
		})
	}
	return all
}
