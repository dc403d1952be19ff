// Package looks rate-limits and records looks. A look is a lookup of a person by a gate or booth.
//
// A person's looks reveal their movements, so they are stored neither as facts nor in the audit log. Each
// display keeps its own looks for 14 days, in files that are not backed up. Only the person can see them.
// An auditor gets only the count for each gate.
package looks

import (
	"context"
	"errors"
	"sync"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/colour"
	"qianma/display/internal/jobs"
	"qianma/display/internal/service/core"
	"qianma/internal/domain/identity"
)

// Config holds the dependencies of a Service.
type Config struct {
	Dir string // for the files; if empty, looks are limited but not recorded
	// AskOthers calls Answer of every other display, and names those that did not answer.
	AskOthers func(ctx context.Context, question []byte) (answers [][]byte, silent []string)
	// TrailFrom returns the time, in Unix ms, from which the caller may see the gate and place of a
	// person's looks.
	TrailFrom func(context.Context, *access.Caller, identity.Person) (int64, error)
}

// Service limits, records and searches looks. It is safe for concurrent use.
type Service struct {
	core *core.Core
	cfg  Config
	log  log

	mu          sync.Mutex
	minute      time.Duration  // the start of the current minute, by Clock.Elapsed
	countByGate map[string]int // the looks in that minute
}

// New returns the service.
func New(c *core.Core, cfg Config) *Service {
	return &Service{core: c, cfg: cfg, log: log{dir: cfg.Dir}, countByGate: map[string]int{}}
}

// Part returns the auditors' route, and the jobs that flush and index the files.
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

// Take records that the caller, a gate or booth, looks up p. If access is enforced, it refuses a caller
// that exceeds its rate or names a place outside its division.
func (s *Service) Take(v *access.Visit, p identity.Person, place string) error {
	if !colour.Meet(place, v.Caller.Division) && v.Over(place) != nil { // a place that contains the gate's division hides no restriction
		return errPlace
	}
	gate := v.Caller.Principal
	if pause := s.countLook(gate); pause > 0 && v.Enforced() {
		return errRate.After(pause)
	}
	if bad := v.CountLookup(); bad != nil {
		return bad
	}
	if s.cfg.Dir != "" {
		s.log.add(look{Person: p.String(), At: s.core.Clock.Now().UTC(), Gate: gate, Booth: !v.Caller.Roles.Has(access.Gate), Place: place, Process: s.core.Name, bucket: bucketOf(p)})
	}
	return nil
}

// countLook counts a look against a gate's limit for this minute. It returns how long the gate must wait,
// or 0 if the look is within the limit.
func (s *Service) countLook(gate string) time.Duration {
	now := s.core.Clock.Elapsed()
	s.mu.Lock()
	defer s.mu.Unlock()
	if minute := now.Truncate(time.Minute); minute != s.minute {
		s.minute = minute
		clear(s.countByGate)
	}
	if s.countByGate[gate]++; s.countByGate[gate] <= access.LooksPerMinute {
		return 0
	}
	return s.minute + time.Minute - now
}
