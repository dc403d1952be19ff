package upload

import (
	"context"
	"encoding/json"
	"slices"

	"qianma/internal/sheet"
	"qianma/services/qianma/internal/cli/locale"
)

// A positive that is rejected on this computer is still sent, marked as held. The province lets it count for nobody,
// and opens a task for the county.

// heldPositive returns a rejected result's JSON with "held" set. It returns nil if the result needs no call from an
// office: if it is neither positive nor inconclusive, or is a withdrawal.
func heldPositive(result []byte) []byte {
	var fields struct{ Outcome, Status string }
	_ = json.Unmarshal(result, &fields) // the file reader produced this JSON, so it is valid
	if needsOffice := fields.Outcome == "positive" || fields.Outcome == "inconclusive"; !needsOffice || fields.Status == "withdrawn" {
		return nil
	}
	return slices.Concat(result[:len(result)-1], []byte(`,"held":true}`))
}

// holdBack rejects a result that the file reader had accepted.
func holdBack(result *sheet.Row, why *sheet.Reject) {
	result.Held = heldPositive(result.JSON)
	result.RejectWith(why)
}

// aboutPositive returns the suffix for the message of a rejected positive. answered is the server's notice, or nil.
func aboutPositive(answered *Notice) string {
	if answered != nil && answered.HasTask {
		return locale.Text("; a POSITIVE or inconclusive result is waiting and colours nobody, so an office has a task until the row is sent again")
	}
	return locale.Text("; this POSITIVE or inconclusive result colours nobody, and no office has a task for it, so fix the row now")
}

// reportHeld sends each row's Held, if it has one. The province rejects these rows by design. reportHeld returns the
// notices of the rows for which the province opened a task.
func (s *sender) reportHeld(ctx context.Context, b *batch, rows []sheet.Row) ([]Notice, *sendError) {
	if s.checkOnly {
		return nil, nil
	}
	held := b.part("h", nil)
	for _, row := range rows {
		if row.Held != nil {
			held.rows = append(held.rows, sheet.Row{Number: row.Number, Path: row.Path, JSON: row.Held})
		}
	}
	a, sendErr := s.deliverAsIs(ctx, held)
	if sendErr != nil {
		return nil, sendErr
	}
	return slices.DeleteFunc(a.notices, func(t Notice) bool { return !t.HasTask }), nil
}
