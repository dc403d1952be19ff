package forget

import (
	"encoding/binary"
	"slices"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/display/internal/store/index"
	"qianma/display/internal/store/keyspace"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/rowset"
	"qianma/display/internal/store/stored"
	"qianma/display/rules"
)

// Erased returns a person's erasure, or the zero value if the person is not erased.
type Erased func(displaypb.Person) retention.Erasure

func erasedIn(r machine.Reader) Erased {
	return func(p displaypb.Person) retention.Erasure { return retention.ErasureOf(r, p) }
}

// coversTime reports whether p's erasure covers a fact of the given time that is not a measure.
func (e Erased) coversTime(p displaypb.Person, at int64) bool { return e(p).Covers(at, 0) }

// covers reports whether the erasure of any of a fact's people covers the fact.
func (e Erased) covers(l kinds.Lifetime) bool {
	return slices.ContainsFunc(l.People, func(p displaypb.Person) bool { return e(p).Covers(l.At, l.Term) })
}

// HidesAll reports whether there are facts, and all fall under erasures.
func (e Erased) HidesAll(facts []displaypb.Body) bool {
	return len(facts) > 0 && !slices.ContainsFunc(facts, func(f displaypb.Body) bool { return !e.covers(kinds.LifetimeOf(f)) })
}

// Shown returns a proposal's rows without those whose facts are erased; facts[i] belongs to rows[i].
// While the proposal waits, a measure that the erasure did not see stays visible.
func Shown[R any](e Erased, rows []R, facts []displaypb.Body, waits bool) []R {
	hidden := func(f displaypb.Body) bool {
		life := kinds.LifetimeOf(f)
		if !e.covers(life.InForceUntil(0)) {
			return false
		}
		return !waits || e.covers(life)
	}
	shown := []R{}
	for i, row := range rows {
		if i >= len(facts) || !hidden(facts[i]) {
			shown = append(shown, row)
		}
	}
	return shown
}

// IsErasedLead reports whether a task is a lead that was matched with an erased person. The task must have been read through Hide.
func IsErasedLead(t *rules.Task) bool { return t.Match == erasedMatch }

// MayHaveListed reports whether the person may have been on a list. That is so if they have a row on the list, even
// a hidden row, or if the list has a row in their shard whose person was deleted.
func MayHaveListed(r machine.Reader, list displaypb.ID, p displaypb.Person) (listed bool) {
	r = unhidden(r)
	for e := range stored.RecordOf(r, p).All() {
		if e.Tag == stored.TagProposed && displaypb.ID(e.Value) == list {
			listed = true
		}
	}
	rowset.EachErased(r, list, func(rowset.Row) { listed = true })
	return listed
}

// Hide returns a reader of a shard without the people whom that shard knows to be erased.
func Hide(r machine.Reader) machine.Reader { return hidingReader{r, erasedIn(r)} }

// hidingReader is a machine.Reader that shows rows as they will be after the sweep. It does not hide rows that
// merely refer to a hidden fact by its id. Proposals are encrypted, so package approvals hides their rows.
type hidingReader struct {
	raw    machine.Reader
	erased Erased
}

func (h hidingReader) Get(key []byte) ([]byte, bool) {
	if value, ok := h.raw.Get(key); ok {
		if value, ok = h.row(key, value); ok {
			return value, true
		}
	}
	return nil, false
}

func (h hidingReader) Scan(start, end []byte, fn func(key, value []byte) bool) {
	h.raw.Scan(start, end, func(key, value []byte) bool {
		value, shown := h.row(key, value)
		return !shown || fn(key, value)
	})
}

const (
	idSize   = len(displaypb.ID{})
	timeSize = 8
)

func timeIn(p []byte) int64 { return int64(binary.BigEndian.Uint64(p)) }

// row returns a stored value without its erased parts. shown is false if the whole row is hidden.
func (h hidingReader) row(key, value []byte) (_ []byte, shown bool) {
	if len(key) < 1+idSize {
		return value, true
	}
	switch keyspace.OwnerOf(key[0]) {
	case keyspace.PeopleOfFact:
		return h.fact(value)
	case keyspace.PersonInKey:
		return value, !h.erased.coversTime(displaypb.Person(key[1:]), timeIn(value))
	case keyspace.Custom:
		return h.customRow(key, value)
	}
	return value, true
}

// customRow implements row for the tables whose owner is keyspace.Custom. Package stored describes their keys.
func (h hidingReader) customRow(key, value []byte) (_ []byte, shown bool) {
	first, rest := displaypb.Person(key[1:]), key[1+idSize:] // first is a list's or task's id in some tables
	switch key[0] {
	case stored.SpacePerson:
		value = h.record(first, value)
		return value, len(value) > 0
	case stored.SpaceMeasure:
		return value, !h.erased(first).Covers(timeIn(value), timeIn(value[timeSize:]))
	case stored.SpaceExchange:
		namesPerson := key[1] == stored.TableHandles || key[1] == stored.TableQuestions
		return value, !namesPerson || !h.erased.coversTime(displaypb.Person(value[timeSize:]), timeIn(value))
	case stored.SpaceRow:
		p := displaypb.Person(rest[timeSize:])
		return value, !h.erased.coversTime(p, timeIn(rest)) || stored.RecordOf(h, p).Has(stored.TagProposed, rest[timeSize+idSize:])
	case stored.SpaceRequest:
		if len(rest) > timeSize && rest[0] == 'r' {
			return value, !h.erased.coversTime(first, timeIn(rest[1+idSize:]))
		}
		return value, len(rest) != timeSize || !h.erased.coversTime(first, timeIn(rest))
	case index.SpacePerson:
		return h.indexed(value)
	case stored.SpaceKeeping:
		return value, !h.isErasedOrder(value)
	case stored.SpaceTask:
		return h.taskRow(displaypb.ID(first), displaypb.Person(rest), value)
	}
	return nil, false // a table without a case here is hidden entirely
}

// taskRow implements row for a lead or an act. If the lead was matched to an erased person, only the match
// is shown, without the person.
func (h hidingReader) taskRow(about displaypb.ID, p displaypb.Person, value []byte) (_ []byte, shown bool) {
	if !isErasedTask(rules.TaskOf(h.raw, about, p), h.erased.covers) {
		return h.fact(value)
	}
	body, _ := displaypb.Decode(value) // it was decoded before it was stored
	if f, ok := body.(*displaypb.FollowedUp); ok && f.Act == displaypb.Matched {
		return anonymousMatch(f), true
	}
	return nil, false
}

// isErasedOrder reports whether a row is a finished preservation order of an erased person.
// An order that is still running must stay visible, so that it is obeyed.
func (h hidingReader) isErasedOrder(value []byte) bool {
	body, _ := displaypb.Decode(value) // the table also has rows that are not facts
	f, ok := body.(*displaypb.PreservationOrdered)
	if !ok || !h.erased.covers(kinds.LifetimeOf(f)) {
		return false
	}
	endedBeforeErasure := h.erased.coversTime(f.Person, f.Ends)
	return endedBeforeErasure || hasKey(h.raw, stored.LiftKey(stored.TermID(*f)))
}

// indexed implements row for the index of facts by person. It also hides the acts on a lead that was
// matched to an erased person. Those acts name the telephone's pseudonym, so the person's erasure does not
// cover them directly.
func (h hidingReader) indexed(fact []byte) (_ []byte, shown bool) {
	body, _ := displaypb.Decode(fact) // the table also has rows that are not facts
	if f, ok := body.(*displaypb.FollowedUp); ok && isErasedTask(rules.TaskOf(h.raw, f.About, f.Person), h.erased.covers) {
		return nil, false
	}
	return h.fact(fact)
}

// fact implements row for a value that is an encoded fact.
func (h hidingReader) fact(fact []byte) (_ []byte, shown bool) {
	f, _ := displaypb.Decode(fact) // any other value gets the zero Lifetime, and is shown
	l := kinds.LifetimeOf(f)
	if h.erased.covers(l) {
		return nil, false
	}
	return withoutGuardian(fact, f, func(p displaypb.Person) bool { return h.erased.coversTime(p, l.At) }), true
}

// record returns a person's record without the entries covered by the erasure of the person, a guardian or a linked document.
func (h hidingReader) record(p displaypb.Person, rec stored.Record) stored.Record {
	own := h.erased(p)
	var hiddenIDs []displaypb.ID // ids of hidden entries; an entry sorts before the entries that refer to it
	return rec.Without(func(e stored.Entry) bool {
		erasure, id := own, displaypb.ID(e.Key[len(e.Key)-idSize:])
		if e.Tag == stored.TagGuardian || e.Tag == stored.TagJoined {
			erasure = erasure.With(h.erased(displaypb.Person(e.Value)))
		}
		if e.Tag == stored.TagParted && slices.Contains(hiddenIDs, id) {
			return true
		}
		if erasure.Until == 0 {
			return false
		}
		at, dated := h.timeOf(e)
		if !dated {
			return slices.Contains(hiddenIDs, id)
		}
		if !erasure.Covers(at, termOf(e)) {
			return false
		}
		isLift := e.Tag == stored.TagLifted || e.Tag == stored.TagLiftContested
		if isLift && sparesLifting(rec, own, at) {
			return false
		}
		if f, ok := stored.MeasureIn(e).(*displaypb.Restricted); ok {
			hiddenIDs = append(hiddenIDs, rowset.Unsigned(*f))
		}
		hiddenIDs = append(hiddenIDs, id)
		return true
	})
}

// timeOf returns the time of the fact that wrote an entry, if the entry has a time.
func (h hidingReader) timeOf(e stored.Entry) (at int64, dated bool) {
	if e.Tag >= stored.TagExtra {
		return timeIn(e.Value), true
	}
	switch e.Tag {
	case stored.TagIll, stored.TagWell, stored.TagGuardian:
		return timeIn(e.Key), true
	case stored.TagReleased, stored.TagRelease, stored.TagParted, stored.TagDischarged, stored.TagRetracted:
		return timeIn(e.Value), true
	case stored.TagJoined: // a link from release 0.2 has no stored time, and predates every erasure
		if value, ok := h.raw.Get(stored.JoinTimeKey(displaypb.ID(e.Key))); ok {
			at = timeIn(value)
		}
		return at, true
	}
	l := kinds.LifetimeOf(stored.MeasureIn(e))
	return l.At, l.Finite
}
