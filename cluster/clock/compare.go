package clock

import (
	"context"
	"encoding/binary"
	"errors"
	"log/slog"
	"sync"
	"time"
)

// Method is the RPC that asks a process for its machine's time. Answer is the response.
const Method = "node.Clock"

// Answer is the machine's time, as a peer is told it.
func (c *Common) Answer() []byte {
	return binary.BigEndian.AppendUint64(nil, uint64(c.Machine().UnixNano()))
}

// Caller calls another process; *rpc.Pool is one.
type Caller interface {
	Call(ctx context.Context, peer, method string, req []byte) ([]byte, error)
}

var errMalformed = errors.New("clock: malformed time")

// Intervals between comparisons: short until the first comparison, and long while this machine's
// clock runs evenly, which it can tell without a call. maxRoundTrip is the longest round trip that
// still gives a useful answer: half of it is the error.
const (
	eager        = 200 * time.Millisecond
	pace         = 2 * time.Second
	calm         = 10 * time.Second
	maxRoundTrip = 200 * time.Millisecond
)

// PeersMax is how many peers it is worth to ask.
const PeersMax = 6

// Compare asks peers for their time, again and again until ctx ends, and says so
// when the machine's clock goes wrong or right. With fewer than PeersMin it returns
// at once: then the clock is the machine's.
func (c *Common) Compare(ctx context.Context, calls Caller, peers []string, log *slog.Logger) {
	if len(peers) < PeersMin {
		return
	}
	wait := eager
	for off := time.Duration(0); ctx.Err() == nil; {
		ahead := c.ask(ctx, calls, peers)
		if len(ahead) >= PeersMin {
			wait = pace
			off = note(log, off, c.Hear(ahead))
		}
		Wait(ctx, Real, wait)
		wait = min(2*wait, pace) // peers that answer too late are busy
		if len(ahead) >= PeersMin {
			for waited := wait; waited < calm && c.runsEvenly() && ctx.Err() == nil; waited += wait {
				Wait(ctx, Real, wait)
			}
		}
	}
}

// runsEvenly is whether the machine's clock was right when it was last compared, and
// has since moved as the monotonic one has.
func (c *Common) runsEvenly() bool {
	even, ok := c.even(c.run())
	return ok && c.Off() == 0 && c.machine.Now().Sub(even).Abs() <= step
}

func note(log *slog.Logger, was, off time.Duration) time.Duration {
	switch {
	case off != 0 && was == 0:
		log.Error("this machine's clock is wrong: the time of its peers is used until it is put right", "off", off.Round(time.Millisecond).String())
	case off == 0 && was != 0:
		log.Info("this machine's clock is right again")
	}
	return off
}

// ask returns how far ahead the clock of each peer is that answers in time.
func (c *Common) ask(ctx context.Context, calls Caller, peers []string) (ahead []time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, maxRoundTrip)
	defer cancel()
	var mu sync.Mutex
	var wg sync.WaitGroup
	for _, peer := range peers {
		wg.Go(func() {
			d, err := c.askOne(ctx, calls, peer)
			if err != nil {
				return
			}
			mu.Lock()
			defer mu.Unlock()
			ahead = append(ahead, d)
		})
	}
	wg.Wait()
	return ahead
}

// askOne compares with one peer, as of the middle of the round trip.
func (c *Common) askOne(ctx context.Context, calls Caller, peer string) (ahead time.Duration, err error) {
	asked := time.Now()
	raw, err := calls.Call(ctx, peer, Method, nil)
	now := c.Machine()
	took := time.Since(asked) // last: a process that was stopped on the way has taken too long
	switch {
	case err != nil:
		return 0, err
	case len(raw) != 8:
		return 0, errMalformed
	case took > maxRoundTrip:
		return 0, context.DeadlineExceeded
	}
	told := time.Unix(0, int64(binary.BigEndian.Uint64(raw)))
	return told.Sub(now.Add(-took / 2).Round(0)), nil
}
