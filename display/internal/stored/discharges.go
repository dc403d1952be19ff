package stored

import (
	"encoding/binary"
	"strings"

	"qianma/display/displaypb"
)

// DischargedTests is what a discharge is kept under: the results that it names, or else its swab and
// the time of its result.
func DischargedTests(f *displaypb.Discharged) (tests []displaypb.ID) {
	for name := range strings.FieldsSeq(f.Findings) {
		tests = append(tests, TestID(FindingOf(f.Tube, name), 0, f.Doubt))
	}
	if len(tests) > 0 {
		return tests
	}
	if tests = append(tests, TestID(f.Tube, f.SampledAt, f.Doubt)); f.TestedAt != 0 {
		tests = append(tests, TestID(f.Tube, f.TestedAt, f.Doubt|ByResult))
	}
	return tests
}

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
