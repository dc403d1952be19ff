package booking

import (
	"encoding/binary"
	"slices"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	pb "qianma/nucleic/internal/appointments/bookingpb"
	"qianma/nucleic/internal/appointments/hours"
)

// takenSeats lists the booked seats of a slot, sorted. A seat appears once for each booking that has it.
type takenSeats []uint32

func takenSeatsOf(r machine.Reader, b *pb.Booked) (t takenSeats) {
	row, _ := r.Get(key(tableTaken, slotOf(b)))
	for seat := range slices.Chunk(row, seatSize) {
		t = append(t, uint32(binary.BigEndian.Uint16(seat)))
	}
	return t
}

func (t takenSeats) row() (row []byte) {
	for _, seat := range t {
		row = binary.BigEndian.AppendUint16(row, uint16(seat))
	}
	return row
}

func (t takenSeats) holders(seat uint32) int {
	from, _ := slices.BinarySearch(t, seat)
	to, _ := slices.BinarySearch(t, seat+1)
	return to - from
}

// lowestFreeSeat returns the lowest free seat in a carrier's share, or 0 if the share is sold out. The share consists of
// the seats share+1, share+1+shares, and so on. If the site has reduced its seats, bookings on the removed
// seats still count against the share.
func (t takenSeats) lowestFreeSeat(seats, share, shares uint32) (lowest uint32) {
	left := 0
	for seat := share + 1; seat <= seats; seat += shares {
		left++
		if lowest == 0 && t.holders(seat) == 0 {
			lowest = seat
		}
	}
	for _, seat := range t {
		if (seat-1)%shares == share {
			left--
		}
	}
	if left <= 0 {
		return 0
	}
	return lowest
}

// Serves reports whether a site is open for all of the slot that begins at a time.
func Serves(s *pb.Site, start int64) bool {
	return start%slotMillis == 0 && hours.Week(s.Week).Covers(time.UnixMilli(start), SlotLength)
}

// onSale reports whether a slot can be booked now. A slot stays on sale until it ends.
func onSale(s *pb.Site, start, now int64) bool {
	inSalesWindow := start > now-slotMillis && start < (DayOf(now)+DaysOnSale).Start()
	return s.Seats > 0 && inSalesWindow && Serves(s, start)
}

// Slot is a half hour on sale.
type Slot struct {
	Start        int64
	Free, Booked int
}

// Slots returns a site's slots that are on sale, and the days that it omitted because they are Paused.
func Slots(r machine.Reader, s *pb.Site, now int64) (slots []Slot, paused []Day) {
	for d := DayOf(now); d < DayOf(now)+DaysOnSale; d++ {
		if Paused(r, d) {
			paused = append(paused, d)
			continue
		}
		booked := map[int64]int{}
		scan(r, key(tableTaken, siteDay(s.Site, d)), nil, func(start, row []byte) bool {
			booked[int64(binary.BigEndian.Uint64(start))] = len(row) / seatSize
			return true
		})
		for start := d.Start(); start < (d + 1).Start(); start += slotMillis {
			if onSale(s, start, now) {
				slots = append(slots, Slot{start, max(0, int(s.Seats)-booked[start]), booked[start]})
			}
		}
	}
	return slots, paused
}

// Paused reports whether confirmations of a day may have been lost, or swept by clocks that were ahead.
func Paused(r machine.Reader, d Day) bool {
	return has(r, key(tablePaused, bytes16(d))) || retention.HeadOf(r).Horizons.Passed(retention.Brief, d.Start())
}

// IsOpened reports whether a life may sell and confirm.
func IsOpened(r machine.Reader, life uint64) bool { return has(r, key(tableOpened, bytes64(life))) }

// Lives returns the lives that have published a site or were opened. It is empty in a province without
// appointments.
func Lives(r machine.Reader) (lives []uint64) {
	scan(r, key(tableLife), nil, func(life, _ []byte) bool {
		lives = append(lives, binary.BigEndian.Uint64(life))
		return true
	})
	return lives
}
