package restrictions

import (
	"encoding/binary"
	"slices"

	"qianma/cluster/identity"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/decisions"
	"qianma/display/internal/kinds"
	"qianma/display/internal/office"
	"qianma/display/internal/rest"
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

// joinedDocuments are those that have rows of the event, but for a row's own.
func (e event) joinedDocuments(f *displaypb.Restricted) (documents []displaypb.ID) {
	for _, h := range e.rows {
		if id := displaypb.ID(h.Fact.Person); h.Fact.Person != f.Person && !slices.Contains(documents, id) {
			documents = append(documents, id)
		}
	}
	return documents
}

// repeatJoined answers a rule's row that repeats an event of joined documents. The join may be wrong, so the row
// is also judged under its own document alone. added is what it adds to the event; nil: nothing.
func (e event) repeatJoined(req *office.Request, in *Input, said, added *displaypb.Restricted, row office.Row) office.Row {
	alone := req.StateAlone(identity.Person(said.Person))
	own := eventOf(req, in, said, alone)
	if own.released {
		return office.Refused(errReleased)
	}
	if decided := decidedRows(req.At, said, in.From.IsZero(), alone); len(own.rows) == 0 && len(decided) > 0 && added != nil {
		return answerDecided(req, in, said, decided)
	}
	if Softens(req.Snapshot, said) {
		return row
	}
	var rows []office.Row
	keep := func(f displaypb.Restricted, inPlaceOf displaypb.ID) {
		fact := &displaypb.ReadAlone{Person: f.Person, Restriction: displaypb.Append(nil, &f), Documents: e.joinedDocuments(&f), InPlaceOf: inPlaceOf}
		f.From, f.At, f.Until, f.Follows = e.rows[0].Fact.From, 0, 0, 0 // alike at both carriers
		fact.Event = displaypb.IDOf(displaypb.Append(inPlaceOf[:], &f))
		rows = append(rows, req.Office.RowOf(fact))
	}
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
	case added != nil, len(corrections) > 0, own.covering(said) != nil, Softens(req.Snapshot, said):
	case len(anyway) > 0:
		row.Doubt = rest.CodeEventJoined
	default: // kept out of sight until a parting, it would escape every decision
		return office.Refused(rest.Explain(rest.CodeEventJoined))
	}
	if len(rows) > 0 {
		if err := commitAlone(req, rows...); err != nil {
			return office.Refused(problem.From(err))
		}
	}
	return row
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
