package areas

import (
	"cmp"
	"crypto/subtle"
	"encoding/binary"
	"slices"
	"strings"

	"golang.org/x/text/width"

	"qianma/cluster/access"
	"qianma/cluster/divisions"
	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/stored"
)

// The keys, all in shard 0:
//
//	'G' 'a' area, kind, id   -> AreaDeclared, AreaRegraded, AreaLifted
//	'G' 'p' place, beginning -> area
//	'G' 'e'                  -> the newest AreaEdition
//	'G' 'd'                  -> the XOR of the ids of all those facts, which says whether to read them again
var (
	areaPrefix = []byte{stored.SpaceArea, 'a'}
	editionKey = []byte{stored.SpaceArea, 'e'}
	digestKey  = []byte{stored.SpaceArea, 'd'}
)

const stampSize = 6

func stamp(at int64) []byte { return binary.BigEndian.AppendUint64(nil, uint64(at))[8-stampSize:] }

// idOf names an area by its beginning and its place, so a repeat is the same area, and old ones are never read.
func idOf(f *displaypb.AreaDeclared) displaypb.ID {
	county := divisions.Code(f.Division).County()
	id := displaypb.IDOf([]byte(county + strings.TrimRight(f.Division[len(county):], "0") + " " + strings.Join(strings.Fields(width.Fold.String(f.Words)), "")))
	copy(id[:], stamp(f.From))
	return id
}

func placePrefix(area displaypb.ID) []byte {
	return slices.Concat([]byte{stored.SpaceArea, 'p'}, area[stampSize:])
}

func digestOf(held machine.Reader) (digest displaypb.ID) {
	raw, _ := held.Get(digestKey)
	copy(digest[:], raw)
	return digest
}

// toggle puts a fact into the digest, or takes it out.
func toggle(tx machine.Tx, id displaypb.ID) {
	digest := digestOf(tx)
	subtle.XORBytes(digest[:], digest[:], id[:])
	tx.Set(digestKey, digest[:])
}

func fold(c kinds.Change, area displaypb.ID, f displaypb.Body) {
	key := slices.Concat(areaPrefix, area[:], []byte{byte(f.Kind())}, c.ID[:])
	if _, held := c.Tx.Get(key); !held {
		c.Tx.Set(key, c.Fact)
		toggle(c.Tx, c.ID)
	}
}

// area is a declaration with what has become of it. Nothing changes it once it is read.
type area struct {
	*displaypb.AreaDeclared
	id       displaypb.ID
	revision uint32 // how many different declarations and regrades there are
	grade    string
	until    int64
	lifted   int64 // 0: it was not

	decisions []decision
}

// decision is the terms of a declaration or regrade, and the revision that they were decided on.
type decision struct {
	follows uint32
	grade   string
	until   int64
}

// settle lets a decision replace the earlier ones only if it knew them all. Of those that met across
// a cut, the graver grade and the later end count.
func (a *area) settle() {
	slices.SortFunc(a.decisions, func(x, y decision) int {
		return cmp.Or(cmp.Compare(x.follows, y.follows), cmp.Compare(x.grade, y.grade), cmp.Compare(x.until, y.until))
	})
	a.decisions = slices.Compact(a.decisions)
	for _, d := range a.decisions {
		if d.follows >= a.revision {
			a.revision, a.grade, a.until = d.follows, d.grade, d.until
		} else if a.until = max(a.until, d.until); d.grade == high {
			a.grade = high
		}
		a.revision++
	}
}

func (a *area) end() int64 { return min(a.until, cmp.Or(a.lifted, a.until)) }

func (a *area) isOver(now int64) bool { return a.lifted != 0 || now >= a.until }

// says reports whether a declaration repeats the area as it is now.
func (a *area) says(f *displaypb.AreaDeclared) bool {
	sameShape := f.Shape == "" || f.Shape == a.Shape
	return sameShape && f.Grade == a.grade && f.Until == a.until
}

// scan reads areas in the order of their ids. What has arrived before its declaration waits for it.
func scan(held machine.Reader, start, end []byte) (all []*area) {
	a := new(area)
	held.Scan(start, end, func(key, value []byte) bool {
		if id := displaypb.ID(key[len(areaPrefix):]); id != a.id {
			a = &area{id: id}
		}
		body, _ := displaypb.Decode(slices.Clone(value)) // it was decoded before it was stored
		switch f := body.(type) {
		case *displaypb.AreaDeclared:
			if a.AreaDeclared == nil {
				a.AreaDeclared = f
				all = append(all, a)
			} else if a.Shape = cmp.Or(a.Shape, f.Shape); access.Above(f.Source, a.Source) {
				a.Source = f.Source
			}
			a.decisions = append(a.decisions, decision{0, f.Grade, f.Until})
		case *displaypb.AreaRegraded:
			a.decisions = append(a.decisions, decision{f.Follows, f.Grade, f.Until})
		case *displaypb.AreaLifted:
			a.lifted = min(f.At, cmp.Or(a.lifted, f.At))
		}
		return true
	})
	for _, a := range all {
		a.settle()
	}
	return all
}

// find is an area; nil: it is not held.
func find(held machine.Reader, id displaypb.ID) *area {
	prefix := slices.Concat(areaPrefix, id[:])
	if all := scan(held, prefix, stored.After(prefix)); len(all) > 0 {
		return all[0]
	}
	return nil
}

// namesakes are the other areas of the same place that were to hold at some time of a span, lifted or not.
func namesakes(held machine.Reader, id displaypb.ID, from, until int64) (all []*area) {
	var others []displaypb.ID
	held.Scan(append(placePrefix(id), stamp(from-lengthMax)...), append(placePrefix(id), stamp(until)...), func(_, other []byte) bool {
		others = append(others, displaypb.ID(other))
		return true
	})
	for _, other := range others {
		if a := find(held, other); other != id && a.until > from {
			all = append(all, a)
		}
	}
	return all
}

// overlaps reports whether one of them is not lifted.
func overlaps(held machine.Reader, id displaypb.ID, from, until int64) bool {
	return slices.ContainsFunc(namesakes(held, id, from, until), func(a *area) bool { return a.lifted == 0 })
}

// revives reports whether a declaration is older than a lifting of its place: it was proposed before
// that, or begins before an area that was lifted while in force.
func revives(held machine.Reader, f *displaypb.AreaDeclared) bool {
	return slices.ContainsFunc(namesakes(held, idOf(f), f.From, f.Until), func(a *area) bool {
		return f.At < a.lifted || f.From < a.From && a.From <= a.lifted
	})
}
