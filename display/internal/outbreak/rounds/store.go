package rounds

import (
	"encoding/binary"
	"slices"
	"strings"

	"qianma/cluster/machine"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/store/stored"
)

// The keys:
//
//	'O' 'r' round, kind, id   -> RoundCalled, RoundEnded (in shard 0)
//	'O' 'e' person, round, id -> RoundExcused
var roundPrefix = []byte{stored.SpaceRound, 'r'}

func roundKey(round displaypb.ID, f displaypb.Body, id displaypb.ID) []byte {
	return slices.Concat(roundPrefix, round[:], []byte{byte(f.Kind())}, id[:])
}

func excusePrefix(p displaypb.Person) []byte {
	return slices.Concat([]byte{stored.SpaceRound, 'e'}, p[:])
}

// idOf returns a round's id: its closing time, then a hash of its content. A repeated request therefore gets
// the same id from any officer at either carrier, and a scan by id can skip past rounds.
func idOf(f *displaypb.RoundCalled) displaypb.ID {
	id := displaypb.IDOf(displaypb.Append(nil, &displaypb.RoundCalled{Title: f.Title, Divisions: f.Divisions, Opens: f.Opens, Closes: f.Closes, Source: f.Source}))
	copy(id[:], encodeTime(f.Closes))
	return id
}

// encodeTime encodes a time in six bytes.
func encodeTime(at int64) []byte { return binary.BigEndian.AppendUint64(nil, uint64(at))[2:] }

// closingOf returns the closing time in the first six bytes of a round's id.
func closingOf(round displaypb.ID) int64 { return int64(binary.BigEndian.Uint64(round[:]) >> 16) }

// round is an approved round. The rounds that a board caches are shared, and must not be modified.
type round struct {
	*displaypb.RoundCalled
	id        displaypb.ID
	divisions []string
	ended     *displaypb.RoundEnded // nil unless the round was cancelled or its outbreak has ended
	history   *history              // the approval times that one request reads; nil when a code is shown
}

func roundOf(f *displaypb.RoundCalled, id displaypb.ID) *round {
	return &round{RoundCalled: f, id: id, divisions: strings.Fields(f.Divisions)}
}

// referencePrefix and a round's id are the reference of its lists.
const referencePrefix = "round "

func (r *round) reference() string { return referencePrefix + r.id.String() }

// covers reports whether all of a division is in the round, and meets whether any of it is.
func (r *round) covers(division string) bool {
	return slices.ContainsFunc(r.divisions, func(d string) bool { return colour.Within(division, d) })
}

func (r *round) overlaps(division string) bool {
	return division != "" && slices.ContainsFunc(r.divisions, func(d string) bool { return colour.Meet(division, d) })
}

func scan(reader machine.Reader, start, end []byte) (all []*round) {
	var last round
	reader.Scan(start, end, func(key, value []byte) bool {
		id := displaypb.ID(key[len(roundPrefix):])
		body, _ := displaypb.Decode(slices.Clone(value)) // it was decoded before it was stored
		switch f := body.(type) {
		case *displaypb.RoundCalled:
			if id != last.id {
				last = *roundOf(f, id)
				all = append(all, new(last))
			}
		case *displaypb.RoundEnded:
			if id == last.id {
				all[len(all)-1].ended = f
			}
		}
		return true
	})
	return all
}

// closingFrom returns the rounds that close at or after the given time, earliest first.
func closingFrom(reader machine.Reader, at int64) []*round {
	return scan(reader, slices.Concat(roundPrefix, encodeTime(at)), stored.After(roundPrefix))
}

// find returns the round with the given id, or nil.
func find(reader machine.Reader, id displaypb.ID) *round {
	prefix := slices.Concat(roundPrefix, id[:])
	if all := scan(reader, prefix, stored.After(prefix)); len(all) > 0 {
		return all[0]
	}
	return nil
}

func isExcused(reader machine.Reader, p displaypb.Person, round displaypb.ID) (found bool) {
	prefix := append(excusePrefix(p), round[:]...)
	reader.Scan(prefix, stored.After(prefix), func(_, _ []byte) bool { found = true; return false })
	return found
}

// HasAnyExcuse reports whether a document has an excuse from any round.
func HasAnyExcuse(reader machine.Reader, p displaypb.Person) (found bool) {
	EachExcuse(reader, p, func(*displaypb.RoundExcused) { found = true })
	return found
}

// EachExcuse calls fn with every excuse that is held under a document.
func EachExcuse(reader machine.Reader, p displaypb.Person, fn func(*displaypb.RoundExcused)) {
	prefix := excusePrefix(p)
	reader.Scan(prefix, stored.After(prefix), func(_, value []byte) bool {
		if f, err := displaypb.Decode(value); err == nil {
			fn(f.(*displaypb.RoundExcused))
		}
		return true
	})
}
