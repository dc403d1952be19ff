package sales

import (
	"context"
	"errors"
	"slices"
	"time"

	"qianma/cluster/fact"
	"qianma/cluster/machine"
	"qianma/nucleic/internal/appointments/booking"
	pb "qianma/nucleic/internal/appointments/bookingpb"
)

const (
	pageClaims = 500
	// overdueAfter is the age at which a booking that is still provisional is a fault.
	overdueAfter = time.Minute
)

var (
	errBehind  = errors.New("this carrier has not caught up with the other one")
	errOverdue = errors.New("the other carrier does not confirm bookings")
)

// Tender does the background work of sales. One goroutine uses it, at the leader of booking.Shard.
type Tender struct {
	*Seller
	// catchUpTargets has the other carriers' first responses to the life catchUpLife, which is not opened yet. Their watermarks
	// are the target for catching up. Fresh watermarks might never be reached, because swabs keep arriving.
	catchUpTargets []witnessResponse
	catchUpLife    uint64
}

// Tend opens this carrier's sales if necessary, and otherwise confirms provisional bookings. used reports
// whether the province has appointments, and err says why they are stalled.
func (t *Tender) Tend(ctx context.Context) (used bool, err error) {
	own, hasShard := t.Replica.Own(booking.Shard)
	opened := false
	err = t.read(ctx, false, func(r machine.Reader) { used, opened = len(booking.Lives(r)) > 0, booking.IsOpened(r, own.Incarnation) })
	switch {
	case err != nil || !used || !hasShard:
		return used, err
	case !opened:
		return true, t.open(ctx, own.Incarnation)
	}
	return true, t.confirmAll(ctx, own.Incarnation)
}

// open commits an Opened fact for life, once this carrier has caught up with the others. If an earlier life is
// gone and no opened carrier survived, confirmations may be lost, so the fact pauses the days on sale.
func (t *Tender) open(ctx context.Context, life uint64) error {
	latest, err := t.askOthers(ctx, nil)
	if err != nil {
		return err
	}
	othersUnchanged := slices.EqualFunc(t.catchUpTargets, latest, func(a, b witnessResponse) bool { return a.Life == b.Life && a.Opened == b.Opened })
	if t.catchUpLife != life || !othersUnchanged {
		t.catchUpTargets, t.catchUpLife = latest, life
	}
	living, survivor := []uint64{life}, false
	for _, w := range t.catchUpTargets {
		if !t.hasCaughtUp(w.Marks) {
			return errBehind
		}
		living = append(living, w.Life)
		survivor = survivor || w.Opened
	}
	f := &pb.Opened{Life: life}
	isLost := func(l uint64) bool { return !slices.Contains(living, l) }
	err = t.read(ctx, true, func(r machine.Reader) {
		f.AfterLoss = !survivor && slices.ContainsFunc(booking.Lives(r), isLost)
	})
	if err == nil {
		_, err = t.commit(ctx, f)
	}
	return err
}

// askOthers calls MethodWitness at every other carrier. It fails if any carrier is unreachable.
func (s *Seller) askOthers(ctx context.Context, claims []claim) (responses []witnessResponse, err error) {
	for _, carrier := range s.others() {
		w, err := s.witness(ctx, carrier, claims)
		if err != nil {
			return nil, err
		}
		responses = append(responses, w)
	}
	return responses, nil
}

func (s *Seller) hasCaughtUp(marks map[string]uint64) bool {
	here := s.Replica.Marks(booking.Shard)
	for name, seq := range marks {
		if o, err := fact.ParseOrigin(name); err != nil || here[o].Seq < seq {
			return false
		}
	}
	return true
}

// confirmAll tries to confirm every provisional booking from today on, except on paused days.
func (s *Seller) confirmAll(ctx context.Context, life uint64) (stalled error) {
	var after booking.Ref
	for {
		var page []booking.Ref
		var claims []claim
		late := 0
		err := s.read(ctx, false, func(r machine.Reader) {
			page = booking.Unconfirmed(r, s.today(), after, pageClaims)
			claims, late = s.claimsOf(r, page)
		})
		if err != nil {
			return err
		}
		confirmed, err := s.confirm(ctx, life, claims)
		if confirmed < late {
			stalled = errOverdue
		}
		if err != nil || len(page) < pageClaims {
			return errors.Join(err, stalled)
		}
		after = page[len(page)-1]
	}
}

// claimsOf returns a claim for each booking that can be confirmed, and counts the overdue claims.
func (s *Seller) claimsOf(r machine.Reader, refs []booking.Ref) (claims []claim, late int) {
	for _, ref := range refs {
		b := booking.Read(r, ref)
		if b == nil || b.State(r) != booking.Provisional || booking.Paused(r, booking.DayOf(b.Start)) {
			continue
		}
		claims = append(claims, claim{ref, b.Seat})
		if s.Clock.Now().Sub(Local(b.At)) > overdueAfter {
			late++
		}
	}
	return claims, late
}

// confirm commits a Confirmed fact for each claim with which every other carrier agrees, and returns how many
// are confirmed. The state machine makes the same check for this carrier.
func (s *Seller) confirm(ctx context.Context, life uint64, claims []claim) (confirmed int, err error) {
	if len(claims) == 0 {
		return 0, nil
	}
	witnesses, err := s.askOthers(ctx, claims)
	if err != nil {
		return 0, err
	}
	var commands [][]byte
	for i, c := range claims {
		if !slices.ContainsFunc(witnesses, func(w witnessResponse) bool { return !w.Alone[i] }) {
			commands = append(commands, booking.Wrap(&pb.Confirmed{Person: c.Person, ID: c.ID, Seat: c.Seat, Life: life}))
		}
	}
	if len(commands) == 0 {
		return 0, nil
	}
	receipt, err := s.propose(ctx, commands...)
	for _, row := range receipt.Rows {
		if row.Status != machine.Rejected {
			confirmed++
		}
	}
	return confirmed, err
}
