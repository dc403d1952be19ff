package check

import "qianma/chaos/model"

// Bookings runs the Seats check on the people who never asked to cancel.
func Bookings(h *model.History) Finding {
	f := Finding{Name: Seats}
	cancelled, confirmed, holder := map[int]bool{}, map[int]bool{}, map[model.Seat]int{}
	for _, op := range h.Ops {
		cancelled[op.Person] = cancelled[op.Person] || op.Kind == model.Cancel
	}
	for i, op := range h.Ops {
		if op.Kind != model.Book && op.Kind != model.Booked || op.Outcome != model.OK || cancelled[op.Person] {
			continue
		}
		switch b := op.Booking; {
		case b != nil && b.State == "confirmed":
			if other, taken := holder[b.Seat]; taken && other != op.Person {
				f.addViolation("operation %d: seat %d of %s is confirmed to a second person", i, b.Number, b.Start)
			}
			f.Looked++
			holder[b.Seat], confirmed[op.Person] = op.Person, true
		case op.Final && confirmed[op.Person]:
			f.addViolation("operation %d: %s has lost a confirmed booking", i, op.Carrier)
		case op.Final && b != nil && b.State == "provisional":
			f.addViolation("operation %d: a booking stays provisional at %s", i, op.Carrier)
		}
	}
	return f
}
