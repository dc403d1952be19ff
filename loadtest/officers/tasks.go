package main

import (
	"fmt"
	"time"
)

// page is GET /v1/tasks.
type page struct {
	Tasks []struct{ Task, State string }
	Open  int
}

// worklist creates follow-up tasks for many people, and measures listing a division's open tasks.
func (b *bench) worklist() error {
	from := time.Now().Add(-72 * time.Hour).UTC().Format(time.RFC3339)
	for at := 0; at < b.tasks; at += 100_000 {
		n := min(100_000, b.tasks-at)
		if err := b.restrict(fmt.Sprintf("T%d", at), b.untested(n), n, 0, object{"from": from, "ends_with": object{"negatives": 2, "hours_apart": 24}}); err != nil {
			return err
		}
	}
	d := b.doors[0]
	var all page
	began := time.Now()
	for all.Open < b.tasks { // a display scans in parts, with pauses
		if time.Since(began) > time.Hour {
			return fmt.Errorf("%d of %d tasks show after an hour", all.Open, b.tasks)
		}
		<-time.After(2 * time.Second)
		if err := d.ask("/v1/tasks?division=529801", nil, &all); err != nil {
			return err
		}
	}
	found := time.Since(began)
	claimed := []object{}
	for _, t := range all.Tasks[:3] {
		claimed = append(claimed, object{"task": t.Task, "act": "claimed", "operator": "n20"})
	}
	if err := d.send("/v1/tasks/batch", claimed); err != nil {
		return err
	}
	took := map[string]time.Duration{}
	for _, state := range []string{"", "claimed"} {
		const times = 5
		began := time.Now()
		for range times {
			var got page
			if err := d.ask("/v1/tasks?division=529801&state="+state, nil, &got); err != nil {
				return err
			}
			if state != "" && len(got.Tasks) != len(claimed) {
				return fmt.Errorf("%d tasks are %s, want %d", len(got.Tasks), state, len(claimed))
			}
		}
		took[state] = time.Since(began) / times
	}
	b.say("tasks", max(took[""], took["claimed"]) <= time.Second, "%d tasks, found in %s: the first %d take %d ms, the %d claimed %d ms", b.tasks, seconds(found), len(all.Tasks), took[""].Milliseconds(), len(claimed), took["claimed"].Milliseconds())
	return nil
}
