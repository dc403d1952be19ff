package stored

import (
	"encoding/binary"
	"iter"
	"math"
	"slices"
	"time"

	"qianma/cluster/machine"
	"qianma/display/displaypb"
)

// ProposalLifetime is how long a proposal waits.
const ProposalLifetime = 7 * 24 * time.Hour

var byMaker = []byte{SpaceProposal, 'm'}

// MakerPrefix returns the key prefix under which one principal's proposals are indexed by time.
func MakerPrefix(by string) []byte {
	id := displaypb.IDOf([]byte(by))
	return slices.Concat(byMaker, id[:])
}

// ProposalTimeKey returns a proposal's key in the index by time that has the given prefix.
func ProposalTimeKey(prefix []byte, at int64, proposal string) []byte {
	return append(binary.BigEndian.AppendUint64(slices.Clip(prefix), uint64(max(at, 0))), proposal...)
}

// ProposalTimes yields the id and time of each proposal under prefix that was made at or after the given time.
func ProposalTimes(r machine.Reader, prefix []byte, at int64) iter.Seq2[string, int64] {
	return func(yield func(string, int64) bool) {
		r.Scan(ProposalTimeKey(prefix, at, ""), ProposalTimeKey(prefix, math.MaxInt64, ""), func(key, _ []byte) bool {
			return yield(string(key[len(prefix)+timeSize:]), int64(binary.BigEndian.Uint64(key[len(prefix):])))
		})
	}
}

// ProposalsSince returns the ids of all proposals that were made at or after the given time. The index is
// ordered by proposer, so it seeks to that time under each proposer.
func ProposalsSince(r machine.Reader, at int64) (ids []string) {
	for next, n := byMaker, len(MakerPrefix("")); ; {
		var maker []byte
		r.Scan(next, After(byMaker), func(key, _ []byte) bool { maker = slices.Clone(key[:n]); return false })
		if maker == nil {
			return ids
		}
		for id := range ProposalTimes(r, maker, at) {
			ids = append(ids, id)
		}
		next = After(maker)
	}
}
