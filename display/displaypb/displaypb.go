// Package displaypb is the display subsystem's contract: the facts it commits
// (display.proto) and their coder.
//
// It promises that equal facts have equal bytes and equal ids, and that a
// reader skips what a newer writer added. It knows no store, no transport, no
// clock and no key: names and numbers stand in it only as sealed bytes. It imports no other Qianma package.
package displaypb

import (
	"bytes"
	"crypto/sha256"
	"encoding/base32"
	"errors"
	"strconv"
)

// Person is the 16-byte keyed hash of a document. The zero Person is nobody.
type Person [16]byte

// ID names a fact for ever: the first 16 bytes of the SHA-256 of its bytes.
type ID [16]byte

// Level is an internal risk level. A higher number is worse.
type Level uint32

// The levels.
const (
	Green  Level = 1
	Yellow Level = 2
	Orange Level = 3
	Red    Level = 4
	Purple Level = 5
)

// Cause is why a person is restricted. There is no cause for anything but an
// epidemic: a purpose that is not listed cannot be expressed.
type Cause uint32

// The causes. Numbers never change.
const (
	Confirmed        Cause = 1
	Asymptomatic     Cause = 2
	InitialPositive  Cause = 3
	CloseContact     Cause = 4
	SecondaryContact Cause = 5
	Entrant          Cause = 6 // arrived from abroad
	Spacetime        Cause = 7 // was at the same place and time as a case
	SealedZone       Cause = 8
	ControlZone      Cause = 9
	RiskArea         Cause = 10
	Symptomatic      Cause = 11
	Recovered        Cause = 12 // discharged, under observation
	MissedTest       Cause = 13 // a required test was not taken
)

// causes are the names of the API, in the order of their numbers.
var causes = [...]string{"", "confirmed", "asymptomatic", "initial_positive", "close_contact", "secondary_contact",
	"entrant", "spacetime", "sealed_zone", "control_zone", "risk_area", "symptomatic", "recovered", "missed_test"}

// String is the name of the cause; "unknown" for one only a newer build knows.
func (c Cause) String() string {
	if c == 0 || int(c) >= len(causes) {
		return "unknown"
	}
	return causes[c]
}

// ParseCause reads what String wrote.
func ParseCause(s string) (Cause, bool) {
	for i, name := range causes {
		if i > 0 && name == s {
			return Cause(i), true
		}
	}
	return 0, false
}

// Symptom is a set of symptoms.
type Symptom uint32

// The symptoms.
const (
	Fever        Symptom = 1 << 0
	Cough        Symptom = 1 << 1
	Fatigue      Symptom = 1 << 2
	SoreThroat   Symptom = 1 << 3
	LossOfTaste  Symptom = 1 << 4
	Breathless   Symptom = 1 << 5
	Diarrhoea    Symptom = 1 << 6
	OtherSymptom Symptom = 1 << 7
	AllSymptoms  Symptom = 1<<8 - 1
)

// FeverFrom is the temperature, in tenths of a degree, that counts as fever.
const FeverFrom = 373

// Ill reports whether the declaration reports a symptom, a fever or a contact.
func (m *Declared) Ill() bool {
	return m.Symptoms != 0 || m.Temperature >= FeverFrom || m.Contact
}

// TestID names a test of a person: a swab in a tube.
func TestID(tube string, sampledAt int64) ID {
	return IDOf(strconv.AppendInt(append([]byte(tube), 0), sampledAt, 10))
}

// ReferenceID stands for all restrictions of a source under one reference, up to a
// level. A Released that names it closes them, including restrictions that arrive later.
func ReferenceID(source, reference string, level Level) ID {
	return IDOf(append(append(append([]byte{byte(level), 0}, source...), 0), reference...))
}

// Body is one fact: a pointer to any message of display.proto that a Fact may hold.
type Body interface {
	Kind() Kind
	message
}

// Errors that Decode returns.
var (
	ErrMalformed = errors.New("displaypb: malformed fact")
	ErrUnknown   = errors.New("displaypb: a kind of fact this build does not know")
)

// Decode decodes one fact. It returns ErrUnknown for a well-formed fact of a kind that only a newer build knows. The fact
// does not alias p.
func Decode(p []byte) (Body, error) { return DecodeUpTo(p, kindLast) }

// DecodeUpTo is like Decode, but treats the kinds above last as unknown, as an older build would.
func DecodeUpTo(p []byte, last Kind) (Body, error) {
	kind, body, ok := split(p, last)
	f := newBody(kind)
	switch {
	case !ok:
		return nil, ErrMalformed
	case f == nil:
		return nil, ErrUnknown
	case !decode(f, bytes.Clone(body)):
		return nil, ErrMalformed
	}
	return f, nil
}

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
	if len(s) != 28 || s[:2] != "f_" {
		return ID{}, errors.New("a fact id is f_ and 26 characters")
	}
	raw, err := text.DecodeString(s[2:])
	if err != nil {
		return ID{}, errors.New("a fact id is f_ and 26 lowercase base32 characters")
	}
	if id := ID(raw); id.String() == s {
		return id, nil
	}
	return ID{}, errors.New("a fact id has one spelling; this is not it")
}
