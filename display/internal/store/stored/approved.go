package stored

import (
	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/store/keyspace"
)

// SpaceApproved has the approvals of lists by time. Package index writes it.
var SpaceApproved = keyspace.Declare('z', "approved lists by time", keyspace.Nobody)

// Approved returns up to limit lists, the most recently approved first. A key is the prefix, the inverted
// time and the list's id.
func Approved(r machine.Reader, limit int) (lists []displaypb.ID) {
	r.Scan([]byte{SpaceApproved}, []byte{SpaceApproved + 1}, func(key, _ []byte) bool {
		lists = append(lists, displaypb.ID(key[1+timeSize:]))
		return len(lists) < limit
	})
	return lists
}
