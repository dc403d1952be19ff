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
		// Which of two registrations in one tube counts is decided later, so such a person is read in full.
		if hasNegative && !hasRepeat && s.sampledAt < min(r.window.Since, swabs[i-1].sampledAt) {
			p.swabEnd, p.more = p.swab+int32(i), true
			return
		}
		if !r.fromCache(s) {
			r.tubes = append(r.tubes, r.readTube(it, r.text(s.name)))
			s.tube = int32(len(r.tubes)) - 1
		}
		hasRepeat = hasRepeat || r.mayRepeat(s, swabs[i+1:])
		isShown := s.sampledAt >= r.window.Since || i < r.window.Tubes
		if !hasNegative && isShown && s.sampledAt <= r.window.NegativeBy {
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
