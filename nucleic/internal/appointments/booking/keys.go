package booking

import (
	"encoding/binary"
	"slices"

	"qianma/cluster/machine"
	pb "qianma/nucleic/internal/appointments/bookingpb"
)

// table is the first byte of this package's keys among nucleic's. The second is one of these:
//
//	s site                            the newest Site
//	q day site                        the newest Queue
//	l life                            a life that has published or sold (no value)
//	o life                            a life that is Opened (no value)
//	x day                             a day that is not sold after a loss (no value)
//	b person id                       the facts of a booking, sorted, each behind its length
//	t day site start                  the taken seats of a slot, sorted; a seat with two bookings appears twice
//	h day site start seat person id   who has a seat (no value)
//	p id person                       a provisional booking (no value)
//
// Tables t, h and p are derived from b, and omit ended bookings.
const table = 'A'

const (
	tableSite        = 's'
	tableQueue       = 'q'
	tableLife        = 'l'
	tableOpened      = 'o'
	tablePaused      = 'x'
	tableBooking     = 'b'
	tableTaken       = 't'
	tableHolder      = 'h'
	tableProvisional = 'p'
)

func key(sub byte, parts ...[]byte) []byte {
	return append([]byte{table, sub}, slices.Concat(parts...)...)
}

func bytes16[N Day | uint32 | int](n N) []byte { return binary.BigEndian.AppendUint16(nil, uint16(n)) }

func bytes64[N int64 | uint64](n N) []byte { return binary.BigEndian.AppendUint64(nil, uint64(n)) }

func siteDay(site string, d Day) []byte {
	return slices.Concat(bytes16(d), bytes16(len(site)), []byte(site))
}

func slotOf(b *pb.Booked) []byte { return append(siteDay(b.Site, DayOf(b.Start)), bytes64(b.Start)...) }

func has(r machine.Reader, key []byte) bool {
	_, ok := r.Get(key)
	return ok
}

// scan calls fn for each key with the prefix, starting at prefix+from. fn gets the key without the prefix.
func scan(r machine.Reader, prefix, from []byte, fn func(rest, value []byte) bool) {
	end := slices.Clone(prefix)
	for end[len(end)-1] == 0xff {
		end = end[:len(end)-1]
	}
	end[len(end)-1]++
	r.Scan(slices.Concat(prefix, from), end, func(k, value []byte) bool { return fn(k[len(prefix):], value) })
}

// store writes a row, or deletes it if value is empty.
func store(tx machine.Tx, key, value []byte) {
	if len(value) == 0 {
		tx.Delete(key)
		return
	}
	tx.Set(key, value)
}

// setFlag sets or deletes a row without a value.
func setFlag(tx machine.Tx, key []byte, set bool) {
	if !set {
		tx.Delete(key)
		return
	}
	tx.Set(key, nil)
}
