package forget

import (
	"strings"

	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/internal/domain/identity"
)

// A fact about one person can mention another person by pseudonym or document number. Every display has the same
// pseudonym key, so every sweep finds the same mentions, and a tombstone need not store the number.

// Keyed lets the machine recognise erased people by their document numbers. Every replica that sweeps needs this.
func (m *Machine) Keyed(h *identity.Hasher) *Machine {
	m.hasher = h
	return m
}

// Passport returns the pseudonym of a passport number without its country, since a text may omit the country.
func Passport(h *identity.Hasher, number string) displaypb.Person {
	return displaypb.Person(h.Person(identity.Document{Kind: identity.Passport, Number: number}))
}

// Names reports whether an identifier from index.Identifiers belongs to a person for whom matches returns true.
// If h is nil, only pseudonyms can match.
func Names(h *identity.Hasher, identifier string, matches func(displaypb.Person) bool) bool {
	if p, err := identity.ParsePerson(strings.ToLower(identifier)); err == nil {
		return matches(displaypb.Person(p))
	}
	if h == nil {
		return false
	}
	for _, kind := range identity.Kinds() {
		if matches(displaypb.Person(h.Person(identity.Document{Kind: kind, Number: identifier}))) {
			return true
		}
	}
	return false
}

// erasedIdentifiers returns a function that reports whether an identifier must be erased from a fact dated at.
func (m *Machine) erasedIdentifiers(t *retention.Terms, class retention.Class, at int64) func(string) bool {
	erased := func(p displaypb.Person) bool { return t.Erases(class, p, at) }
	return func(identifier string) bool { return Names(m.hasher, identifier, erased) }
}
