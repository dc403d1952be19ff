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

// heldPositive returns the row that tells the province of a result which is kept back, or nil if nobody needs to be called.
func heldPositive(result []byte) []byte {
	var fields struct{ Outcome, Status string }
	_ = json.Unmarshal(result, &fields) // the reader wrote it
	if needsOffice := fields.Outcome == "positive" || fields.Outcome == "inconclusive"; !needsOffice || fields.Status == "withdrawn" {
		return nil
	}
	return slices.Concat(result[:len(result)-1], []byte(`,"held":true}`))
}

// holdBack rejects a result that the reader has passed.
func holdBack(result *sheet.Row, why *sheet.Reject) {
	result.Held = heldPositive(result.JSON)
	result.RejectWith(why)
}

// aboutPositive returns the words that end the message of a rejected positive. answered may be nil.
func aboutPositive(answered *Notice) string {
	if answered != nil && answered.HasTask {
		return locale.Text("; a POSITIVE or inconclusive result is waiting and colours nobody, so an office has a task until the row is sent again")
	}
	return locale.Text("; this POSITIVE or inconclusive result colours nobody, and no office has a task for it, so fix the row now")
}

// reportHeld sends the Held of rows. The province rejects each of them by design. reportHeld returns the notices of
// those for which it has opened a task.
func (s *sender) reportHeld(ctx context.Context, b *batch, rows []sheet.Row) ([]Notice, *sendError) {
	if s.checks {
		return nil, nil
	}
	held := b.part("h", nil)
	for _, row := range rows {
		if row.Held != nil {
			held.rows = append(held.rows, sheet.Row{Number: row.Number, Path: row.Path, JSON: row.Held})
		}
	}
	a, sendErr := s.deliverRows(ctx, held)
	if sendErr != nil {
		return nil, sendErr
	}
	return slices.DeleteFunc(a.notices, func(t Notice) bool { return !t.HasTask }), nil
}
