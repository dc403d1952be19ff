package approvals

import (
	"context"
	"log/slog"
	"strings"

	"qianma/cluster/access"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/preview"
	"qianma/internal/domain/identity"
)

// AuditLog writes proposals and decisions to the audit log. It is safe for concurrent use.
type AuditLog struct {
	Preview *preview.Previewer
	Lists   preview.Lists
	Logger  *slog.Logger
}

// outcomeUnknown is appended to the audit entry of an action that may or may not have been committed.
const outcomeUnknown = " (outcome unknown)"

// Record writes an audit entry for each person whom the facts concern. The entry begins with action, such
// as "proposed q_…". If list is not zero, Record also writes an entry for each person on that list and on
// its duplicates. It returns once the entries are on disk.
func (l *AuditLog) Record(ctx context.Context, v *access.Visit, action string, facts []displaypb.Body, list displaypb.ID) {
	if v.Caller == nil || len(facts) == 0 && list == (displaypb.ID{}) {
		return
	}
	defer v.Flush()
	type entry struct {
		what   string
		person identity.Person
	}
	written, entryText := map[entry]bool{}, action+": list"
	recordOnce := func(p identity.Person) {
		if !written[entry{entryText, p}] {
			written[entry{entryText, p}] = true
			v.Did(entryText, p)
		}
	}
	for _, f := range facts {
		row := l.Preview.Brief(f)
		entryText = strings.TrimSpace(action + ": " + row.Kind + " " + row.Level + row.RuleSet)
		if len(row.People()) == 0 && list == (displaypb.ID{}) {
			v.Did(entryText)
		}
		for _, p := range l.Preview.Reached(context.WithoutCancel(ctx), &row) {
			recordOnce(p)
		}
	}
	if list == (displaypb.ID{}) {
		return
	}
	entryText += " " + list.String()
	v.Did(entryText)
	for _, list := range preview.ListsOf(list, facts) {
		// The action has happened, so record it even if the request was cancelled.
		err := l.Lists.EachPerson(context.WithoutCancel(ctx), list, "", func(p displaypb.Person, _ string) bool {
			recordOnce(identity.Person(p))
			return true
		})
		if err != nil {
			l.Logger.Error("a decision about a list is not in the audit log for each of its people", "list", list.String(), "error", err)
		}
	}
}
