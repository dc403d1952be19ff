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

// keepAlone commits a rule's row as it was said, where it is taken for a repeat of an event that only joined documents
// have. So it counts after a parting. f is what the row came to.
func keepAlone(req *office.Request, in *Input, said, f *displaypb.Restricted, row *office.Row, repeated []rules.Held) error {
	if !req.Visit.Enforced() || row.Problem != nil && !row.IsHeld() || !row.IsHeld() && *said == *f {
		return nil
	}
	alone, first := &displaypb.ReadAlone{Person: said.Person, Restriction: displaypb.Append(nil, said)}, *said
	for _, h := range repeated {
		if h.Fact.Person == said.Person {
			return nil
		}
		if first.From = min(first.From, h.Fact.From); !slices.Contains(alone.Documents, displaypb.ID(h.Fact.Person)) {
			alone.Documents = append(alone.Documents, displaypb.ID(h.Fact.Person))
		}
	}
	own := office.Row{Softens: Softens(req.Snapshot, said)}
	if len(alone.Documents) == 0 || !req.Office.KnowsMarks(identity.Person(said.Person)) || checkRuleService(req.Snapshot, in, &own) != nil {
		return nil
	}
	if first.At, first.Until, first.Follows = 0, 0, 0; !row.IsHeld() {
		alone.InPlaceOf = rowset.Unsigned(*f)
	}
	alone.Event = displaypb.IDOf(displaypb.Append(slices.Clone(alone.InPlaceOf[:]), &first))
	_, outcomes, err := req.Office.Intake.Many(req.Context, web.Options{Ack: machine.Committed}, office.IntakeRows([]office.Row{req.Office.RowOf(alone)}))
	if err == nil && outcomes[0].Status == machine.Rejected {
		return req.Office.Explain(outcomes[0].Code)
	}
	return err
}
