package booking

import (
	"slices"

	"google.golang.org/protobuf/encoding/protowire"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	pb "qianma/nucleic/internal/appointments/bookingpb"
)

// Ref names a booking.
type Ref struct {
	Person pb.Person
	ID     pb.ID
}

func (ref Ref) key() []byte { return key(tableBooking, ref.Person[:], ref.ID[:]) }

// State is the status of a booking.
type State string

const (
	Provisional State = "provisional" // not yet known to have reached every carrier
	Confirmed   State = "confirmed"
	Contested   State = "contested" // provisional, and another booking has the same seat
	Cancelled   State = "cancelled" // or moved
)

// Record is a booking, computed from its facts.
type Record struct {
	pb.Booked // its Seat is the lowest confirmed seat, or else the lowest seat

	seats            []uint32 // empty until a Booked fact arrives
	confirmed, ended bool
}

func splitFacts(row []byte) (facts [][]byte) {
	for {
		raw, n := protowire.ConsumeBytes(row)
		if n < 0 {
			return facts
		}
		facts = append(facts, raw)
		row = row[n:]
	}
}

// recordOf computes a booking from its facts. A Booked with another id is a move that replaced this booking. A
// booking has several seats if the same request reached both carriers.
func recordOf(id pb.ID, facts [][]byte) *Record {
	b := new(Record)
	var confirmed []uint32
	for _, raw := range facts {
		switch f := pb.Decode(raw).(type) {
		case *pb.Booked:
			if f.ID != id {
				b.ended = true
				continue
			}
			b.seats = append(b.seats, f.Seat)
			if len(b.seats) == 1 || f.At > b.At {
				b.Booked = *f
			}
		case *pb.Confirmed:
			confirmed = append(confirmed, f.Seat)
		case *pb.Cancelled:
			b.ended = true
		}
	}
	slices.Sort(b.seats)
	b.seats = slices.Compact(b.seats)
	if len(b.seats) > 0 {
		first := slices.IndexFunc(b.seats, func(seat uint32) bool { return slices.Contains(confirmed, seat) })
		b.Seat, b.confirmed = b.seats[max(first, 0)], first >= 0
	}
	return b
}

// Ref returns the booking's identifier.
func (b *Record) Ref() Ref { return Ref{b.Person, b.ID} }

// Live reports whether the booking has a seat.
func (b *Record) Live() bool { return len(b.seats) > 0 && !b.ended }

// State returns the booking's current state.
func (b *Record) State(r machine.Reader) State {
	switch {
	case !b.Live():
		return Cancelled
	case b.confirmed:
		return Confirmed
	case !b.HoldsAlone(r, b.Seat):
		return Contested
	}
	return Provisional
}

// HoldsAlone reports whether the booking has the seat, and no other booking does.
func (b *Record) HoldsAlone(r machine.Reader, seat uint32) bool {
	return b.Live() && slices.Contains(b.seats, seat) && takenSeatsOf(r, &b.Booked).holders(seat) == 1
}

// Read returns a booking, or nil if the booking is unknown or erased.
func Read(r machine.Reader, ref Ref) *Record {
	row, _ := r.Get(ref.key())
	if b := recordOf(ref.ID, splitFacts(row)); b.At > retention.ErasedUntil(r, ref.Person) {
		return b
	}
	return nil
}

// OfPerson returns a person's bookings from a day on, ordered by day. It includes ended bookings.
func OfPerson(r machine.Reader, p pb.Person, from Day) (all []*Record) {
	erased := retention.ErasedUntil(r, p)
	scan(r, key(tableBooking, p[:]), bytes16(from), func(id, row []byte) bool {
		if b := recordOf(pb.ID(id), splitFacts(row)); b.At > erased {
			all = append(all, b)
		}
		return true
	})
	return all
}

// Unconfirmed returns up to limit provisional bookings. The first page, for which after is zero, starts at the
// day from. A later page starts after the given booking.
func Unconfirmed(r machine.Reader, from Day, after Ref, limit int) (refs []Ref) {
	start := bytes16(from)
	if after != (Ref{}) {
		start = slices.Concat(after.ID[:], after.Person[:], []byte{0})
	}
	scan(r, key(tableProvisional), start, func(rest, _ []byte) bool {
		refs = append(refs, Ref{pb.Person(rest[len(pb.ID{}):]), pb.ID(rest)})
		return len(refs) < limit
	})
	return refs
}

// In a key of tableHolder, the site is followed by a slot's start time and a seat number. The two serve as a page cursor.
const (
	startSize  = 8
	seatSize   = 2
	cursorSize = startSize + seatSize
)

// OfSite lists a site's bookings of a day by slot and seat, from a place on. next is where the next
// page begins; nil after the last. A page has about limit bookings.
func OfSite(r machine.Reader, site string, d Day, from []byte, limit int) (all []*Record, next []byte) {
	var refs []Ref
	var places [][]byte
	scan(r, key(tableHolder, siteDay(site, d)), from, func(rest, _ []byte) bool {
		place, who := slices.Clone(rest[:cursorSize]), rest[cursorSize:]
		if len(refs) >= limit && !slices.Equal(place, places[len(places)-1]) {
			next = place
			return false
		}
		refs = append(refs, Ref{pb.Person(who), pb.ID(who[len(pb.Person{}):])})
		places = append(places, place)
		return true
	})
	prefetch(r, refs)
	for i, ref := range refs {
		if b := Read(r, ref); b != nil && slices.Equal(places[i][startSize:], bytes16(b.Seat)) {
			all = append(all, b)
		}
	}
	return all, next
}

// prefetch loads the rows that Read and Record.State need for the given bookings.
func prefetch(r machine.Reader, refs []Ref) {
	machine.Prefetch(r, func(r machine.Reader) {
		for _, ref := range refs {
			if b := Read(r, ref); b != nil {
				b.State(r)
			}
		}
	})
}
