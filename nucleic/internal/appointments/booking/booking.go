// Package booking is the state machine for appointments: public sites, their slots and queues, and who has
// which seat. It is a part of nucleic's state machine, and reads no clock.
//
// Each carrier "sells" (assigns) only its own share of a slot's seats, so a sale needs no coordination. With
// two carriers, the first sells seats 1, 3, 5 and so on, and the second sells seats 2, 4, 6. A booking is
// confirmed only if no other booking has its seat, which package sales first verifies with every carrier. A
// booking's state is computed from the set of its facts, so their order and repetition do not matter.
//
// A "life" is an incarnation of a carrier's raft group. A carrier that loses its disks starts a new life, and
// has forgotten its sales. A life may therefore sell only after an Opened fact records that it has caught up.
// See docs/features/mass-testing.md.
package booking

import (
	"crypto/sha256"
	"encoding/binary"
	"time"

	"qianma/internal/domain/moment"
	pb "qianma/nucleic/internal/appointments/bookingpb"
	"qianma/nucleic/nucleicpb"
)

// Shard stores all appointments. One shard is enough, because bookings are far fewer than swabs and last only
// days. A single raft group can also move a booking, and enforce a person's limits, atomically.
const Shard = 0

// Limits of slots, bookings and queues.
const (
	SlotLength = 30 * time.Minute
	DaysOnSale = 3   // including today
	MaxSeats   = 500 // of a slot
	MaxChanges = 10  // bookings of one person for one day, including ended bookings
	MaxWait    = 600 // minutes of a queue
)

const slotMillis = int64(SlotLength / time.Millisecond)

// Day counts the days in China since 1970.
type Day uint16

// DayOf is the day of a time in Unix milliseconds.
func DayOf(at int64) Day { return Day(moment.DayOf(at)) }

// Start is the day's midnight.
func (d Day) Start() int64 { return moment.Day(d).Start() }

func dayIn(id pb.ID) Day { return Day(binary.BigEndian.Uint16(id[:])) }

// NewID derives a booking's id from its content and idempotency key, so a retry gets the same id at either
// carrier. The first two bytes are the booking's day.
func NewID(key [16]byte, b *pb.Booked) (id pb.ID) {
	sum := sha256.Sum256((&pb.Booked{Person: b.Person, Site: b.Site, Start: b.Start, Replaces: b.Replaces}).Append(key[:]))
	copy(id[:], sum[:])
	binary.BigEndian.PutUint16(id[:], uint16(DayOf(b.Start)))
	return id
}

// Wrap encodes a message as a command or fact of nucleic.
func Wrap(f pb.Body) []byte { return (&nucleicpb.Appointment{Fact: pb.Append(nil, f)}).AppendFact(nil) }
