package office

import (
	"qianma/cluster/intake"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/approvals"
	"qianma/display/internal/store/kinds"
	"qianma/internal/domain/identity"
)

// Row is one fact that a request asks to commit, or the reason why it was refused.
type Row struct {
	intake.Row
	Location string // URL of the result, for the Location header
	AllKnown bool   // this carrier has every restriction that the row names
	Softens  bool   // the row would replace a stricter restriction
	More     []Row  // further rows from the same input; Submit reports one outcome for all

	// Confirm, if not nil, is called by SubmitOne after the row is committed or rejected. It may modify the
	// receipt. If it fails, its error becomes the response.
	Confirm func(*machine.Receipt) error

	// fact and kind are set only if the fact needs two people.
	fact    displaypb.Body
	kind    *kinds.Kind
	offices []string // the responsible offices, set by authorize

	Document *displaypb.Documented // the person's document, to be stored with the row; may be nil
}

// Awaits reports whether the row has to be proposed.
func (r Row) Awaits() bool { return r.kind != nil && r.kind.Awaits(r.fact) }

// Refused returns a row that reports p, and commits nothing.
func Refused(p *problem.Problem) Row { return Row{Row: intake.Row{Problem: p}} }

// errDuplicate marks a row from Held. Clients never see it, because Send reports such a row as a duplicate.
var errDuplicate = problem.New(problem.Conflict, "what the row says is held already", "nothing needs to be done")

// Held returns a row for an input whose content is already stored. The row is reported as a duplicate,
// and commits nothing.
func Held() Row { return Refused(errDuplicate) }

// IsDuplicate reports whether the row came from Held, and so only reports a duplicate.
func (r Row) IsDuplicate() bool { return r.Problem == errDuplicate }

// RowOf turns a fact into a row of its person's shard.
func (o *Office) RowOf(f displaypb.Body) Row {
	return o.RowIn(o.ShardOf(identity.Person(displaypb.PersonOf(f))), f)
}

// RowIn turns a fact into a row of a shard.
func (o *Office) RowIn(shard int, f displaypb.Body) Row {
	row := Row{Row: intake.Row{Shard: shard, Command: displaypb.Append(nil, f)}}
	if k, ok := o.Kinds.Lookup(uint8(f.Kind())); ok && k.Signers == machine.TwoPeople {
		row.fact, row.kind = f, k
	}
	return row
}

// Awaits reports whether a fact needs an approver and has none yet.
func (o *Office) Awaits(f displaypb.Body) bool {
	k, ok := o.Kinds.Lookup(uint8(f.Kind()))
	return ok && k.Awaits(f)
}

// IntakeRows converts rows for package intake.
func IntakeRows(rows []Row) []intake.Row {
	out := make([]intake.Row, len(rows))
	for i := range rows {
		out[i] = rows[i].Row
	}
	return out
}

func proposedRows(rows []Row) []approvals.Row {
	out := make([]approvals.Row, len(rows))
	for i := range rows {
		out[i] = approvals.Row{Row: rows[i].Row, Offices: rows[i].offices}
	}
	return out
}
