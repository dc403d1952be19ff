package sales

import (
	"context"
	"encoding/json/v2"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/rpc"
	"qianma/nucleic/internal/appointments/booking"
	pb "qianma/nucleic/internal/appointments/bookingpb"
)

// Methods between nucleic's processes. Requests and answers are JSON.
const (
	MethodWitness = "booking.witness"
	MethodSell    = "booking.sell"
)

// claim is a booking on a seat.
type claim struct {
	booking.Ref
	Seat uint32
}

// witnessResponse is a carrier's response to MethodWitness: its own state, and whether it agrees with each claim.
type witnessResponse struct {
	Life   uint64
	Opened bool
	Marks  map[string]uint64 // the carrier's watermark for each origin
	Alone  []bool            // for each claim: the carrier has the booking, and no other booking on its seat

	process string
}

// Handlers returns the RPC handlers, by method name.
func (s *Seller) Handlers() map[string]rpc.Handler {
	return map[string]rpc.Handler{
		MethodWitness: handler(s.serveWitness),
		MethodSell:    handler(func(ctx context.Context, b pb.Booked) (Ticket, error) { return s.sell(ctx, &b, func() {}) }),
	}
}

func handler[Q, A any](answer func(context.Context, Q) (A, error)) rpc.Handler {
	return func(ctx context.Context, raw []byte) ([]byte, error) {
		var q Q
		if json.Unmarshal(raw, &q) != nil {
			return nil, problem.New(problem.Malformed, "not a request about bookings", "check that both processes run versions that belong together")
		}
		a, err := answer(ctx, q)
		if err != nil {
			return nil, err
		}
		return json.Marshal(a)
	}
}

func (s *Seller) call(ctx context.Context, wait time.Duration, process, method string, request, answer any) error {
	ctx, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	raw, err := json.Marshal(request)
	if err == nil {
		raw, err = s.Calls.Call(ctx, process, method, raw)
	}
	if err != nil {
		return err
	}
	return json.Unmarshal(raw, answer)
}

var errNoHolder = problem.New(problem.Unavailable, "no process that holds the bookings answers", "ask the other carrier, or come without a booking")

// witness calls MethodWitness at a carrier. It tries the processes that have booking.Shard until one answers.
func (s *Seller) witness(ctx context.Context, carrier string, claims []claim) (witnessResponse, error) {
	holders, first := s.Holders(carrier), int(s.preferredHolder.Load())
	for i := range holders {
		at := (first + i) % len(holders)
		w := witnessResponse{process: holders[at]}
		if s.call(ctx, askWait, w.process, MethodWitness, claims, &w) == nil && len(w.Alone) == len(claims) {
			s.preferredHolder.Store(int64(at))
			return w, nil
		}
	}
	return witnessResponse{}, errNoHolder
}

// serveWitness serves MethodWitness.
func (s *Seller) serveWitness(ctx context.Context, claims []claim) (w witnessResponse, err error) {
	own, hasShard := s.Replica.Own(booking.Shard)
	if !hasShard {
		return w, errNoHolder
	}
	w.Life, w.Marks = own.Incarnation, map[string]uint64{}
	err = s.read(ctx, true, func(r machine.Reader) {
		w.Opened = booking.IsOpened(r, w.Life)
		for _, c := range claims {
			b := booking.Read(r, c.Ref)
			w.Alone = append(w.Alone, w.Opened && b != nil && b.HoldsAlone(r, c.Seat))
		}
	})
	for o, m := range s.Replica.Marks(booking.Shard) { // after the read, so that they cover the facts it saw
		w.Marks[o.String()] = m.Seq
	}
	return w, err
}
