// Package sales is the protocol by which the carriers ensure that no seat is confirmed twice. Package booking
// defines seats, shares and lives. A booking at carrier A takes these steps:
//
//  1. A commits a Booked fact for a seat in its own share. The booking is provisional.
//  2. The fact is replicated to B.
//  3. A asks B, its "witness", whether B has this booking and no other booking on the seat.
//  4. B agrees, and A commits a Confirmed fact.
//
// If B is unreachable, the booking stays provisional, and Tender repeats steps 3 and 4 later.
//
// Every carrier has a confirmed booking, so whichever carrier survives refuses to confirm a second booking for
// the seat. A carrier that lost its data takes part again only after it has caught up with a survivor. If no
// carrier survived, the days that were on sale are paused. Correctness depends on no state in memory.
package sales

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"qianma/cluster/clock"
	"qianma/cluster/fact"
	"qianma/cluster/machine"
	"qianma/cluster/member"
	"qianma/cluster/problem"
	"qianma/nucleic/internal/appointments/booking"
	pb "qianma/nucleic/internal/appointments/bookingpb"
)

const (
	commitWait  = 5 * time.Second
	confirmWait = 2 * time.Second // after that a booking is answered as provisional
	askWait     = time.Second     // for one process
)

// Replica gives the origins and watermarks of this process's local replicas.
type Replica interface {
	Own(shard int) (fact.Origin, bool)
	Marks(shard int) map[fact.Origin]fact.Mark
}

// Seller runs the protocol in one process. It is safe for concurrent use.
type Seller struct {
	Proposer machine.Proposer
	Replica  Replica
	Clock    clock.Clock
	Calls    member.Calls
	Carrier  string
	Carriers []string // all carriers, in the same order in every process
	// Holders names the processes of a carrier that hold booking.Shard.
	Holders func(carrier string) []string

	preferredHolder atomic.Int64 // index of the holder that responded last, and is tried first
	partitioned     atomic.Bool  // the cached result of Partitioned
	partitionExpiry atomic.Int64 // when that result expires, by Clock.Elapsed
}

func (s *Seller) others() []string {
	return slices.DeleteFunc(slices.Clone(s.Carriers), func(c string) bool { return c == s.Carrier })
}

func (s *Seller) today() booking.Day { return booking.DayOf(s.Clock.Now().UnixMilli()) }

// Life returns the incarnation of this carrier's raft group for booking.Shard.
func (s *Seller) Life(ctx context.Context) (uint64, error) {
	if own, hasShard := s.Replica.Own(booking.Shard); hasShard {
		return own.Incarnation, nil
	}
	w, err := s.witness(ctx, s.Carrier, nil)
	return w.Life, err
}

func (s *Seller) read(ctx context.Context, linearizable bool, fn func(machine.Reader)) error {
	v, err := s.Proposer.View(ctx, booking.Shard, linearizable)
	if err != nil {
		return err
	}
	fn(v)
	return v.Close()
}

// propose commits commands without an idempotency key, because the key's stored receipt would outlast the
// booking. Booking ids already make retries harmless.
func (s *Seller) propose(ctx context.Context, commands ...[]byte) (machine.Receipt, error) {
	return s.Proposer.Propose(ctx, booking.Shard, machine.Proposal{Commands: commands, Wait: commitWait})
}

// commit commits one command, and returns a rejection as an error.
func (s *Seller) commit(ctx context.Context, f pb.Body) (machine.Receipt, error) {
	receipt, err := s.propose(ctx, booking.Wrap(f))
	if err == nil && receipt.Rows[0].Status == machine.Rejected {
		return receipt, cmp.Or(booking.Explain(receipt.Rows[0].Code), booking.ErrNotOpened)
	}
	return receipt, err
}

// Book assigns a seat, and waits up to confirmWait for its confirmation. If this carrier's share is sold out or
// it does not know the site, Book forwards the request to another carrier.
//
// Book calls beforeWait, possibly twice, before it waits for another carrier. The caller can then release the
// request's place in the concurrency limit.
func (s *Seller) Book(ctx context.Context, b *pb.Booked, beforeWait func()) (Ticket, error) {
	t, err := s.sell(ctx, b, beforeWait)
	for _, carrier := range s.others() {
		if !errors.Is(err, booking.ErrShareSold) && !errors.Is(err, booking.ErrUnlisted) {
			break
		}
		beforeWait()
		w, witnessErr := s.witness(ctx, carrier, nil)
		if witnessErr != nil || !w.Opened {
			continue
		}
		err = s.call(ctx, commitWait, w.process, MethodSell, b, &t)
		if err != nil && problem.From(err).Side() == problem.Server {
			err = outcomeUnknown(err)
		}
	}
	if errors.Is(err, booking.ErrShareSold) {
		return t, errOthersSeats
	}
	return t, err
}

var errOthersSeats = problem.New(booking.ErrSlotFull.Code, "the seats that are left in the slot are the other carrier's, which did not give one", booking.ErrSlotFull.Fix).With("cause", "other_carrier")

func outcomeUnknown(err error) error {
	return problem.Wrap(err, problem.Unknown, "it is not known what became of the booking", "send the same request again with the same Idempotency-Key")
}

// sell books a seat in this carrier's share, and tries to confirm the booking.
func (s *Seller) sell(ctx context.Context, b *pb.Booked, beforeWait func()) (Ticket, error) {
	life, err := s.Life(ctx)
	if err != nil {
		return Ticket{}, err
	}
	receipt, err := s.commit(ctx, &pb.Sale{Booking: *b, Life: life, Share: uint32(slices.Index(s.Carriers, s.Carrier)), Shares: uint32(len(s.Carriers))})
	if err != nil {
		return Ticket{}, err
	}
	t, err := s.ticket(ctx, b)
	if err != nil || t.State != booking.Provisional {
		return t, err
	}
	beforeWait()
	ctx, cancel := context.WithTimeout(ctx, confirmWait)
	defer cancel()
	// If any step below fails, the booking is reported as provisional, and Tend confirms it later.
	replicated := len(s.Carriers) == 1 || s.Proposer.Await(ctx, receipt, machine.Replicated, time.Time{}) == machine.Replicated
	if !replicated {
		return t, nil
	}
	if n, _ := s.confirm(ctx, life, []claim{t.claim}); n != 1 {
		return t, nil
	}
	if confirmed, err := s.ticket(ctx, b); err == nil {
		return confirmed, nil
	}
	return t, nil
}

// Cancel ends a booking, and waits up to confirmWait for the cancellation to be replicated. beforeWait is as in
// Book.
func (s *Seller) Cancel(ctx context.Context, ref booking.Ref, beforeWait func()) (Ticket, error) {
	receipt, err := s.commit(ctx, &pb.Cancelled{Person: ref.Person, ID: ref.ID})
	if err != nil {
		return Ticket{}, err
	}
	t, err := s.ticket(ctx, &pb.Booked{Person: ref.Person, ID: ref.ID})
	if err != nil || len(s.Carriers) == 1 {
		return t, err
	}
	beforeWait()
	ctx, cancel := context.WithTimeout(ctx, confirmWait)
	defer cancel()
	t.OneCarrier = s.Proposer.Await(ctx, receipt, machine.Replicated, time.Time{}) != machine.Replicated
	return t, nil
}

// ticket reads the booking that a committed request created or cancelled.
func (s *Seller) ticket(ctx context.Context, b *pb.Booked) (t Ticket, err error) {
	ctx, cancel := context.WithTimeout(ctx, commitWait)
	defer cancel()
	err = s.read(ctx, true, func(r machine.Reader) {
		bookings := booking.OfPerson(r, b.Person, 0)
		if got := booking.CreatedBy(bookings, b); got != nil {
			t = TicketOf(r, got, bookings)
		}
	})
	if err != nil || t.Booking == "" {
		return t, outcomeUnknown(err)
	}
	return t, nil
}
