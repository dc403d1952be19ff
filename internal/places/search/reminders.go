package search

import (
	"context"
	"slices"

	"qianma/internal/contract/reminder"
	"qianma/internal/places/daykeys"
	"qianma/internal/places/factpb"
	"qianma/internal/places/store"
)

// Reminders returns a page of the searches' notices to people, newest search first. The cursor is the id of the page's first
// search.
func (h *Handler) Reminders(ctx context.Context, cursor string) (page reminder.Page, err error) {
	all, err := h.all(ctx)
	if err != nil || len(all) == 0 {
		return page, err
	}
	// If the cursor's search is gone, the listing starts again.
	first := max(0, slices.IndexFunc(all, func(s *state) bool { return s.Search == cursor }))
	err = h.Read(ctx, func(held store.Held) error {
		for _, s := range all[first:] {
			if page.IsFull() {
				page.Next = []byte(s.Search)
				break
			}
			s.addReminders(held, &page)
		}
		return nil
	})
	return page, err
}

func (s *state) addReminders(held store.Held, page *reminder.Page) {
	if s.ran == nil {
		return
	}
	for keyDay, body := range held.Group("found " + s.Search) {
		f, ok := body.(*factpb.Found)
		if !ok || f.At <= held.Erased(f.Person) {
			continue
		}
		day := daykeys.DayOf(f.At)
		r := reminder.Reminder{Kind: kindOf(f), Where: f.Office, Start: day.Start(), End: (keyDay + daykeys.Life).Start()}
		if r.Kind != reminder.Case { // a swab counts after the search, or on a later day than the meeting
			r.ActAfter = min(s.firstRan, (day + 1).Start())
		}
		page.Add(f.Person, r)
	}
}
