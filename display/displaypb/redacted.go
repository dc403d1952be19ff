package displaypb

import (
	"bytes"
	"encoding/base64"
	"reflect"
	"strings"
)

// A text that names an erased person is replaced by a digest of it. The fact keeps its ids, so that approvals
// and releases still find it, and SameText still matches the original text, so that a duplicate is recognised.

const (
	redactedPrefix = "[erased "
	redactedDigest = 10 // bytes
	redactedSize   = len(redactedPrefix) + redactedDigest*8/5 + len("]")
)

func isRedacted(s string) bool { return len(s) == redactedSize && strings.HasPrefix(s, redactedPrefix) }

// Redacted returns the digest that replaces a text. An empty or already redacted text is returned unchanged.
func Redacted(s string) string {
	if s == "" || isRedacted(s) {
		return s
	}
	id := IDOf([]byte(s))
	return redactedPrefix + text.EncodeToString(id[:redactedDigest]) + "]"
}

// SameText reports whether two texts are equal, or were before one was redacted.
func SameText(a, b string) bool {
	return a == b || isRedacted(a) != isRedacted(b) && Redacted(a) == Redacted(b)
}

// Same reports whether two restrictions are equal, or were before one was redacted.
func (m *Restricted) Same(other *Restricted) bool {
	a := *m
	if a.Former != "" || other.Former != "" {
		a.Former, a.FollowsUnder = other.Former, other.FollowsUnder
	}
	if SameText(a.Evidence, other.Evidence) {
		a.Evidence = other.Evidence
	}
	return a == *other
}

// A redacted fact's field Former has two pairs in base64, each a prefix of the current digest and the original id.
// The second pair is for the fact without its approver. Any other change matches neither pair, and gets a new id.
const (
	pairKey    = 8
	pairSize   = pairKey + len(ID{})
	formerSize = 2 * pairSize * 4 / 3
	formerHead = "\xfa\x03\x40" // field 63, of that size
)

// FactID is the id of an encoded fact: its IDOf, or the one that it had before it was redacted.
func FactID(fact []byte) ID {
	at := len(fact) - formerSize - len(formerHead)
	if at < 0 || string(fact[at:at+len(formerHead)]) != formerHead {
		return IDOf(fact)
	}
	if f, err := Decode(fact); err == nil && fieldOf(f, "Former").IsValid() {
		pairs, _ := base64.StdEncoding.DecodeString(fieldOf(f, "Former").String()) // invalid base64 matches no pair
		for digest := IDOf(encodeWithout(f, "Former")); len(pairs) >= pairSize; pairs = pairs[pairSize:] {
			if bytes.HasPrefix(pairs, digest[:pairKey]) {
				return ID(pairs[pairKey:])
			}
		}
	}
	return IDOf(fact)
}

// InPlaceOf encodes changed, a modified copy of the fact original, so that it keeps the ids of original.
// Its kind must have the field former.
func InPlaceOf(original []byte, changed Body) []byte {
	was, _ := Decode(original) // it cannot fail: changed was decoded from it
	var pairs []byte
	for _, omitted := range []string{"", "Approver"} {
		digest, id := IDOf(encodeWithout(changed, "Former", omitted)), FactID(encodeWithout(was, omitted))
		pairs = append(append(pairs, digest[:pairKey]...), id[:]...)
	}
	fieldOf(changed, "Former").SetString(base64.StdEncoding.EncodeToString(pairs))
	return Append(nil, changed)
}

func fieldOf(f Body, name string) reflect.Value { return reflect.ValueOf(f).Elem().FieldByName(name) }

// encodeWithout encodes a fact with the named fields cleared. It ignores fields that the fact's kind lacks.
func encodeWithout(f Body, fields ...string) []byte {
	original := reflect.ValueOf(f).Elem()
	copied := reflect.New(original.Type())
	copied.Elem().Set(original)
	for _, name := range fields {
		if v := copied.Elem().FieldByName(name); v.IsValid() {
			v.SetZero()
		}
	}
	return Append(nil, copied.Interface().(Body))
}
