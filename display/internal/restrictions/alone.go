package restrictions

import (
	"encoding/binary"
	"slices"

	"qianma/cluster/identity"
	"qianma/cluster/machine"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/decisions"
	"qianma/display/internal/kinds"
	"qianma/display/internal/office"
	"qianma/display/internal/references"
	"qianma/display/internal/rowset"
	"qianma/display/internal/stored"
	"qianma/display/rules"
)

// Kinds are the kinds of fact of this package. Those that release 0.2 knows are in package rules.
var Kinds = []*kinds.Kind{
	kinds.Declare(kinds.Of[*displaypb.ReadAlone]{
		Since: 6, About: kinds.Person, Signers: machine.OnePerson, Retention: machine.Forever,
		Judge: judgeAlone,
		Fold: func(c kinds.Change, f *displaypb.ReadAlone) {
			if r, ok := stored.DecodeRestricted(f.Restriction); ok {
				stored.Add(c.Tx, f.Person, stored.TagAlone, f.Event[:], append(binary.BigEndian.AppendUint64(nil, uint64(r.At)), c.Fact...))
			}
		},
	}),
}

func judgeAlone(c *kinds.Command, f *displaypb.ReadAlone) (machine.Status, string) {
	r, ok := stored.DecodeRestricted(f.Restriction)
	switch rec := stored.RecordOf(c, f.Person); {
	case !ok || r.Person != f.Person || f.InPlaceOf == displaypb.ID{} && !decisions.ByRule(r):
		return machine.Rejected, rules.CodeMalformed
	case rec.Has(stored.TagAlone, f.Event[:]):
		return machine.Duplicate, ""
	case rec.Count(stored.TagAlone) >= rules.MaxRestrictions:
		return machine.Rejected, rules.CodeTooMany
	}
	return machine.Accepted, ""
}

// keepAlone commits what a rule's row would have come to under its own document, where it is taken for a repeat of an
// event that joined ones have. So it counts after a parting. added is what it adds to that event; nil: nothing.
func keepAlone(req *office.Request, in *Input, said, added *displaypb.Restricted, e event) error {
	var documents []displaypb.ID
	for _, h := range e.rows {
		if id := displaypb.ID(h.Fact.Person); h.Fact.Person != said.Person && !slices.Contains(documents, id) {
			documents = append(documents, id)
		}
	}
	if !req.Visit.Enforced() || len(documents) == 0 || !MarksKnown(req.Snapshot, said.Person) || Softens(req.Snapshot, said) {
		return nil
	}
	var rows []office.Row
	keep := func(f displaypb.Restricted, inPlaceOf displaypb.ID) {
		alone := &displaypb.ReadAlone{Person: f.Person, Restriction: displaypb.Append(nil, &f), Documents: documents, InPlaceOf: inPlaceOf}
		f.From, f.At, f.Until, f.Follows = e.rows[0].Fact.From, 0, 0, 0 // alike at both carriers
		alone.Event = displaypb.IDOf(displaypb.Append(inPlaceOf[:], &f))
		rows = append(rows, req.Office.RowOf(alone))
	}
	own := eventOf(req, in, said, req.StateAlone(identity.Person(said.Person)))
	own.keepBeginning(said)
	corrections, anyway := own.corrections(req.Snapshot, said), e.corrections(req.Snapshot, said)
	for _, c := range corrections {
		if !slices.ContainsFunc(anyway, func(o *displaypb.Restricted) bool { return *o == *c }) {
			keep(*c, displaypb.ID{})
		}
	}
	switch {
	case added != nil && *added != *said:
		keep(*said, rowset.Unsigned(*added))
	case added == nil && len(corrections) == 0 && own.covering(said) == nil && !Softens(req.Snapshot, said):
		keep(*said, displaypb.ID{})
	case len(rows) == 0:
		return nil
	}
	if err := commitAlone(req, rows...); err != nil || added != nil {
		return err
	}
	req.Office.Approvals.Acts.Record(req.Context, req.Visit, "decided", []displaypb.Body{said}, displaypb.ID{})
	return nil
}

// dormantWith are a document's dormant repeats of the events that a release for it ends. It names them too, or a parting would undo it.
func dormantWith(snap *office.Snapshot, p identity.Person, named []rules.Held) (ids []displaypb.ID) {
	for _, h := range references.Dormant(snap.StateOf(p)) {
		f := &h.Fact
		if slices.ContainsFunc(references.Rows(snap.StatesOf(p)), func(row rules.Held) bool {
			was := &row.Fact
			repeats := decisions.SameMatter(f, was) && (f.From == was.From || f.From == f.At && was.From < f.From && f.From < was.Until)
			return repeats && slices.ContainsFunc(named, func(n rules.Held) bool {
				return n.ID == row.ID || n.Overrules(&row) && decisions.SameEvent(&n.Fact, n.List != displaypb.ID{}, was)
			})
		}) {
			ids = append(ids, h.ID)
		}
	}
	return ids
}

// keepPlaceAlone commits how an officer's row reads after a parting, if that differs. It has no effect unless the row is approved.
func keepPlaceAlone(req *office.Request, f, alone *displaypb.Restricted) error {
	if alone == nil || *alone == *f {
		return nil
	}
	var documents []displaypb.ID
	for _, s := range req.StatesOf(identity.Person(f.Person))[1:] {
		if i := slices.IndexFunc(s.Held, func(h rules.Held) bool { return decisions.SameReference(f, &h.Fact) }); i >= 0 {
			documents = append(documents, displaypb.ID(s.Held[i].Fact.Person))
		}
	}
	id := rowset.Unsigned(*f)
	return commitAlone(req, req.Office.RowOf(&displaypb.ReadAlone{Person: f.Person, Documents: documents, Restriction: displaypb.Append(nil, alone), Event: id, InPlaceOf: id}))
}

func commitAlone(req *office.Request, rows ...office.Row) error {
	_, outcomes, err := req.Office.Intake.Many(req.Context, web.Options{Ack: machine.Committed}, office.IntakeRows(rows))
	if i := slices.IndexFunc(outcomes, func(o web.Outcome) bool { return o.Status == machine.Rejected }); err == nil && i >= 0 {
		return req.Office.Explain(outcomes[i].Code)
	}
	return err
}
