package main

import (
	"math/rand/v2"
	"time"

	"qianma/cluster/simulated/contract"
)

// network carries bytes between processes. As in TCP, bytes are ordered within a connection but not between connections.
// A cut link loses no data: the data is retransmitted when the link is restored, unless either side has closed the
// connection by then.
type network struct {
	w    *world
	rng  *rand.Rand
	ends map[uint64]*end
	last uint64
	cuts map[[2]string]int           // from, to: how many faults cut it
	slow map[[2]string]time.Duration // from, to: mean extra delay
	rate map[[2]string]uint64        // from, to: bytes a second, if the link is limited
	busy map[[2]string]time.Duration // from, to: until when a limited link is sending
}

// end is one side of a connection.
type end struct {
	id        uint64
	in        *instance
	peer      *end          // nil: not connected
	to        string        // the host asked for
	drainedAt time.Duration // when all sent frames will have arrived
	held      []frame       // sent over a link that is cut
	closed    bool
}

type frame struct {
	kind contract.Kind
	body []byte
}

func newNetwork(w *world) network {
	return network{w: w, rng: w.randomFor("network"), ends: map[uint64]*end{}, cuts: map[[2]string]int{},
		slow: map[[2]string]time.Duration{}, rate: map[[2]string]uint64{}, busy: map[[2]string]time.Duration{}}
}

// delay is how long a message takes.
func (n *network) delay(from, to string) time.Duration {
	d := 50*time.Microsecond + time.Duration(n.rng.ExpFloat64()*float64(150*time.Microsecond))
	if n.rng.IntN(200) == 0 {
		d += time.Duration(n.rng.ExpFloat64() * float64(5*time.Millisecond))
	}
	if s := n.slow[[2]string{from, to}]; s > 0 {
		d += time.Duration(n.rng.ExpFloat64() * float64(s))
	}
	return d
}

func (n *network) isCut(from, to string) bool { return n.cuts[[2]string{from, to}] > 0 }

func (n *network) add(in *instance, to string) *end {
	n.last++
	e := &end{id: n.last, in: in, to: to}
	n.ends[e.id] = e
	return e
}

// dial starts a connection. The process learns the result from a later frame.
func (n *network) dial(in *instance, to string) uint64 {
	e := n.add(in, to)
	n.w.at(in.tick()+n.delay(in.h.name, to), func() { n.tryConnect(e, time.Second) })
	return e.id
}

// tryConnect is a connection attempt, like a TCP SYN. An unanswered attempt is repeated with exponential backoff.
func (n *network) tryConnect(e *end, again time.Duration) {
	from, to := e.in.h.name, e.to
	h := n.w.host(to)
	switch {
	case e.closed || e.in.exited:
	case h == nil || h.poweredOff || n.isCut(from, to) || n.isCut(to, from) || n.w.now < h.pausedUntil:
		n.w.at(n.w.now+again, func() { n.tryConnect(e, 2*again) })
	case h.in == nil:
		n.w.at(n.w.now+n.delay(to, from), func() { e.in.deliver(contract.Refused, e.id, nil) })
	default:
		e.peer = n.add(h.in, from)
		e.peer.peer = e
		h.in.deliver(contract.Incoming, e.peer.id, []byte(from))
		n.w.at(n.w.now+n.delay(to, from), func() { e.in.deliver(contract.Opened, e.id, nil) })
		e.peer.drainedAt = n.w.now + time.Millisecond
	}
}

// send puts a frame on its way to the other end.
func (n *network) send(in *instance, id uint64, kind contract.Kind, body []byte) {
	if e := n.ends[id]; e != nil && !e.closed {
		in.tick()
		n.put(e, in.now, frame{kind, body})
	}
}

func (n *network) put(e *end, now time.Duration, f frame) {
	e.closed = e.closed || f.kind == contract.Closed
	if e.peer == nil {
		delete(n.ends, e.id)
		return
	}
	link := [2]string{e.in.h.name, e.peer.in.h.name}
	if rate := n.rate[link]; rate > 0 {
		now = max(now, n.busy[link]) + time.Duration(len(f.body))*time.Second/time.Duration(rate)
		n.busy[link] = now
	}
	e.drainedAt = max(e.drainedAt+1, now+n.delay(link[0], link[1]))
	n.w.at(e.drainedAt, func() { n.arrive(e, f) })
}

func (n *network) arrive(e *end, f frame) {
	from, to := e.in.h, e.peer.in.h
	switch {
	case n.isCut(from.name, to.name) || len(e.held) > 0 || to.poweredOff:
		e.held = append(e.held, f)
	case e.peer.in.exited || e.peer.closed:
		n.reset(e)
	default:
		e.peer.in.deliver(f.kind, e.peer.id, f.body)
	}
	if f.kind == contract.Closed && len(e.held) == 0 {
		delete(n.ends, e.id)
	}
}

// reset answers a frame on an unknown connection by closing the sender's end, like a TCP RST.
func (n *network) reset(e *end) {
	if !e.closed {
		n.w.at(n.w.now+n.delay(e.peer.in.h.name, e.in.h.name), func() { e.in.deliver(contract.Closed, e.id, nil) })
	}
}

// resend delivers the frames that were held back on links that work again.
func (n *network) resend() {
	for id := uint64(1); id <= n.last; id++ {
		if e := n.ends[id]; e != nil {
			n.release(e)
		}
	}
}

func (n *network) release(e *end) {
	if len(e.held) == 0 || e.peer == nil || n.isCut(e.in.h.name, e.peer.in.h.name) || e.peer.in.h.poweredOff {
		return
	}
	held := e.held
	e.held = nil
	e.drainedAt = max(e.drainedAt, n.w.now+time.Duration(n.rng.IntN(int(300*time.Millisecond))))
	for _, f := range held {
		e.drainedAt++
		n.w.at(e.drainedAt, func() { n.arrive(e, f) })
	}
}

// closeAll closes the connections of a process that has ended.
func (n *network) closeAll(in *instance) {
	for id := uint64(1); id <= n.last; id++ {
		if e := n.ends[id]; e != nil && e.in == in && !e.closed {
			n.put(e, n.w.now, frame{contract.Closed, nil})
		}
	}
}

// poweredOn delivers held frames, so that peers learn that the host's former process is gone.
func (n *network) poweredOn(*host) { n.resend() }

// cut and heal break and restore one direction of a link.
func (n *network) cut(from, to string) { n.cuts[[2]string{from, to}]++ }

func (n *network) heal(from, to string) {
	n.cuts[[2]string{from, to}]--
	n.resend()
}
