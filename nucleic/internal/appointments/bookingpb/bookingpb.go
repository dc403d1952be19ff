// Package bookingpb is the stored form of appointments, generated from booking.proto. It is
// internal so that no other subsystem can decode a booking.
package bookingpb

import (
	"encoding/hex"
	"strings"
)

// Person is a pseudonym.
type Person = [16]byte

// ID identifies a booking among its person's bookings. Its first two bytes are its day.
type ID [10]byte

// String formats the id as the API shows it.
func (id ID) String() string { return "b_" + hex.EncodeToString(id[:]) }

// ParseID undoes String.
func ParseID(text string) (id ID, ok bool) {
	raw, _ := hex.DecodeString(strings.TrimPrefix(text, "b_"))
	copy(id[:], raw)
	return id, id != ID{} && id.String() == text
}

// Body is any of the messages.
type Body interface {
	Kind() Kind
	message
}

// Decode decodes a fact, or returns nil if this build cannot. The result does not alias p.
func Decode(p []byte) Body {
	kind, body, ok := split(p, kindLast)
	if f := newBody(kind); ok && f != nil && decode(f, body) {
		return f
	}
	return nil
}
