package feed

import "time"

// windowSpan is how much of the link's recent throughput may be under way in the broker.
const windowSpan = 2 * time.Second

// window is a publisher's flow control.
//
// The broker sends the other carrier everything that it is given, in one queue for all subsystems,
// and cannot recall a message. A backlog in that queue would delay every other topic, and would
// cross the link a second time after followers have pulled it. So the broker gets only as much as
// the link will deliver soon, and a backlog is left to pulls.
type window struct {
	minBytes int
	acks     []ack // of the last windowSpan, oldest first
}

// ack records how far the other carrier held an origin at some time.
type ack struct {
	at  time.Duration
	seq uint64
}

// observe records the other carrier's watermark. Zero means that it has not reported yet.
func (w *window) observe(seq uint64, now time.Duration) {
	for len(w.acks) > 0 && (now-w.acks[0].at > windowSpan || w.acks[0].seq > seq) {
		w.acks = w.acks[1:]
	}
	if seq > 0 {
		w.acks = append(w.acks, ack{now, seq})
	}
}

// admits reports whether so many facts, of about factBytes each, may be under way.
func (w *window) admits(facts, factBytes uint64) bool {
	if facts*factBytes <= uint64(w.minBytes) {
		return true
	}
	return len(w.acks) > 0 && facts <= w.acks[len(w.acks)-1].seq-w.acks[0].seq
}
