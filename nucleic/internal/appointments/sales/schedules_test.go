package sales

import (
	"context"
	"flag"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/cluster/fact"
	"qianma/cluster/machine/machinetest"
	"qianma/cluster/problem"
	"qianma/cluster/retention"
	"qianma/cluster/retention/retentiontest"
	"qianma/nucleic/internal/appointments/booking"
	pb "qianma/nucleic/internal/appointments/bookingpb"
	"qianma/nucleic/rules"
)

var schedules = flag.Uint64("schedules", 400, "how many seeds to run")

const people = 10

// schedule is random requests and faults, and what people were told.
type schedule struct {
	*world
	asked  []*pb.Booked
	told   map[[2]int64]pb.ID // by start and seat: the booking that was last called confirmed
	gaveUp map[pb.ID]bool     // its person has cancelled or moved it, or may have
	backup map[fact.Origin]fact.Mark
	counts map[string]int
	twice  error
}

func play(seed uint64, counts map[string]int, forge func([]byte) []byte) *schedule {
	s := &schedule{world: newWorld(seed), told: map[[2]int64]pb.ID{}, gaveUp: map[pb.ID]bool{}, counts: counts}
	s.carriers[0].publish(3)
	s.backup = s.carriers[0].Marks(0)
	s.settle()
	s.forge, s.meanwhile = forge, func() {
		if s.rand.IntN(8) == 0 {
			s.harm()
		}
	}
	for range 80 {
		s.step(s.carriers[s.rand.IntN(2)])
	}
	s.meanwhile = func() {}
	s.settle()
	s.look(s.carriers[0])
	return s
}

func (s *schedule) step(c *carrier) {
	switch n := s.rand.IntN(100); {
	case n < 30 || len(s.asked) == 0:
		s.book(c, s.request(s.rand.IntN(people), s.slot(), pb.ID{}))
	case n < 37:
		s.book(c, s.earlier()) // a repeat, however late
	case n < 44:
		old := s.earlier()
		s.book(c, s.request(int(old.Person[1]), s.slot(), old.ID))
	case n < 52:
		old := s.earlier()
		_, err := c.sales.Cancel(context.Background(), booking.Ref{Person: old.Person, ID: old.ID}, func() {})
		s.giveUp(old.ID, err)
	case n < 72:
		_, _ = c.sales.Tend(context.Background())
		s.look(c)
	case n < 84 && !s.cut:
		c.pull(c.other().marks)
	case n == 85 && booking.Site(c.rows, site) != nil:
		c.publish(1 + s.rand.Uint32N(5))
	case n == 86 || n == 87:
		s.clock.Advance(24 * time.Hour)
	case n > 87:
		s.harm()
	}
}

func (s *schedule) harm() {
	switch n, i := s.rand.IntN(24), s.rand.IntN(2); {
	case n < 9:
		s.cut = n < 4
	case n < 13:
		s.counts["lost disks"]++
		s.empty(i)
	case n < 21: // some blocks arrive, also those of a lost life that a broker still had
		o := s.origins[s.rand.IntN(len(s.origins))]
		s.carriers[i].take(o, s.rand.Uint64N(uint64(len(s.chains[o])+1)))
	case n < 23:
		s.backup = s.carriers[i].Marks(0)
	default:
		s.counts["restores"]++
		s.empty(0)
		s.empty(1)
		s.carriers[i].pull(s.backup)
	}
}

func (s *schedule) earlier() *pb.Booked { return s.asked[s.rand.IntN(len(s.asked))] }
func (s *schedule) slot() int           { return s.rand.IntN(booking.DaysOnSale) }

func (s *schedule) giveUp(id pb.ID, err error) {
	s.gaveUp[id] = s.gaveUp[id] || err == nil || problem.Is(err, problem.Unknown)
}

func (s *schedule) book(c *carrier, b *pb.Booked) {
	t, err := c.book(b)
	if s.giveUp(b.Replaces, err); err != nil {
		s.counts[string(problem.From(err).Code)]++
	} else {
		s.counts[string(t.State)]++
		id, _ := pb.ParseID(t.Booking)
		s.tell(id, t.Seat)
	}
	if s.asked == nil || err == nil || problem.From(err).Side() == problem.Server {
		s.asked = append(s.asked, b)
	}
}

// look has everybody open their phone.
func (s *schedule) look(c *carrier) {
	for _, asked := range s.asked {
		if b := booking.Read(c.rows, booking.Ref{Person: asked.Person, ID: asked.ID}); b != nil && !c.lost() {
			s.tell(b.ID, SeatOf(c.rows, b))
		}
	}
}

func (s *schedule) tell(id pb.ID, seat Seat) {
	if seat.State != booking.Confirmed || s.gaveUp[id] {
		return
	}
	at := [2]int64{seat.Start.Unix(), int64(seat.Number)}
	if other, taken := s.told[at]; taken && other != id && !s.gaveUp[other] {
		s.twice = fmt.Errorf("seat %d of %s is confirmed to %s and to %s", seat.Number, seat.Start, other, id)
	}
	s.told[at] = id
}

// Goal: whatever is cut, lost, restored or late, no two people are told that one seat is confirmed.
// After healing the carriers are equal, nothing waits without a reason, and sweeps leave nobody.
func TestSchedulesConfirmNoSeatTwice(t *testing.T) {
	counts := map[string]int{}
	for seed := range *schedules {
		s := play(seed, counts, slices.Clone)
		c := s.carriers[0]
		if diff := c.rows.Diff(c.other().rows); s.twice != nil || diff != "" {
			t.Fatalf("seed %d: %v; the carriers differ at %q", seed, s.twice, diff)
		}
		for _, ref := range booking.Unconfirmed(c.rows, c.sales.today(), booking.Ref{}, 1000) {
			if b := booking.Read(c.rows, ref); b.State(c.rows) == booking.Contested {
				counts["contested at the end"]++
			} else if !booking.Paused(c.rows, booking.DayOf(b.Start)) {
				t.Fatalf("seed %d: %s stays provisional", seed, b.ID)
			}
		}
		if err := c.sweepsClean(); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
	}
	t.Logf("%d schedules: %v", *schedules, counts)
	for _, met := range []string{"confirmed", "provisional", "cancelled", "contested at the end", "slot_full", "booking_paused", "unavailable"} {
		if counts[met] == 0 {
			t.Errorf("no schedule has met %q", met)
		}
	}
}

// sweepsClean erases one person and lets a day pass, and then all days.
func (c *carrier) sweepsClean() error {
	facts := append(c.facts(), retention.Erasure{Person: person(0), Until: c.w.clock.Now().UnixMilli()}.Fact())
	for _, day := range []booking.Day{c.sales.today() + 1, c.sales.today() + booking.DaysOnSale} {
		m := rules.New(0)
		facts = append(facts, retentiontest.Votes(day.Start(), retention.Horizons{retention.Brief: day.Start()})...)
		rows := machinetest.FoldAll(m, facts, nil)
		facts = retentiontest.Sweep(m, rows, facts)
		if diff := rows.Diff(machinetest.FoldAll(rules.New(0), facts, nil)); diff != "" {
			return fmt.Errorf("a sweep leaves %q otherwise than its facts would", diff)
		}
		for n := 1; n < people; n++ {
			if !slices.EqualFunc(booking.OfPerson(rows, person(n), day), booking.OfPerson(c.rows, person(n), day), func(a, b *booking.Record) bool { return a.Live() == b.Live() }) {
				return fmt.Errorf("a sweep changes a later booking of person %d", n)
			}
		}
		for n := range people {
			p := person(n)
			named := func(f []byte) bool { return !retention.Is(f) && strings.Contains(string(f), string(p[:])) }
			if (n == 0 || day > c.sales.today()+1) && slices.ContainsFunc(facts, named) {
				return fmt.Errorf("a sweep leaves person %d", n)
			}
		}
	}
	return nil
}

// Goal: the schedules notice when one of the three things that a carrier testifies is untrue.
func TestSchedulesFindAFalseWitness(t *testing.T) {
	for _, c := range []struct {
		truth, lie string
		firstSeed  uint64 // is known to expose the lie; after a change of the code, a later seed may
	}{
		{`([\[,])false`, `${1}true`, 2066},
		{`"Opened":false`, `"Opened":true`, 13},
		{`"Marks":\{.*?\}`, `"Marks":{}`, 7},
	} {
		pattern, seed := regexp.MustCompile(c.truth), c.firstSeed
		for play(seed, map[string]int{}, func(raw []byte) []byte { return pattern.ReplaceAll(raw, []byte(c.lie)) }).twice == nil {
			if seed++; seed == c.firstSeed+5000 {
				t.Fatalf("%s does no harm", c.lie)
			}
		}
		t.Logf("%s: seed %d", c.lie, seed)
	}
}
