package rules

import (
	"cmp"

	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/stored"
)

// Every fact is an insertion into a set, so order and repetition cannot matter.

func foldCitizen(c kinds.Change, f *displaypb.CitizenApplied) {
	c.Tx.Set(stored.CitizenKey(f.Person, f.At, cmp.Or(f.Was, c.ID)), c.Fact)
	notifyDivisions(c, f.Person, f.Division, nil)
	if f.Guardian != (displaypb.Person{}) {
		stored.Add(c.Tx, f.Person, stored.TagGuardian, stored.OrderedKey(f.At, c.ID), f.Guardian[:])
	}
}

func foldFollowedUp(c kinds.Change, f *displaypb.FollowedUp) {
	c.Tx.Set(stored.TaskKey(f.About, f, c.ID), c.Fact)
	c.Watcher.Acted(f.About, f.Person)
}

// Withdraw notes that a declaration, an application, a binding, a proposed release or an acceptance of a person does not count.
func Withdraw(tx machine.Tx, p displaypb.Person, id displaypb.ID) {
	stored.Add(tx, p, stored.TagWithdrawn, id[:], nil)
}

func declaredTag(f *displaypb.Declared) byte {
	if f.Ill() {
		return stored.TagIll
	}
	return stored.TagWell
}
