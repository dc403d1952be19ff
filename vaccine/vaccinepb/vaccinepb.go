// Package vaccinepb is the vaccine subsystem's contract: its facts (vaccine.proto), their codec, and the
// rules that turn a set of facts into a person's history.
//
// Equal facts have equal bytes and equal IDs. A reader skips fields that a newer writer added. A History
// depends only on the set of facts, never on their order. The package knows no store, transport or clock, and
// imports no other Qianma package.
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

// Errors that Decode returns.
var (
	ErrMalformed = errors.New("vaccinepb: malformed fact")
	ErrUnknown   = errors.New("vaccinepb: a kind of fact this build does not know")
)

// IDOf returns the ID of an encoded fact.
func IDOf(fact []byte) ID {
	sum := sha256.Sum256(fact)
	return ID(sum[:16])
}

var text = base32.NewEncoding("abcdefghijklmnopqrstuvwxyz234567").WithPadding(base32.NoPadding)

// String returns the ID's text form: "f_" and 26 characters.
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

// PersonOf returns the person whom the fact is about.
func (f *Fact) PersonOf() Person {
	if c := f.Correction(); c != nil {
		return c.Person
	}
	return cmp.Or(f.Given(), &f.DoseGiven).Person
}

// Decode decodes one fact. It returns ErrUnknown for a well-formed fact of a kind that only a newer build
// knows. The fact does not alias p.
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
