package wire

import (
	"math/rand/v2"
	"sync"
	"time"
)

// timedPacket is a packet and when it is to arrive.
type timedPacket struct {
	at     time.Time
	packet []byte
}

// shape applies a rule's faults to each packet that leaves one carrier. It is safe for concurrent use. It is deterministic,
// given the same seed and the same packets at the same times.
type shape struct {
	mu    sync.Mutex // protects the fields below
	rule  *Rule
	rand  *rand.Rand
	free  time.Time // when the rate lets the next packet go
	harm  Harm
	clock func() time.Time
}

func newShape(from string, clock func() time.Time) *shape {
	return &shape{harm: Harm{From: from}, clock: clock}
}

// set puts a rule in force. nil removes the rule.
func (s *shape) set(r *Rule) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.rule, s.free = r, time.Time{}
	if r != nil {
		s.rand = rand.New(rand.NewPCG(r.Seed, 0x9ac4e7))
	}
}

// now returns the rule in force, or nil.
func (s *shape) now() *Rule {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.current()
}

func (s *shape) current() *Rule {
	if s.rule != nil && !s.rule.Until.IsZero() && s.clock().After(s.rule.Until) {
		s.rule = nil
	}
	return s.rule
}

func (s *shape) counts() Harm {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.harm
}

// pass returns the deliveries of a packet: none if it is lost, two if it is duplicated. It may modify and retain packet.
func (s *shape) pass(packet []byte) []timedPacket {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.harm.Packets++
	now, r := s.clock(), s.current()
	if r == nil {
		return []timedPacket{{now, packet}}
	}
	if s.hit(r.Loss) {
		s.harm.Lost++
		return nil
	}
	out := []timedPacket{{s.due(now, r, len(packet)), packet}}
	if s.hit(r.Duplicate) {
		s.harm.Duplicated++
		out = append(out, timedPacket{s.due(now, r, len(packet)), append([]byte(nil), packet...)})
	}
	if s.hit(r.Corrupt) && len(packet) > 0 {
		s.harm.Corrupted++
		packet[s.rand.IntN(len(packet))] ^= 1 << s.rand.IntN(8)
	}
	return out
}

func (s *shape) hit(share float64) bool { return share > 0 && s.rand.Float64() < share }

// due returns when a packet arrives: after its delay, unless it is reordered, and no earlier than the rate limit allows.
func (s *shape) due(now time.Time, r *Rule, size int) time.Time {
	at := now
	switch {
	case s.hit(r.Reorder):
		s.harm.Reordered++
	case r.Delay > 0:
		s.harm.Delayed++
		at = at.Add(r.Delay)
		if r.Jitter > 0 {
			at = at.Add(time.Duration(s.rand.Int64N(int64(2*r.Jitter+1))) - r.Jitter)
		}
	}
	if r.BytesRate > 0 {
		if s.free.Before(now) {
			s.free = now
		}
		s.free = s.free.Add(time.Duration(size) * time.Second / time.Duration(r.BytesRate))
		if s.free.After(at) {
			at = s.free
		}
	}
	return at
}

func (s *shape) overflowed() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.harm.Overflowed++
}
