package booking

import (
	"cmp"
	"encoding/binary"
	"slices"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/internal/contract/reminder"
	pb "qianma/nucleic/internal/appointments/bookingpb"
)

// holder is a decoded key of tableHolder.
type holder struct {
	Ref
	site  string
	start int64
}

func decodeHolder(key []byte) holder {
	const siteOffset = 4 // after the day and the site's length
	placeOffset := len(key) - len(pb.ID{}) - len(pb.Person{}) - cursorSize
	who := key[placeOffset+cursorSize:]
	return holder{
		Ref:   Ref{pb.Person(who), pb.ID(who[len(pb.Person{}):])},
		site:  string(key[siteOffset:placeOffset]),
		start: int64(binary.BigEndian.Uint64(key[placeOffset:])),
	}
}

// Reminders returns a page of the bookings whose slots have not ended, the earliest day first.
// It reads the table of holders, and the facts only of people who were erased.
func Reminders(r machine.Reader, now int64, cursor []byte) (page reminder.Page) {
	if len(cursor) == 0 {
		cursor = bytes16(DayOf(now))
	}
	var holders []holder
	scan(r, key(tableHolder), cursor, func(rest, _ []byte) bool {
		if len(holders) == reminder.PagePeople {
			page.Next = slices.Clone(rest)
			return false
		}
		holders = append(holders, decodeHolder(rest))
		return true
	})
	site := new(pb.Site)
	for _, h := range holders {
		end := h.start + slotMillis
		if end <= now || isErased(r, h.Ref) {
			continue
		}
		if site.Site != h.site {
			site = cmp.Or(Site(r, h.site), &pb.Site{Site: h.site})
		}
		kind := reminder.Booked
		if has(r, key(tableProvisional, h.ID[:], h.Person[:])) {
			kind = reminder.Unconfirmed
		}
		page.Add(h.Person, reminder.Reminder{Kind: kind, Where: cmp.Or(site.Name, h.site), Start: h.start, End: end})
	}
	return page
}

func isErased(r machine.Reader, ref Ref) bool {
	return retention.ErasedUntil(r, ref.Person) != 0 && Read(r, ref) == nil
}
