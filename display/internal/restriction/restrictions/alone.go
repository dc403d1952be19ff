package restrictions

import (
	"encoding/binary"
	"slices"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/store/event"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/rowset"
	"qianma/display/internal/store/stored"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// Kinds declares ReadAlone, which stores the form that a restriction takes if its person's documents are unlinked.
var Kinds = []*kinds.Kind{
	kinds.Declare(kinds.Of[*displaypb.ReadAlone]{
		Since: 6, About: kinds.Person, Signers: machine.OnePerson, Retention: retention.Measures,
		Lifetime: func(f *displaypb.ReadAlone) kinds.Lifetime {
			return kinds.From(0).Covering(f.Restriction).AsDependent()
		},
		Mentions: func(f *displaypb.ReadAlone) kinds.Mentions {
			return kinds.Mentions{Documents: kinds.Documents(f.Documents), Facts: []*[]byte{&f.Restriction}}
		},
		Judge: validateAlone,
		Fold: func(c kinds.Change, f *displaypb.ReadAlone) {
			if r, ok := stored.DecodeRestricted(f.Restriction); ok {
				stored.Add(c.Tx, f.Person, stored.TagAlone, f.Event[:], append(binary.BigEndian.AppendUint64(nil, uint64(r.At)), c.Fact...))
			}
		},
	}),
}

func validateAlone(c *kinds.Command, f *displaypb.ReadAlone) (machine.Status, string) {
	r, ok := stored.DecodeRestricted(f.Restriction)
	switch rec := stored.RecordOf(c, f.Person); {
	case !ok || r.Person != f.Person:
		return machine.Rejected, rules.CodeMalformed
	case f.InPlaceOf == displaypb.ID{} && !event.ByRule(r):
		return machine.Rejected, rules.CodeMalformed
	case rec.Has(stored.TagAlone, f.Event[:]):
		return machine.Duplicate, ""
	case rec.Count(stored.TagAlone) >= rules.MaxRestrictions:
		return machine.Rejected, rules.CodeTooMany
	}
	return machine.Accepted, ""
}

// commitFallback commits a fallback for an officer's restriction f that inherited values from a linked
// document. fallback is f without those values, and replaces f if the documents are unlinked. Nothing is
// committed if fallback is nil or equals f. The fallback has no effect unless f is approved.
func commitFallback(req *office.Request, f, fallback *displaypb.Restricted) error {
	if fallback == nil || fallback.Same(f) {
		return nil
	}
	var documents []displaypb.ID
	for _, s := range req.Tx.Person(identity.Person(f.Person))[1:] {
		if i := slices.IndexFunc(s.Held, func(h rules.Held) bool { return event.SameReference(f, &h.Fact) }); i >= 0 {
			documents = append(documents, displaypb.ID(s.Held[i].Fact.Person))
		}
	}
	id := rowset.Unsigned(*f)
	return commitAlone(req, req.Office.RowOf(&displaypb.ReadAlone{Person: f.Person, Documents: documents, Restriction: displaypb.Append(nil, fallback), Event: id, InPlaceOf: id}))
}

func commitAlone(req *office.Request, rows ...office.Row) error {
	_, outcomes, err := req.Office.Intake.Many(req.Context, web.Options{Ack: machine.Committed}, office.IntakeRows(rows))
	if i := slices.IndexFunc(outcomes, func(o web.Outcome) bool { return o.Status == machine.Rejected }); err == nil && i >= 0 {
		return req.Office.Explain(outcomes[i].Code)
	}
	return err
}
