package booking

import (
	"bytes"
	"slices"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/retention"
	pb "qianma/nucleic/internal/appointments/bookingpb"
)

var duplicate = machine.Decision{Status: machine.Duplicate}

func accepted(f pb.Body) machine.Decision {
	return machine.Decision{Status: machine.Accepted, Fact: Wrap(f)}
}

func rejected(p *problem.Problem) machine.Decision {
	return machine.Decision{Status: machine.Rejected, Code: string(p.Code)}
}

// Decide validates a command, and stamps its fact with now, in Unix milliseconds.
func Decide(r machine.Reader, now int64, command []byte) machine.Decision {
	switch f := pb.Decode(command).(type) {
	case *pb.Site:
		return decideSite(r, now, f)
	case *pb.Queue:
		return decideQueue(r, now, f)
	case *pb.Opened:
		f.At = now
		if IsOpened(r, f.Life) {
			return duplicate
		}
		return accepted(f)
	case *pb.Sale:
		return decideSale(r, now, f)
	case *pb.Confirmed:
		return decideConfirmed(r, f)
	case *pb.Cancelled:
		return decideCancelled(r, now, f)
	}
	return rejected(errMalformed)
}

// decideSite validates the publication of a site. A command with its own time keeps that time, unless the
// stored site is as new or newer. It is accepted even if nothing changes, so that it overrides older changes
// that have not yet arrived from the other carrier.
func decideSite(r machine.Reader, now int64, f *pb.Site) machine.Decision {
	if f.Seats > MaxSeats {
		return rejected(ErrSeats)
	}
	current := Site(r, f.Site)
	if f.At == 0 {
		if current != nil && SameSite(current, f) {
			return duplicate
		}
		f.At = now
	}
	if current != nil {
		f.At = max(f.At, current.At+1) // the other carrier's clock may be ahead
	}
	return accepted(f)
}

// SameSite reports whether two versions of a site have the same public fields.
func SameSite(a, b *pb.Site) bool {
	normalized := *a
	normalized.Operator, normalized.At, normalized.Life = b.Operator, b.At, b.Life
	return bytes.Equal(normalized.Append(nil), b.Append(nil))
}

func decideQueue(r machine.Reader, now int64, f *pb.Queue) machine.Decision {
	f.At = now
	switch {
	case f.Minutes > MaxWait:
		return rejected(ErrWait)
	case Site(r, f.Site) == nil:
		return rejected(ErrUnlisted)
	}
	if current := Queue(r, f.Site, now); current != nil {
		f.At = max(now, current.At+1)
	}
	return accepted(f)
}

func decideSale(r machine.Reader, now int64, f *pb.Sale) machine.Decision {
	b := &f.Booking
	if f.Share >= f.Shares || dayIn(b.ID) != DayOf(b.Start) {
		return rejected(errMalformed)
	}
	bookings := OfPerson(r, b.Person, DayOf(now))
	if CreatedBy(bookings, b) != nil {
		return duplicate
	}
	site := Site(r, b.Site)
	switch {
	case has(r, Ref{b.Person, b.ID}.key()): // its cancellation or move arrived first, or it is erased
		return rejected(ErrEnded)
	case site == nil:
		return rejected(ErrUnlisted)
	case !onSale(site, b.Start, now):
		return rejected(ErrSlotClosed)
	case !IsOpened(r, f.Life):
		return rejected(ErrNotOpened)
	case Paused(r, DayOf(b.Start)):
		return rejected(ErrPaused)
	}
	b.At = max(now, retention.ErasedUntil(r, b.Person)+1)
	if bad := checkAndDate(bookings, b); bad != nil {
		return rejected(bad)
	}
	t := takenSeatsOf(r, b)
	if len(t) >= int(site.Seats) {
		return rejected(ErrSlotFull)
	}
	b.Seat = t.lowestFreeSeat(site.Seats, f.Share, f.Shares)
	if b.Seat == 0 {
		return rejected(ErrShareSold)
	}
	return accepted(b)
}

// CreatedBy returns the booking that request b has already created, or nil. Only the id is compared. Another
// booking for the same slot cannot answer the request: it may have been cancelled at the other carrier, and
// retries of the request would not find it.
func CreatedBy(bookings []*Record, b *pb.Booked) *Record {
	for _, other := range bookings {
		if other.ID == b.ID {
			return other
		}
	}
	return nil
}

// Rival returns another live booking on b's day that b does not replace, or nil.
func Rival(bookings []*Record, b *pb.Booked) *Record {
	for _, other := range bookings {
		if other.Live() && dayIn(other.ID) == dayIn(b.ID) && other.ID != b.ID && other.ID != b.Replaces {
			return other
		}
	}
	return nil
}

// checkAndDate validates b against the person's other bookings. If b is a move, it raises b.At to the time of
// the replaced booking, so that an erasure cannot delete the move and leave the replaced booking.
func checkAndDate(bookings []*Record, b *pb.Booked) *problem.Problem {
	if b.Replaces != (pb.ID{}) {
		old := slices.IndexFunc(bookings, func(other *Record) bool { return other.ID == b.Replaces })
		if old < 0 {
			return ErrUnknown
		}
		b.At = max(b.At, bookings[old].At)
		if !bookings[old].Live() {
			return ErrEnded
		}
	}
	if Rival(bookings, b) != nil {
		return ErrBooked
	}
	sameDay := slices.DeleteFunc(slices.Clone(bookings), func(other *Record) bool { return dayIn(other.ID) != dayIn(b.ID) })
	if len(sameDay) >= MaxChanges {
		return ErrChanges
	}
	return nil
}

func decideConfirmed(r machine.Reader, f *pb.Confirmed) machine.Decision {
	b := Read(r, Ref{f.Person, f.ID})
	switch {
	case b == nil:
		return rejected(ErrUnknown)
	case b.confirmed:
		return duplicate
	case !IsOpened(r, f.Life):
		return rejected(ErrNotOpened)
	case Paused(r, dayIn(f.ID)):
		return rejected(ErrPaused)
	case !b.HoldsAlone(r, f.Seat):
		return rejected(ErrSlotFull)
	}
	f.BookedAt = b.At
	return accepted(f)
}

func decideCancelled(r machine.Reader, now int64, f *pb.Cancelled) machine.Decision {
	b := Read(r, Ref{f.Person, f.ID})
	switch {
	case b == nil || dayIn(f.ID) < DayOf(now):
		return rejected(ErrUnknown)
	case slices.ContainsFunc(OfPerson(r, f.Person, 0), func(other *Record) bool { return other.Replaces == f.ID }):
		return rejected(ErrEnded) // the person may still have a seat, also after a move to a day that is past
	case b.ended:
		return duplicate
	}
	f.BookedAt = b.At
	return accepted(f)
}
