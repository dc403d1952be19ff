package rules

import (
	"bytes"

	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/stored"
)

// names reports whether a declaration or a guardian of that id is held.
func names(r stored.Record, id displaypb.ID) bool {
	for e, rest, ok := r.Next(); ok; e, rest, ok = rest.Next() {
		if stored.KeepsNewest(e.Tag) && bytes.Equal(e.Key[8:], id[:]) {
			return true
		}
	}
	return false
}

// IsDeclaration reports whether an id is that of one of a person's declarations.
func IsDeclaration(r machine.Reader, p displaypb.Person, id displaypb.ID) bool {
	for e, rest, ok := stored.RecordOf(r, p).Next(); ok; e, rest, ok = rest.Next() {
		if (e.Tag == stored.TagIll || e.Tag == stored.TagWell) && bytes.Equal(e.Key[8:], id[:]) {
			return true
		}
	}
	return false
}
