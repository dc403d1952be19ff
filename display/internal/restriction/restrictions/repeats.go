package restrictions

import (
	"cmp"
	"slices"

	"qianma/cluster/problem"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/event"
	"qianma/display/internal/store/references"
	"qianma/display/internal/store/territory"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// A rule service may report one event many times, with or without its reference and start, and citing
// different rule sets. So each row is first matched to its event, and is stored only if it changes that
// event.

var errReleased = problem.New(rest.CodeReferenceClosed, "two people have released the person from the same restriction; nothing was done",
	"send a new event with other evidence or a from after the release, under a new reference or none, or have an officer propose it")

// eventReports is what a rule service has already sent about the event of a new row.
type eventReports struct {
	rows     []rules.Held // the event's unreleased rows, earliest start first
	all      []rules.Held // all of the person's rows, about any event
	released bool         // officers have released the event
}

// eventOf finds the earlier reports of f's event among a person's documents. f repeats a report if it
// has the same start, starts before the report's release, or states no start while the report runs
// or after its release.
func eventOf(req *office.Request, in *Input, f *displaypb.Restricted, states ...*rules.State) (reports eventReports) {
	for _, s := range states {
		reports.all = append(reports.all, s.Held...)
	}
	enforced := req.Visit.Enforced()
	undated := in.From.IsZero() && (enforced || in.Until.IsZero())
	repeats := func(h *rules.Held) bool {
		switch {
		case f.From == h.Fact.From, f.From <= h.ReleasedAt:
			return true
		case !undated:
			return false
		case enforced && isBlockedByRelease(f, h):
			return true
		}
		return reports.isRunning(req.Snapshot, h, f)
	}
	var repeatedStarts, releasedStarts []int64
	for _, h := range reports.all {
		if !reports.isCandidate(f, &h, enforced) {
			continue
		}
		reports.rows = append(reports.rows, h)
		if !repeats(&h) {
			continue
		}
		if h.ReleasedAt != 0 {
			releasedStarts = append(releasedStarts, h.Fact.From)
		} else {
			repeatedStarts = append(repeatedStarts, h.Fact.From)
		}
	}
	reports.rows = slices.DeleteFunc(reports.rows, func(h rules.Held) bool {
		released := h.ReleasedAt != 0 || slices.Contains(releasedStarts, h.Fact.From)
		return released || !slices.Contains(repeatedStarts, h.Fact.From)
	})
	slices.SortStableFunc(reports.rows, func(a, b rules.Held) int { return cmp.Compare(a.Fact.From, b.Fact.From) })
	reports.released = enforced && len(releasedStarts) > 0 && len(reports.rows) == 0
	return reports
}

// isCandidate reports whether f could repeat h, leaving their times aside. Where access is only
// observed, a repeat must have the same reference and scope.
func (reports eventReports) isCandidate(f *displaypb.Restricted, h *rules.Held, enforced bool) bool {
	switch {
	case h.Corrected, !event.SameMatter(f, &h.Fact):
		return false
	case f.Reference == "":
		return enforced
	case !enforced && !sameReferenceAndScope(f, &h.Fact):
		return false
	}
	reference := event.Reference(&h.Fact, reports.all, rules.FactOf)
	return reference == "" || reference == f.Reference
}

func sameScope(a, b *displaypb.Restricted) bool {
	return territory.Scope(a.Scope) == territory.Scope(b.Scope)
}

func sameReferenceAndScope(a, b *displaypb.Restricted) bool {
	return a.Reference == b.Reference && sameScope(a, b)
}

func shortened(h *rules.Held) bool { return references.OwnEnd(h) < h.Fact.Until }

func term(f *displaypb.Restricted) int64 { return f.Until - f.From }

// isRunning reports whether h has begun and not expired, for a repeat f that states no start. If a mistaken
// rule set gave h too short a term, f's term counts instead. A term that was too long still counts,
// up to one correct term after its correction.
func (reports eventReports) isRunning(snap *office.Snapshot, h *rules.Held, f *displaypb.Restricted) bool {
	end := h.Fact.Until
	if citesCurrentRules(snap, f) && snap.Office.RuleSets.Misruled(&h.Fact) {
		end = max(end, h.Fact.From+term(f))
	}
	for i := range reports.all {
		if earlier := &reports.all[i].Fact; event.Corrects(&h.Fact, earlier) {
			end = max(end, min(earlier.Until, h.Fact.At+term(&h.Fact)))
		}
	}
	return h.Fact.From <= snap.At+core.RuleSlack && snap.At < end
}

// citesCurrentRules reports whether f cites the rule set in force.
func citesCurrentRules(snap *office.Snapshot, f *displaypb.Restricted) bool {
	return core.RuleRef(f.Rule, f.RuleVersion) == snap.RuleSet.Ref()
}

// inheritStart moves f back to the start of its event, and keeps its length, so that a repeat does not
// restart the term.
func (reports eventReports) inheritStart(f *displaypb.Restricted) {
	if len(reports.rows) > 0 && reports.rows[0].Fact.From < f.From {
		f.From, f.Until = reports.rows[0].Fact.From, reports.rows[0].Fact.From+term(f)
	}
}

// isKnownEvent reports whether the person has a row that f repeats, a row that would end together with f
// (event.Tied), or an officers' row that would replace f despite having another cause.
func (reports eventReports) isKnownEvent(f *displaypb.Restricted) bool {
	return len(reports.rows) > 0 || slices.ContainsFunc(reports.all, func(h rules.Held) bool {
		return event.Tied(f, &h.Fact) || h.Overrules(&rules.Held{Fact: *f}) && !event.SameOrLowerCause(&h.Fact, f)
	})
}

// addsTo reports whether f adds to stored rows that have its reference, or of which it is a copy. A
// delayed report does not count as an addition. f is delayed if it is dated before the service's next row
// began, or if it is not a new event and officers have decided about the event since f's date.
func (reports eventReports) addsTo(f displaypb.Restricted, now int64) bool {
	if f.Reference != "" && slices.ContainsFunc(reports.all, func(h rules.Held) bool { return sameSeries(&f, &h.Fact) && f.At < min(h.Fact.At, h.Fact.From) }) {
		return false
	}
	overruled := slices.ContainsFunc(reports.all, func(h rules.Held) bool { return h.Overrules(&rules.Held{Fact: f}) })
	f.At = now
	return slices.ContainsFunc(reports.all, func(h rules.Held) bool {
		sameReference := f.Reference != "" && event.SameReference(&f, &h.Fact)
		if !sameReference && !event.IsCopy(&f, &h.Fact) {
			return false
		}
		newEvent := event.BeginsAnew(&f, &h.Fact) || event.SeparateReports(&f, &h.Fact)
		return newEvent || !overruled
	})
}

// mayStillApply reports whether h is not replaced yet, or is replaced only by a list, which may be withdrawn.
func (reports eventReports) mayStillApply(h *rules.Held, now int64) bool {
	if h.ReplacedAt == 0 || h.ReplacedAt > now+core.RuleSlack {
		return true
	}
	replacedByList := false
	for _, later := range reports.all {
		overrules := slices.ContainsFunc(reports.rows, func(row rules.Held) bool { return event.Tied(&row.Fact, &h.Fact) && later.Overrules(&row) })
		switch {
		case overrules && later.IsListRow():
			replacedByList = true
		case overrules, isNewerReport(&later, h):
			return false
		}
	}
	return replacedByList
}

// isNewerReport reports whether later is the rule service's own newer edition of h.
func isNewerReport(later, h *rules.Held) bool {
	if later.Corrected || later.Fact.Reference == "" {
		return false
	}
	return sameSeries(&later.Fact, &h.Fact) && event.EditionAt(&later.Fact) > event.EditionAt(&h.Fact)
}

// sameSeries reports whether two rows of a rule service have one matter, document, reference and scope.
func sameSeries(a, b *displaypb.Restricted) bool {
	return a.Person == b.Person && event.SameMatter(a, b) && sameReferenceAndScope(a, b)
}

// isFinal reports whether officers have replaced h, or a rule set has shortened it. A repeat cannot add
// to such a row.
func (reports eventReports) isFinal(h rules.Held) bool {
	return shortened(&h) || slices.ContainsFunc(reports.all, func(later rules.Held) bool { return later.Overrules(&h) })
}

// coveringRow returns a row that makes the repeat f redundant, or nil. It prefers a row that is not replaced.
func (reports eventReports) coveringRow(f *displaypb.Restricted) (found *rules.Held) {
	addsReference := f.Reference != "" && !slices.ContainsFunc(reports.rows, func(h rules.Held) bool { return h.Fact.Reference != "" })
	for i := range reports.rows {
		h := &reports.rows[i]
		stricter := f.Level > h.Fact.Level || f.Until > h.Fact.Until
		addsSomething := addsReference || stricter || !sameScope(f, &h.Fact)
		if addsSomething && !reports.isFinal(*h) {
			continue
		}
		if found == nil || found.ReplacedAt != 0 {
			found = h
		}
	}
	return found
}

// corrections returns replacements for the event's rows whose level or term came from a rule set that was
// taken back. A correction has the level and term of the repeat f. It keeps the document, reference, scope
// and start of the mistaken row, and later rule sets shorten it as they would have shortened that row.
func (reports eventReports) corrections(snap *office.Snapshot, f *displaypb.Restricted) (out []*displaypb.Restricted) {
	for _, h := range reports.rows {
		mistaken := &h.Fact
		fixesMistake := citesCurrentRules(snap, f) && snap.Office.RuleSets.Misruled(mistaken)
		if !fixesMistake || !reports.mayStillApply(&h, snap.At) || !SupportsV6Fields(snap, mistaken.Person) {
			continue
		}
		c := reports.correctionOf(snap, mistaken, f)
		if !event.Corrects(&c, mistaken) {
			continue
		}
		c.Follows = min(c.Follows, mistaken.Follows)
		if c.Follows != 0 { // otherwise the correction follows no row
			c.Follows = references.Newest(snap.StateOf(identity.Person(c.Person)), &c)
		}
		sameCorrection := func(o *displaypb.Restricted) bool { return o.From == c.From && sameSeries(o, &c) }
		if i := slices.IndexFunc(out, sameCorrection); i >= 0 {
			out[i].Corrects = min(out[i].Corrects, c.Corrects)
			out[i].At = max(out[i].At, c.At)
			out[i].TermAt = min(out[i].TermAt, c.TermAt)
		} else {
			out = append(out, &c)
		}
	}
	return out
}

// correctionOf returns the mistaken row, with the level and term of the repeat f.
func (reports eventReports) correctionOf(snap *office.Snapshot, mistaken, f *displaypb.Restricted) displaypb.Restricted {
	correction := *f
	correction.Person, correction.Reference, correction.Scope, correction.Request = mistaken.Person, mistaken.Reference, mistaken.Scope, displaypb.ID{}
	correction.Corrects, correction.At, correction.TermAt = reports.firstMistake(snap, mistaken), max(snap.At, f.At, mistaken.At), event.TermAt(mistaken)
	earliest := slices.IndexFunc(reports.rows, func(first rules.Held) bool { return sameSeries(&first.Fact, mistaken) })
	correction.From = reports.rows[earliest].Fact.From
	correction.Until = correction.From + term(f)
	if !event.Corrects(&correction, mistaken) { // the mistaken row has its own start
		correction.From, correction.Until = mistaken.From, mistaken.From+term(f)
	}
	return correction
}

// firstMistake returns the value of Restricted.Corrects for a correction of the mistaken row old. That is
// the lowest rule version among old and the rows that it replaced, going back no further than the last
// row from a valid rule set. The correction covers all those rows, so none of them comes back into force.
func (reports eventReports) firstMistake(snap *office.Snapshot, old *displaypb.Restricted) int64 {
	first := old.RuleVersion
	before := slices.DeleteFunc(slices.Clone(reports.all), func(h rules.Held) bool {
		return h.Corrected || !sameSeries(old, &h.Fact)
	})
	for _, h := range before {
		validSince := func(other rules.Held) bool {
			return other.Fact.RuleVersion >= h.Fact.RuleVersion && !snap.Office.RuleSets.Misruled(&other.Fact)
		}
		if h.ReplacedAt != 0 && !slices.ContainsFunc(before, validSince) {
			first = min(first, h.Fact.RuleVersion)
		}
	}
	return int64(first)
}

// rowsForRepeat returns what to commit for f, which already has its event's start: the corrections, and f
// itself if it adds anything beyond them. With neither, f is a duplicate.
func (reports eventReports) rowsForRepeat(req *office.Request, f *displaypb.Restricted) (row office.Row, adds bool) {
	snap := req.Snapshot
	var rows []office.Row
	for _, c := range reports.corrections(snap, f) {
		rows = append(rows, newRow(req, c))
		reports.rows = append(reports.rows, rules.Held{Fact: *c, ShortenedTo: snap.Office.RuleSets.ShortenedTo(c)})
	}
	switch h := reports.coveringRow(f); {
	case h != nil && len(rows) == 0:
		return duplicateOf(snap, f, h), false
	case h != nil: // only the corrections are new
	case f.Reference != "" && snap.StateOf(identity.Person(f.Person)).Ends(&rules.Held{Fact: *f}):
		return office.Refused(rest.Explain(rest.CodeReferenceClosed)), false
	default:
		rows, adds = slices.Insert(rows, 0, newRow(req, f)), true
		rows[0].Softens = softens(snap, f, func(h *rules.Held) bool { return event.Supersedes(f, &h.Fact) })
	}
	return combineRows(rows), adds
}
