// Package factpb is the stored form of places, generated from fact.proto. No other subsystem reads it.
package factpb

import "errors"

// ErrMalformed means that the bytes are not a fact that this build knows.
var ErrMalformed = errors.New("factpb: malformed fact")

// Person is a pseudonym.
type Person = [16]byte

// Tag is a keyed hash of a name.
type Tag = [8]byte

// Body is any of the messages.
type Body interface {
	Kind() Kind
	message
}

// Decode parses a fact. It returns nil if this build cannot read it.
func Decode(p []byte) Body {
	kind, body, ok := split(p, kindLast)
	if f := newBody(kind); ok && f != nil && decode(f, body) {
		return f
	}
	return nil
}
