package stored

import (
	"encoding/binary"

	"qianma/display/displaypb"
)

// DischargedAt is the time of the first discharge from a positive test; 0: there is none, or an
// accepted appeal brought it.
func (r Record) DischargedAt(tube string, sampledAt, testedAt int64) int64 {
	for _, test := range [...]displaypb.ID{TestID(tube, testedAt, ByResult), TestID(tube, sampledAt, 0)} {
		if first := r.Get(TagDischarged, test[:]); len(first) >= 8 {
			return int64(binary.BigEndian.Uint64(first))
		}
	}
	return 0
}
