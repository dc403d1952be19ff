package search

import (
	"context"

	"qianma/internal/contract/placespb"
	"qianma/internal/places/store"
)

// Contacts answers placespb.MethodContacts.
func (h *Handler) Contacts(ctx context.Context, req placespb.ContactsRequest) (placespb.Contacts, error) {
	all, err := h.all(ctx)
	if err != nil {
		return placespb.Contacts{}, err
	}
	for _, s := range all {
		if s.ran == nil || s.ran.At <= max(req.Since, req.Known[s.Search]) {
			continue
		}
		out := placespb.Contacts{Search: s.Search, Office: s.Office, RanAt: s.ran.At}
		err := h.Read(ctx, func(held store.Held) error {
			standing, _ := s.meetings(held)
			for _, f := range standing {
				out.People = append(out.People, f.Person)
			}
			return nil
		})
		return out, err
	}
	return placespb.Contacts{}, nil
}
