package core

import (
	"cmp"
	"slices"
	"strings"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/display/displaypb"
	"qianma/internal/domain/identity"
)

// Interests returns the people about whom the caller has a conflict of interest: the people in the caller's
// access token and the caller's wards, each with all linked documents.
func (c *Core) Interests(tx *Tx, caller *access.Caller) []identity.Person {
	withJoined := func(people []identity.Person) (all []identity.Person) {
		for _, p := range people {
			all = append(all, tx.Documents(p)...)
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
	return slices.Concat(own, withJoined(c.consents.Wards(c, tx, caller.Principal, own)))
}

// ErrFilerUnknown refuses a decision about an appeal if display cannot check that the caller did not file the appeal.
var ErrFilerUnknown = problem.New(problem.Unavailable, "this display cannot decrypt who filed the appeal, or cannot read whose sign-in code signed them in, so it takes no decision about its acceptance; nothing was done",
	"try another display, or have an operator restore contact.key and contact.key.old; an officer can also propose the release or discharge by itself")

// Filer returns the sender of an appeal in the form that Filed reads: the principal and, after a space, whoever granted
// the principal the role citizen. It returns "" if the person sent the appeal from their own device.
func Filer(v *access.Visit, p identity.Person) string {
	c := v.Caller
	if c == nil {
		return ""
	}
	countsAsOwnDevice := !v.Enforced() || strings.HasPrefix(c.Principal, p.String()+".")
	if Owns(v, p) && countsAsOwnDevice {
		return ""
	}
	if c.Grant != "" && c.Roles.Has(access.Citizen) && !ByOfficer(v, p) {
		grantor, _ := c.Origin()
		return c.Principal + " " + grantor
	}
	return c.Principal
}

// GuardianIn returns the owner of the device that filed an appeal. It returns zero if the filer names no device,
// or names the appellant's own device.
func GuardianIn(filer string, appellant identity.Person) displaypb.Person {
	owner, _, _ := strings.Cut(filer, ".")
	if p, err := identity.ParsePerson(owner); err == nil && p != appellant {
		return displaypb.Person(p)
	}
	return displaypb.Person{}
}

// Filed reports whether the caller filed an appeal for somebody else, or could have. That covers the caller's own
// principal, a device of a person in the caller's access token, and a device whose sign-in code or grant the caller issued.
func (c *Core) Filed(tx *Tx, caller *access.Caller, f *displaypb.Appealed) (bool, error) {
	details, err := c.Vault.Open(f.Person, f.KeyID, f.Sealed)
	if err != nil && len(f.Sealed) > 0 {
		return false, ErrFilerUnknown
	}
	deviceOwner, _, _ := strings.Cut(details.By, ".")
	var deviceOwners []identity.Person
	if details.By == "" {
		deviceOwners = []identity.Person{identity.Person(f.Person)}
	} else if guardian, err := identity.ParsePerson(deviceOwner); err == nil {
		deviceOwners = []identity.Person{identity.Person(f.Person), guardian}
	}
	var readErr error
	for _, p := range deviceOwners {
		signedIn, err := c.SignedInBy(tx, caller.Principal, p, f.At)
		if signedIn {
			return true, nil
		}
		readErr = cmp.Or(readErr, err)
	}
	if details.By == "" {
		return false, readErr
	}
	isCaller := func(name string) bool { return strings.EqualFold(name, caller.Principal) }
	return slices.ContainsFunc(strings.Fields(details.By), isCaller) || slices.Contains(caller.Persons, deviceOwner), readErr
}
