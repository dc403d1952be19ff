package citizens

import (
	"encoding/binary"
	"slices"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/service/core"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/stored"
	"qianma/internal/domain/identity"
)

// detailKind records when the device that sent a declaration had signed in.
var detailKind = kinds.Declare(kinds.Of[*displaypb.DeclarationDetailed]{
	Since: 6, About: kinds.Person, Signers: machine.OnePerson, Retention: retention.Declarations,
	Lifetime: func(f *displaypb.DeclarationDetailed) kinds.Lifetime { return kinds.From(f.At) },
	Judge: func(c *kinds.Command, f *displaypb.DeclarationDetailed) (machine.Status, string) {
		if _, exists := c.Get(detailKey(f.Person, f.Declaration, f.SignedInAt)); exists {
			return machine.Duplicate, ""
		}
		return machine.Accepted, ""
	},
	Fold: func(c kinds.Change, f *displaypb.DeclarationDetailed) {
		c.Tx.Set(detailKey(f.Person, f.Declaration, f.SignedInAt), []byte{1})
	},
})

// detailKey returns the key 'D', person, 'd', declaration, time. It cannot collide with a withdrawalKey,
// because no real time begins with the byte 'd'.
func detailKey(p displaypb.Person, declaration displaypb.ID, signedInAt int64) []byte {
	return binary.BigEndian.AppendUint64(slices.Concat([]byte{stored.SpaceRequest}, p[:], []byte{'d'}, declaration[:]), uint64(signedInAt))
}

var errOlderEvicted = problem.New(core.ErrSignedInLater.Code, "so many declarations say the same that one from before this device may have given way to them; nothing was done",
	"ask an officer of the person's county to correct them")

// retractableIDs returns the ids to retract: the declaration that f names, which was made at the given time,
// and those of its repeats that the caller may retract too.
//
// The member of staff who issues a sign-in code could use it, even in advance of a declaration. So a
// caller cannot retract a declaration from before the caller's sign-in, or from a device that signed in
// earlier.
func retractableIDs(req *office.Request, signIn core.Slip, f *displaypb.DeclarationWithdrawn, at int64) ([]displaypb.ID, error) {
	shard, err := req.ViewOf(identity.Person(f.Person))
	if err != nil {
		return nil, err
	}
	isProtected := func(id displaypb.ID, at int64) (fromOlderDevice bool) {
		shard.Scan(detailKey(f.Person, id, 0), detailKey(f.Person, id, signIn.Since), func(_, _ []byte) bool {
			fromOlderDevice = true
			return false
		})
		return fromOlderDevice || at < signIn.UsedAt
	}
	if isProtected(f.Declaration, at) {
		return nil, core.ErrSignedInLater
	}
	ids := []displaypb.ID{f.Declaration}
	for id, at := range repeatsOf(req.StateOf(identity.Person(f.Person)), f.Declaration) {
		if !isProtected(id, at) {
			ids = append(ids, id)
		}
	}
	if signIn.Since > 0 && stored.RecordOf(shard, f.Person).EmptiedBy(ids) {
		return nil, errOlderEvicted
	}
	return ids, nil
}
