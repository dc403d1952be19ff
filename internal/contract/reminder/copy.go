package reminder

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json/v2"
	"slices"
	"sync/atomic"

	"qianma/internal/domain/identity"
)

// The memory that a Copy uses for each person and each group, apart from strings.
const (
	rowBytes   = 12
	groupBytes = 56
)

// Ask calls Method at an owner. An empty reply means that there are no reminders.
type Ask func(ctx context.Context, cursor []byte) ([]byte, error)

// Copy is an owner's reminders as they were last read. The zero value is empty. It is safe for concurrent use.
type Copy struct{ current atomic.Pointer[table] }

// table does not change once it is current.
type table struct {
	readAt    int64
	rows      []row // ordered by compareRows
	reminders []Reminder
	bytes     int
}

type row struct {
	person   tag
	reminder uint32 // its position in table.reminders
}

func compareRows(a, b row) int {
	return cmp.Or(bytes.Compare(a.person[:], b.person[:]), cmp.Compare(a.reminder, b.reminder))
}

// Of returns a person's unexpired reminders in the owner's order, and when the reading of the copy began.
// It never blocks, and allocates nothing for a person without reminders.
func (c *Copy) Of(p identity.Person, now int64) (found []Reminder, readAt int64) {
	t := c.current.Load()
	if t == nil {
		return nil, 0
	}
	person := tag(p[:])
	first, _ := slices.BinarySearchFunc(t.rows, row{person: person}, compareRows)
	for _, row := range t.rows[first:] {
		if row.person != person {
			break
		}
		if r := t.reminders[row.reminder]; now < r.End {
			found = append(found, r)
		}
	}
	return found, t.readAt
}

// Refresh returns a function that reads one page on each call, and may be called again after an error.
// It replaces the copy after the last page, or after the page that reaches maxBytes.
func (c *Copy) Refresh(ask Ask, now int64, maxBytes int) func(context.Context) (done bool, err error) {
	next := &table{readAt: now}
	var cursor []byte
	return func(ctx context.Context) (done bool, err error) {
		var page Page
		reply, err := ask(ctx, cursor)
		if err == nil && len(reply) > 0 {
			err = json.Unmarshal(reply, &page)
		}
		if err != nil {
			return false, err
		}
		next.add(page.Groups)
		if cursor = page.Next; len(cursor) > 0 && next.bytes < maxBytes {
			return false, nil
		}
		slices.SortFunc(next.rows, compareRows)
		next.rows = slices.Compact(next.rows)
		c.current.Store(next)
		return true, nil
	}
}

func (t *table) add(groups []Group) {
	for _, group := range groups {
		for people := group.People; len(people) >= len(tag{}); people = people[len(tag{}):] {
			t.rows = append(t.rows, row{tag(people), uint32(len(t.reminders))})
			t.bytes += rowBytes
		}
		t.reminders = append(t.reminders, group.Reminder)
		t.bytes += groupBytes + len(group.Reminder.Kind) + len(group.Reminder.Where)
	}
}
