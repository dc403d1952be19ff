package province

import (
	"os"
	"path/filepath"
	"slices"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/cluster/seal"
)

// keepsKeys refuses a parcel from a copy of the data directory that is older than a rotation.
// Rotations only add keys: without one, neither the names that it sealed open, nor do the
// revocations count that it signed.
func (l Layout) keepsKeys(fresh string) error {
	was, is := Layout(l.Parcel()).Secrets(), Layout(fresh).Secrets()
	var lost []string
	if losesNameKey(was, is) {
		lost = append(lost, "names could not be read")
	}
	if losesIssuer(was, is) {
		lost = append(lost, "revocations would not count")
	}
	if len(lost) == 0 {
		return nil
	}
	return problem.New(problem.Conflict, "this host has newer keys than the delivery, as from an older copy of the data directory: with it "+And(lost),
		"copy the files of secrets/ from a host of each carrier into secrets/ of the data directory, repeat any keys rotate that was run in this copy, and apply again; to restore an older backup here, stop the host and empty "+string(l))
}

// losesNameKey is false where a host had no keys for names, or needs them no more.
func losesNameKey(was, is string) bool {
	before, none := seal.Load(filepath.Join(was, "contact.key"))
	if _, err := os.Stat(filepath.Join(is, "contact.key")); none != nil || err != nil {
		return false
	}
	after, err := seal.Load(filepath.Join(is, "contact.key"))
	return err != nil || slices.ContainsFunc(before.Keys(), func(id string) bool { return !slices.Contains(after.Keys(), id) })
}

// losesIssuer is false for a parcel without issuers, as an earlier release writes it.
func losesIssuer(was, is string) bool {
	before, none := access.OpenKeys(was, "")
	after, err := access.OpenKeys(is, "")
	return none == nil && err == nil && !after.Empty() && slices.ContainsFunc(before.List(), func(old access.Issuer) bool {
		return !slices.ContainsFunc(after.List(), func(now access.Issuer) bool { return now.ID == old.ID })
	})
}
