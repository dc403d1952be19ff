package feed

import (
	"slices"
	"time"

	"qianma/cluster/fact"
)

// lostAfter is how long no source must have offered a fact before it counts as lost. In that time
// every source is asked, and replicas fetch any facts that only a read model holds.
const lostAfter = 30 * time.Second

// replaces reports whether an origin is a later incarnation of another origin.
func replaces(later, earlier fact.Origin) bool {
	return TopicOf(later) == TopicOf(earlier) && later.Incarnation > earlier.Incarnation
}

// isFormerSelf reports whether the sink's own origin has replaced an origin. No follower tracks its own origin.
func (f *Follower) isFormerSelf(o fact.Origin) bool {
	if f.cfg.Own == nil {
		return false
	}
	own, known := f.cfg.Own()
	return known && replaces(own, o)
}

// forgetLost stops waiting for facts that a carrier announced and then lost with its disks. Their
// senders upload them again, under new addresses. If a source offers them after all, they are pulled.
func (f *Follower) forgetLost(t *track, now time.Duration) {
	switch {
	case !f.waitsInVain(t):
		t.lostAt = 0
	case t.lostAt == 0:
		t.lostAt = now + lostAfter
	case now >= t.lostAt:
		f.cfg.Logger.Warn("facts were lost with their carrier's disks; have senders run qianma upload resume",
			"feed", f.cfg.Name, "origin", t.origin.String(), "facts", t.known-t.tail.Seq)
		t.known, t.want = t.tail.Seq, t.tail.Seq
		t.ahead, t.aheadBytes = nil, 0
	}
}

// waitsInVain reports whether a retired origin lacks facts that no source had in its last catalog.
func (f *Follower) waitsInVain(t *track) bool {
	if t.known <= t.tail.Seq {
		return false
	}
	retired := slices.ContainsFunc(f.order, func(other *track) bool { return replaces(other.origin, t.origin) })
	offered := slices.ContainsFunc(f.sources, func(s *source) bool { return s.reported[t.origin] > t.tail.Seq })
	return retired && !offered
}
