package stored

import (
	"encoding/binary"
	"strings"

	"qianma/display/displaypb"
)

// DischargedTests returns the ids under which a discharge is stored: an id for each result that it names.
// A discharge that has a testing time, or names no result, is also stored under its swab.
func DischargedTests(f *displaypb.Discharged) (tests []displaypb.ID) {
	if f.Findings == "" || f.TestedAt != 0 {
		tests = append(tests, TestID(f.Tube, f.SampledAt, f.Doubt))
	}
	if f.TestedAt != 0 {
		tests = append(tests, TestID(f.Tube, f.TestedAt, f.Doubt|ByResult))
	}
	var pool uint32
	if OfPool(f.Doubt) {
		pool = DoubtPool
	}
	for name := range strings.FieldsSeq(f.Findings) {
		tests = append(tests, TestID(FindingOf(f.Tube, name), 0, pool))
	}
	return tests
}

// OfPool reports whether doubt is a pool's positive or conflict.
func OfPool(doubt uint32) bool { return doubt == DoubtPool || doubt == DoubtPoolConflict }

// DischargedAt returns when a positive was first discharged, or 0. It ignores discharges by accepted appeals.
func (r Record) DischargedAt(tube string, sampledAt, testedAt int64) int64 {
	for _, test := range [...]displaypb.ID{TestID(tube, testedAt, ByResult), TestID(tube, sampledAt, 0)} {
		if first := r.Get(TagDischarged, test[:]); len(first) >= timeSize {
			return int64(binary.BigEndian.Uint64(first))
		}
	}
	return 0
}
