package backbone

import (
	"context"
	"errors"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/nats-io/nats-server/v2/server"

	"qianma/cluster/broker"
	"qianma/cluster/topology"
)

// The leaf link between two carriers has been seen to hang for hours with both ends believing in
// it. So a heartbeat travels the same path as facts (a publish into OUT, the link, the source, the
// other's IN), and the watchdog trusts its arrival, not the server's report of its connections.
//
// When heartbeats stop the watchdog first finds out where the path is broken. A link that is down
// needs no remedy: the server dials on by itself. Any other fault gets one remedy at a time, each
// with time to work: kick the link's connections, make the IN stream anew, restart the server.

// remedy is one step of the watchdog.
type remedy string

const (
	noRemedy      remedy = ""
	kickLink      remedy = "kick the leaf connections"
	remakeStream  remedy = "make the sourced stream anew"
	restartServer remedy = "restart the NATS server"
)

// observation is the watchdog's observation of one link at one moment.
type observation struct {
	quiet     time.Duration // since the last heartbeat from there
	dials     bool          // we dial; else it dials us
	reachable bool          // its leaf listener greets us; on the side that is dialled: a connection stands
	connected bool          // a leaf connection stands
	answers   bool          // its JetStream answers through the link
}

// link is the watchdog's memory of one other carrier.
type link struct {
	other string

	mu          sync.Mutex
	seq         uint64    // place of the newest message heard
	beat        time.Time // when it was heard
	down        time.Time // when the line was last seen down
	acted       time.Time
	tries       int
	observation observation
	done        map[remedy]int
}

func newLink(other string, now time.Time) *link {
	return &link{other: other, beat: now, done: map[remedy]int{}}
}

// recordHeartbeat records the position of the newest heartbeat or facts. An unchanged position is ignored.
func (k *link) recordHeartbeat(seq uint64, now time.Time) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if seq != 0 && seq != k.seq {
		k.seq, k.beat, k.tries = seq, now, 0
	}
}

func (k *link) quiet(now time.Time) time.Duration {
	k.mu.Lock()
	defer k.mu.Unlock()
	return now.Sub(k.beat)
}

// chooseRemedy picks the remedy for an observation, at most one per actAfter and each time after a longer
// wait: a remedy that did not help must not become the next outage.
func (k *link) chooseRemedy(s observation, now time.Time, quietMax, actAfter time.Duration) remedy {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.observation = s
	if !s.reachable {
		k.down = now
	}
	if s.quiet < quietMax || now.Sub(k.acted) < actAfter<<min(k.tries, 5) {
		return noRemedy
	}
	r := k.mildestRemedy(s, now.Sub(k.down) < actAfter)
	if r != noRemedy {
		k.acted = now
		k.tries++
		k.done[r]++
	}
	return r
}

// mildestRemedy goes from the mildest remedy to the strongest. Only the side that dials
// restarts its server: the other cannot know whether it is to blame. A line that
// has just come back is for the server to dial.
func (k *link) mildestRemedy(s observation, justRecovered bool) remedy {
	switch {
	case !s.reachable:
		return noRemedy // the line or the other side is down
	case !s.connected && justRecovered:
		return noRemedy
	case !s.connected:
		return restartServer // it should have dialled long ago
	case s.answers && k.tries%2 == 0:
		return remakeStream // the link works, the sourcing does not
	case k.tries == 0 || !s.dials:
		return kickLink
	}
	return restartServer
}

func (k *link) report() (s observation, done map[remedy]int) {
	k.mu.Lock()
	defer k.mu.Unlock()
	done = map[remedy]int{}
	for r, n := range k.done {
		done[r] = n
	}
	return k.observation, done
}

// inspectLink inspects the link. Only called while it is quiet.
func (b *Backbone) inspectLink(ctx context.Context, k *link, now time.Time) observation {
	s := observation{quiet: k.quiet(now), connected: len(b.leafIDs(k.other)) > 0, dials: b.layout.dials(k.other)}
	if s.reachable = s.connected; s.dials {
		s.reachable = b.leafListenerAnswers(ctx, k.other)
	}
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	s.answers = b.broker.OtherAnswers(ctx, k.other) == nil
	return s
}

// leafListenerAnswers says whether a leaf listener of the other carrier speaks first, as
// they do. A port that merely opens may be a line that swallows everything.
func (b *Backbone) leafListenerAnswers(ctx context.Context, other string) bool {
	for _, p := range b.layout.others[other] {
		if addr := b.cfg.leafOf(p); addr != "" && sendsGreeting(ctx, addr) {
			return true
		}
	}
	return false
}

func sendsGreeting(ctx context.Context, addr string) bool {
	d := net.Dialer{Timeout: time.Second}
	c, err := d.DialContext(ctx, "tcp", addr)
	if err != nil {
		return false
	}
	defer c.Close()
	_ = c.SetReadDeadline(time.Now().Add(time.Second))
	_, err = c.Read(make([]byte, 1))
	return err == nil
}

// leafIDs are the leaf connections to another carrier's backbones.
func (b *Backbone) leafIDs(other string) []uint64 {
	s := b.nats.server()
	if s == nil {
		return nil
	}
	z, err := s.Leafz(&server.LeafzOptions{})
	if err != nil {
		return nil
	}
	var ids []uint64
	for _, l := range z.Leafs {
		if slices.ContainsFunc(b.layout.others[other], func(p topology.Process) bool { return p.Name == l.Name }) {
			ids = append(ids, l.ID)
		}
	}
	return ids
}

func (b *Backbone) applyRemedy(ctx context.Context, k *link, r remedy) error {
	b.log.Warn("the link to the other carrier is stale", "other", k.other, "remedy", string(r))
	switch r {
	case kickLink:
		var faults []error
		for _, id := range b.leafIDs(k.other) {
			faults = append(faults, b.nats.server().DisconnectClientByID(id))
		}
		return errors.Join(faults...)
	case remakeStream:
		return b.broker.Remake(ctx, broker.In(k.other))
	case restartServer:
		return b.nats.restart(b.nats.server(), "the leaf link is stale", false)
	}
	return nil
}
