package reminder

import (
	"context"
	"encoding/json/v2"
	"errors"
	"testing"

	"qianma/internal/domain/identity"
)

// The owner has ten pages of one person each, in falling order, and fails every other call.
func TestACopyChangesOnlyWhenItIsReadWholeOrFull(t *testing.T) {
	const people, end = 10, 100
	calls := 0
	ask := func(_ context.Context, cursor []byte) ([]byte, error) {
		if calls++; calls%2 == 0 {
			return nil, errors.New("unreachable")
		}
		var page Page
		page.Add(identity.Person{byte(people - len(cursor))}, Reminder{End: end})
		if len(cursor)+1 < people {
			page.Next = append(cursor, 0)
		}
		return json.Marshal(page)
	}
	var c Copy
	count := func(now int64) (n int) {
		for i := range 2 * people {
			found, _ := c.Of(identity.Person{byte(i)}, now)
			n += len(found)
		}
		return n
	}
	for _, room := range []int{100, 3} {
		before, step := count(0), c.Refresh(ask, 0, room*(rowBytes+groupBytes))
		for done := false; !done; done, _ = step(t.Context()) {
			if count(0) != before {
				t.Fatal("a partial copy is in use")
			}
		}
		if count(end-1) != min(room, people) || count(end) != 0 {
			t.Errorf("room for %d: %d reminders before their end, and %d at it", room, count(end-1), count(end))
		}
	}
}
