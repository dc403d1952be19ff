package web

import (
	"cmp"
	"math/rand/v2"
	"net/http"
	"strings"
	"time"

	"qianma/cluster/pace"
	"qianma/cluster/problem"
)

// busyHeader is on every answer of a process that refuses some requests. It asks clients
// that have a saved code or a spool to hold back for so many seconds.
const busyHeader = "X-Busy"

var busySeconds = []string{"30"}

// cohortPeriod is how long people keep their cohort, so nobody is refused all morning.
const cohortPeriod = time.Minute

var rankOf = [numClasses]rank{Optional: rankOptional, Normal: rankNormal, Vital: rankVital}

// admit takes a slot for a request, or returns the refusal. It looks at neither the pass nor
// the body. The gate is nil for a route with Triage, whose handler takes the slot.
func (e *endpoint) admit(w http.ResponseWriter, r *http.Request, weight int) (*gate, error) {
	s := e.s
	if e.class != Operations {
		s.turnstile.Load().pass()
		level, congested := s.threshold.read()
		if e.class == Vital {
			pace.Serving(level > 0)
		}
		if level > 0 {
			w.Header()[busyHeader] = busySeconds
		}
		priority := s.priority(r, rankOf[e.class], congested)
		err := s.checkPriority(priority, level)
		if err == nil && e.triage {
			return nil, nil
		}
		s.observe(r, priority)
		if err != nil {
			s.countRefusal(e.class)
			return nil, err
		}
	}
	g := s.gates[e.class]
	if !g.enter(r.Context(), weight) {
		s.countRefusal(e.class)
		return nil, busy(e.class)
	}
	return g, nil
}

func (s *Server) countRefusal(c Class) {
	s.meter.shed[c].Inc()
	if c == Vital {
		s.shed.Store(int64(s.cfg.Clock.Elapsed() + recently))
	}
}

// observe shows a request to the threshold. Its queueing delay is how long it lay unread, plus
// the present wait for a vital slot.
func (s *Server) observe(r *http.Request, priority float64) {
	if s.threshold.count(priority) {
		s.threshold.sample(s.socketDelay(r) + s.gates[Vital].longestWait())
	}
}

// priority is a request's rank plus its cohort. Only a congested process needs the cohort.
func (s *Server) priority(r *http.Request, of rank, congested bool) float64 {
	if !congested {
		return float64(of)
	}
	return float64(of) + cohort(personKey(r), s.cfg.Clock.Now())
}

// checkPriority returns the refusal of a request whose priority is below the level.
func (s *Server) checkPriority(priority, level float64) error {
	deficit := level - priority
	if deficit <= 0 {
		return nil
	}
	if rank(priority) == rankNormal && s.threshold.takeReserve() {
		return nil
	}
	return refusals[min(int(deficit*float64(len(refusals))), len(refusals)-1)]
}

// refusals are made once, since past capacity most requests get one. The further a request is
// below the level, the longer its client is told to wait.
var refusals = [...]*problem.Problem{overloaded(time.Second), overloaded(2 * time.Second), overloaded(3 * time.Second), overloaded(4 * time.Second)}

// personKey is what best identifies a request's person without verifying anything. A retry
// has the same key, so retrying at once or at another process gains nothing.
func personKey(r *http.Request) string {
	for parameter := range strings.SplitSeq(r.URL.RawQuery, "&") {
		if person, found := strings.CutPrefix(parameter, "person="); found {
			return person
		}
	}
	return cmp.Or(r.Header.Get("Idempotency-Key"), r.Header.Get("Authorization"), r.Header.Get("X-Forwarded-For"), r.RemoteAddr)
}

// cohort hashes a key to [0, 1), alike in all processes.
func cohort(key string, now time.Time) float64 {
	hash := uint64(14695981039346656037) // FNV-1a, which hash/fnv has only for byte slices
	for i := range len(key) {
		hash = (hash ^ uint64(key[i])) * 1099511628211
	}
	period := uint64(now.Truncate(cohortPeriod).Unix())
	return float64(rand.NewPCG(period, hash).Uint64()>>32) / (1 << 32) // few enough bits that adding a rank never rounds up
}
