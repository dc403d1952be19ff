package rounds

import (
	"cmp"
	"slices"

	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/residence"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// standing is a resident's status in a round. The first value that applies is used.
type standing string

const (
	tested     standing = "tested"      // whatever became of the swab
	testedLate standing = "tested_late" // after the closing
	excused    standing = "excused"
	isolated   standing = "isolated"
	vaccinated standing = "vaccinated"
	unknown    standing = "unknown"  // some of their records cannot be read
	unplaced   standing = "unplaced" // the round has a part of their county, and their home says no more than the county
	movedIn    standing = "moved_in" // after the opening
	due        standing = "due"

	// Only a walk has these, in the place of due.
	elsewhere       standing = "elsewhere" // a register has them here, and their last swab is recent and from another prefecture, outside the round
	listedElsewhere standing = "listed"    // to an office that would list them a second time
)

const (
	doseDays     = 2        // before the opening: a swab may then find the vaccine
	recoveryTime = 14 * day // after a positive, in which a pool may find its remains
	chinaOffset  = 8 * hour // China's offset from UTC, by which doses are dated
)

const latest = residence.Latest

func hasSwabBetween(e *code.Evaluation, from, until int64) bool {
	return slices.ContainsFunc(e.Input.Tests, func(t colour.Test) bool { return from <= t.Sampled && t.Sampled <= until })
}

// standingOf returns the standing of an evaluated person whose home overlaps the round's area.
func (r *round) standingOf(c *core.Core, declared Outbreaks, read residence.Reader, e *code.Evaluation, home residence.Home) standing {
	switch {
	case hasSwabBetween(e, r.Opens, r.Closes):
		return tested
	case hasSwabBetween(e, r.Opens, latest):
		return testedLate
	case !e.Resident().HasNoExcuse && r.isExcusedAnywhere(read, e.States()):
		return excused
	case r.findsIsolated(c, e), r.hadOtherDisease(declared, e, max(e.Input.Now, r.Opens)):
		return isolated
	case r.hasRecentDose(e, latest):
		return vaccinated
	case hasUnreadRecords(e):
		return unknown
	case !r.covers(home.Division):
		return unplaced
	case r.movedInSinceOpening(c, read, e, home):
		return movedIn
	}
	return due
}

func (r *round) movedInSinceOpening(c *core.Core, read residence.Reader, e *code.Evaluation, home residence.Home) bool {
	if appliedBefore := home.Since != 0 && home.Since <= r.Opens; appliedBefore {
		return false
	}
	atOpening := residence.Read(c, read, r.statesAtOpening(e), r.Opens)
	return !slices.ContainsFunc(atOpening.Homes(), func(h residence.Home) bool { return r.covers(h.Division) })
}

// hasUnreadRecords reports whether some of the evaluated person's tests or restrictions may be missing.
func hasUnreadRecords(e *code.Evaluation) bool {
	in := &e.Input
	fromStore := in.Known && !in.LastKnown
	partial := in.Cut || in.Behind || e.Unread != nil
	return !fromStore || partial || in.Reach() == 0
}

// statesAtOpening returns the person's documents without the restrictions that had ended by the round's opening. Such a
// restriction no longer shows where the person lives, because a visitor may have left since.
func (r *round) statesAtOpening(e *code.Evaluation) residence.Documents {
	return func(yield func(identity.Person, *rules.State) bool) {
		for document, state := range e.States() {
			left := rules.State{
				Held:    slices.DeleteFunc(slices.Clone(state.Held), func(h rules.Held) bool { return !r.lastedBeyondOpening(&h, e) }),
				Waiting: slices.Concat(state.Waiting, state.Held), // earlier editions say when a row began
			}
			if !yield(document, &left) {
				return
			}
		}
	}
}

// lastedBeyondOpening reports whether a restriction lasted beyond the round's opening: neither its term, a release
// nor tests had ended it by then.
func (r *round) lastedBeyondOpening(h *rules.Held, e *code.Evaluation) bool {
	end := min(h.End(), cmp.Or(h.ReleasedAt, latest))
	if end <= max(h.Fact.From, r.Opens) {
		return false
	}
	byTests := core.EndingOf(&h.Fact)
	return !byTests.Reached(reportedBy(e.Input.Tests, r.Opens), r.Opens)
}

// hasRecentDose reports whether the person's last dose exempts them: its day is at most doseDays before the day of the
// opening, and began no later than until.
func (r *round) hasRecentDose(e *code.Evaluation, until int64) bool {
	if e.Person == nil {
		return false
	}
	last := int64(e.Person.Doses.LastDay)
	return last >= (r.Opens+chinaOffset)/day-doseDays && last*day-chinaOffset <= until
}

func (r *round) isExcusedAnywhere(read residence.Reader, all residence.Documents) bool {
	for document := range all {
		if p := displaypb.Person(document); isExcused(read(p), p, r.id) {
			return true
		}
	}
	return false
}

// findsIsolated reports whether a restriction or a test has kept the person at home at any time since the
// opening.
func (r *round) findsIsolated(c *core.Core, e *code.Evaluation) bool {
	return r.wasRestricted(c, e, max(e.Input.Now, r.Opens)) || slices.ContainsFunc(e.Verdict.Reasons, r.keepsHome) || r.hadFinding(e)
}

// hadFinding reports whether a swab from before the opening may have kept the person at home, even if its
// result was later discharged or corrected. The middle store does not keep a revised result's earlier outcome,
// so any revision since the opening counts in the person's favour.
func (r *round) hadFinding(e *code.Evaluation) bool {
	recent := func(sampled int64) bool { return r.Opens-recoveryTime < sampled && sampled < r.Opens }
	revisedSinceOpening := func(t pb.Tube) bool { return t.Revision > 1 && t.ReportedAt > r.Opens && recent(t.SampledAt) }
	if e.Person != nil && slices.ContainsFunc(e.Person.Tubes, revisedSinceOpening) {
		return true
	}
	if !slices.ContainsFunc(e.Input.Tests, func(t colour.Test) bool { return t.Outcome > colour.OutcomeNegative }) {
		return false
	}
	// Evaluate the code as it was at the opening, without discharges or later negatives.
	atOpening := colour.Input{Now: r.Opens, Known: true}
	for _, t := range e.Input.Tests {
		if t.Single && t.Outcome == colour.OutcomePositive && recent(t.Sampled) {
			return true
		}
		t.Discharged = false
		if laterNegative := t.Outcome == colour.OutcomeNegative && t.Reported > r.Opens; !laterNegative {
			atOpening.Tests = append(atOpening.Tests, t)
		}
	}
	var v colour.Verdict
	e.Rules.Evaluate(&atOpening, &v)
	return slices.ContainsFunc(v.Reasons, r.keepsHome)
}

// wasRestricted reports whether a restriction kept a person at home at any time from the opening until a moment.
func (r *round) wasRestricted(c *core.Core, e *code.Evaluation, until int64) bool {
	keptHome := func(h rules.Held) bool {
		f := &h.Fact
		confines := f.Level >= displaypb.Orange && f.Cause != displaypb.MissedTest
		overlaps := f.From <= until && f.Until > r.Opens
		return confines && overlaps && r.lastedBeyondOpening(r.asShown(c, e, h), e)
	}
	withdrawnLater := func(h rules.Held) bool {
		return keptHome(h) && r.withdrawnAfter(c, cmp.Or(h.List, h.Matched), max(h.Fact.From, r.Opens))
	}
	for _, state := range e.States() {
		if slices.ContainsFunc(state.Held, keptHome) || slices.ContainsFunc(state.Waiting, withdrawnLater) {
			return true
		}
	}
	return false
}

func reportedBy(tests []colour.Test, at int64) []colour.Test {
	return slices.DeleteFunc(slices.Clone(tests), func(t colour.Test) bool { return t.Reported > at })
}

// keepsHome reports whether a reason on a code requires isolation after the opening: it is a test result or a
// restriction, at orange or higher. A restriction for a missed test does not count.
func (r *round) keepsHome(reason colour.Reason) bool {
	if reason.Level < colour.Orange || cmp.Or(reason.Until, latest) <= r.Opens {
		return false
	}
	switch reason.Code {
	case colour.Positive, colour.PoolPositive, colour.ResultsConflict, colour.Inconclusive:
		return true
	}
	otherDisease, imposed := reason.Other != nil, reason.Source != "" && reason.Code != colour.MissedTest
	return otherDisease || imposed
}
