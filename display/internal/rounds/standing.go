package rounds

import (
	"bytes"
	"cmp"
	"iter"
	"math"
	"slices"

	"qianma/cluster/identity"
	"qianma/cluster/machine"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/code"
	"qianma/display/internal/core"
	"qianma/display/rules"
)

// standing is where a round leaves somebody who lives in it. The first that fits counts.
type standing string

const (
	tested     standing = "tested"      // whatever became of the swab
	testedLate standing = "tested_late" // after the closing
	excused    standing = "excused"
	isolated   standing = "isolated"
	vaccinated standing = "vaccinated"
	unknown    standing = "unknown"  // not all about them can be read
	unplaced   standing = "unplaced" // the round has a part of their county, and their home says no more than the county
	movedIn    standing = "moved_in" // after the opening
	due        standing = "due"

	listedElsewhere standing = "listed" // in the place of due, to an office that would list them a second time
)

const (
	doseDays     = 2        // before the opening: a swab may then find the vaccine
	recoveryTime = 14 * day // after a positive, in which a pool may find its remains
	zone         = 8 * hour // of the days of doses
)

// reader gives a reader of a document's shard.
type reader func(displaypb.Person) machine.Reader

// documents are a person's, each with what is held under it.
type documents = iter.Seq2[identity.Person, *rules.State]

// home is where a person lives.
type home struct {
	division string          // "": nothing says it
	document identity.Person // that says it, the same whichever is asked about
	since    int64           // of its application; 0: a list says it
}

const latest = math.MaxInt64

// homeAt goes by the newest application until a moment under any document, else by a list.
func homeAt(c *core.Core, read reader, all documents, at int64) (best home) {
	for document, state := range all {
		p, one := displaypb.Person(document), home{document: document}
		rules.EachApplication(read(p), p, func(a *displaypb.CitizenApplied, _ displaypb.ID) {
			if a.At <= at && isHome(c, a.Division) {
				one.division, one.since = a.Division, a.At
			}
		})
		if one.division == "" && len(state.Held) > 0 {
			one.division = c.ResidenceAt(read(p), state, p, at)
		}
		if one.division != "" && cmp.Or(cmp.Compare(one.since, best.since), bytes.Compare(one.document[:], best.document[:])) > 0 {
			best = one
		}
	}
	return best
}

func isHome(c *core.Core, division string) bool {
	return core.NamesCounty(division) && c.Knows(division)
}

func swabbed(e *code.Evaluation, from, until int64) bool {
	return slices.ContainsFunc(e.Input.Tests, func(t colour.Test) bool { return from <= t.Sampled && t.Sampled <= until })
}

// standingOf is that of a judged person whose home meets the round.
func (r *round) standingOf(c *core.Core, read reader, e *code.Evaluation, lives home) standing {
	switch in := &e.Input; {
	case swabbed(e, r.Opens, r.Closes):
		return tested
	case swabbed(e, r.Opens, latest):
		return testedLate
	case r.excuses(read, e.States()):
		return excused
	case r.findsIsolated(c, e):
		return isolated
	case r.dosed(e, latest):
		return vaccinated
	case !in.Known || in.LastKnown || in.Cut || in.Behind || in.Reach() == 0 || e.Unread != nil:
		return unknown
	case !r.covers(lives.division):
		return unplaced
	case (lives.since == 0 || lives.since > r.Opens) && !r.covers(homeAt(c, read, e.States(), r.Opens).division):
		return movedIn
	}
	return due
}

// dosed reports whether a person's last dose exempts them, and its day had begun by a moment.
func (r *round) dosed(e *code.Evaluation, until int64) bool {
	if e.Person == nil {
		return false
	}
	last := int64(e.Person.Doses.LastDay)
	return last >= (r.Opens+zone)/day-doseDays && last*day-zone <= until
}

func (r *round) excuses(read reader, all documents) bool {
	for document := range all {
		if p := displaypb.Person(document); isExcused(read(p), p, r.id) {
			return true
		}
	}
	return false
}

// findsIsolated reports whether a person has had to keep out of queues at any time since the opening.
func (r *round) findsIsolated(c *core.Core, e *code.Evaluation) bool {
	return r.wasRestricted(c, e, max(e.Input.Now, r.Opens)) || slices.ContainsFunc(e.Verdict.Reasons, r.keepsHome) || slices.ContainsFunc(e.Input.Tests, func(t colour.Test) bool {
		return t.Single && t.Outcome == colour.OutcomePositive && t.Sampled > r.Opens-recoveryTime
	})
}

// wasRestricted reports whether a restriction kept a person at home at any time from the opening until a moment.
func (r *round) wasRestricted(c *core.Core, e *code.Evaluation, until int64) bool {
	held := func(h rules.Held) bool {
		f, end := &h.Fact, min(h.End(), cmp.Or(h.ReleasedAt, latest))
		return f.Level >= displaypb.Orange && f.Cause != displaypb.MissedTest && f.From <= until && end > max(f.From, r.Opens) && !new(core.EndingOf(f)).Reached(reportedBy(e.Input.Tests, r.Opens), r.Opens)
	}
	undone := func(h rules.Held) bool {
		return held(h) && withdrawnAfter(c, cmp.Or(h.List, h.Matched), max(h.Fact.From, r.Opens))
	}
	for _, state := range e.States() {
		if slices.ContainsFunc(state.Held, held) || slices.ContainsFunc(state.Waiting, undone) {
			return true
		}
	}
	return false
}

// withdrawnAfter reports whether a list was in force, and withdrawn after a moment. One that cannot be read may have been.
func withdrawnAfter(c *core.Core, list displaypb.ID, at int64) (was bool) {
	err := c.ReadLocal(rules.ListShard, func(held machine.Reader) {
		l := rules.ListOf(held, list)
		was = l.Approved != nil && l.Withdrawn != nil && l.Withdrawn.At > at
	})
	return was || err != nil
}

func reportedBy(tests []colour.Test, at int64) []colour.Test {
	return slices.DeleteFunc(slices.Clone(tests), func(t colour.Test) bool { return t.Reported > at })
}

// keepsHome reports whether a reason of the code is a finding or a restriction of that gravity.
func (r *round) keepsHome(why colour.Reason) bool {
	finding := why.Code == colour.Positive || why.Code == colour.PoolPositive || why.Code == colour.ResultsConflict || why.Code == colour.Inconclusive
	return why.Level >= colour.Orange && (finding || why.Source != "" && why.Code != colour.MissedTest) && cmp.Or(why.Until, latest) > r.Opens
}
