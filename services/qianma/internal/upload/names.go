package upload

import (
	"context"
	"encoding/json"
	"slices"

	"qianma/cluster/problem"
)

// resendWithoutNames sends again, without name and telephone, the swabs that a process of release 0.4 has
// rejected for those fields. It merges the second answer into the first.
func (s *sender) resendWithoutNames(ctx context.Context, b *batch, first *answer) (*answer, *sendError) {
	isUnknownField := func(t Notice) bool { return t.Code == string(problem.UnknownField) }
	if !slices.ContainsFunc(first.notices, isUnknownField) {
		return first, nil
	}
	again, byRow := &batch{number: b.number, key: b.key + "p"}, noticesByRow(first.notices)
	for _, row := range b.rows {
		if t := byRow[row.Number]; t != nil && isUnknownField(*t) {
			row.JSON = withoutNames(row.JSON)
			again.rows = append(again.rows, row)
		}
	}
	second, sendErr := s.send(ctx, again)
	if sendErr != nil {
		return nil, sendErr
	}
	if first.taken() == 0 {
		first.level = levelReplicated // it has no rows to wait for
	}
	first.notices = slices.DeleteFunc(first.notices, isUnknownField)
	first.Rejected -= len(again.rows)
	first.join(second)
	return first, nil
}

func withoutNames(registration []byte) []byte {
	var fields map[string]json.RawMessage
	_ = json.Unmarshal(registration, &fields) // the reader wrote it
	delete(fields, "name")
	delete(fields, "phone")
	plain, _ := json.Marshal(fields)
	return plain
}
