package fold

import (
	"encoding/binary"
	"math"
	"time"

	"github.com/cespare/xxhash/v2"

	"qianma/nucleic/nucleicpb"
)

// Layout is the version of the key format below. A store with another layout is discarded and rebuilt.
const Layout = 2

// The rows. Numbers take eight bytes, big-endian; a revision takes four, and an outcome or a pool one. Text
// in the middle of a key has a one-byte length prefix.
//
//	'p' person(16) 0 outlives sampled_at tube                    a swab outlives an erasure
//	'p' person(16) 1 id(16)                                      = vaccine fact
//	'p' person(16) 2 revision tube                               a registration is void
//	'p' person(16) 3 ^sampled_at revision pool tube              a registration, newest first
//	'p' person(16) 4 ^sampled_at tube                            a swab for another disease than COVID-19; a late one has the time after its erasure
//	't' tube 1 revision outcome lab [tested]                     a result is void, or all that match
//	't' tube 2 revision outcome lab reported tested received     a result
//	't' tube 3 at                                                a lab received the tube
//	't' tube 4 box                                               the tube is in a box
//	't' tube 5 span [pool]                                       swabs went into the tube within it; a single one has no pool
//	't' tube 6 revision person                                   a registration is void
//	't' tube 7 revision outcome lab reported tested received status   a result is corrected or withdrawn
//	't' tube 8 span revision person                              a swab of the span is the person's: it was rebound or recalled
//	't' tube 9 span pool                                         a void swab of the span has lost its person
//	't' tube 10 row at                                           the time of the fact behind a row 1, 4 or 6
//	'b' box 1 at                                                 a lab received the box
//	'x' reported tube                                            index of results that are not negative; no answer about a person reads it
//	'a' tube fact                                                a finding of another disease, or a swab for one
//	'w' reported tube                                            like 'x', for other diseases
//	'o' fact                                                     an outbreak, which says when findings expire
//
// A result that its lab reported alone ends in its status and a 1, in rows 2 and 7.
//
// All of a row's data is in its key, so rows that differ in anything never overwrite each other. A vaccine
// fact is stored as the value under its own digest, which has the same effect.
//
// The part of a key before the row's kind is its prefix. One seek, helped by a Bloom filter of prefixes,
// finds all rows of a person, tube or box.
const (
	tagPerson = 'p'
	tagTube   = 't'
	tagBox    = 'b'

	tagPositive = 'x'

	tagAssay         = 'a'
	tagAssayPositive = 'w'
	tagOutbreak      = 'o'

	personLate       = 0
	personVaccine    = 1
	personVoid       = 2
	personRegistered = 3
	personSampled    = 4

	tubeVoid     = 1
	tubeResult   = 2
	tubeReceived = 3
	tubeBoxed    = 4
	tubeSwabbed  = 5
	tubeUnbound  = 6
	tubeAmended  = 7
	tubeRebound  = 8

	tubeNamelessVoid = 9
	tubeDated        = 10

	boxReceived = 1
)

// Rows reports whether a key is a row on which answers depend. It is false for the store's own keys.
func Rows(key []byte) bool {
	return len(key) > 0 && (OfPerson(key) || key[0] == tagTube || key[0] == tagBox || key[0] == tagAssay)
}

// OfPerson reports whether a row is about a person, and not about a tube or a box.
func OfPerson(key []byte) bool { return key[0] == tagPerson || key[0] == tagImmunised }

// Split returns the length of a key's prefix. For a key that is not a row, the prefix is the whole key.
func Split(key []byte) int {
	if len(key) < 2 {
		return len(key)
	}
	switch key[0] {
	case tagImmunised, tagPerson:
		return min(len(key), 1+personSize)
	case tagTube, tagBox, tagAssay:
		return min(len(key), 2+int(key[1]))
	}
	return len(key)
}

// Subject returns a hash of the person, tube or box that a row is about. Hashes may collide. An answer
// depends only on the subjects that were read for it, so subjects serve to invalidate caches.
func Subject(key []byte) uint32 {
	if key[0] == tagImmunised {
		return SubjectOf([personSize]byte(PersonOf(key)))
	}
	return uint32(xxhash.Sum64(key[:Split(key)]))
}

// SubjectOf is the Subject of a person's rows.
func SubjectOf(person [personSize]byte) uint32 {
	return uint32(xxhash.Sum64(personKey(nil, person[:])))
}

// Sizes of the fields in a key. The API's own limit on names is far lower.
const (
	personSize = 16
	maxName    = 255
)

func personKey(dst, person []byte) []byte {
	return append(append(dst, tagPerson), person...)
}

func nameKey(dst []byte, tag byte, name []byte) []byte {
	return append(append(dst, tag, byte(len(name))), name...)
}

func registeredKey(dst, person []byte, sampledAt int64, revision uint32, pool byte, tube []byte) []byte {
	dst = append(personKey(dst, person), personRegistered)
	dst = binary.BigEndian.AppendUint64(dst, ^ordered(sampledAt))
	dst = binary.BigEndian.AppendUint32(dst, revision)
	return append(append(dst, pool), tube...)
}

func voidKey(dst, person []byte, revision uint32, tube []byte) []byte {
	dst = append(personKey(dst, person), personVoid)
	return append(binary.BigEndian.AppendUint32(dst, revision), tube...)
}

// span is the interval within which a tube's swabs share one row. It is short enough to tell a barcode's
// samplings apart, and long enough that a pool of twenty costs few rows.
const span = int64(nucleicpb.Span / time.Millisecond)

func spanOf(sampledAt int64) uint32 { return uint32(min(max(sampledAt/span, 0), math.MaxUint32)) }

func swabbedKey(dst []byte, m *nucleicpb.Registered) []byte {
	dst = binary.BigEndian.AppendUint32(append(nameKey(dst, tagTube, m.Tube), tubeSwabbed), spanOf(m.SampledAt))
	if m.Pool.Single() {
		return dst
	}
	return append(dst, byte(m.Pool))
}

func unboundKey(dst, person []byte, revision uint32, tube []byte) []byte {
	dst = append(nameKey(dst, tagTube, tube), tubeUnbound)
	return append(binary.BigEndian.AppendUint32(dst, revision), person...)
}

// datedKey appends the key that records the time of the fact behind a tube's row.
func datedKey(dst, key []byte, at int64) []byte {
	n := Split(key)
	dst = append(append(append(dst, key[:n]...), tubeDated), key[n:]...)
	return binary.BigEndian.AppendUint64(dst, ordered(at))
}

// reboundKey appends the tube's key that names the person of swab m: row 8, or row 9 for a nameless void swab.
func reboundKey(dst []byte, m *nucleicpb.Registered) []byte {
	if string(m.Person) == nucleicpb.NamelessVoid {
		dst = binary.BigEndian.AppendUint32(append(nameKey(dst, tagTube, m.Tube), tubeNamelessVoid), spanOf(m.SampledAt))
		return append(dst, byte(m.Pool))
	}
	dst = binary.BigEndian.AppendUint32(append(nameKey(dst, tagTube, m.Tube), tubeRebound), spanOf(m.SampledAt))
	return append(binary.BigEndian.AppendUint32(dst, m.Rev()), m.Person...)
}

func resultKey(dst []byte, kind byte, tube []byte, revision uint32, outcome byte, lab []byte) []byte {
	dst = append(nameKey(dst, tagTube, tube), kind)
	dst = append(binary.BigEndian.AppendUint32(dst, revision), outcome, byte(len(lab)))
	return append(dst, lab...)
}

// ordered flips a time's sign bit, so that its big-endian bytes sort like the time.
func ordered(t int64) uint64 { return uint64(t) ^ 1<<63 }

func unordered(v uint64) int64 { return int64(v ^ 1<<63) }

// row decodes the rest of a key, after its prefix and kind. Fields beyond the end of the key read as zero.
// This package wrote the key, so it is not truncated.
type row []byte

func (r *row) take(n int) []byte {
	if n > len(*r) {
		n = len(*r)
	}
	out := (*r)[:n:n]
	*r = (*r)[n:]
	return out
}

func (r *row) byte() byte {
	if p := r.take(1); len(p) == 1 {
		return p[0]
	}
	return 0
}

func (r *row) uint32() uint32 {
	if p := r.take(4); len(p) == 4 {
		return binary.BigEndian.Uint32(p)
	}
	return 0
}

func (r *row) time() int64 {
	if p := r.take(8); len(p) == 8 {
		return unordered(binary.BigEndian.Uint64(p))
	}
	return 0
}

// newest reads a time that was stored inverted, so that the newest sorts first.
func (r *row) newest() int64 {
	if p := r.take(8); len(p) == 8 {
		return unordered(^binary.BigEndian.Uint64(p))
	}
	return 0
}

func (r *row) text() []byte { return r.take(int(r.byte())) }

// PersonRows is the range of all rows about people.
func PersonRows() (first, end []byte) { return []byte{tagPerson}, []byte{tagPerson + 1} }

// TubeRows is the range of all rows about tubes.
func TubeRows() (first, end []byte) { return []byte{tagTube}, []byte{tagTube + 1} }

// PersonOf returns the person's ID from the key of a person's row.
func PersonOf(key []byte) []byte { return key[1 : 1+personSize] }

// BehindPerson returns the first key after all rows of a person. For the zero ID it is before all people's rows.
func BehindPerson(person []byte) []byte {
	if [personSize]byte(person) == ([personSize]byte{}) {
		return []byte{tagPerson}
	}
	return append(personKey(nil, person), 0xff) // greater than every kind of row
}
