package undo

import (
	"context"
	"errors"
	"fmt"
	"time"

	"qianma/cluster/fact"
	"qianma/cluster/member"
	"qianma/cluster/problem"
	"qianma/internal/admin"
)

// reader reads the facts that a province has accepted since a given time.
type reader struct {
	world     *admin.World
	calls     member.Calls
	since     time.Time
	reachable map[string]bool // by carrier: whether it has answered for every shard
}

// originHolders has an origin's highest sequence number, and the processes that have reached it.
type originHolders struct {
	last  uint64
	names []string
}

// read calls fn for each fact of a subsystem. The facts of each origin are in order.
func (r *reader) read(ctx context.Context, subsystem string, fn func(o fact.Origin, at time.Time, raw []byte) error) error {
	holdings, marks := r.findHolders(ctx, subsystem)
	if len(holdings) == 0 {
		return problem.New(problem.Unavailable, "no process of "+subsystem+" answers", "qianma status says why; then try again")
	}
	if shards := r.world.Unheard("", subsystem, marks); shards != nil {
		return problem.New(problem.Unavailable, "no holder of "+admin.ShardWords(shards)+" of "+subsystem+" answers", "qianma status says why; then try again")
	}
	for _, carrier := range r.world.Topology.Carriers {
		r.reachable[carrier] = r.world.Unheard(carrier, subsystem, marks) == nil
	}
	for name, h := range holdings {
		o, err := fact.ParseOrigin(name)
		if err != nil {
			return err
		}
		if err := r.readOrigin(ctx, o, h, fn); err != nil {
			return fmt.Errorf("facts of %s: %w", name, err)
		}
	}
	return nil
}

// findHolders returns the most complete holders of each origin, and the marks of each reachable process.
func (r *reader) findHolders(ctx context.Context, subsystem string) (map[string]originHolders, map[string]admin.Marks) {
	holdings, marks := map[string]originHolders{}, map[string]admin.Marks{}
	for _, p := range r.world.Topology.Select("", subsystem) {
		m, err := r.world.Marks(ctx, p.Name)
		if err != nil {
			continue // another replica may answer
		}
		marks[p.Name] = m
		for name, mark := range m.Origins {
			h := holdings[name]
			if mark.Seq > h.last {
				h = originHolders{last: mark.Seq}
			}
			if mark.Seq == h.last {
				h.names = append(h.names, p.Name)
			}
			holdings[name] = h
		}
	}
	return holdings, marks
}

func (r *reader) readOrigin(ctx context.Context, o fact.Origin, holders originHolders, fn func(fact.Origin, time.Time, []byte) error) error {
	at, err := r.findStart(ctx, o, holders)
	if err != nil {
		return err
	}
	for at < holders.last {
		blocks, err := r.fetch(ctx, o, holders, at, readBytes)
		if err != nil {
			return err
		}
		for i := range blocks {
			if err := eachFact(&blocks[i], func(at time.Time, raw []byte) error { return fn(o, at, raw) }); err != nil {
				return err
			}
			at = blocks[i].Last()
		}
	}
	return nil
}

// eachFact calls fn for each fact of a block, and stops at the first error.
func eachFact(b *fact.Block, fn func(at time.Time, raw []byte) error) (err error) {
	decodeErr := b.Facts(func(_ uint64, raw []byte) bool {
		err = fn(time.Unix(0, b.Stamp), raw)
		return err == nil
	})
	return errors.Join(err, decodeErr)
}

// clockSlack is how much later than its neighbours a block may be stamped, because leaders' clocks differ.
const clockSlack = time.Minute

// findStart returns, by binary search, the sequence number after which the period begins.
func (r *reader) findStart(ctx context.Context, o fact.Origin, h originHolders) (uint64, error) {
	low, high := uint64(0), h.last
	for low < high {
		middle := low + (high-low)/2
		blocks, err := r.fetch(ctx, o, h, middle, 1)
		if err != nil {
			return 0, err
		}
		if time.Unix(0, blocks[0].Stamp).Before(r.since.Add(-clockSlack)) {
			low = blocks[0].Last()
		} else {
			high = min(middle, blocks[0].First-1)
		}
	}
	return low, nil
}

// readBytes is the approximate size of one response.
const readBytes = 4 << 20

// fetch tries each holder in turn. On success it returns at least one block.
func (r *reader) fetch(ctx context.Context, o fact.Origin, h originHolders, after uint64, bytes int) ([]fact.Block, error) {
	var errs []error
	for _, name := range h.names {
		blocks, err := member.Facts{Shard: int(o.Shard), Origin: o.String(), After: after, Bytes: bytes}.Ask(ctx, r.calls, name)
		if err == nil && len(blocks) > 0 {
			return blocks, nil
		}
		errs = append(errs, err)
	}
	return nil, problem.Wrap(errors.Join(errs...), problem.Unavailable, "nobody hands out what was uploaded", "qianma status says who is unreachable; then try again")
}
