package replica

import (
	"context"
	"errors"
	"sync"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/replica/state"
)

// forward sends the calls to the leader in one message. If the leader hangs, it waits until another
// is elected.
func (w *writer) forward(to string, calls []*call) {
	ctx, cancel := context.WithTimeout(w.ctx, 2*w.cfg.Tuning.RPCTimeout)
	var watch sync.WaitGroup
	defer watch.Wait()
	defer cancel()
	watch.Go(func() { w.cancelOnNewLeader(ctx, cancel, to) })
	raw, err := w.cfg.Calls.Call(ctx, to, methodPropose, encodeForward(w.shard, calls))
	if err != nil {
		w.router.suspectLeader()
		w.retry(calls, err, problem.Is(err, problem.Unavailable) || problem.Is(err, problem.Overloaded))
		return
	}
	out, err := decodeResults(raw)
	if err != nil || len(out) != len(calls) {
		w.retry(calls, errors.Join(errWire, err), false)
		return
	}
	var notWritten, unknown []*call
	for i, c := range calls {
		switch v := out[i]; {
		case problem.Is(v.err, problem.Unavailable):
			notWritten = append(notWritten, c)
		case problem.Is(v.err, problem.Unknown):
			unknown = append(unknown, c)
		default:
			c.result <- c.forCaller(v)
		}
	}
	w.retry(notWritten, errNotLeader, true)
	w.retry(unknown, errLost, false)
}

// leaderCheckInterval is how often a slow forwarded call checks that its target still leads.
const leaderCheckInterval = 50 * time.Millisecond

// cancelOnNewLeader cancels a forwarded call once the group has a different leader, because the old
// leader will commit nothing more.
func (w *writer) cancelOnNewLeader(ctx context.Context, cancel context.CancelFunc, target string) {
	// A call that is answered in its usual time causes no wake-up.
	began := time.Now()
	for pause(ctx, 2*w.cfg.Tuning.Gather); ctx.Err() == nil; pause(ctx, leaderCheckInterval) {
		if time.Since(began) > w.cfg.Tuning.Heartbeat {
			w.router.suspectLeader()
			began = time.Now()
		}
		if leader, _ := w.router.raft.leader(); leader != "" && leader != target {
			cancel()
			return
		}
	}
}

// A forwarded call encodes its proposals as an entry does. The reply has the outcome of each.
func encodeForward(shard int, calls []*call) []byte {
	size := 16
	for _, c := range calls {
		size += c.size
	}
	e := &enc{b: make([]byte, 0, size)}
	e.b = append(e.b, wireVersion)
	e.num(uint64(shard))
	e.num(uint64(len(calls)))
	for _, c := range calls {
		e.b = state.AppendProposal(e.b, &c.proposal)
	}
	return e.b
}

func decodeForward(p []byte) (shard int, out []machine.Proposal, err error) {
	d := newDec(p)
	shard = int(d.num())
	for n := d.count(); n > 0 && !d.bad; n-- {
		one, rest, err := state.NextProposal(d.p)
		if err != nil {
			return 0, nil, err
		}
		d.p = rest
		out = append(out, one.Proposal())
	}
	return shard, out, d.err()
}

func encodeResults(vs []callResult) []byte {
	e := newEnc()
	e.num(uint64(len(vs)))
	for i := range vs {
		v := &vs[i]
		if v.err != nil {
			p := problem.From(v.err)
			e.flag(true)
			e.str(string(p.Code))
			e.str(p.Message)
			e.str(p.Fix)
			e.num(uint64(p.RetryAfter.Milliseconds()))
			continue
		}
		e.flag(false)
		e.str(v.receipt.Origin)
		e.num(v.receipt.First)
		e.num(v.receipt.Last)
		e.num(uint64(v.receipt.Level))
		e.flag(v.receipt.Replayed)
		e.b = state.AppendRows(e.b, v.receipt.Rows)
	}
	return e.b
}

func decodeResults(p []byte) (out []callResult, err error) {
	d := newDec(p)
	n := d.count()
	origin := "" // most verdicts name the same one: make the string once
	for ; n > 0 && !d.bad; n-- {
		if d.flag() {
			q := problem.New(problem.Code(d.str()), d.str(), d.str())
			out = append(out, callResult{err: q.After(millis(d.num()))})
			continue
		}
		var v callResult
		if raw := d.raw(); string(raw) != origin {
			origin = string(raw)
		}
		v.receipt.Origin = origin
		v.receipt.First, v.receipt.Last = d.num(), d.num()
		v.receipt.Level, v.receipt.Replayed = machine.Level(d.num()), d.flag()
		if d.bad {
			break
		}
		if v.receipt.Rows, d.p, err = state.DecodeRows(d.p); err != nil {
			return nil, err
		}
		out = append(out, v)
	}
	return out, d.err()
}
