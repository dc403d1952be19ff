package editions

import (
	"cmp"
	"slices"

	"qianma/display/displaypb"
	"qianma/display/internal/healthcode/roster"
	"qianma/display/internal/service/core"
	"qianma/display/internal/store/event"
	"qianma/display/internal/store/references"
	"qianma/display/internal/store/rowset"
	"qianma/display/rules"
)

// A lead is a row that has only a telephone number. Once the person is identified, their restriction (the
// match) is treated as a row of the lead's list with no cells filled in, and is dated like that list. So
// the match inherits from the previous edition, and a later edition replaces it. From a later edition it
// takes only the start, because that edition may still be withdrawn.

// Found reads the match of a lead that was added to list l at sentAt. f is the restriction that the rule
// set prescribes now. The result has the list's reference.
func (t *Table) Found(f displaypb.Restricted, l *rules.List, sentAt int64) Reading {
	matchTime := t.dateOf(&f, l, sentAt)
	reading := t.Follow(Stated{}, f, l.ID, t.Handed(l.ID))
	isLaterEdition := func(h *rules.Held) bool {
		return !reading.Moved && h.Fact.At > matchTime && replacesLead(h, reading.Last == t.States[0])
	}
	if reading.Continued == nil || isLaterEdition(reading.Continued) { // inherit from the edition before the lead's list
		var before []*rules.Held
		for _, s := range t.States {
			edition, _ := references.Previous(s, &rules.Held{Fact: displaypb.Restricted{Source: f.Source, Reference: f.Reference, At: matchTime}})
			before = append(before, asDocument(edition, f.Person)...)
		}
		reading.Fact, reading.Continued = t.continueEdition(Stated{}, &f, before)
	}
	match := reading.Fact
	if reading.Continued == nil {
		from := t.startOfMatch(match, matchTime)
		match.From, match.Until = from, match.Until-match.From+from
	}
	match.Source, match.Reference, match.Approver = f.Source, f.Reference, f.Approver
	if term := event.TermAt(match); term != matchTime {
		match.TermAt = term
	}
	match.At = matchTime
	reading.Closed = reading.Closed || t.States[0].Ends(&rules.Held{Fact: *match, Matched: l.ID})
	return reading
}

// FoundAlone returns how the match f would read if the person's documents were unlinked, or nil if
// it would not change.
func (t *Table) FoundAlone(rec *roster.Record, prescribed displaypb.Restricted, l *rules.List, sentAt int64, f *displaypb.Restricted) *displaypb.ReadAlone {
	if len(t.States) == 1 {
		return nil
	}
	unlinked := *t
	unlinked.States = []*rules.State{readAlone(rec)}
	alone := unlinked.Found(prescribed, l, sentAt).Fact
	if alone.Same(f) {
		return nil
	}
	id := rowset.Unsigned(*f)
	return &displaypb.ReadAlone{Person: f.Person, Documents: documentsWithRows(t.States[1:]), Restriction: displaypb.Append(nil, alone), Event: id, InPlaceOf: id}
}

// HasRowFor reports whether a pending list already has a row for the person that makes the match f redundant.
func (t *Table) HasRowFor(f *displaypb.Restricted, list displaypb.ID) bool {
	return slices.ContainsFunc(references.Rows(t.States), func(h rules.Held) bool {
		onList := h.List == list && event.SameReference(&h.Fact, f)
		return onList && h.Fact.Level >= f.Level && event.SameOrLowerCause(f, &h.Fact)
	})
}

// saidByMatch returns a match as if it were a newly sent row, without its inherited values.
func saidByMatch(f displaypb.Restricted, sets *core.RuleSets) Said {
	f.From, f.LastContact = f.At, 0
	clearTests(&f)
	f.FormerCauses, f.FormerAt = 0, 0
	if f.TermAt < f.At { // inherited; a TermAt after At is the time of the match itself
		f.TermAt = 0
	}
	said := Said{displaypb.Statement{Level: true}, f}
	said.Under(sets.Active(event.TermAt(&f)))
	return said
}

// replacesLead reports whether a later row takes the place of a lead's restriction.
func replacesLead(h *rules.Held, sameDocument bool) bool {
	if h.IsSingle() {
		return sameDocument && !event.ByRule(&h.Fact)
	}
	return h.IsListRow()
}

// dateOf returns the time of a match: the time of its list, but after every row that must not replace
// the match. Those rows are on the same list, or about another event.
func (t *Table) dateOf(f *displaypb.Restricted, l *rules.List, sentAt int64) int64 {
	at := max(l.Opened.At, t.erasedUntil(f.Person)+1) // a match is a new decision, also after an erasure
	for _, h := range references.Rows(t.States) {
		row := &h.Fact
		if !event.SameReference(row, f) {
			continue
		}
		laterExposure := row.At > sentAt && event.IsExposure(row.Cause) && event.IsExposure(f.Cause)
		mayReplace := row.Cause == f.Cause || laterExposure
		tiesWithList := row.At == l.Opened.At && h.Matched != l.ID
		if h.List == l.ID || tiesWithList || !mayReplace {
			at = max(at, row.At+1)
		}
	}
	return at
}

// startOfMatch returns when a match that continues nothing starts. If a later edition would have continued
// the match, both get that edition's start, and so are one event. A start that an edition states counts
// only while the edition is in force.
func (t *Table) startOfMatch(f *displaypb.Restricted, at int64) int64 {
	isUnrelated := func(h rules.Held) bool {
		row := &h.Fact
		laterEdition := h.IsListRow() && event.SameReference(row, f) && row.At > at
		startsBeforeMatch := at < row.From && row.From < f.From
		return !laterEdition || !startsBeforeMatch || !event.SameOrLowerCause(row, f)
	}
	var inForce, waiting []rules.Held
	for _, s := range t.States {
		inForce = append(inForce, s.Held...)
		waiting = append(waiting, s.Waiting...)
	}
	waiting = slices.DeleteFunc(waiting, func(h rules.Held) bool { return isUnrelated(h) || !t.Waits(h.List) || !t.startsAtUpload(&h.Fact) })
	for _, rows := range [][]rules.Held{inForce, waiting} {
		rows = slices.DeleteFunc(rows, isUnrelated)
		if len(rows) > 0 {
			return slices.MinFunc(rows, func(a, b rules.Held) int { return cmp.Compare(a.Fact.At, b.Fact.At) }).Fact.From
		}
	}
	return f.From
}
