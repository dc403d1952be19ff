package editions

import (
	"slices"

	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/healthcode/roster"
	"qianma/display/internal/service/core"
	"qianma/display/internal/store/event"
	"qianma/display/internal/store/references"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// Table is one person's history on an office's table. Earlier editions may have listed the person
// under a linked document, or handed the person over to another county.
type Table struct {
	Sets *core.RuleSets
	// States has a state for each linked document, the row's own first.
	States []*rules.State
	// Handed reports whether another office handed the list over.
	Handed func(list displaypb.ID) bool
	// Waits reports whether the list can still be approved. Only Found needs it.
	Waits func(list displaypb.ID) bool
	// Strict says that access is enforced. A released event then cannot return at any level.
	Strict bool
	// Listed has the person's rows in the file being read, stored or not.
	Listed []*displaypb.Restricted
	// Statement returns a row's encoded statement. It may be nil.
	Statement func(*rules.Held) []byte
	// Title is the title of the list being read, until that list is opened.
	Title string

	// withdrawnUnapproved reports whether the list was withdrawn by a time without ever being approved.
	withdrawnUnapproved func(list displaypb.ID, by int64) bool
	// erasedUntil returns the time up to which a person is erased. Only Found needs it.
	erasedUntil func(displaypb.Person) int64
	// rereading says that the row was accepted earlier, so a reference that was closed since refuses no new event.
	rereading bool

	list   displaypb.ID    // the list being read
	titles map[string]bool // the titles of the person's lists, cached by NamesCase
	paired *pairing        // for the row that was read last
}

// TableOf returns the table of a record's person.
func TableOf(snap *office.Snapshot, rec *roster.Record, enforced bool) *Table {
	t := &Table{
		Sets: snap.Office.RuleSets, States: []*rules.State{&rec.State}, Strict: enforced,
		erasedUntil: snap.Office.Erased, withdrawnUnapproved: snap.Office.Lists.Dropped,
		Handed: func(id displaypb.ID) bool {
			l, err := snap.List(id)
			return err == nil && l.Opened != nil && l.Opened.Parent != displaypb.ID{}
		},
	}
	t.Statement = func(h *rules.Held) []byte {
		if h.Fact.Person == displaypb.Person(rec.Person) {
			return rules.RowStatement(rec.Reader, h)
		}
		v, err := snap.ViewOf(identity.Person(h.Fact.Person))
		if err != nil {
			return nil // the snapshot has the error
		}
		return rules.RowStatement(v, h)
	}
	if len(rec.Joins) > 0 {
		t.States = append(t.States, snap.Tx.Person(rec.Person)[1:]...)
	}
	return t
}

// Reading is the result of matching a row with its table.
type Reading struct {
	Fact      *displaypb.Restricted // the row with what it inherits, under the previous edition's reference
	Continued *rules.Held           // the restriction that the row continues; nil for a new event
	Last      *rules.State          // the document that has the previous edition
	Moved     bool                  // the previous edition is another county's
	Closed    bool                  // a release refuses the row
	LeftOver  bool                  // cells left over from an earlier cause were ignored
	Again     bool                  // the row restarts an earlier event's cause, and does not say why
}

// Amends reports whether the row continues a running restriction, and either has the same contact day or
// downgrades the exposure.
func (r *Reading) Amends(now int64) bool {
	h := r.Continued
	if h == nil {
		return false
	}
	active := h.ReplacedAt == 0 && references.OwnEnd(h) > now
	downgraded := h.Fact.Cause != r.Fact.Cause
	sameContactDay := contactDay(h.Fact.LastContact) == contactDay(r.Fact.LastContact)
	return active && (downgraded || sameContactDay)
}

// Last returns the newest edition of f's reference under any linked document, rewritten to f's document,
// and the state that has it. closed reports whether a release has closed the reference under any document.
func (t *Table) Last(f *displaypb.Restricted) (edition []*rules.Held, last *rules.State, closed bool) {
	level := f.Level
	if t.Strict {
		level = displaypb.Yellow
	}
	last = t.States[0]
	edition, closed = references.LastEdition(last, f), last.Closed(f.Source, f.Reference, level)
	if f.Reference == "" {
		return edition, last, closed
	}
	ownList, newestAt := newest(edition)
	for _, s := range t.States[1:] {
		closed = closed || s.Closed(f.Source, f.Reference, level)
		rows := references.LastEdition(s, f)
		list, at := newest(rows)
		listsBothDocuments := list == ownList && list != displaypb.ID{}
		if at > newestAt && !listsBothDocuments {
			edition, last, newestAt = asDocument(rows, f.Person), s, at
		}
	}
	return edition, last, closed
}

// Live returns the restrictions under f's reference that f could replace, and that have not ended by the
// given time.
func (t *Table) Live(f *displaypb.Restricted, tests []colour.Test, at int64) []*rules.Held {
	return slices.DeleteFunc(t.unexpired(f, at), func(h *rules.Held) bool { return references.OwnEnd(h) <= at || roster.Freed(&h.Fact, tests, at) })
}

// inSameTable reports whether old and row belong to the same table, even if either went to another county.
// handedOver says that row is being handed over.
func (t *Table) inSameTable(old, row *displaypb.Restricted, handedOver bool) bool {
	return event.SameReference(old, row) || references.OneTable(old, row) && t.nameOf(old, false) == t.nameOf(row, handedOver)
}

// nameOf returns the name of f's table: the sending office and its reference, such as "520103/G1-0301". A
// handed-over row already has that name as its reference. An office's own reference may look the same, so
// nameOf consults the row's list to tell them apart.
func (t *Table) nameOf(f *displaypb.Restricted, handedOver bool) string {
	onHandedList := func(h rules.Held) bool { return event.SameReference(&h.Fact, f) && t.Handed(references.ListOf(&h)) }
	if handedOver || slices.ContainsFunc(references.Rows(t.States), onHandedList) {
		return f.Reference
	}
	return references.Handed(f.Source, f.Reference)
}

// IsOlder reports whether all of the person's rows in f's table predate the given edition, so that a row
// on that edition would have replaced them all. It ignores the rows on ownList.
func (t *Table) IsOlder(f *displaypb.Restricted, edition *rules.List, ownList displaypb.ID, handedOver bool) bool {
	return !slices.ContainsFunc(references.Rows(t.States), func(h rules.Held) bool {
		sinceEdition := h.List == edition.ID || h.Fact.At >= edition.Opened.At
		return h.List != ownList && sinceEdition && t.inSameTable(&h.Fact, f, handedOver)
	})
}

// unexpired is Live, plus the restrictions that tests or a rule set have ended early. Those return
// if a negative is voided or the rule set is taken back.
func (t *Table) unexpired(f *displaypb.Restricted, at int64) []*rules.Held {
	_, last, _ := t.Last(f)
	edition := t.currentRows(f, slices.Compact([]*rules.State{last, t.States[0]})...)
	return slices.DeleteFunc(edition, func(h *rules.Held) bool { return h.ReleasedAt != 0 || h.Fact.Until <= at })
}

// currentRows returns the last edition of f's reference under each of the documents, rewritten to f's
// document. It leaves out rows that an edition under another document has replaced.
func (t *Table) currentRows(f *displaypb.Restricted, documents ...*rules.State) (rows []*rules.Held) {
	for _, s := range documents {
		rows = append(rows, references.LastEdition(s, f)...)
	}
	return asDocument(slices.DeleteFunc(rows, t.isReplaced), f.Person)
}

// isReplaced reports whether a row under any linked document replaces h.
func (t *Table) isReplaced(h *rules.Held) bool {
	return slices.ContainsFunc(t.States, func(s *rules.State) bool {
		return slices.ContainsFunc(s.Held, func(row rules.Held) bool { return references.Replaces(&row, h) })
	})
}

// newest returns the list and time of the row that was sent last.
func newest(rows []*rules.Held) (list displaypb.ID, at int64) {
	for _, h := range rows {
		if h.Fact.At > at {
			list, at = h.List, h.Fact.At
		}
	}
	return list, at
}

// asDocument returns the rows as if they had been imposed on the given document.
func asDocument(rows []*rules.Held, document displaypb.Person) (out []*rules.Held) {
	for _, h := range rows {
		out = append(out, references.As(h, document))
	}
	return out
}
