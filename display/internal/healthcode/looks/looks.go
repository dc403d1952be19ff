// Package looks bounds and records how gates and booths look people up by their documents.
//
// Such looks would be a trail of the person. So they are no facts and no entries of the audit
// log: each display keeps its own in files that no backup takes, for 14 days. It promises that
// they are shown to the person alone, and to an auditor as counts by gate.
package looks

import (
	"context"
	"errors"
	"sync"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/identity"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/colour"
	"qianma/display/internal/jobs"
	"qianma/display/internal/service/core"
)

// Config is what a Service needs beside the core.
type Config struct {
	Dir string // of the files; "": looks are bounded and not recorded
	// AskOthers calls Answer of every other display, and names those that did not answer.
	AskOthers func(ctx context.Context, question []byte) (answers [][]byte, silent []string)
	// TrailFrom is from when on a caller is told where a person was looked up, in Unix ms.
	TrailFrom func(context.Context, *access.Caller, identity.Person) (int64, error)
}

// Service is safe for concurrent use.
type Service struct {
	core *core.Core
	cfg  Config
	log  log

	mu     sync.Mutex
	minute time.Duration
	taken  map[string]int // looks of this minute, by gate
}

// New returns the service.
func New(c *core.Core, cfg Config) *Service {
	return &Service{core: c, cfg: cfg, log: log{dir: cfg.Dir}, taken: map[string]int{}}
}

// Part is the route and the jobs.
func (s *Service) Part() core.Part {
	part := core.Part{Routes: []web.Route{
		{Pattern: "GET /v1/gates/looks", Class: web.Normal, Access: access.Only(access.Auditor).Strict(), Handler: s.core.Bulk(s.showCounts)},
	}}
	if s.cfg.Dir != "" {
		part.PhoneJobs = []jobs.Job{{Name: "looks", Every: time.Second, Begin: jobs.Single(func(context.Context) error { return s.Flush() })}, s.log.indexJob()}
	}
	return part
}

// Flush writes the looks that wait for the disk, and removes those that are too old.
func (s *Service) Flush() error {
	if s.cfg.Dir == "" {
		return nil
	}
	return errors.Join(s.log.flush(), s.log.expire(s.core.Clock.Now()))
}

var errRate = problem.New(problem.RateExceeded, "this device has looked up as many people as it may in a minute",
	"wait as long as Retry-After says, and have people show their codes; give each device an access token of its own")

var errPlace = problem.New(problem.ScopeForbidden, "the place is outside the division of this gate's access token",
	"name a place in that division, or leave place out")

// Take records that the caller, a gate or booth, looks a person up. Past its rate, or for a place
// outside its division, it refuses instead, where access is enforced.
func (s *Service) Take(v *access.Visit, p identity.Person, place string) error {
	if !colour.Meet(place, v.Caller.Division) && v.Over(place) != nil { // a place around the gate hides no restriction
		return errPlace
	}
	gate := v.Caller.Principal
	if pause := s.pause(gate); pause > 0 && v.Enforced() {
		return errRate.After(pause)
	}
	if s.cfg.Dir != "" {
		s.log.add(look{Person: p.String(), At: s.core.Clock.Now().UTC(), Gate: gate, Booth: !v.Caller.Roles.Has(access.Gate), Place: place, Process: s.core.Name, bucket: bucketOf(p)})
	}
	return nil
}

// pause counts a look, and is how long the gate has to wait if that was one too many.
func (s *Service) pause(gate string) time.Duration {
	now := s.core.Clock.Elapsed()
	s.mu.Lock()
	defer s.mu.Unlock()
	if minute := now.Truncate(time.Minute); minute != s.minute {
		s.minute = minute
		clear(s.taken)
	}
	if s.taken[gate]++; s.taken[gate] <= access.LooksPerMinute {
		return 0
	}
	return s.minute + time.Minute - now
}
