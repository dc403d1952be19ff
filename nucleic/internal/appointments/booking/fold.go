package booking

import (
	"bytes"
	"cmp"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"

	"qianma/cluster/machine"
	pb "qianma/nucleic/internal/appointments/bookingpb"
)

// Known reports whether this build can fold a fact.
func Known(raw []byte) bool {
	f := pb.Decode(raw)
	return f != nil && f.Kind() != pb.KindSale
}

// Fold merges a fact that is Known.
func Fold(tx machine.Tx, raw []byte) {
	switch f := pb.Decode(raw).(type) {
	case *pb.Site:
		tx.Set(key(tableLife, bytes64(f.Life)), nil)
		keepNewest(tx, siteKey(f.Site), raw)
	case *pb.Queue:
		keepNewest(tx, queueKey(f.Site, f.At), raw)
	case *pb.Opened:
		tx.Set(key(tableLife, bytes64(f.Life)), nil)
		tx.Set(key(tableOpened, bytes64(f.Life)), nil)
		if f.AfterLoss {
			for d := range Day(DaysOnSale) {
				tx.Set(key(tablePaused, bytes16(DayOf(f.At)+d)), nil)
			}
		}
	default:
		for _, ref := range refsOf(f) {
			updateFacts(tx, ref, raw, true)
		}
	}
}

func keepNewest(tx machine.Tx, key, raw []byte) {
	current, ok := tx.Get(key)
	if !ok || cmp.Or(cmp.Compare(timeOf(pb.Decode(raw)), timeOf(pb.Decode(current))), bytes.Compare(raw, current)) > 0 {
		tx.Set(key, raw)
	}
}

// timeOf returns when a site was published or a queue reported. For a fact about a booking, it returns when the
// booking was made.
func timeOf(f pb.Body) int64 {
	switch f := f.(type) {
	case *pb.Site:
		return f.At
	case *pb.Queue:
		return f.At
	case *pb.Booked:
		return f.At
	case *pb.Confirmed:
		return f.BookedAt
	case *pb.Cancelled:
		return f.BookedAt
	}
	return 0
}

// refsOf lists the bookings that a fact is about.
func refsOf(f pb.Body) []Ref {
	switch f := f.(type) {
	case *pb.Booked:
		if f.Replaces != (pb.ID{}) {
			return []Ref{{f.Person, f.ID}, {f.Person, f.Replaces}}
		}
		return []Ref{{f.Person, f.ID}}
	case *pb.Confirmed:
		return []Ref{{f.Person, f.ID}}
	case *pb.Cancelled:
		return []Ref{{f.Person, f.ID}}
	}
	return nil
}

// updateFacts adds a fact to a booking's set of facts, or removes it if add is false. It then updates the
// derived tables of taken seats, holders and provisional bookings.
func updateFacts(tx machine.Tx, ref Ref, raw []byte, add bool) {
	old, _ := tx.Get(ref.key())
	facts := splitFacts(old)
	at, present := slices.BinarySearchFunc(facts, raw, bytes.Compare)
	if present == add {
		return
	}
	before := recordOf(ref.ID, facts)
	if add {
		facts = slices.Insert(facts, at, raw)
	} else {
		facts = slices.Delete(facts, at, at+1)
	}
	var row []byte
	for _, f := range facts {
		row = protowire.AppendBytes(row, f)
	}
	after := recordOf(ref.ID, facts)
	store(tx, ref.key(), row)
	updateDerived(tx, ref, before, after)
}

// updateDerived updates the derived tables for a booking that has changed from before to after.
func updateDerived(tx machine.Tx, ref Ref, before, after *Record) {
	if before.ended != after.ended || !slices.Equal(before.seats, after.seats) { // an id has one slot
		before.indexSeats(tx, false)
		after.indexSeats(tx, true)
	}
	wasProvisional := before.Live() && !before.confirmed
	isProvisional := after.Live() && !after.confirmed
	if isProvisional != wasProvisional {
		setFlag(tx, key(tableProvisional, ref.ID[:], ref.Person[:]), isProvisional)
	}
}

// indexSeats adds a live booking to its slot's tables of holders and taken seats, or removes it if insert is
// false.
func (b *Record) indexSeats(tx machine.Tx, insert bool) {
	if !b.Live() {
		return
	}
	slot, t := slotOf(&b.Booked), takenSeatsOf(tx, &b.Booked)
	for _, seat := range b.seats {
		setFlag(tx, key(tableHolder, slot, bytes16(seat), b.Person[:], b.ID[:]), insert)
		at, found := slices.BinarySearch(t, seat)
		if insert {
			t = slices.Insert(t, at, seat)
		} else if found {
			t = slices.Delete(t, at, at+1)
		}
	}
	store(tx, key(tableTaken, slot), t.row())
}
