package fold

import "encoding/binary"

func positiveKey(dst []byte, reportedAt int64, tube []byte) []byte {
	return append(binary.BigEndian.AppendUint64(append(dst, tagPositive), ordered(reportedAt)), tube...)
}

// PositiveRows is the range of the index of results that are not negative.
func PositiveRows() (first, end []byte) { return []byte{tagPositive}, []byte{tagPositive + 1} }

// Positives walks that index from after a report, until fn returns false. A result stays in it when
// it is voided: what counts is decided when a person is read.
func Positives(walk Walker, afterAt int64, afterTube string, fn func(reportedAt int64, tube []byte) bool) {
	for ok := walk.SeekGE(append(positiveKey(nil, afterAt, []byte(afterTube)), 0)); ok; ok = walk.Next() {
		rest := row(walk.Key()[1:])
		if at := rest.time(); !fn(at, rest) {
			return
		}
	}
}
