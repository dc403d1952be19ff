package areas

import (
	"cmp"
	"crypto/subtle"
	"encoding/binary"
	"slices"
	"strings"

	"golang.org/x/text/width"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/stored"
	"qianma/internal/domain/divisions"
)

// The keys, all in shard 0:
//
//	'G' 'a' area, kind, id   -> AreaDeclared, AreaRegraded, AreaLifted
//	'G' 'p' place, beginning -> area
//	'G' 'e'                  -> the newest AreaEdition
//	'G' 'd'                  -> the XOR of the ids of all those facts, which invalidates the cached Reading
var (
	areaPrefix = []byte{stored.SpaceArea, 'a'}
	editionKey = []byte{stored.SpaceArea, 'e'}
	digestKey  = []byte{stored.SpaceArea, 'd'}
)

const timeSize = 6

func encodeTime(at int64) []byte { return binary.BigEndian.AppendUint64(nil, uint64(at))[8-timeSize:] }

// idOf returns an area's id: the start time in the first timeSize bytes, then a hash of the place (division
// and description). A repeated declaration therefore gets the same id, and a scan by id can skip old areas.
func idOf(f *displaypb.AreaDeclared) displaypb.ID {
	county := divisions.Code(f.Division).County()
	division := county + strings.TrimRight(f.Division[len(county):], "0")
	description := strings.Join(strings.Fields(width.Fold.String(f.Words)), "")
	id := displaypb.IDOf([]byte(division + " " + description))
	copy(id[:], encodeTime(f.From))
	return id
}

func placePrefix(area displaypb.ID) []byte {
	return slices.Concat([]byte{stored.SpaceArea, 'p'}, area[timeSize:])
}

func digestOf(r machine.Reader) (digest displaypb.ID) {
	raw, _ := r.Get(digestKey)
	copy(digest[:], raw)
	return digest
}

// toggleInDigest adds a fact's id to the stored digest by XOR. A second call removes the id again.
func toggleInDigest(tx machine.Tx, id displaypb.ID) {
	digest := digestOf(tx)
	subtle.XORBytes(digest[:], digest[:], id[:])
	tx.Set(digestKey, digest[:])
}

func fold(c kinds.Change, area displaypb.ID, f displaypb.Body) {
	key := slices.Concat(areaPrefix, area[:], []byte{byte(f.Kind())}, c.ID[:])
	if _, exists := c.Tx.Get(key); !exists {
		c.Tx.Set(key, c.Fact)
		toggleInDigest(c.Tx, c.ID)
	}
}

// area is a declaration with its regrades and lifting applied. It is immutable after scan returns it.
type area struct {
	*displaypb.AreaDeclared
	id       displaypb.ID
	revision uint32 // how many different declarations and regrades there are
	grade    string
	until    int64
	liftedAt int64 // when the area was lifted, or 0

	decisions []decision
}

// decision is the terms of a declaration or regrade, and the revision that they were decided on.
type decision struct {
	follows uint32
	grade   string
	until   int64
}

// mergeDecisions computes the area's grade, end and revision from its decisions. A decision replaces the earlier
// decisions only if it knew them all. Concurrent decisions are merged: the higher grade and the later end win.
// The package comment has an example.
func (a *area) mergeDecisions() {
	slices.SortFunc(a.decisions, func(x, y decision) int {
		return cmp.Or(cmp.Compare(x.follows, y.follows), cmp.Compare(x.grade, y.grade), cmp.Compare(x.until, y.until))
	})
	a.decisions = slices.Compact(a.decisions)
	for _, d := range a.decisions {
		if d.follows >= a.revision {
			a.revision, a.grade, a.until = d.follows, d.grade, d.until
		} else {
			a.until = max(a.until, d.until)
			if d.grade == high {
				a.grade = high
			}
		}
		a.revision++
	}
}

func (a *area) end() int64 { return min(a.until, cmp.Or(a.liftedAt, a.until)) }

func (a *area) isOver(now int64) bool { return a.liftedAt != 0 || now >= a.until }

// isRepeatedBy reports whether a declaration repeats the area as it is now.
func (a *area) isRepeatedBy(f *displaypb.AreaDeclared) bool {
	sameShape := f.Shape == "" || f.Shape == a.Shape
	return sameShape && f.Grade == a.grade && f.Until == a.until
}

// scan returns the areas in a key range, ordered by id. It ignores regrades and liftings whose declaration has
// not arrived yet.
func scan(r machine.Reader, start, end []byte) (all []*area) {
	a := new(area)
	r.Scan(start, end, func(key, value []byte) bool {
		if id := displaypb.ID(key[len(areaPrefix):]); id != a.id {
			a = &area{id: id}
		}
		body, _ := displaypb.Decode(slices.Clone(value)) // the fact was validated before it was stored
		switch f := body.(type) {
		case *displaypb.AreaDeclared:
			if a.AreaDeclared == nil {
				a.AreaDeclared = f
				all = append(all, a)
			} else {
				a.mergeDeclaration(f)
			}
			a.decisions = append(a.decisions, decision{0, f.Grade, f.Until})
		case *displaypb.AreaRegraded:
			a.decisions = append(a.decisions, decision{f.Follows, f.Grade, f.Until})
		case *displaypb.AreaLifted:
			a.liftedAt = min(f.At, cmp.Or(a.liftedAt, f.At))
		}
		return true
	})
	for _, a := range all {
		a.mergeDecisions()
	}
	return all
}

// mergeDeclaration merges a second declaration of the area. The first shape and the higher office win.
func (a *area) mergeDeclaration(f *displaypb.AreaDeclared) {
	a.Shape = cmp.Or(a.Shape, f.Shape)
	if access.Above(f.Source, a.Source) {
		a.Source = f.Source
	}
}

// find returns the area with the given id, or nil.
func find(r machine.Reader, id displaypb.ID) *area {
	prefix := slices.Concat(areaPrefix, id[:])
	if all := scan(r, prefix, stored.After(prefix)); len(all) > 0 {
		return all[0]
	}
	return nil
}

// othersAtPlace returns the other areas, lifted or not, that have the same place as id and whose terms overlap
// [from, until).
func othersAtPlace(r machine.Reader, id displaypb.ID, from, until int64) (all []*area) {
	var others []displaypb.ID
	r.Scan(append(placePrefix(id), encodeTime(from-lengthMax)...), append(placePrefix(id), encodeTime(until)...), func(_, other []byte) bool {
		others = append(others, displaypb.ID(other))
		return true
	})
	for _, other := range others {
		if a := find(r, other); other != id && a.until > from {
			all = append(all, a)
		}
	}
	return all
}

// overlaps reports whether the place has another area in [from, until) that is not lifted.
func overlaps(r machine.Reader, id displaypb.ID, from, until int64) bool {
	return slices.ContainsFunc(othersAtPlace(r, id, from, until), func(a *area) bool { return a.liftedAt == 0 })
}

// undoesLifting reports whether a declaration would undo a lifting at the same place: it was proposed before the
// lifting, or it begins before an area that was lifted while in force.
func undoesLifting(r machine.Reader, f *displaypb.AreaDeclared) bool {
	return slices.ContainsFunc(othersAtPlace(r, idOf(f), f.From, f.Until), func(a *area) bool {
		proposedBeforeLifting := f.At < a.liftedAt
		beginsBeforeLiftedArea := f.From < a.From && a.From <= a.liftedAt
		return proposedBeforeLifting || beginsBeforeLiftedArea
	})
}
