package source

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"qianma/cluster/problem"
	pb "qianma/middle-store/middlestorepb"
)

// chain tries the stores in order, and hedges: if a store is slow, it asks the next store too. A paused store
// therefore delays lookups by hedge rather than callTimeout, until its circuit breaker opens.
type chain struct {
	ctx     context.Context
	cfg     Config
	met     *meters
	peers   []string // this carrier's stores first
	own     int      // how many peers are at this carrier
	hedges  *budget
	calls   *workers
	retries *budget // limits the retries after a timeout that bring no answer
	health  *health
}

func (s *Source) newChain(own, others []string) *chain {
	return &chain{ctx: s.ctx, cfg: s.cfg, met: s.met, peers: slices.Concat(own, others), own: len(own), hedges: s.hedges, calls: s.calls, retries: newBudget(), health: s.health}
}

// silentMax is how many stores may time out on one lookup, so that more stores do not mean a longer wait.
const silentMax = 4

type reply struct {
	resp     *pb.LookupResponse
	kind     Kind
	err      error
	timedOut bool
}

var errNoStore = errors.New("source: no middle store is known")

// ask returns the first good reply. The losing calls run on until their own timeout, so that their circuit
// breakers record the outcome.
func (c *chain) ask(req *pb.LookupRequest) (*pb.LookupResponse, Kind, error) {
	raw := req.Append(nil)
	replies := make(chan reply, len(c.peers))
	running, next, timeouts, retried := 0, 0, 0, 0
	order := c.order()
	hasNext := func() bool { return next < len(c.peers) && timeouts < silentMax }
	launch := func() {
		if hasNext() {
			peer := order[next]
			c.calls.start(func() { replies <- c.call(peer, raw, len(req.Persons)) })
			next++
			running++
		}
	}
	c.hedges.earn()
	c.retries.earn()
	launch()
	var errs []error
	for running > 0 {
		select {
		case r := <-replies:
			if r.err == nil {
				c.retries.refund(retried) // a retry that brings an answer costs no budget
				return r.resp, r.kind, nil
			}
			errs = append(errs, r.err)
			if running--; r.timedOut {
				timeouts++
			}
			switch {
			case !r.timedOut:
				launch()
			case hasNext() && c.retries.spend(): // a retry after a timeout can double the stores' work
				retried++
				launch()
			}
		case <-c.cfg.Clock.After(hedge):
			if hasNext() && !c.cfg.isBusy() && c.hedges.spend() {
				c.met.hedges.Inc()
				launch()
			}
		case <-c.ctx.Done():
			return nil, None, c.ctx.Err()
		}
	}
	if timeouts > 0 || slices.ContainsFunc(errs, isOverloaded) {
		c.health.markSlow()
	}
	return nil, None, errors.Join(append(errs, errNoStore)...)
}

func isOverloaded(err error) bool { return problem.Is(err, problem.Overloaded) }

// order returns the indexes of the peers to ask: this carrier's warm stores, its cold stores, and the others.
func (c *chain) order() []int {
	order := make([]int, 0, len(c.peers))
	var cold []int
	for i, peer := range c.peers {
		if i < c.own && c.health.isCold(peer) {
			cold = append(cold, i)
		} else {
			order = append(order, i)
		}
	}
	return slices.Insert(order, c.own-len(cold), cold...)
}

// kind returns the Kind of an answer from peer i.
func (c *chain) kind(i int) Kind {
	if i >= c.own {
		return OtherCarrier
	}
	return MiddleStore
}

// call asks one store under its breaker.
func (c *chain) call(i int, raw []byte, persons int) (r reply) {
	r.kind = c.kind(i)
	ctx, cancel := context.WithTimeout(c.ctx, c.cfg.limit(callTimeout))
	defer cancel()
	r.err = c.cfg.Guard.Do(ctx, c.peers[i], "lookup", func(ctx context.Context) error {
		answer, err := c.cfg.Caller.Call(ctx, c.peers[i], pb.MethodLookup, raw)
		if err != nil {
			return err
		}
		r.resp = new(pb.LookupResponse)
		if err := r.resp.Decode(answer); err != nil {
			return fmt.Errorf("source: %s: %w", c.peers[i], err)
		}
		if len(r.resp.Persons) != persons {
			return fmt.Errorf("source: %s answered about %d persons, asked about %d", c.peers[i], len(r.resp.Persons), persons)
		}
		if r.resp.Cold {
			c.health.markCold(c.peers[i])
		}
		return nil
	})
	if r.timedOut = ctx.Err() != nil; r.err == nil {
		r.err = c.cfg.checkFloor(r.resp)
	}
	return r
}

var errRestoring = errors.New("source: the middle store lacks tests that the province has had: see qianma status")

func (c *Config) checkFloor(resp *pb.LookupResponse) error {
	if c.Floor != nil && !resp.Marks.Covers(c.Floor()) {
		return errRestoring
	}
	return nil
}
