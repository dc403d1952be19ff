// Package index finds facts that could otherwise be found only by reading the log: facts by person, and
// approvals of lists by time. It also finds and redacts mentions of other people in facts.
//
// Release 0.2 did not write these rows, so replicas may differ in them. Therefore neither the validation of
// commands nor a colour may depend on them. The keys are:
//
//	'y' person, time, id -> a fact that names the person
//	'y' digest, 0, id    -> a fact whose text has a number or pseudonym
//	'y' running, end, person, id -> 1: a measure keeps other records until then
//	'z' ^time, list      -> 1: it was approved then
package index

import (
	"bytes"
	"encoding/binary"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"

	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/store/keyspace"
	"qianma/display/internal/store/stored"
)

// The first bytes of the keys.
var (
	SpacePerson   = keyspace.Declare('y', "facts by person", keyspace.Custom)
	SpaceApproved = stored.SpaceApproved
)

var indexed = []displaypb.Kind{
	displaypb.KindDeclared, displaypb.KindReleased, displaypb.KindDischarged, displaypb.KindCorrected, displaypb.KindJoined,
	displaypb.KindParted, displaypb.KindGuardianBound, displaypb.KindCitizenApplied, displaypb.KindListApproved,
	displaypb.KindRestricted, displaypb.KindProposed, displaypb.KindReadAlone, displaypb.KindRowsRevised, displaypb.KindAppealAnswered,
	displaypb.KindListOpened, displaypb.KindListWithdrawn, displaypb.KindAppealed, displaypb.KindLead, displaypb.KindTestEntered,
	displaypb.KindFollowedUp,
}

// Fold writes the index rows of a fact. Call it after package rules has folded the fact.
func Fold(tx machine.Tx, fact []byte) {
	if kind, _, _ := protowire.ConsumeTag(fact); !slices.Contains(indexed, displaypb.Kind(kind)) {
		return
	}
	id := func() displaypb.ID { return displaypb.FactID(fact) } // most rows of lists need none
	set := func(at int64, people ...displaypb.Person) {
		for _, p := range people {
			tx.Set(append(prefix(p), stored.OrderedKey(at, id())...), fact)
		}
	}
	body, _ := displaypb.Decode(fact)
	if body != nil {
		foldRunning(tx, body, displaypb.PersonOf(body), id)
	}
	for _, identifier := range MentionsIn(body) {
		set(0, mentionKey(identifier))
	}
	switch f := body.(type) {
	case *displaypb.Declared:
		set(f.At, f.Person)
	case *displaypb.Released:
		set(f.At, f.Person)
	case *displaypb.Discharged:
		set(f.At, f.Person)
	case *displaypb.Corrected:
		set(f.At, f.Person)
	case *displaypb.FollowedUp:
		if f.Act != displaypb.Matched { // a match is found through the matched person's record
			set(f.At, f.Person)
		}
	case *displaypb.Joined:
		set(f.At, f.Person, f.Other)
	case *displaypb.Parted:
		set(f.At, f.Person, f.Other)
	case *displaypb.GuardianBound:
		set(f.At, f.Guardian)
	case *displaypb.CitizenApplied:
		if f.Guardian != (displaypb.Person{}) {
			fact = displaypb.Append(nil, &displaypb.GuardianBound{Person: f.Person, Guardian: f.Guardian, At: f.At})
			set(f.At, f.Guardian)
		}
	case *displaypb.ListApproved:
		tx.Set(append(binary.BigEndian.AppendUint64([]byte{SpaceApproved}, ^uint64(f.At)), f.List[:]...), []byte{1})
	}
}

// timeSize is the size of the time in a key, in bytes.
const timeSize = 8

func prefix(p displaypb.Person) []byte { return append([]byte{SpacePerson}, p[:]...) }

// Each calls fn with the facts of a shard that name a person, the oldest first. A guardian's
// bindings lie in the shards of the wards.
func Each(r machine.Reader, p displaypb.Person, fn func(id displaypb.ID, at int64, f displaypb.Body)) {
	from := prefix(p)
	r.Scan(from, stored.After(from), func(key, value []byte) bool {
		if f, err := displaypb.Decode(bytes.Clone(value)); err == nil {
			fn(displaypb.ID(key[len(from)+timeSize:]), int64(binary.BigEndian.Uint64(key[len(from):])), f)
		}
		return true
	})
}
