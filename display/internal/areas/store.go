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
	"qianma/display/internal/kinds"
	"qianma/display/internal/stored"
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
	county := f.Division[:min(6, len(f.Division))]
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
	revision uint32 // how many declarations and regrades there are
	follows  uint32 // the revision that grade and until were decided on
	grade    string
	until    int64
	lifted   int64 // 0: it was not
}

// decide takes the terms of the decision that knew most. Of two that met across a cut, the graver grade and the later end count.
func (a *area) decide(follows uint32, grade string, until int64) {
	switch a.revision++; {
	case follows > a.follows:
		a.follows, a.grade, a.until = follows, grade, until
	case follows == a.follows:
		if a.until = max(a.until, until); a.grade != high {
			a.grade = grade
		}
	}
}

func (a *area) end() int64 { return min(a.until, cmp.Or(a.lifted, a.until)) }

func (a *area) isOver(now int64) bool { return a.lifted != 0 || now >= a.until }

// says reports whether a declaration repeats the area as it was declared, or as it is now.
func (a *area) says(f *displaypb.AreaDeclared) bool {
	return (f.Shape == "" || f.Shape == a.Shape) && (f.Grade == a.Grade && f.Until == a.Until || f.Grade == a.grade && f.Until == a.until)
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
				a.AreaDeclared, all = f, append(all, a)
			} else if a.Shape = cmp.Or(a.Shape, f.Shape); access.Above(f.Source, a.Source) {
				a.Source = f.Source
			}
			a.decide(0, f.Grade, f.Until)
		case *displaypb.AreaRegraded:
			a.decide(f.Follows, f.Grade, f.Until)
		case *displaypb.AreaLifted:
			a.lifted = min(f.At, cmp.Or(a.lifted, f.At))
		}
		return true
	})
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

// overlaps reports whether another area of the same place, not lifted, holds at some time of a span.
func overlaps(held machine.Reader, id displaypb.ID, from, until int64) bool {
	var others []displaypb.ID
	held.Scan(append(placePrefix(id), stamp(from-lengthMax)...), append(placePrefix(id), stamp(until)...), func(_, other []byte) bool {
		others = append(others, displaypb.ID(other))
		return true
	})
	return slices.ContainsFunc(others, func(other displaypb.ID) bool { return other != id && !find(held, other).isOver(from) })
}
