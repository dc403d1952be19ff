package findings

import (
	"bytes"
	"slices"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	pb "qianma/nucleic/nucleicpb"
)

// This file looks up the counts of a tube, to validate a finding against rows that were not stored.

// countsWithPrefix returns the counts whose keys have the prefix.
func countsWithPrefix(r machine.Reader, prefix []byte) (out []pb.Counted) {
	r.Scan(prefix, slices.Concat(prefix, bytes.Repeat([]byte{0xff}, pb.DigestSize)), func(_, raw []byte) bool {
		out = append(out, decodeCopy(raw).Counted)
		return true
	})
	return out
}

// countedSwabs returns a tube's counted swabs on the day that contains at.
func (x *Rules) countedSwabs(r machine.Reader, tube []byte, at int64) []pb.Counted {
	return countsWithPrefix(r, countKey(pb.DayOf(at), x.tubeMark(tube, at)))
}

// countedBetween returns a tube's counted swabs in a range of days, including both ends.
func (x *Rules) countedBetween(r machine.Reader, tube []byte, from, until int64) (out []pb.Counted) {
	for at := from; pb.DayOf(at) <= pb.DayOf(until); at += retention.Day {
		out = append(out, x.countedSwabs(r, tube, at)...)
	}
	return out
}

// WasCounted reports whether a swab was counted before, for any disease. Such a swab is already in its tube,
// even if the tube is now full or sealed.
func (x *Rules) WasCounted(r machine.Reader, s *pb.Registered) bool {
	return slices.ContainsFunc(x.countedSwabs(r, s.Tube, s.SampledAt), func(c pb.Counted) bool {
		return bytes.Equal(c.Digest, x.swabDigest(s.Tube, s.Person, c.Disease, s.SampledAt))
	})
}

// WasCountedForCovid is WasCounted for COVID-19 alone. It reads no count before the first outbreak decision about COVID-19.
func (x *Rules) WasCountedForCovid(r machine.Reader, s *pb.Registered) bool {
	if len(x.Listing(r).Outbreaks[pb.COVID19]) == 0 {
		return false
	}
	_, ok := r.Get(countKey(pb.DayOf(s.SampledAt), x.swabDigest(s.Tube, s.Person, []byte(pb.COVID19), s.SampledAt)))
	return ok
}

// countedReports returns the counted reports with m's lab, tube and test on the day that contains at. Counts have
// no testing time, so TestedAt is set to at. Amendments that the label stores with their true times are omitted.
func (x *Rules) countedReports(r machine.Reader, l *pb.Label, m *pb.Found, at int64) (out []pb.Resulted) {
	last, ok := r.Get(countKey(pb.DayOf(at), x.reportDigest(m, at)))
	if !ok {
		return nil
	}
	all := []pb.Counted{decodeCopy(last).Counted}
	for _, c := range append(all, countsWithPrefix(r, replacedPrefix(&all[0]))...) {
		if c.Status == pb.StatusFinal || !storesReport(l, &c) {
			out = append(out, pb.Resulted{Lab: m.Result.Lab, Outcome: c.Outcome, Status: c.Status, TestedAt: at, ReportedAt: c.ReportedAt})
		}
	}
	return out
}

// decideIfAmended decides a report whose correction or withdrawal was only counted, and returns false for any other report.
// A count has only a day. If the label may have been reused by that day, the sender must resend the amendment first.
func (x *Rules) decideIfAmended(q Request, l *pb.Label, m *pb.Found) (_ machine.Decision, ok bool) {
	res := m.Result
	isRepeat := func(o pb.Found) bool { return o.SameTest(m) && sameReport(&o.Result, &res) }
	if res.Status == pb.StatusWithdrawn || slices.ContainsFunc(l.Found, isRepeat) {
		return machine.Decision{}, false
	}
	reports := []pb.Resulted{res}
	for at := res.TestedAt; at <= min(q.Now+retention.Day, res.TestedAt+pb.Reach.Milliseconds()); at += retention.Day {
		usedAgain := slices.ContainsFunc(l.Swabs, func(s pb.Specimen) bool {
			return !s.Void && pb.Stale(s.SampledAt, res.TestedAt) && pb.DayOf(s.SampledAt) <= pb.DayOf(at)
		})
		reports = append(reports, x.countedReports(q.Reader, l, m, at)...)
		if pb.Amend(nil, reports)[0].Outcome == pb.OutcomePending {
			if x.mayBeTwoUses(q.Reader, l, &res, at) {
				return rejected(ReportCounted), true
			}
			return duplicate, true
		}
		if usedAgain {
			break
		}
	}
	return machine.Decision{}, false
}

// mayBeTwoUses reports whether the label may have had a use other than the report's, up to the day that contains at.
func (x *Rules) mayBeTwoUses(r machine.Reader, l *pb.Label, res *pb.Resulted, at int64) bool {
	from := res.TestedAt - pb.Reach.Milliseconds()
	if len(l.Swabs) == 0 {
		return len(x.countedBetween(r, res.Tube, from, at)) > 1
	}
	u := useAt(l, res.TestedAt)
	outsideUse := func(s pb.Specimen) bool { return s.SampledAt < u.first || s.SampledAt > u.last }
	return u.hasGap || x.lacksSwab(r, l, res.Tube, from, at) || slices.ContainsFunc(l.Swabs, outsideUse)
}

// wasResent reports whether the label stores a swab that was counted. Any nameless swab of the same day matches.
func (x *Rules) wasResent(l *pb.Label, tube []byte, c *pb.Counted) bool {
	return slices.ContainsFunc(l.Swabs, func(s pb.Specimen) bool {
		if pb.DayOf(s.SampledAt) != c.Day {
			return false
		}
		return pb.IsNameless(s.Person) || bytes.Equal(c.Digest, x.swabDigest(tube, s.Person, c.Disease, s.SampledAt))
	})
}

// Awaits reports whether a swab was only counted, and some disease has an outbreak that it could be kept for.
func (x *Rules) Awaits(r machine.Reader, now int64, s *pb.Registered) bool {
	return x.Listing(r).otherInForce(now) && x.WasCounted(r, s) &&
		!slices.ContainsFunc(x.Label(r, s.Tube).Swabs, func(existing pb.Specimen) bool { return existing.Near(s.Person, s.SampledAt) })
}
