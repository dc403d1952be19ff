package export

import (
	"context"
	"encoding/json"
	"time"

	"qianma/internal/domain/identity"
)

const partBookings = "bookings"

// AskBookings returns a person's bookings as JSON, from nucleic. The result is empty if the province has no bookings.
type AskBookings func(context.Context, identity.Person) ([]byte, error)

// Booking is an appointment for a swab.
type Booking struct {
	Booking string    `json:"booking"`
	At      time.Time `json:"at"`
	Start   time.Time `json:"start"`
	State   string    `json:"state"`
	Site    string    `json:"site,omitempty"`
}

func (d *document) addBookings(ctx context.Context) {
	if d.h.bookings == nil {
		return
	}
	var all []Booking
	raw, err := d.h.bookings(ctx, identity.Person(d.id))
	d.markMissingIf(partBookings, err != nil || len(raw) > 0 && json.Unmarshal(raw, &all) != nil)
	for _, b := range all {
		if d.joined || !d.maySeeHistoryAt(b.At.UnixMilli()) {
			b.Site = ""
		}
		add(d, &d.Bookings, b.At.UnixMilli(), b)
	}
}
