// Package booking is the rules of appointments: public sites, their slots and queues, and who has
// which seat. It is a part of nucleic's machine, and reads no clock.
//
// Carriers sell different seats, so they need not ask each other. A booking is confirmed only
// while it is alone on its seat; package sales has every carrier say so first. Folding is a union,
// so order and repetition do not matter. See docs/features/appointments.md.
package booking

import (
	"crypto/sha256"
	"encoding/binary"
	"time"

	"qianma/cluster/moment"
	pb "qianma/nucleic/internal/appointments/bookingpb"
	"qianma/nucleic/nucleicpb"
)

// Shard holds all appointments. They are few beside swabs and last for days, and one group can
// move a booking and bound what a person holds in one step.
const Shard = 0

// Bounds.
const (
	SlotLength = 30 * time.Minute
	DaysOnSale = 3   // today among them
	MaxSeats   = 500 // of a slot
	MaxChanges = 10  // bookings of one person for one day, with the ended ones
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

// NewID names a request by its content and key, so that a repeat is the same booking at any carrier and any time.
func NewID(key [16]byte, b *pb.Booked) (id pb.ID) {
	sum := sha256.Sum256((&pb.Booked{Person: b.Person, Site: b.Site, Start: b.Start, Replaces: b.Replaces}).Append(key[:]))
	copy(id[:], sum[:])
	binary.BigEndian.PutUint16(id[:], uint16(DayOf(b.Start)))
	return id
}

// Wrap encodes a message as a command or fact of nucleic.
func Wrap(f pb.Body) []byte { return (&nucleicpb.Appointment{Fact: f.AppendFact(nil)}).AppendFact(nil) }
