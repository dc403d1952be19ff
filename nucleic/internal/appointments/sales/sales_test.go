package sales

import (
	"context"
	"encoding/binary"
	"testing"
	"time"

	"qianma/cluster/machine/machinetest"
	"qianma/cluster/problem"
	"qianma/cluster/retention"
	"qianma/cluster/retention/retentiontest"
	"qianma/nucleic/internal/appointments/booking"
	pb "qianma/nucleic/internal/appointments/bookingpb"
)

const site = "GY-1"

func person(n int) pb.Person { return pb.Person{0xee, byte(n), byte(n >> 8), 15: 0xee} }

func (c *carrier) publish(seats uint32) {
	if _, err := c.sales.commit(context.Background(), &pb.Site{Site: site, Week: []uint32{0, 7 * 24 * 60}, Seats: seats, Life: c.origin.Incarnation}); err != nil {
		panic(err)
	}
}

// request asks for noon, some days from now.
func (w *world) request(n, days int, replaces pb.ID) *pb.Booked {
	day := booking.DayOf(w.clock.Now().UnixMilli()) + booking.Day(days)
	b := &pb.Booked{Person: person(n), Site: site, Start: day.Start() + 12*time.Hour.Milliseconds(), Replaces: replaces}
	var key [16]byte
	binary.BigEndian.PutUint64(key[:], w.rand.Uint64())
	b.ID = booking.NewID(key, b)
	return b
}

func (c *carrier) book(b *pb.Booked) (Ticket, error) {
	return c.sales.Book(context.Background(), b, func() {})
}

// answers wants a request to end in a state, or with a code.
func (c *carrier) answers(t *testing.T, b *pb.Booked, want string) Ticket {
	t.Helper()
	got, err := c.book(b)
	if string(got.State) != want && !problem.Is(err, problem.Code(want)) {
		t.Fatalf("%+v, %v; want %s", got, err, want)
	}
	return got
}

func onSale(seats uint32) (w *world, a, b *carrier) {
	w = newWorld(1)
	w.carriers[0].publish(seats)
	w.settle()
	return w, w.carriers[0], w.carriers[1]
}

func TestOneCarrierSellsAllSeatsOrBehindACutItsOwn(t *testing.T) {
	w, a, b := onSale(3)
	for n, want := range []string{"confirmed", "confirmed", "confirmed", "slot_full"} {
		b.answers(t, w.request(n, 0, pb.ID{}), want)
	}
	w.cut = true
	here, there := w.request(0, 1, pb.ID{}), w.request(0, 1, pb.ID{})
	b.answers(t, here, "provisional")
	b.answers(t, w.request(1, 1, pb.ID{}), "slot_full")
	a.answers(t, there, "provisional")
	w.settle()
	if w.cut = true; !a.answers(t, here, "confirmed").Twice {
		t.Error("who booked on both sides is not told")
	}
}

func TestALongCutIsConfirmedInOneStep(t *testing.T) {
	w, a, b := onSale(booking.MaxSeats)
	w.cut = true
	for n := range pageClaims + 10 {
		a.answers(t, w.request(n, n%3, pb.ID{}), "provisional")
	}
	w.cut = false
	w.clock.Advance(2 * overdueAfter)
	if _, err := a.sales.Tend(t.Context()); err == nil {
		t.Error("the other carrier answers and gets no facts, and nothing is called stalled")
	}
	b.pull(a.marks)
	if _, err := a.sales.Tend(t.Context()); err != nil || booking.Unconfirmed(a.rows, 0, booking.Ref{}, 1) != nil {
		t.Errorf("some stay provisional: %v", err)
	}
}

func TestOnlyTheLossOfBothCarriersPausesTheDaysOnSale(t *testing.T) {
	w, a, _ := onSale(4)
	backup := a.Marks(0)
	for i := range w.carriers {
		w.empty(i)
		w.carriers[i].pull(backup)
		w.cut = true
		w.carriers[i].answers(t, w.request(i, 2, pb.ID{}), "unavailable")
		w.settle()
		w.carriers[i].answers(t, w.request(i, 2, pb.ID{}), "confirmed")
	}
	w.empty(0)
	w.empty(1)
	w.carriers[0].pull(backup)
	w.settle()
	w.carriers[1].answers(t, w.request(3, 2, pb.ID{}), "booking_paused")
	w.clock.Advance(24 * time.Hour)
	w.carriers[1].answers(t, w.request(3, 2, pb.ID{}), "confirmed")
}

func TestACancellationSaysWhenOneCarrierHasIt(t *testing.T) {
	w, a, b := onSale(4)
	booked := w.request(0, 1, pb.ID{})
	a.answers(t, booked, "confirmed")
	for _, w.cut = range []bool{true, false} {
		if got, err := a.sales.Cancel(t.Context(), booking.Ref{Person: booked.Person, ID: booked.ID}, func() {}); err != nil || got.OneCarrier != w.cut {
			t.Errorf("cut: %t; %+v, %v", w.cut, got, err)
		}
	}
	b.answers(t, booked, "cancelled")
}

// Goal: a day that was swept while the clocks were ahead is not sold again.
func TestASweptDayIsNotSoldAgain(t *testing.T) {
	w, a, _ := onSale(1)
	a.answers(t, w.request(0, 0, pb.ID{}), "confirmed")
	w.settle()
	midnight := (a.sales.today() + 1).Start()
	for _, c := range w.carriers {
		facts := append(c.facts(), retentiontest.Votes(midnight, retention.Horizons{retention.Brief: midnight})...)
		c.rows = machinetest.FoldAll(c.rules, facts, nil)
		retentiontest.Sweep(c.rules, c.rows, facts)
	}
	a.answers(t, w.request(1, 0, pb.ID{}), "booking_paused")
	a.answers(t, w.request(1, 1, pb.ID{}), "confirmed")
}

// Goal: nobody who books again is promised the seat that they gave back at the other carrier.
func TestANewRequestIsNotAnsweredWithAnOldBooking(t *testing.T) {
	w, a, b := onSale(4)
	old, again := w.request(0, 1, pb.ID{}), w.request(0, 1, pb.ID{})
	a.answers(t, old, "confirmed")
	w.settle()
	w.cut = true
	if _, err := a.sales.Cancel(t.Context(), booking.Ref{Person: old.Person, ID: old.ID}, func() {}); err != nil {
		t.Fatal(err)
	}
	b.answers(t, again, "already_booked")
	w.settle()
	b.answers(t, again, "confirmed")
}
