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

// Decide judges a command at a time in Unix milliseconds, and stamps the fact with it.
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

// decideSite keeps the date of a command that has one. It is then no duplicate, so that it outlasts earlier changes which have not arrived.
func decideSite(r machine.Reader, now int64, f *pb.Site) machine.Decision {
	if f.Seats > MaxSeats {
		return rejected(ErrSeats)
	}
	held := Site(r, f.Site)
	if f.At == 0 {
		if held != nil && SameSite(held, f) {
			return duplicate
		}
		f.At = now
	}
	if held != nil {
		f.At = max(f.At, held.At+1) // the other carrier's clock may be ahead
	}
	return accepted(f)
}

// SameSite reports whether two rows tell the public the same.
func SameSite(a, b *pb.Site) bool {
	said := *a
	said.Operator, said.At, said.Life = b.Operator, b.At, b.Life
	return bytes.Equal(said.Append(nil), b.Append(nil))
}

func decideQueue(r machine.Reader, now int64, f *pb.Queue) machine.Decision {
	f.At = now
	switch {
	case f.Minutes > MaxWait:
		return rejected(ErrWait)
	case Site(r, f.Site) == nil:
		return rejected(ErrUnlisted)
	}
	if held := Queue(r, f.Site, now); held != nil {
		f.At = max(now, held.At+1)
	}
	return accepted(f)
}

func decideSale(r machine.Reader, now int64, f *pb.Sale) machine.Decision {
	b := &f.Booking
	if f.Share >= f.Shares || dayIn(b.ID) != DayOf(b.Start) {
		return rejected(errMalformed)
	}
	held := Of(r, b.Person, DayOf(now))
	if Answers(held, b) != nil {
		return duplicate
	}
	site := Site(r, b.Site)
	switch {
	case has(r, Ref{b.Person, b.ID}.key()): // its end came before it, or it is erased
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
	if bad := fits(held, b); bad != nil {
		return rejected(bad)
	}
	t := takenIn(r, b)
	if len(t) >= int(site.Seats) {
		return rejected(ErrSlotFull)
	}
	b.Seat = t.free(site.Seats, f.Share, f.Shares)
	if b.Seat == 0 {
		return rejected(ErrShareSold)
	}
	return accepted(b)
}

// Answers finds the booking that a request has made. No other answers it, not even one of the same
// slot: that may be cancelled at the other carrier, and would not know the request's repeats.
func Answers(held []*Record, b *pb.Booked) *Record {
	for _, h := range held {
		if h.ID == b.ID {
			return h
		}
	}
	return nil
}

// Rival returns another live booking on b's day that b does not replace, or nil.
func Rival(held []*Record, b *pb.Booked) *Record {
	for _, h := range held {
		if h.Live() && dayIn(h.ID) == dayIn(b.ID) && h.ID != b.ID && h.ID != b.Replaces {
			return h
		}
	}
	return nil
}

// fits holds a request against its person's bookings. It dates a move no earlier than what it
// replaces, so that no erasure takes the move alone.
func fits(held []*Record, b *pb.Booked) *problem.Problem {
	if b.Replaces != (pb.ID{}) {
		old := slices.IndexFunc(held, func(h *Record) bool { return h.ID == b.Replaces })
		if old < 0 {
			return ErrUnknown
		}
		b.At = max(b.At, held[old].At)
		if !held[old].Live() {
			return ErrEnded
		}
	}
	if Rival(held, b) != nil {
		return ErrBooked
	}
	if len(slices.DeleteFunc(slices.Clone(held), func(h *Record) bool { return dayIn(h.ID) != dayIn(b.ID) })) >= MaxChanges {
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
	case !b.Alone(r, f.Seat):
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
	case slices.ContainsFunc(Of(r, f.Person, 0), func(h *Record) bool { return h.Replaces == f.ID }):
		return rejected(ErrEnded) // the person may still have a seat, also after a move to a day that is past
	case b.ended:
		return duplicate
	}
	f.BookedAt = b.At
	return accepted(f)
}
