package findings

import (
	"bytes"

	"qianma/cluster/machine"
	pb "qianma/nucleic/nucleicpb"
)

// A counted swab cannot always be resent: its person may be erased, or the typed values may be unknown. The booth
// then confirms a stored swab by rebinding it to the same person, and findings stop waiting for the counted swabs.

// confirmation returns the fact that records a confirmation. The fact is a withdrawn count, so it adds to no sum.
// Its digest covers the tube's counted swabs, so counting another swab invalidates the confirmation.
func (x *Rules) confirmation(r machine.Reader, tube []byte, sampledAt int64) *pb.Counted {
	var digests []byte
	for _, c := range x.countedBetween(r, tube, sampledAt, sampledAt+pb.Reach.Milliseconds()) {
		digests = append(digests, c.Digest...)
	}
	return &pb.Counted{Day: pb.DayOf(sampledAt), Status: pb.StatusWithdrawn, Digest: x.digest(tube, digests, nil, []byte("confirmed"), sampledAt)}
}

// confirm treats a correction as a confirmation. It returns false if the correction changes the swab,
// or if the tube needs no confirmation.
func (x *Rules) confirm(q Request, l *pb.Label, c *pb.Corrected) (_ machine.Decision, ok bool) {
	stated := c.Rebind.Registered()
	if !bytes.Equal(stated.Person, c.Person) || stated.Pool != pb.PoolUnknown || stated.SampledAt != 0 {
		return machine.Decision{}, false
	}
	var at int64
	for _, s := range l.Swabs {
		if !s.Void && bytes.Equal(s.Person, c.Person) && TooLate(q.Reader, q.Head, &s.Registered) == "" {
			at = max(at, s.SampledAt)
		}
	}
	if at == 0 || !x.needsConfirmation(q.Reader, l, c.Tube, at) {
		return machine.Decision{}, false
	}
	m := x.confirmation(q.Reader, c.Tube, at)
	if isCounted(q.Reader, m) {
		return duplicate, true
	}
	return accepted("", m.AppendFact(nil)), true
}

// needsConfirmation reports whether it is unclear who shares a swab's tube: either two people's swabs are
// so far apart that a test may lie between them, or a counted swab has not been resent.
func (x *Rules) needsConfirmation(r machine.Reader, l *pb.Label, tube []byte, sampledAt int64) bool {
	whole, covid := useAt(l, sampledAt), useAt(covidOnly(l), sampledAt)
	if whole.hasGap || covid.hasGap {
		return true
	}
	first := whole.first
	if covid.last >= first {
		first = min(first, covid.first)
	}
	return x.lacksSwab(r, l, tube, first-pb.Apart.Milliseconds(), sampledAt+pb.Reach.Milliseconds())
}
