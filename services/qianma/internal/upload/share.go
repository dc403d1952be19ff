package upload

import (
	"bytes"
	"context"
	"slices"
	"time"

	"qianma/internal/sheet"
	"qianma/services/client"
)

// In a partition, a row that one carrier has committed does not reach the other, where a positive would stay green.
// A sender that reaches both therefore delivers such rows to the other carrier itself. Swabs, results and doses are
// identified by their content, so the two copies merge into one fact.

// shareRetry is how long a sender waits before it tries the other carrier again after a failure.
const shareRetry = 10 * time.Second

// mayShare reports whether unreplicated rows are sent to the other carrier now. That begins once all rows are
// committed, so that an unreachable carrier delays no commit.
func (s *sender) mayShare() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.sharesRows && s.awaitReplication && time.Since(s.lastShareFailed) >= shareRetry
}

// share sends a batch's committed rows to the other carrier. first is the first carrier's answer. The rows
// that the other carrier accepts leave first.missingElsewhere. If it commits all the rows, share marks first as replicated.
func (s *sender) share(ctx context.Context, path string, b *batch, first *answer) {
	notices := noticesByRow(first.notices)
	copied, complete := &batch{number: b.number, key: b.key + "o"}, true
	for _, row := range b.rows {
		switch t := notices[row.Number]; {
		case t != nil && t.Status == statusRejected:
		case isWithdrawal(&row) || slices.Contains(b.unshared, row.Number):
			complete = false
		default:
			copied.rows = append(copied.rows, row)
		}
	}
	if len(copied.rows) == 0 {
		return
	}
	second := s.sendToOther(ctx, path, copied, first)
	if second == nil {
		s.mu.Lock()
		s.lastShareFailed = time.Now()
		s.mu.Unlock()
		return
	}
	accepted, secondNotices := map[int]bool{}, noticesByRow(second.notices)
	for _, row := range copied.rows {
		t := secondNotices[row.Number]
		accepted[row.Number] = t == nil || t.Status == statusAccepted
	}
	first.missingElsewhere = slices.DeleteFunc(first.missingElsewhere, func(number int) bool { return accepted[number] })
	if complete && second.Rejected == 0 {
		first.level = levelReplicated
	}
}

// storedRows returns the numbers of a batch's rows that an answer does not reject.
func storedRows(b *batch, a *answer) (numbers []int) {
	notices := noticesByRow(a.notices)
	for _, row := range b.rows {
		if t := notices[row.Number]; t == nil || t.Status != statusRejected {
			numbers = append(numbers, row.Number)
		}
	}
	return numbers
}

// sendToOther returns the answer of the carrier that did not give the first answer, or nil.
func (s *sender) sendToOther(ctx context.Context, path string, b *batch, first *answer) *answer {
	r := client.Request{Path: path + "?" + s.query(true), Body: b.body(), Key: idempotencyKey(b.key, int(sumOf(b.rows)), 0, "")}
	for carrier := range s.api.Endpoints {
		if carrier != first.carrier {
			r.Prefer = carrier
		}
	}
	res, err := s.api.Try(ctx, r)
	if err != nil {
		return nil
	}
	second, err := s.parseAnswer(res, b)
	if err != nil {
		return nil
	}
	sameLog := slices.ContainsFunc(second.origins, func(origin string) bool { return slices.Contains(first.origins, origin) })
	if second.carrier == first.carrier || sameLog {
		return nil
	}
	return second
}

// isWithdrawal reports whether a row withdraws a result. A withdrawal is never shared, only replicated: each carrier
// would fill in its missing times, and the later copy could withdraw a result that followed the withdrawal.
func isWithdrawal(row *sheet.Row) bool {
	return bytes.Contains(row.JSON, []byte(`"status":"withdrawn"`))
}
