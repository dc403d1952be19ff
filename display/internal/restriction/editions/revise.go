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

// The result must not depend on the order in which editions are approved. So when a list is approved, its
// rows are read again, against the editions in force that were sent before it. Any later editions that
// are already in force are then read again too, and inherit from it.
//
// For example, Monday's list is still pending when Tuesday's edition is sent and approved, so Tuesday's
// row starts on Tuesday. Approving Monday's list then revises Tuesday's row to start on Monday.

// Reviser computes what a pending list's rows would be if the list were approved now. It is not safe for
// concurrent use.
type Reviser struct {
	office           *office.Office
	tx               *core.Tx
	now              int64
	replacedDefaults map[ruleSet]bool // cache: whether a rule set's defaults must be replaced
	lists            *core.ListBatch
	withdrawing      []displaypb.ID // the lists being withdrawn; empty for an approval
	last             Revision       // cached result of Revise for lastOf
	lastOf           rowGroup
}

type ruleSet struct {
	name    string
	version uint32
}

// NewReviser returns a Reviser that reads linked documents through tx.
func NewReviser(o *office.Office, tx *core.Tx, now int64) *Reviser {
	return &Reviser{office: o, tx: tx, now: now, replacedDefaults: map[ruleSet]bool{}, lists: o.Lists.Batch()}
}

// isHanded is core.Lists.IsHanded, which would read a pending list again for every row.
func (v *Reviser) isHanded(list displaypb.ID) bool {
	opened := v.lists.Opening(list)
	return opened != nil && opened.Parent != displaypb.ID{}
}

// Revision is the effect of a list's approval on one person's stored rows.
type Revision struct {
	Facts []*displaypb.RowsRevised // to be committed with the approval
	Later []Change                 // changes to rows on other lists
}

// Change is a restriction before and after a revision.
type Change struct {
	Was *rules.Held // nil if the revision adds the restriction
	Now rules.Held
}

// Revise returns the revision that approving the pending list would make for rec's person. It also
// modifies rec, so that the list's rows there appear as revised.
func (v *Reviser) Revise(rec *roster.Record, list displaypb.ID) Revision {
	if group := (rowGroup{displaypb.Person(rec.Person), list}); group != v.lastOf { // a page of rows calls Revise once for each row of a person
		v.last, v.lastOf = v.revision(rec, list), group
	}
	for _, f := range v.last.Facts {
		if f.Of == list {
			rec.Revise(f)
		}
	}
	return v.last
}

func (v *Reviser) revision(rec *roster.Record, list displaypb.ID) (out Revision) {
	if len(v.decidedRows(&rec.State, list)) == 0 || !v.office.SupportsV6Fields(rec.Person) {
		return out
	}
	others, err := v.office.JoinedStates(rec.Person, &rec.State)
	v.tx.Fail(err)
	p := v.pass(rec, list, append([]*rules.State{&rec.State}, others...))
	revised, documents := p.appendRevised(nil), v.dependencies(rec, p.states)
	if len(documents) > 0 { // a link may be wrong, so also store the reading that applies after unlinking
		alone := v.pass(rec, list, []*rules.State{readAlone(rec)})
		for _, rows := range alone.appendRevised(nil) {
			out.Facts = append(out.Facts, alone.fact(rows, nil))
		}
		revised = alone.appendRevised(revised)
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

// decidedRows returns the rows of s that are being approved or withdrawn.
func (v *Reviser) decidedRows(s *rules.State, list displaypb.ID) []*rules.Held {
	if len(v.withdrawing) > 0 {
		return v.rowsBeingWithdrawn(s)
	}
	return references.RowsOn(s, list)
}

// readAlone returns the state that rec's document would have without its links.
func readAlone(rec *roster.Record) *rules.State {
	s := &rules.State{Lists: rec.Lists, Editions: rec.Editions, Alone: true}
	s.Read(rec.Reader, displaypb.Person(rec.Person))
	return s
}

// dependencies returns the linked documents on which a reading depends, or nil if there are no links.
// Normally these are the documents that have rows. If only rec's own document has rows, all linked
// documents count, because a release may have come through any of them.
func (v *Reviser) dependencies(rec *roster.Record, states []*rules.State) (documents []displaypb.ID) {
	if len(states) == 1 {
		return nil
	}
	documents = documentsWithRows(states)
	if len(documents) == 1 {
		for _, other := range v.tx.Documents(rec.Person)[1:] {
			documents = append(documents, displaypb.ID(other))
		}
	}
	return documents
}

// documentsWithRows returns the documents that have rows, sorted.
func documentsWithRows(states []*rules.State) (documents []displaypb.ID) {
	for _, h := range references.Rows(states) {
		documents = append(documents, displaypb.ID(h.Fact.Person))
	}
	slices.SortFunc(documents, func(a, b displaypb.ID) int { return bytes.Compare(a[:], b[:]) })
	return slices.Compact(documents)
}

// rowGroup identifies rows that are revised together: one document's rows on a list, or one lead's match.
type rowGroup struct {
	person displaypb.Person
	list   displaypb.ID
}

// editionOf returns the id of h's list. A lead's match counts as an edition by itself, identified by h.Row.
func editionOf(h *rules.Held) displaypb.ID { return cmp.Or(h.List, h.Row) }

func groupOf(h *rules.Held) rowGroup { return rowGroup{h.Fact.Person, editionOf(h)} }

// rowsIn returns the rows of s that belong to an edition, whether or not it is in force.
func rowsIn(s *rules.State, edition displaypb.ID) (rows []*rules.Held) {
	return slices.DeleteFunc(slices.Concat(references.RowsOn(s, edition), references.RowsOn(s, displaypb.ID{})), func(h *rules.Held) bool { return editionOf(h) != edition })
}

// appendRevised appends to all each group of rows that the pass has changed, unless all already has it.
func (p *pass) appendRevised(all []rowGroup) []rowGroup {
	for _, c := range p.changes {
		if rows := groupOf(&c.Now); !slices.Contains(all, rows) {
			all = append(all, rows)
		}
	}
	return all
}

// fact returns the revision of a group of rows. It includes the unchanged rows, because only the revision
// with the highest number counts. A revision that depends on linked documents gets a number one higher,
// so that it overrides the revision without links for as long as the links last.
func (p *pass) fact(group rowGroup, documents []displaypb.ID) *displaypb.RowsRevised {
	var rows []*rules.Held
	for _, s := range p.states {
		rows = append(rows, slices.DeleteFunc(rowsIn(s, group.list), func(h *rules.Held) bool { return h.Fact.Person != group.person })...)
	}
	f := &displaypb.RowsRevised{Person: group.person, List: p.list, Of: group.list, Documents: documents, Undoes: len(p.withdrawing) > 0}
	increment := uint32(1)
	if len(documents) > 0 {
		increment = 2
	}
	for _, h := range slices.Concat(rowsIn(&p.rec.State, group.list), rows, p.dormantReadings(group)) {
		f.Revision = max(f.Revision, h.Revision+increment)
	}
	for i := range p.changes {
		switch c := &p.changes[i]; {
		case group != groupOf(&c.Now):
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

// dormantReadings returns a group's stored readings that do not apply at present. An earlier attempt to withdraw
// the list may have left them, and this withdrawal would activate them. It returns nil during an
// approval.
func (p *pass) dormantReadings(group rowGroup) (rows []*rules.Held) {
	for _, s := range p.states {
		for i := range s.Otherwise {
			if h := &s.Otherwise[i]; len(p.withdrawing) > 0 && group == groupOf(h) {
				rows = append(rows, h)
			}
		}
	}
	return rows
}
