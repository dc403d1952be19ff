package findings

import (
	"bytes"
	"cmp"
	"maps"
	"slices"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	pb "qianma/nucleic/nucleicpb"
)

// The uses of a label are computed from stored rows, so a row that was only counted leaves a gap.
// This file rejects a report if filling such a gap could assign the report to other people.

// A label is a barcode, and can be reused for several tubes. Each such tube is a "use" of the label.

// use is the time span of the swabs that a test applies to. It is zero if there are no such swabs.
type use struct {
	first, last int64
	hasGap      bool // two people's swabs are so far apart that an unknown test may lie between them
}

// useAt returns the use that a test at the given time applies to.
func useAt(l *pb.Label, testedAt int64) (u use) {
	swabs := slices.DeleteFunc(slices.Clone(l.Swabs), func(s pb.Specimen) bool { return s.Void })
	slices.SortFunc(swabs, func(a, b pb.Specimen) int { return cmp.Compare(a.SampledAt, b.SampledAt) })
	var spans []int64
	for _, s := range swabs {
		spans = append(spans, pb.SpanOf(s.SampledAt))
	}
	uses := pb.AppendUses(nil, spans, testsOf(l))
	testedUse := max(pb.UseAt(uses, testedAt), 0)
	for i, s := range swabs {
		if pb.UseAt(uses, s.SampledAt) == testedUse && !pb.Stale(s.SampledAt, testedAt) {
			leavesGap := pb.Stale(s.SampledAt, u.last) && !bytes.Equal(s.Person, swabs[i-1].Person)
			u = use{first: cmp.Or(u.first, s.SampledAt), last: s.SampledAt, hasGap: u.hasGap || leavesGap}
		}
	}
	return u
}

// testsOf returns the label's reports for all diseases.
func testsOf(l *pb.Label) []pb.Resulted {
	tests := slices.Clone(l.Results)
	for i := range l.Found {
		tests = append(tests, l.Found[i].Result)
	}
	return tests
}

// covidOnly returns a label with only the swabs and results for COVID-19.
func covidOnly(l *pb.Label) *pb.Label {
	return &pb.Label{Results: l.Results, Swabs: swabsWhere(l.Swabs, isForCovid)}
}

// lacksSwab reports whether a swab in a range of days was counted and has not been resent.
func (x *Rules) lacksSwab(r machine.Reader, l *pb.Label, tube []byte, from, until int64) bool {
	return slices.ContainsFunc(x.countedBetween(r, tube, from, until), func(c pb.Counted) bool { return !x.wasResent(l, tube, &c) })
}

// checkGaps returns the error code for a report whose label lacks a relevant row, or "".
func (x *Rules) checkGaps(r machine.Reader, l *pb.Label, disease string, res *pb.Resulted) (code string) {
	applicable := l
	if disease == pb.COVID19 {
		applicable = covidOnly(l)
	}
	own := useAt(applicable, res.TestedAt) // among the swabs that the report can apply to
	whole := useAt(l, res.TestedAt)        // among the swabs for all diseases
	incomplete := func() bool { return x.mayLackRows(r, l, res.Tube, res.TestedAt) }

	if own.last < whole.first {
		// The tested use has no applicable swab. The report may wait for its swab,
		// unless it could be assigned to the people of another use meanwhile.
		if len(applicable.Swabs) > 0 || incomplete() {
			return SwabOfOtherDisease
		}
	}

	earliest := res.TestedAt - pb.Reach.Milliseconds()
	from := max(own.first-pb.Apart.Milliseconds(), earliest) // an earlier swab cannot join this use
	hasGap := own.hasGap || whole.hasGap
	switch {
	case x.lacksSwab(r, l, res.Tube, from, res.TestedAt):
		code = SwabCounted
	case own.hasGap && own.first < whole.first, hasGap && incomplete():
		code = ReportCounted
	default:
		return ""
	}
	if whole.last >= earliest && isCounted(r, x.confirmation(r, res.Tube, whole.last)) {
		return "" // the booth has confirmed who is in the tube
	}
	return code
}

// mayLackRows reports whether a label is incomplete at the given time: a swab was counted,
// or an amendment or an earlier report was counted and has not been stored since.
func (x *Rules) mayLackRows(r machine.Reader, l *pb.Label, tube []byte, until int64) bool {
	isMissing := func(c pb.Counted) bool {
		relevant := c.ReportedAt < until || c.Status != pb.StatusFinal
		return relevant && !storesReport(l, &c)
	}
	for at := until; at >= until-lookBack; at -= retention.Day {
		if len(x.countedSwabs(r, tube, at)) > 0 {
			return true
		}
		reports := countsWithPrefix(r, markedPrefix(pb.DayOf(at), x.reportMark(tube, at)))
		if slices.ContainsFunc(reports, isMissing) {
			return true
		}
	}
	return false
}

// storesReport reports whether the label has a finding for a counted report.
func storesReport(l *pb.Label, c *pb.Counted) bool {
	return slices.ContainsFunc(l.Found, func(m pb.Found) bool { return bytes.Equal(replacedKey(m.Counted()), replacedKey(c)) })
}

// lookBack is how far back mayLackRows searches.
const lookBack = 90 * retention.Day

// MayBeginUse reports whether a swab may be in a new tube, after a test that was not stored. The label
// must have been used over an hour earlier, and the swab must fit with the swabs taken since.
// Rejecting such a swab would assign its report to the people of the previous tube.
//
// firstHandledAt is when the label was first opened or sealed, or 0.
func (x *Rules) MayBeginUse(r machine.Reader, s *pb.Registered, firstHandledAt int64) bool {
	l := x.Label(r, s.Tube)
	isOld := func(o pb.Specimen) bool { return !o.Void && pb.Stale(s.SampledAt, o.SampledAt) }
	usedBefore := pb.Stale(s.SampledAt, firstHandledAt) || slices.ContainsFunc(l.Swabs, isOld)
	if s.Rev() > 1 || !usedBefore {
		return false
	}
	tubeMates := occupants(l, s.SampledAt)
	if own, alreadyIn := tubeMates[string(s.Person)]; alreadyIn && own.Pool != s.Pool {
		return false
	}
	hasHistory := Holds(r, s.Tube) || len(l.Results) > 0
	previousUseOver := hasHistory && !slices.ContainsFunc(slices.Collect(maps.Values(tubeMates)), isOld)

	maps.DeleteFunc(tubeMates, func(person string, o pb.Specimen) bool { return isOld(o) || person == string(s.Person) })
	testedSince := slices.ContainsFunc(testsOf(l), func(t pb.Resulted) bool { return !pb.Stale(s.SampledAt, t.TestedAt) })
	if testedSince || checkFit(s, tubeMates) != "" {
		return false
	}
	return previousUseOver || x.mayLackRows(r, l, s.Tube, s.SampledAt)
}

// namesTest reports whether res has the lab and the testing time of a stored report, and so is about the same swab.
func namesTest(res, stored *pb.Resulted) bool {
	return stored.Status != pb.StatusWithdrawn && stored.TestedAt == res.TestedAt && bytes.Equal(stored.Lab, res.Lab)
}

// HoldResult decides a COVID-19 result that cannot be stored because its label has gaps.
// It returns false if the result can be stored.
func (x *Rules) HoldResult(q Request, res *pb.Resulted) (_ machine.Decision, ok bool) {
	l, timed := x.Label(q.Reader, res.Tube), *res
	timed.TestedAt = cmp.Or(res.TestedAt, res.ReportedAt, q.Now)
	if len(x.Listing(q.Reader).Outbreaks[pb.COVID19]) > 0 {
		stored := pb.Label{Swabs: l.Swabs}
		for i := range l.Results {
			stored.Found = append(stored.Found, *x.asFinding(&l.Results[i]))
		}
		if d, amended := x.decideIfAmended(q, &stored, x.asFinding(res)); amended {
			return d, true
		}
	}
	if slices.ContainsFunc(l.Results, func(stored pb.Resulted) bool { return namesTest(res, &stored) }) {
		return machine.Decision{}, false
	}
	if code := x.checkGaps(q.Reader, l, pb.COVID19, &timed); code != "" {
		return rejected(code), true
	}
	// A withdrawal without times takes them from the stored results. That is unsafe if the label has other rows.
	unclear := lacksTimes(res) && (Holds(q.Reader, res.Tube) || x.mayLackRows(q.Reader, l, res.Tube, q.Now))
	return rejected(withdrawalUnclear), unclear
}
