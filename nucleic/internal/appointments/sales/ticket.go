package sales

import (
	"context"
	"encoding/json/v2"
	"time"

	"qianma/cluster/machine"
	"qianma/internal/contract/reminder"
	"qianma/internal/domain/identity"
	"qianma/internal/domain/moment"
	"qianma/nucleic/internal/appointments/booking"
)

// Seat is a booking as its booth sees it.
type Seat struct {
	Person string        `json:"person"`
	Start  time.Time     `json:"start"`
	End    time.Time     `json:"end"`
	Number uint32        `json:"seat"`
	State  booking.State `json:"state"`
}

// Ticket is a booking as its person sees it.
type Ticket struct {
	Booking string `json:"booking"`
	Seat
	Site       string `json:"site"`
	Name       string `json:"name"`
	Address    string `json:"address"`
	Twice      bool   `json:"twice,omitzero"`       // the person booked that day at both carriers
	SiteClosed bool   `json:"site_closed,omitzero"` // its hours have changed since
	OneCarrier bool   `json:"one_carrier,omitzero"` // only one carrier has the cancellation, which would be lost with its disks

	claim claim
}

// Local converts Unix milliseconds to a time in China's zone.
func Local(at int64) time.Time { return time.UnixMilli(at).In(moment.Zone) }

// SeatOf returns the booth's view of a booking.
func SeatOf(r machine.Reader, b *booking.Record) Seat {
	return Seat{identity.Person(b.Person).String(), Local(b.Start), Local(b.Start).Add(booking.SlotLength), b.Seat, b.State(r)}
}

// TicketOf returns the person's view of booking b. bookings are all of that person's bookings.
func TicketOf(r machine.Reader, b *booking.Record, bookings []*booking.Record) Ticket {
	t := Ticket{Booking: b.ID.String(), Seat: SeatOf(r, b), Site: b.Site, Twice: b.Live() && booking.Rival(bookings, &b.Booked) != nil, claim: claim{b.Ref(), b.Seat}}
	if s := booking.Site(r, b.Site); s != nil {
		t.Name, t.Address, t.SiteClosed = s.Name, s.Address, !booking.Serves(s, b.Start)
	}
	return t
}

// Reminders answers reminder.Method from this process's replica.
func (s *Seller) Reminders(ctx context.Context, cursor []byte) ([]byte, error) {
	var page reminder.Page
	err := s.read(ctx, false, func(r machine.Reader) { page = booking.Reminders(r, s.Clock.Now().UnixMilli(), cursor) })
	if err != nil {
		return nil, err
	}
	return json.Marshal(page)
}
