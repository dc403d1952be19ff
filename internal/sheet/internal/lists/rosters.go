package lists

import (
	"qianma/internal/sheet/internal/hints"
	"qianma/internal/sheet/internal/mapping"
	"qianma/internal/sheet/internal/record"
	"qianma/internal/sheet/internal/reject"
)

// doubtRoster rejects a row with a cell that may exempt its person.
func doubtRoster(m *mapping.Meaning, row *record.Row) {
	if row.Reject != nil {
		return
	}
	if cell := hints.Dispute(m, row.Others, hints.Included()); cell != nil {
		row.RejectWith(hints.InDoubt.Reject(cell.String(), reject.HowToIgnore(cell.Name)))
	}
}

type rosterRules struct {
	record.CommonRules
	meaning *mapping.Meaning
}

// NewRosterRules returns the rules of a table whose people all get one decision.
func NewRosterRules(m *mapping.Meaning) record.Rules { return rosterRules{meaning: m} }

func (r rosterRules) Review(row *record.Row) { doubtRoster(r.meaning, row) }
