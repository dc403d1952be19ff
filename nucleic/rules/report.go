package rules

import (
	"bytes"
	"cmp"
	"slices"

	"qianma/cluster/machine"
	"qianma/nucleic/nucleicpb"
)

// decideReport validates a result, correction or withdrawal against the tube's stored reports. It accepts every
// new report, even if it is already superseded or retracts nothing yet: nucleicpb.Amend computes the outcome from
// all reports, regardless of their order of arrival.
func (m *Machine) decideReport(r machine.Reader, f *nucleicpb.Fact, now int64) machine.Decision {
	res := f.Result()
	t := m.tube(r, res.Tube)
	l := historyOf(r, t, cmp.Or(res.Reach(), res.ReportedAt, now))
	if res.Status == nucleicpb.StatusWithdrawn && (res.TestedAt == 0 || res.ReportedAt == 0) {
		if d, ok := l.completeWithdrawal(res, now); !ok {
			return d
		}
	}
	l.computeUses(0, nil)
	before := l.amended
	l.computeUses(0, res)
	if d, ok := l.decideRepeat(res); ok {
		return d
	}
	bound := MaxTubeFacts
	if res.Status != nucleicpb.StatusFinal {
		res.Again, res.Revision = res.Revision-1, l.nextRevision(res) // Again preserves the revision that the lab sent
		bound = correctionFactsMax
		res.ReceivedAt = cmp.Or(res.ReceivedAt, l.receptionOfRerun(res))
	} else {
		res.Again = nucleicpb.AgainByTest // the other carrier may hold an equal result, and a withdrawal between the two
	}
	switch {
	case l.void(res): // by a correction that names no time of testing
		return rejected(ResultVoid)
	case m.isFull(t.head, t.sum.facts, res.ReportedAt, bound):
		return rejected(TubeCrowded)
	}
	d := l.decisionFor(before, res.Outcome)
	if l.missesEarlierResult(res) {
		if res.Outcome == nucleicpb.OutcomeNegative {
			return rejected(CorrectionUnclear)
		}
		d.Code = cmp.Or(d.Code, NothingCorrected)
	}
	d.Fact = f.Append(nil)
	return d
}

// receptionOfRerun returns the reception time of the rerun that res amends, or 0 if it amends none. With that
// time, res stays in its use if the rerun is voided.
func (l *history) receptionOfRerun(res *nucleicpb.Resulted) (at int64) {
	if nucleicpb.PlacedAt(l.uses, res) == res.TestedAt {
		return 0
	}
	for i := range l.reported {
		if h := &l.reported[i]; h.TestedAt == res.TestedAt && bytes.Equal(h.Lab, res.Lab) && l.placedUse(h) == l.placedUse(res) {
			at = max(at, h.ReceivedAt)
		}
	}
	return at
}

// maxRepeats is how many copies of a negative are stored before another counts as a duplicate. A lab system that
// puts a new time on every export must leave room for a positive.
const maxRepeats = 4

// decideRepeat decides on a report that repeats a stored report. ok is false if the report is new.
func (l *history) decideRepeat(res *nucleicpb.Resulted) (d machine.Decision, ok bool) {
	void, repeats := false, 0
	for i := range l.results {
		h := &l.results[i]
		switch { // the empty cases skip the reports that res does not repeat
		case h.Status != res.Status || h.Outcome != res.Outcome || !bytes.Equal(h.Lab, res.Lab):
		case res.Status != nucleicpb.StatusFinal && (h.TestedAt != res.TestedAt || h.ReportedAt != res.ReportedAt):
		case res.Status == nucleicpb.StatusFinal && h.Revision != res.Revision:
		case res.Status == nucleicpb.StatusFinal && !l.inSameUse(h, res):
		case l.void(h):
			void = void || res.Status == nucleicpb.StatusFinal || res.Revision <= h.Again+1
		case res.ReportedAt <= h.ReportedAt && nucleicpb.WithinSkew(res.TestedAt, h.TestedAt): // else a late swab may split them
			return duplicate, true
		case res.Outcome == nucleicpb.OutcomeNegative && l.counts(h):
			repeats++ // a withdrawal between the two may still be on its way
		}
	}
	if repeats >= maxRepeats {
		return duplicate, true
	}
	return rejected(ResultVoid), void
}

// missesEarlierResult reports whether a correction finds no result of its lab in its own use of the tube, while a result
// of that lab counts in the previous use. The correction may then bear the time of a rerun.
func (l *history) missesEarlierResult(res *nucleicpb.Resulted) bool {
	use, before := l.placedUse(res), false
	if res.Status != nucleicpb.StatusCorrected || use < 1 {
		return false
	}
	for i := range l.results {
		if h := &l.results[i]; bytes.Equal(h.Lab, res.Lab) {
			at := l.placedUse(h)
			if at == use {
				return false
			}
			before = before || at == use-1 && l.counts(h)
		}
	}
	return before
}

// placedUse returns the use that a result falls into, whether or not it counts there, or -1 if it precedes all uses.
func (l *history) placedUse(res *nucleicpb.Resulted) int {
	return nucleicpb.UseAt(l.uses, nucleicpb.PlacedAt(l.uses, res))
}

// inSameUse reports whether two results are about one use, or wait for the same one.
func (l *history) inSameUse(a, b *nucleicpb.Resulted) bool {
	use := nucleicpb.UseOf(l.uses, a)
	return use == nucleicpb.UseOf(l.uses, b) && (use >= 0 || !nucleicpb.MoreThanApart(a.TestedAt, b.TestedAt))
}

// nextRevision returns an amendment's revision: one above its lab's highest in that use. The number only
// identifies the amendment, and does not affect the outcome.
func (l *history) nextRevision(res *nucleicpb.Resulted) uint32 {
	next, use := res.Revision, l.placedUse(res)
	for i := range l.results {
		if h := &l.results[i]; bytes.Equal(h.Lab, res.Lab) && l.placedUse(h) == use {
			next = max(next, h.Revision+1)
		}
	}
	return min(next, MaxRevision)
}

// decisionFor returns the status and code for the sender of the report last passed to computeUses. before holds the other
// reports as they counted without it, and stated is its outcome as sent.
func (l *history) decisionFor(before []nucleicpb.Resulted, stated nucleicpb.Outcome) machine.Decision {
	others, res := l.amended[:len(before)], &l.amended[len(before)]
	noted := func(code string) machine.Decision { return machine.Decision{Status: machine.Accepted, Code: code} }
	use := nucleicpb.UseOf(l.uses, res)
	contradicted := slices.ContainsFunc(others, func(h nucleicpb.Resulted) bool {
		disagrees := h.Outcome != nucleicpb.OutcomePending && h.Outcome != res.Outcome
		return disagrees && h.Revision == res.Revision && l.inSameUse(&h, res)
	})
	if use >= 0 {
		contradicted = l.uses[use].Verdict.Outcome == nucleicpb.OutcomeConflict
	}
	switch {
	case res.Status == nucleicpb.StatusWithdrawn:
		if slices.EqualFunc(before, others, func(a, b nucleicpb.Resulted) bool { return a.Outcome == b.Outcome }) {
			return noted(NothingWithdrawn)
		}
		positive := func(h nucleicpb.Resulted) bool { return h.Outcome == nucleicpb.OutcomePositive && l.inSameUse(&h, res) }
		overruled := use >= 0 && !contradicted && l.uses[use].Verdict.Outcome != nucleicpb.OutcomePositive
		if !overruled && slices.ContainsFunc(others, positive) {
			return noted(PositiveStands)
		}
		for i := range before {
			if was := before[i].Outcome; was == nucleicpb.OutcomePositive && was != others[i].Outcome && was != stated {
				return noted(PositiveWithdrawn)
			}
		}
	case res.Outcome == nucleicpb.OutcomePending:
		return noted(ResultSuperseded)
	case contradicted:
		return conflicts(ResultConflict, nil)
	case len(l.swabs) == 0:
		return noted(TubeUnregistered)
	case use < 0:
		return conflicts(TubeUsedAgain, nil)
	case nucleicpb.Stale(l.uses[use].Opened, res.TestedAt):
		return conflicts(TestedBeforeSwab, nil)
	case res.Outcome != l.uses[use].Verdict.Outcome && res.ReportedAt > l.uses[use].Verdict.ReportedAt: // under a higher revision
		return noted(ResultSuperseded)
	}
	return accepted(nil)
}

// completeWithdrawal fills in a withdrawal's missing times from the result that it retracts. ok is false if that
// result is ambiguous or already withdrawn, and d then holds the decision.
func (l *history) completeWithdrawal(w *nucleicpb.Resulted, now int64) (d machine.Decision, ok bool) {
	l.computeUses(0, nil)
	if w.ReportedAt != 0 {
		now = w.ReportedAt
	}
	var last *nucleicpb.Resulted
	withdrawn, counts, otherUse := false, false, false
	for i := range l.results {
		h := &l.results[i]
		switch {
		case !bytes.Equal(h.Lab, w.Lab) || l.void(h):
		case w.ReportedAt != 0 && h.ReportedAt > w.ReportedAt: // reported after the withdrawal
		case w.TestedAt != 0 && (nucleicpb.MoreThanApart(h.TestedAt, w.TestedAt) || l.placedUse(h) != l.placedUse(w)):
		case h.Status == nucleicpb.StatusWithdrawn:
			withdrawn = true
		default:
			counts = counts || l.counts(h)
			otherUse = otherUse || w.TestedAt == 0 && nucleicpb.UseOf(l.uses, h) != nucleicpb.UseAt(l.uses, now)
			if last == nil || h.ReportedAt > last.ReportedAt {
				last = h
			}
		}
	}
	switch {
	case withdrawn && !counts:
		return duplicate, false
	case last == nil || otherUse:
		return rejected(WithdrawalUnclear), false
	case withdrawn && w.ReportedAt == 0: // w may repeat the earlier withdrawal
		return rejected(WithdrawalUnclear), false
	}
	if w.TestedAt == 0 {
		w.TestedAt = last.TestedAt
	}
	if w.ReportedAt == 0 {
		w.ReportedAt = max(last.ReportedAt+1, w.TestedAt)
	}
	return d, true
}
