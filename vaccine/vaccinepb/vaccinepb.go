// Package vaccinepb is the vaccine subsystem's contract: the facts it commits
// (vaccine.proto), their coder, and what a set of them means for one person.
//
// It promises that equal facts have equal bytes and equal ids, that a reader
// skips what a newer writer added, and that History depends on the set of
// facts alone, never on the order they came in. It knows no store, no
// transport and no clock, and imports nothing of ours.
package vaccinepb

import (
	"cmp"
	"crypto/sha256"
	"encoding/base32"
	"errors"
)

// Person is the 16-byte keyed hash of a document.
type Person [16]byte

// ID names a fact for ever: the first 16 bytes of the SHA-256 of its bytes.
type ID [16]byte

// What a decoder refuses.
var (
	ErrMalformed = errors.New("vaccinepb: malformed fact")
	ErrUnknown   = errors.New("vaccinepb: a kind of fact this build does not know")
)

// IDOf is the id of an encoded fact.
func IDOf(fact []byte) ID {
	sum := sha256.Sum256(fact)
	return ID(sum[:16])
}

var text = base32.NewEncoding("abcdefghijklmnopqrstuvwxyz234567").WithPadding(base32.NoPadding)

// String is the id as people and programs quote it: "f_" and 26 characters.
func (id ID) String() string { return "f_" + text.EncodeToString(id[:]) }

// ParseID reads what String wrote.
func ParseID(s string) (ID, error) {
	var id ID
	if len(s) != 28 || s[:2] != "f_" {
		return id, errors.New("a fact id is f_ and 26 characters")
	}
	raw, err := text.DecodeString(s[2:])
	if err != nil {
		return id, errors.New("a fact id is f_ and 26 lowercase base32 characters")
	}
	id = ID(raw)
	if id.String() != s {
		return ID{}, errors.New("a fact id has one spelling; this is not it")
	}
	return id, nil
}

// PersonOf is whom the fact is about.
func (f *Fact) PersonOf() Person {
	if c := f.Correction(); c != nil {
		return c.Person
	}
	return cmp.Or(f.Given(), &f.DoseGiven).Person
}

// Decode reads one fact. ErrUnknown: well-formed, but of a kind that only a
// newer build knows. The fact keeps nothing of p.
func Decode(p []byte) (f Fact, err error) {
	kind, body, ok := split(p, kindLast)
	switch {
	case !ok:
		return f, ErrMalformed
	case kind == KindUnknown:
		return f, ErrUnknown
	}
	if err = f.decode(kind, body); err != nil {
		return Fact{}, err
	}
	return f, nil
}
