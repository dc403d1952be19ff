package vehicles

import (
	"encoding/binary"
	"slices"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/display/internal/service/core"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/stored"
)

// shard stores all passes. It also has every erasure, so erasing any crew member deletes the pass. Every row,
// even in the two indexes, has the whole fact, from which package forget decides whether to hide the row.
// ^until is the inverted end time, so the latest pass sorts first.
//
//	'V' 'p' pass, id                 -> VehicleApplied, VehicleDecided
//	'V' 'c' person, ^until, pass, id -> VehicleApplied
//	'V' 'o' office, ^until, pass, id -> VehicleApplied
const shard = 0

const (
	tablePasses   = 'p'
	tableByCrew   = 'c'
	tableByOffice = 'o'
)

const idSize = len(displaypb.ID{})

// The acts, which are stored in facts, and the states of a pass that are only computed.
const (
	agreed    = "agreed"
	withdrawn = "withdrawn"
	approved  = "approved"
	revoked   = "revoked"

	awaitsCrew   = "awaits_crew"
	awaitsOffice = "awaits_office"
	expired      = "expired"
)

func key(table byte, parts ...[]byte) []byte {
	return append([]byte{stored.SpaceVehicle, table}, slices.Concat(parts...)...)
}

func foldApplied(c kinds.Change, f *displaypb.VehicleApplied) {
	tail := slices.Concat(binary.BigEndian.AppendUint64(nil, ^uint64(f.Until)), f.Pass[:], c.ID[:])
	c.Tx.Set(key(tablePasses, f.Pass[:], c.ID[:]), c.Fact)
	c.Tx.Set(key(tableByOffice, []byte(f.Office), tail), c.Fact)
	for _, p := range f.Crew {
		c.Tx.Set(key(tableByCrew, p[:], tail), c.Fact)
	}
}

// pass is an application with its acts. The application also appears in acts, as the applicant's agreement.
type pass struct {
	*displaypb.VehicleApplied // nil if this replica lacks the application
	acts                      []*displaypb.VehicleDecided
}

func passOf(r machine.Reader, id displaypb.ID) (p pass) {
	prefix := key(tablePasses, id[:])
	r.Scan(prefix, stored.After(prefix), func(_, fact []byte) bool {
		body, _ := displaypb.Decode(slices.Clone(fact)) // the fact was validated before it was stored
		switch f := body.(type) {
		case *displaypb.VehicleApplied:
			p.VehicleApplied = f
			p.acts = append(p.acts, &displaypb.VehicleDecided{Act: agreed, Member: f.Member, Operator: f.Operator, At: f.At})
		case *displaypb.VehicleDecided:
			p.acts = append(p.acts, f)
		}
		return true
	})
	return p
}

// findAct returns the given act of a crew member, or nil. Members count from 1, and 0 matches anybody.
func (p pass) findAct(act string, member uint32) *displaypb.VehicleDecided {
	for _, f := range p.acts {
		if f.Act == act && (member == 0 || f.Member == member) {
			return f
		}
	}
	return nil
}

// endState returns the state of a pass that is over, or "" for any other pass.
func (p pass) endState(now int64) string {
	switch {
	case p.findAct(revoked, 0) != nil:
		return revoked
	case p.findAct(withdrawn, 0) != nil:
		return withdrawn
	case p.VehicleApplied != nil && now >= p.Until:
		return expired
	}
	return ""
}

func (p pass) state(now int64) string {
	if end := p.endState(now); end != "" {
		return end
	}
	for i := range p.Crew {
		if p.findAct(agreed, uint32(i+1)) == nil {
			return awaitsCrew
		}
	}
	if p.findAct(approved, 0) == nil {
		return awaitsOffice
	}
	return approved
}

// member returns a document's position in the crew, counting from 1, or 0 if it is not in the crew.
func (p pass) member(document [16]byte) uint32 {
	return uint32(slices.Index(p.Crew, displaypb.ID(document)) + 1)
}

// scanIndex returns up to limit passes from the index under prefix, starting at the cursor from. A limit of -1
// means all. next is the cursor for the following page, or nil after the last page.
func scanIndex(r machine.Reader, prefix, from []byte, limit int) (all []pass, next []byte) {
	var ids []displaypb.ID
	r.Scan(slices.Concat(prefix, from), stored.After(prefix), func(k, _ []byte) bool {
		// An index key ends with the pass's id and the fact's id.
		switch id := displaypb.ID(k[len(k)-2*idSize:]); {
		case len(ids) > 0 && ids[len(ids)-1] == id: // applied for twice
		case len(ids) == limit:
			next = slices.Clone(k[len(prefix) : len(k)-idSize])
		default:
			ids = append(ids, id)
		}
		return next == nil
	})
	for _, id := range ids {
		if p := passOf(r, id); p.VehicleApplied != nil {
			all = append(all, p)
		}
	}
	return all, next
}

// passesOfMember returns all passes whose crew includes the document.
func passesOfMember(r machine.Reader, document [16]byte) []pass {
	all, _ := scanIndex(r, key(tableByCrew, document[:]), nil, -1)
	return all
}

// NeedExpiry reports whether the carriers must vote on a horizon for retention.Travel, so that passes expire.
// It is true from the first pass onwards, even after all passes are deleted.
func NeedExpiry(c *core.Core) (need bool, err error) {
	err = c.ReadLocal(shard, func(r machine.Reader) {
		need = retention.HeadOf(r).Horizons[retention.Travel] != 0
		r.Scan(key(tablePasses), key(tablePasses+1), func(_, _ []byte) bool { need = true; return false })
	})
	return need, err
}
