package booking

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"

	"qianma/cluster/machine/machinetest"
	pb "qianma/nucleic/internal/appointments/bookingpb"
)

var rewrite = flag.Bool("rewrite", false, "write testdata anew")

const noon = 1642564800000

func booked(person byte, seat uint32) *pb.Booked {
	b := &pb.Booked{Person: pb.Person{person}, Site: "S", Start: noon, Seat: seat, At: noon - 1}
	b.ID = NewID([16]byte{1}, b)
	return b
}

func folded(facts ...pb.Body) *machinetest.Mem {
	rows := machinetest.NewMem()
	for _, f := range facts {
		Fold(rows, pb.Append(nil, f))
	}
	return rows
}

// Goal: facts and rows stay as release 0.3 writes them.
func TestStoredFormat(t *testing.T) {
	a, b := booked(1, 1), booked(2, 2)
	b.Replaces = pb.ID{9}
	facts := []pb.Body{
		&pb.Site{Site: "S", Name: "n", Division: "520102", Address: "a", Note: "o", Hours: "h", Week: []uint32{1, 2}, Lat: 3, Lon: 4, Seats: 5, Operator: "li", At: noon, Life: 7},
		&pb.Queue{Site: "S", Minutes: 5, At: noon}, &pb.Opened{Life: 7, At: noon, AfterLoss: true}, a, b,
		&pb.Confirmed{Person: a.Person, ID: a.ID, Seat: 1, BookedAt: a.At, Life: 7}, &pb.Cancelled{Person: a.Person, ID: a.ID, BookedAt: a.At},
	}
	var got strings.Builder
	for _, f := range facts {
		fmt.Fprintf(&got, "%s %x\n", f.Kind(), Wrap(f))
	}
	folded(facts...).Scan(nil, nil, func(k, v []byte) bool { fmt.Fprintf(&got, "%s %x=%x\n", k[:2], k[2:], v); return true })
	const file = "testdata/0.3.txt"
	if *rewrite {
		_ = os.WriteFile(file, []byte(got.String()), 0o644) // it is read back
	}
	if want, err := os.ReadFile(file); err != nil || string(want) != got.String() {
		t.Errorf("%v\n%s", err, &got)
	}
}

func TestABoothsPagesHaveEverybodyOnce(t *testing.T) {
	rows := folded(booked(1, 1), booked(2, 1), booked(3, 2), booked(3, 3), booked(4, 4))
	var got []string
	for from := []byte{}; from != nil; {
		var page []*Record
		page, from = OfSite(rows, "S", DayOf(noon), from, 1)
		for _, b := range page {
			got = append(got, fmt.Sprint(b.Person[0], b.State(rows)))
		}
	}
	if fmt.Sprint(got) != "[1contested 2contested 3provisional 4provisional]" {
		t.Error(got)
	}
}

func TestSeatsNoLongerOfferedCountAgainstTheirShare(t *testing.T) {
	if odd, even := (takenSeats{2, 5, 7}).lowestFreeSeat(4, 0, 2), (takenSeats{2, 5, 7}).lowestFreeSeat(4, 1, 2); odd != 0 || even != 4 {
		t.Errorf("seats %d and %d are free", odd, even)
	}
}

// Goal: nobody is told that a seat is given back while they hold it under a later id.
func TestAMovedBookingIsNotCancelledAfterTheDayOfItsMove(t *testing.T) {
	const dayBefore = noon - 48*slotMillis
	move := func(old *pb.Booked, start int64) *pb.Booked {
		b := &pb.Booked{Person: old.Person, Site: old.Site, Start: start, Seat: old.Seat, At: old.At, Replaces: old.ID}
		b.ID = NewID([16]byte{1}, b)
		return b
	}
	first := booked(1, 1)
	first.At = dayBefore - 1
	earlier := move(first, dayBefore)
	rows := folded(first, earlier, move(earlier, noon))
	for _, now := range []int64{dayBefore, noon} {
		if got := decideCancelled(rows, now, &pb.Cancelled{Person: first.Person, ID: first.ID}); got.Code != string(ErrEnded.Code) {
			t.Errorf("at %d: %+v", now, got)
		}
	}
}
