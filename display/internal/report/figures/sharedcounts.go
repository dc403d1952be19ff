package figures

import (
	"context"
	"encoding/json"
	"strings"

	"qianma/cluster/problem"
	"qianma/display/internal/jobs"
	"qianma/display/minutes"
)

// All displays of a carrier would get the same counts, so only one display counts, and the others copy its
// result. A display that gets no answer counts by itself.

// sharedCounts is a count in the form that displays exchange. It is empty until the first count is complete.
type sharedCounts struct {
	AsOf  int64          `json:"as_of"` // when it began
	Of    minutes.Counts `json:"of"`
	Tests dataAge        `json:"tests_as_of,omitempty"`
}

// valid reports whether every key has the three parts of countName.
func (c *sharedCounts) valid() bool {
	for name := range c.Of {
		if strings.Count(name, "|") != 2 {
			return false
		}
	}
	return true
}

// countsReply is the response of TellCounts.
type countsReply struct {
	sharedCounts
	Place *place `json:"place,omitempty"` // lets another display continue the count under way
}

// valid reports whether both the result and the count under way are valid.
func (r *countsReply) valid() bool {
	return r.sharedCounts.valid() && (r.Place == nil || r.Place.valid())
}

// TellCounts answers another process's Config.AskCounts.
func (h *Handler) TellCounts() ([]byte, error) {
	if h.counts.failing.Load() {
		return nil, problem.New(problem.Unavailable, "this process has no count of everybody", "count without it")
	}
	out := countsReply{Place: h.counts.place.Load()}
	if result := h.counts.result.Load(); result != nil {
		out.sharedCounts = sharedCounts{result.asOf, result.of, result.tests}
	}
	return json.Marshal(out)
}

// renew begins a pass. The pass copies another display's count if it can, and otherwise counts by itself.
func (s *counts) renew() jobs.Step {
	if position := s.place.Load(); position != nil && !s.canResume(position) {
		s.place.Store(nil)
	}
	countsLocally := false
	return func(ctx context.Context) (done bool, err error) {
		failed := true // stays true after a panic
		defer func() { s.failing.Store(failed) }()
		countsLocally = countsLocally || !s.copyFromLeader(ctx)
		if !countsLocally {
			failed = false
			return true, nil
		}
		done, err = s.step(ctx)
		failed = err != nil
		return done, err
	}
}

// canResume reports whether an unfinished count is neither too old nor dated in the future.
func (s *counts) canResume(position *place) bool {
	age := s.Now() - position.AsOf
	return 0 <= age && age <= maxResumeAge.Milliseconds()
}

// copyFromLeader fetches the counting display's position, and its result if that is newer than the local
// result. It returns false if this display must count by itself.
func (s *counts) copyFromLeader(ctx context.Context) bool {
	if s.AskCounts == nil {
		return false
	}
	var reply countsReply
	if raw, ok := s.AskCounts(ctx); !ok || json.Unmarshal(raw, &reply) != nil {
		return false
	}
	if !reply.valid() {
		return false
	}
	s.reportDemand(ctx)
	s.place.Store(reply.Place)
	if reply.Of != nil && s.isSupersededBy(reply.AsOf) {
		s.result.Store(&counted{reply.AsOf, reply.Of, reply.Tests})
	}
	return true
}

// isSupersededBy reports whether a count that began at asOf should replace the local result.
func (s *counts) isSupersededBy(asOf int64) bool {
	local := s.result.Load()
	if local == nil {
		return true
	}
	fromWrongClock := local.asOf > s.Now()
	return asOf > local.asOf || fromWrongClock
}

func (s *counts) job() jobs.Job {
	return jobs.Job{Name: "count", Every: surveyPause, Share: countShare, WithinNow: s.within, Progress: s.progress, Begin: s.renew}
}
