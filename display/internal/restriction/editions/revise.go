package editions

import (
	"bytes"
	"cmp"
	"slices"

	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/healthcode/roster"
	"qianma/display/internal/service/core"
	"qianma/display/internal/store/references"
	"qianma/display/rules"
)

// The order of approvals decides nothing. A list's rows are read again when it is approved: against the
// editions that were sent before it and are in force. Later ones that are in force then follow them.

// Reviser reads rows that wait as they would come into force now. It belongs to one goroutine.
type Reviser struct {
	office   *office.Office
	held     *core.Tx
	now      int64
	mistaken map[ruleSet]bool
	undone   []displaypb.ID // the lists that are being withdrawn; none: one is being approved
	last     Revision
	lastOf   rowsOf
}

type ruleSet struct {
	name    string
	version uint32
}

// NewReviser returns one that reads joined documents from held.
func NewReviser(o *office.Office, held *core.Tx, now int64) *Reviser {
	return &Reviser{office: o, held: held, now: now, mistaken: map[ruleSet]bool{}}
}

// Revision is what the approval of a list has to say of one person beside their rows.
type Revision struct {
	Facts []*displaypb.RowsRevised
	Later []Change
}

// Change is that of a restriction of a later edition.
type Change struct {
	Was *rules.Held // nil: it is new
	Now rules.Held
}

// Revise has a record's rows of a list that waits read as they would be in force.
func (v *Reviser) Revise(rec *roster.Record, list displaypb.ID) Revision {
	if of := (rowsOf{displaypb.Person(rec.Person), list}); of != v.lastOf { // a page asks for each row of a person
		v.last, v.lastOf = v.revision(rec, list), of
	}
	for _, f := range v.last.Facts {
		if f.Of == list {
			rec.Revise(f)
		}
	}
	return v.last
}

func (v *Reviser) revision(rec *roster.Record, list displaypb.ID) (out Revision) {
	if len(v.decided(&rec.State, list)) == 0 || !v.office.KnowsMarks(rec.Person) {
		return out
	}
	others, err := v.office.JoinedStates(rec.Person, &rec.State)
	v.held.Fail(err)
	p := v.pass(rec, list, append([]*rules.State{&rec.State}, others...))
	revised, documents := p.revised(nil), v.telling(rec, p.states)
	if len(documents) > 0 { // a join may be wrong: what holds after a parting is stored beneath
		alone := v.pass(rec, list, []*rules.State{readAlone(rec)})
		for _, rows := range alone.revised(nil) {
			out.Facts = append(out.Facts, alone.fact(rows, nil))
		}
		revised = alone.revised(revised)
	}
	for _, rows := range revised {
		out.Facts = append(out.Facts, p.fact(rows, documents))
	}
	for _, c := range p.changes {
		if c.Now.List != list {
			out.Later = append(out.Later, c)
		}
	}
	return out
}

// decided are a state's rows that are being approved or withdrawn.
func (v *Reviser) decided(s *rules.State, list displaypb.ID) []*rules.Held {
	if len(v.undone) > 0 {
		return v.undoneRows(s)
	}
	return references.RowsOn(s, list)
}

// readAlone is a record as it reads if every join is parted.
func readAlone(rec *roster.Record) *rules.State {
	s := &rules.State{Lists: rec.Lists, Editions: rec.Editions, Alone: true}
	s.Read(rec.Reader, displaypb.Person(rec.Person))
	return s
}

// telling are the joined documents that a reading rests on: those with rows or, where only its own has any, all, since a
// release may have come through one.
func (v *Reviser) telling(rec *roster.Record, states []*rules.State) (documents []displaypb.ID) {
	if len(states) == 1 {
		return nil
	}
	documents = withRows(states)
	if len(documents) == 1 {
		for _, other := range v.held.Documents(rec.Person)[1:] {
			documents = append(documents, displaypb.ID(other))
		}
	}
	return documents
}

// withRows are the documents that have rows.
func withRows(states []*rules.State) (documents []displaypb.ID) {
	for _, h := range references.Rows(states) {
		documents = append(documents, displaypb.ID(h.Fact.Person))
	}
	slices.SortFunc(documents, func(a, b displaypb.ID) int { return bytes.Compare(a[:], b[:]) })
	return slices.Compact(documents)
}

// rowsOf names what is revised together: a document's rows of a list, or one match.
type rowsOf struct {
	person displaypb.Person
	list   displaypb.ID
}

// editionOf is the list of a row. A match is an edition by itself.
func editionOf(h *rules.Held) displaypb.ID { return cmp.Or(h.List, h.Row) }

func rowsWith(h *rules.Held) rowsOf { return rowsOf{h.Fact.Person, editionOf(h)} }

// rowsIn picks those of an edition, whether it is in force or not.
func rowsIn(s *rules.State, edition displaypb.ID) (rows []*rules.Held) {
	return slices.DeleteFunc(slices.Concat(references.RowsOn(s, edition), references.RowsOn(s, displaypb.ID{})), func(h *rules.Held) bool { return editionOf(h) != edition })
}

// revised adds those that have a change.
func (p *pass) revised(all []rowsOf) []rowsOf {
	for _, c := range p.changes {
		if rows := rowsWith(&c.Now); !slices.Contains(all, rows) {
			all = append(all, rows)
		}
	}
	return all
}

// fact has all of the rows, since only one revision of them counts. One that is read through joins goes before one that is not.
func (p *pass) fact(of rowsOf, documents []displaypb.ID) *displaypb.RowsRevised {
	var rows []*rules.Held
	for _, s := range p.states {
		rows = append(rows, slices.DeleteFunc(rowsIn(s, of.list), func(h *rules.Held) bool { return h.Fact.Person != of.person })...)
	}
	f := &displaypb.RowsRevised{Person: of.person, List: p.list, Of: of.list, Documents: documents, Undoes: len(p.undone) > 0}
	for _, h := range slices.Concat(rowsIn(&p.rec.State, of.list), rows, p.dormant(of)) {
		f.Revision = max(f.Revision, h.Revision+1+uint32(min(len(documents), 1)))
	}
	for i := range p.changes {
		switch c := &p.changes[i]; {
		case of != rowsWith(&c.Now):
		case c.Was == nil:
			rows = append(rows, &c.Now)
		default:
			rows[slices.IndexFunc(rows, func(h *rules.Held) bool { return isSame(h, c.Was) })] = &c.Now
		}
	}
	for _, h := range rows {
		f.Rows = append(f.Rows, displaypb.RevisedRow{Row: h.Row, ID: h.ID, Restriction: displaypb.Append(nil, new(unsigned(h))), Beside: h.Beside, KeptOut: h.KeptOut})
	}
	return f
}

// dormant are the readings of some rows that do not count now. An earlier attempt at a withdrawal may have left
// them, and they would count with this one.
func (p *pass) dormant(of rowsOf) (rows []*rules.Held) {
	for _, s := range p.states {
		for i := range s.Otherwise {
			if h := &s.Otherwise[i]; len(p.undone) > 0 && of == rowsWith(h) {
				rows = append(rows, h)
			}
		}
	}
	return rows
}
