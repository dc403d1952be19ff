package main

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/simulated/contract"
)

// traffic holds the carriers' clients and every acknowledgement that they received.
type traffic struct {
	w        *world
	rng      *rand.Rand
	last     uint64
	asked    map[uint64]*ask
	ended    bool          // no new work
	inFlight int           // writes in flight
	quiet    time.Duration // clients send nothing until then

	factAt      map[string]string        // origin#sequence -> the fact that it was given to
	ackedLevel  map[string]machine.Level // its acknowledged level; only replicated facts survive a burn
	disksLostAt map[string]time.Duration // when each carrier last lost its disks
	acked       map[string][]acked       // by carrier, in the order of their answers
	factTimes   map[string]int64         // the times of the facts that expire

	writes, acks, replicated, reads int
	done                            map[string]int // acks by carrier

	lastAck        time.Duration
	lastDifference string // how replicas differed when they were last asked
}

// acked is an acknowledged write. Every later linearizable read must see it.
type acked struct {
	command []byte
	at      time.Duration
}

// ask is a request under way.
type ask struct {
	in   *instance
	then func(*contract.Answer) // nil: no answer came
}

func newTraffic(w *world) *traffic {
	return &traffic{w: w, rng: w.randomFor("clients"), asked: map[uint64]*ask{}, factAt: map[string]string{},
		ackedLevel: map[string]machine.Level{}, disksLostAt: map[string]time.Duration{}, acked: map[string][]acked{}, done: map[string]int{}, factTimes: map[string]int64{}}
}

const (
	clientTimeout = 5 * time.Second  // how long clients wait
	keyAge        = 20 * time.Second // how long replicas remember idempotency keys at least; see tuning
)

// ask sends a request to a host's process and hands over its answer, or nil when
// none has come in time.
func (t *traffic) ask(h *host, req contract.Request, then func(*contract.Answer)) {
	w := t.w
	t.last++
	id := t.last
	a := &ask{in: h.in, then: then}
	t.asked[id] = a
	req.Patience = clientTimeout
	raw, err := json.Marshal(req)
	if err != nil {
		w.fail("%v", err)
		return
	}
	w.at(w.now+t.delay(), func() {
		if a.in == nil && !h.poweredOff { // refused
			t.settle(id, nil)
		}
		a.in.deliver(contract.Asked, id, raw)
	})
	w.at(w.now+clientTimeout+100*time.Millisecond, func() { t.settle(id, nil) })
}

// hungUp fails the pending requests to a process that has ended.
func (t *traffic) hungUp(in *instance) {
	for _, id := range slices.Sorted(maps.Keys(t.asked)) {
		if t.asked[id].in == in {
			t.w.at(t.w.now+t.delay(), func() { t.settle(id, nil) })
		}
	}
}

func (t *traffic) delay() time.Duration {
	return 100*time.Microsecond + time.Duration(t.rng.ExpFloat64()*float64(300*time.Microsecond))
}

// answered receives a process's answer. It runs during that process's turn.
func (t *traffic) answered(in *instance, id uint64, raw []byte) {
	sent := t.w.now // the process's own clock runs on during its turn, past faults that come after it
	t.w.at(in.now+t.delay(), func() {
		var out contract.Answer
		if err := json.Unmarshal(raw, &out); err != nil {
			t.w.fail("an answer that cannot be read: %v", err)
			return
		}
		out.Sent = sent
		t.settle(id, &out)
	})
}

func (t *traffic) settle(id uint64, out *contract.Answer) {
	if a := t.asked[id]; a != nil {
		delete(t.asked, id)
		a.then(out)
	}
}

// randomHost returns a random machine of a carrier.
func (t *traffic) randomHost(carrier string) *host {
	hosts := t.w.hostsOf(carrier)
	return hosts[t.rng.IntN(len(hosts))]
}

// client makes one write at a time. It keeps using a machine as long as the machine answers.
type client struct {
	carrier string
	at      *host
}

// later schedules do after an exponentially distributed delay with the given mean.
func (t *traffic) later(mean time.Duration, do func()) {
	t.w.at(t.w.now+time.Duration(t.rng.ExpFloat64()*float64(mean)), do)
}

// write has a client send its next command and retry until it is acknowledged, and then schedules the next write.
func (t *traffic) write(c *client) {
	switch {
	case t.ended:
		return
	case t.w.now < t.quiet:
		t.w.at(t.quiet, func() { t.write(c) })
		return
	}
	t.writes++
	t.inFlight++
	req := contract.Request{Do: contract.Propose, Commands: [][]byte{t.command()}}
	binary.BigEndian.PutUint64(req.Key[:], t.rng.Uint64())
	binary.BigEndian.PutUint64(req.Key[8:], uint64(t.writes))
	t.try(c, req, t.w.now, func(r machine.Receipt) {
		t.inFlight--
		if t.w.schedule.Both && t.rng.IntN(3) == 0 {
			t.await(c.carrier, r)
		}
		t.later(60*time.Millisecond, func() { t.write(c) })
	})
}

// command returns a command that has not been sent yet.
func (t *traffic) command() []byte { return subsystems[t.w.schedule.Rules].command(uint64(t.writes)) }

// writeOnce writes without waiting for the answer.
func (t *traffic) writeOnce(h *host) {
	t.writes++
	t.inFlight++
	req := contract.Request{Do: contract.Propose, Commands: [][]byte{t.command()}}
	t.ask(h, req, func(out *contract.Answer) {
		t.inFlight--
		if out != nil && out.Problem == "" && out.Receipt.Last != 0 { // a write that was validated twice is a duplicate
			t.ack(h.boot.Carrier, req.Commands, out)
		}
	})
}

// try sends a write until it is acknowledged. If that takes so long that its idempotency key may have expired, the write
// can end as a duplicate, whose event id is unknown.
func (t *traffic) try(c *client, req contract.Request, since time.Duration, done func(machine.Receipt)) {
	t.ask(c.at, req, func(out *contract.Answer) {
		switch {
		case out == nil || out.Problem == string(problem.Unavailable) || out.Problem == string(problem.Unknown) || out.Problem == string(problem.Overloaded):
			c.at = t.randomHost(c.carrier)
			t.later(100*time.Millisecond, func() { t.try(c, req, since, done) })
		case out.Problem != "":
			t.w.fail("a write was refused: %s: %s", out.Problem, out.Detail)
		case out.Receipt.Last == 0 && t.w.now > since+keyAge:
			t.inFlight--
			t.write(c)
		default:
			t.ack(c.carrier, req.Commands, out)
			done(out.Receipt)
		}
	})
}

func (t *traffic) ack(carrier string, commands [][]byte, out *contract.Answer) {
	r, now := &out.Receipt, t.w.now
	t.w.logUntailed("client: a write is at %s#%d, %s", r.Origin, r.First, r.Level)
	if gap := t.w.schedule.Gap.D(); gap > 0 && t.acks > 0 && now-t.lastAck > gap {
		t.w.fail("nothing was acknowledged for %v, which is more than %v", now-t.lastAck, gap)
	}
	t.acks++
	t.done[carrier]++
	t.lastAck = now
	if r.Last == 0 {
		t.w.fail("a new write has no address: %+v", *r)
		return
	}
	for i, c := range commands {
		at := fmt.Sprintf("%s#%d", r.Origin, r.First+uint64(i))
		if old, ok := t.factAt[at]; ok && old != string(c) {
			t.w.fail("the address %s was given to two facts", at)
		}
		t.factAt[at] = string(c)
		t.recordLevel(carrier, at, r.Level, out.Sent)
		if out.Sent >= t.disksLostAt[carrier] {
			t.acked[carrier] = append(t.acked[carrier], acked{c, now})
		}
	}
}

// recordLevel records the level at which an event id was acknowledged.
func (t *traffic) recordLevel(carrier, at string, level machine.Level, sentAt time.Duration) {
	if level >= machine.Replicated || sentAt >= t.disksLostAt[carrier] {
		t.ackedLevel[at] = max(t.ackedLevel[at], level)
	}
}

// forgetUnreplicated forgets a carrier's acknowledged facts that were not known to be replicated, after the carrier has lost
// its disks. The carrier may reuse their event ids.
func (t *traffic) forgetUnreplicated(carrier string) {
	t.disksLostAt[carrier], t.acked[carrier] = t.w.now, nil
	for at, level := range t.ackedLevel {
		if level < machine.Replicated && strings.HasPrefix(at, carrier+"/") {
			delete(t.ackedLevel, at)
			delete(t.factAt, at)
		}
	}
}

// await has a client wait for the acknowledgement that its write is replicated to the other carrier.
func (t *traffic) await(carrier string, r machine.Receipt) {
	t.ask(t.randomHost(carrier), contract.Request{Do: contract.Await, Receipt: r}, func(out *contract.Answer) {
		if out == nil || out.Problem != "" || out.Receipt.Level < machine.Replicated {
			return
		}
		t.replicated++
		for seq := r.First; seq <= r.Last; seq++ {
			t.recordLevel(carrier, fmt.Sprintf("%s#%d", r.Origin, seq), machine.Replicated, out.Sent)
		}
	})
}

// read has a client make linearizable reads. Each read must see a sample of the writes that were acknowledged before the
// read began.
func (t *traffic) read(carrier string) {
	switch {
	case t.ended:
		return
	case t.w.now < t.quiet:
		t.w.at(t.quiet, func() { t.read(carrier) })
		return
	}
	again := func() { t.later(100*time.Millisecond, func() { t.read(carrier) }) }
	all := t.acked[carrier]
	if len(all) == 0 {
		again()
		return
	}
	req := contract.Request{Do: contract.Holds, Newest: true}
	var want []acked
	for i := range min(4, len(all)) { // the newest write, and some random others
		at := len(all) - 1
		if i > 0 {
			at = t.rng.IntN(len(all))
		}
		want = append(want, all[at])
		req.Facts = append(req.Facts, all[at].command)
	}
	h, asked := t.randomHost(carrier), t.w.now
	t.ask(h, req, func(out *contract.Answer) {
		defer again()
		if out == nil || out.Problem != "" || asked <= t.disksLostAt[carrier] {
			return
		}
		t.reads++
		for i, known := range out.Holds {
			if !known {
				t.w.fail("a linearizable read at %s lacks what was acknowledged %v before it was asked for", h.name, asked-want[i].at)
			}
		}
	})
}
