package rowset

import (
	"bytes"
	"encoding/binary"
	"slices"

	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/store/keyspace"
)

var space = keyspace.Declare('g', "approved rows of lists", keyspace.Nobody)

// key builds a key of this package's table. Withdrawn, revised and erased rows are stored in their person's
// shard, and everything else in the shard of lists.
//
//	'g' 'r' list, digest, first row -> a part of a set
//	'g' 't' list                    -> when rows of it were last signed
//	'g' 's' list, approver, people  -> time and digest of the newest ListSeen
//	'g' 'w' list, row               -> when it was first withdrawn
//	'g' 'v' list, revision          -> 1
//	'g' 'n' list, row               -> its time; its person is erased
func key(kind byte, list displaypb.ID, more ...[]byte) []byte {
	return slices.Concat([]byte{space, kind}, list[:], slices.Concat(more...))
}

const (
	numberBytes = 8      // of an encoded time or other int64
	rowBytes    = 8      // of a row in a Set
	partRows    = 50_000 // in one fact
)

func encodeInt(n int64) []byte { return binary.BigEndian.AppendUint64(nil, uint64(n)) }

func intAt(value []byte, at int) int64 {
	if len(value) < at+numberBytes {
		return 0
	}
	return int64(binary.BigEndian.Uint64(value[at:]))
}

// scan calls fn with each row under prefix, with the prefix cut off the key. The rest of a key must be no
// longer than an id.
func scan(r machine.Reader, prefix []byte, fn func(key, value []byte)) {
	r.Scan(prefix, slices.Concat(prefix, bytes.Repeat([]byte{0xff}, len(displaypb.ID{})+1)), func(key, value []byte) bool {
		fn(key[len(prefix):], value)
		return true
	})
}

func setIfGreater(tx machine.Tx, key, value []byte) {
	if current, _ := tx.Get(key); bytes.Compare(value, current) > 0 {
		tx.Set(key, value)
	}
}

// Facts splits the set into the facts that store it. The caller sets their At.
func (s Set) Facts(list displaypb.ID) (facts []*displaypb.RowsSigned) {
	digest := s.Digest()
	for part := range slices.Chunk(s, partRows) {
		facts = append(facts, &displaypb.RowsSigned{List: list, Digest: digest, Rows: part.bytes()})
	}
	return facts
}

// IsPart reports whether f.Rows has a length that Facts can produce.
func IsPart(f *displaypb.RowsSigned) bool {
	return len(f.Rows) > 0 && len(f.Rows)%rowBytes == 0 && len(f.Rows) <= partRows*rowBytes
}

// FoldSigned stores a part of a set.
func FoldSigned(tx machine.Tx, f *displaypb.RowsSigned) {
	setIfGreater(tx, key('r', f.List, f.Digest[:], f.Rows[:min(len(f.Rows), rowBytes)]), f.Rows)
	setIfGreater(tx, key('t', f.List), encodeInt(f.At))
}

// Load returns a list's set with the given digest, or nil if some of its parts have not arrived.
func Load(r machine.Reader, list, digest displaypb.ID) (s Set) {
	scan(r, key('r', list, digest[:]), func(_, part []byte) {
		for s = slices.Grow(s, len(part)/rowBytes); len(part) >= rowBytes; part = part[rowBytes:] {
			s = append(s, binary.BigEndian.Uint64(part))
		}
	})
	if s.Digest() != digest {
		return nil
	}
	return s
}

// SignedAt returns when rows of a list were last signed, which is the first step of an approval, or 0.
func SignedAt(r machine.Reader, list displaypb.ID) int64 {
	value, _ := r.Get(key('t', list))
	return intAt(value, 0)
}

func seenKey(f *displaypb.ListSeen) []byte {
	approver := displaypb.IDOf([]byte(f.By))
	return key('s', f.List, approver[:], encodeInt(int64(f.People)))
}

// FoldSeen records that an approver was shown a list, unless a newer ListSeen has the same key.
func FoldSeen(tx machine.Tx, f *displaypb.ListSeen) {
	setIfGreater(tx, seenKey(f), append(encodeInt(f.At), encodeInt(f.Digest)...))
}

// LastSeen returns the time and digest of the newest ListSeen with f's list, approver and number of people.
// at is 0 if there is none.
func LastSeen(r machine.Reader, f *displaypb.ListSeen) (at, digest int64) {
	value, _ := r.Get(seenKey(f))
	return intAt(value, 0), intAt(value, numberBytes)
}

// FoldWithdrawn notes a withdrawn row under its list.
func FoldWithdrawn(tx machine.Tx, f *displaypb.RowWithdrawn) {
	k := key('w', f.List, f.Row[:])
	if current, ok := tx.Get(k); !ok || f.At < intAt(current, 0) {
		tx.Set(k, encodeInt(f.At))
	}
}

// Withdrawn returns the withdrawn rows of a list in one shard, each with the time of its first withdrawal.
func Withdrawn(r machine.Reader, list displaypb.ID) map[displaypb.ID]int64 {
	rows := map[displaypb.ID]int64{}
	scan(r, key('w', list), func(row, at []byte) { rows[displaypb.ID(row)] = intAt(at, 0) })
	return rows
}

// FoldErased stores the id of an erased row or revision, so that the list's rows still add up to the
// approved number.
func FoldErased(tx machine.Tx, f *displaypb.RowErased) {
	if f.Revises {
		tx.Set(key('v', f.List, f.Row[:]), []byte{1})
	} else {
		tx.Set(key('n', f.List, f.Row[:]), encodeInt(f.At))
	}
}

// EachErased calls fn with each row of a list in one shard whose person a sweep has removed.
func EachErased(r machine.Reader, list displaypb.ID, fn func(Row)) {
	scan(r, key('n', list), func(id, at []byte) { fn(Row{List: list, ID: displaypb.ID(id), At: intAt(at, 0)}) })
}
