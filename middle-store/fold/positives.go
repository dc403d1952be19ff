package fold

import (
	"bytes"
	"encoding/binary"

	"qianma/nucleic/nucleicpb"
)

func positiveKey(dst []byte, reportedAt int64, tube []byte) []byte {
	return indexKey(dst, tagPositive, reportedAt, tube)
}

func indexKey(dst []byte, tag byte, reportedAt int64, tube []byte) []byte {
	return append(binary.BigEndian.AppendUint64(append(dst, tag), ordered(reportedAt)), tube...)
}

// PositiveRows is the range of the index of results that are not negative.
func PositiveRows() (first, end []byte) { return []byte{tagPositive}, []byte{tagPositive + 1} }

// ParsePositive decodes a key of that index. ok is false for any other key.
func ParsePositive(key []byte) (reportedAt int64, tube []byte, ok bool) {
	if key[0] != tagPositive {
		return 0, nil, false
	}
	rest := row(key[1:])
	reportedAt = rest.time()
	return reportedAt, rest, true
}

// TubeUpdate is a row that can change whose codes a tube's results affect. Its slices point into the row's key.
type TubeUpdate struct {
	Tube   []byte
	Person []byte // the person whose swab was added or voided; nil if the row concerns the whole tube
	Assay  bool   // the row is about another disease than COVID-19
	Report bool   // the row indexes such a disease's result, which is not negative
}

// ParseTubeUpdate decodes a key. ok is false if the row is no TubeUpdate.
func ParseTubeUpdate(key []byte) (update TubeUpdate, ok bool) {
	rest := row(key[1:])
	switch key[0] {
	case tagPerson:
		person := rest.take(personSize)
		switch rest.byte() {
		case personRegistered:
			return TubeUpdate{Tube: readRegistered(rest).Tube, Person: person}, true
		case personVoid:
			rest.uint32() // the revision
			return TubeUpdate{Tube: rest, Person: person}, true
		}
	case tagTube:
		tube := rest.text()
		switch rest.byte() {
		case tubeResult, tubeAmended, tubeVoid, tubeUnbound:
			return TubeUpdate{Tube: tube}, true
		}
	case tagAssay:
		return TubeUpdate{Tube: rest.text(), Assay: true}, true
	case tagAssayPositive:
		rest.time()
		return TubeUpdate{Tube: rest, Assay: true, Report: true}, true
	}
	return TubeUpdate{}, false
}

// Positives walks the index of non-negative results, starting after the given report, until fn returns false.
// A voided result stays in the index, because which result counts is decided when a person is read.
func Positives(walk Walker, afterAt int64, afterTube string, fn func(reportedAt int64, tube []byte) bool) {
	walkIndex(walk, tagPositive, afterAt, afterTube, fn)
}

func walkIndex(walk Walker, tag byte, afterAt int64, afterTube string, fn func(reportedAt int64, tube []byte) bool) {
	for ok := walk.SeekGE(append(indexKey(nil, tag, afterAt, []byte(afterTube)), 0)); ok; ok = walk.Next() {
		rest := row(walk.Key()[1:])
		if at := rest.time(); !fn(at, rest) {
			return
		}
	}
}

// ScannedAgain reports whether a person has two registrations of one revision in a tube, within Apart of a time. A
// carrier accepts only one, and nucleic keeps only one. A void covers both, though its author may have seen only one.
func ScannedAgain(it Iterator, person, tube []byte, sampledAt int64) bool {
	prefix, seen := append(personKey(nil, person), personRegistered), map[uint32]bool{}
	for ok, rows := it.Seek(prefix[:len(prefix)-1]), 0; ok && rows < maxPersonRows; ok, rows = it.Next(), rows+1 {
		key, registered := bytes.CutPrefix(it.Key(), prefix)
		rest := row(key)
		at, revision, _ := rest.newest(), rest.uint32(), rest.byte()
		if !registered || !bytes.Equal(rest, tube) || nucleicpb.AtLeastApart(at, sampledAt) {
			continue
		}
		if seen[revision] {
			return true
		}
		seen[revision] = true
	}
	return false
}
