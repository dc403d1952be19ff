package fold

import (
	"bytes"

	"qianma/nucleic/nucleicpb"
)

// readRecentTubes is readTubes for a Window with NegativeBy. It reads a person's tubes from the newest, and
// drops the swabs that are older than both Since and a negative.
func (r *Reader) readRecentTubes(it Iterator, p *person) {
	swabs := r.swabs[p.swab:p.swabEnd]
	hasNegative, hasRepeat := false, false
	for i := range swabs {
		s := &swabs[i]
		beforeReach := s.sampledAt < r.window.Since
		olderThanLastRead := i > 0 && s.sampledAt < swabs[i-1].sampledAt // of two swabs with one time, either may decide
		// Which of two registrations in one tube counts is decided later, so such a person is read in full.
		if hasNegative && !hasRepeat && beforeReach && olderThanLastRead {
			p.swabEnd, p.more = p.swab+int32(i), true
			return
		}
		if !r.fromCache(s) {
			r.tubes = append(r.tubes, r.readTube(it, r.text(s.name)))
			s.tube = int32(len(r.tubes)) - 1
		}
		hasRepeat = hasRepeat || r.mayRepeat(s, swabs[i+1:])
		isInAnswer := !beforeReach || i < r.window.Tubes
		if !hasNegative && isInAnswer && s.sampledAt <= r.window.NegativeBy {
			test := r.test(s)
			hasNegative = test.Counts() == nucleicpb.OutcomeNegative
		}
	}
}

// mayRepeat reports whether dropRepeats compares a swab with any of the older swabs.
func (r *Reader) mayRepeat(s *swab, older []swab) bool {
	for i := range older {
		if s.sampledAt-older[i].sampledAt >= nucleicpb.Apart.Milliseconds() {
			break
		}
		if bytes.Equal(r.text(s.name), r.text(older[i].name)) {
			return true
		}
	}
	return false
}
