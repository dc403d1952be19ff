package core

import (
	"slices"
	"strings"

	"qianma/cluster/access"
	"qianma/cluster/identity"
	"qianma/display/displaypb"
)

// Interests are the people about whom a caller decides nothing: those whom the pass names and those for
// whom its holder acts, each under all joined documents.
func (c *Core) Interests(held *Lookup, caller *access.Caller) []identity.Person {
	withJoined := func(people []identity.Person) (all []identity.Person) {
		for _, p := range people {
			all = append(append(all, p), c.Joined(p, held.State(displaypb.Person(p)), Basis{}).Persons...)
		}
		return all
	}
	var own []identity.Person
	for _, name := range caller.Persons {
		if p, err := identity.ParsePerson(name); err == nil {
			own = append(own, p)
		}
	}
	own = withJoined(own)
	return slices.Concat(own, withJoined(c.Wards(held, caller.Principal, own)))
}

// Filed reports whether a caller sent an appeal for somebody else: under the name of the pass, or from
// a device of a person whom it names.
func (c *Core) Filed(caller *access.Caller, f *displaypb.Appealed) bool {
	said, _ := c.Vault.Open(f.Person, f.KeyID, f.Sealed) // one that does not open has to be answered too
	owner, _, _ := strings.Cut(said.By, ".")
	return said.By != "" && (strings.EqualFold(said.By, caller.Principal) || slices.Contains(caller.Persons, owner))
}
