package looks

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"net/http"
	"slices"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/audit"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/service/rest"
	"qianma/internal/domain/identity"
)

// searchWait is how long the other displays may take.
const searchWait = 5 * time.Second

// question is a request from one display to another: for the counts of Day if it is set, or else for a person's looks.
type question struct {
	Day   string      `json:"day,omitempty"`
	Query audit.Query `json:"query"`
}

type answer struct {
	Looks  []look         `json:"looks,omitempty"`  // the newest looks, up to the query's limit
	Counts map[string]int `json:"counts,omitempty"` // by gate
}

// Answer searches this process's files for a question that another display has sent with Config.AskOthers.
func (s *Service) Answer(ctx context.Context, raw []byte) ([]byte, error) {
	var q question
	if err := json.Unmarshal(raw, &q); err != nil {
		return nil, err
	}
	if s.cfg.Dir == "" {
		return json.Marshal(answer{})
	}
	if err := s.Flush(); err != nil {
		return nil, err
	}
	var out answer
	var err error
	if q.Day != "" {
		out.Counts, err = s.count(ctx, q.Day)
	} else {
		out.Looks, err = s.find(ctx, &q.Query)
	}
	if err != nil {
		return nil, err
	}
	return json.Marshal(out)
}

func (s *Service) count(ctx context.Context, day string) (map[string]int, error) {
	if _, err := time.Parse(time.DateOnly, day); err != nil {
		return nil, err
	}
	counts := map[string]int{}
	for bucket := range byte(buckets) {
		if err := s.log.each(ctx, day, bucket, "", func(x look) { counts[x.Gate]++ }); err != nil {
			return nil, err
		}
	}
	return counts, nil
}

func (s *Service) find(ctx context.Context, q *audit.Query) (found []look, err error) {
	p, err := identity.ParsePerson(q.Person)
	if err != nil {
		return nil, err
	}
	now := s.core.Clock.Now()
	oldest, erased := now.Add(-retentionPeriod), s.core.Erased(displaypb.Person(p))
	for at := oldest; !at.After(now); at = at.Add(24 * time.Hour) {
		err := s.log.each(ctx, dayOf(at), bucketOf(p), q.Person, func(x look) {
			retained := x.At.After(oldest) && x.At.UnixMilli() > erased
			if retained && x.matches(q) {
				found = append(found, x)
			}
		})
		if err != nil {
			return nil, err
		}
	}
	return found[max(0, len(found)-q.Most()):], nil
}

func (x look) matches(q *audit.Query) bool {
	if x.Person != q.Person || x.At.Before(q.From) {
		return false
	}
	if !q.To.IsZero() && !x.At.Before(q.To) {
		return false
	}
	return q.By == "" || q.By == x.Gate
}

// askAll asks every display, and names those that did not answer.
func (s *Service) askAll(ctx context.Context, q question) (all []answer, silent []string) {
	ctx, cancel := context.WithTimeout(ctx, searchWait)
	defer cancel()
	raw, _ := json.Marshal(q) // cannot fail for strings, times and a number
	own, err := s.Answer(ctx, raw)
	answers, silent := s.cfg.AskOthers(ctx, raw)
	if err != nil {
		s.core.Logger.Warn("the looks of gates cannot be read", "error", err)
		silent = append(silent, s.core.Name)
	}
	for _, raw := range append(answers, own) {
		var reply answer
		if json.Unmarshal(raw, &reply) == nil {
			all = append(all, reply)
		}
	}
	slices.Sort(silent)
	return all, silent
}

// Entries returns the looks at q.Person in the form of audit entries, and the names of the displays that
// did not answer. The caller must ensure that only that person sees them. Looks before Config.TrailFrom
// have neither gate nor place.
func (s *Service) Entries(ctx context.Context, c *access.Caller, q audit.Query) (entries []audit.Entry, silent []string) {
	p, parseErr := identity.ParsePerson(q.Person)
	from, err := s.cfg.TrailFrom(ctx, c, p)
	if parseErr != nil || err != nil {
		return nil, []string{s.core.Name}
	}
	all, silent := s.askAll(ctx, question{Query: q})
	for _, reply := range all {
		for _, x := range reply.Looks {
			withheld := x.At.UnixMilli() < from
			if withheld && q.By != "" {
				continue
			}
			entries = append(entries, x.auditEntry(withheld))
		}
	}
	return entries, silent
}

// auditEntry converts a look. If withheld is set, the entry names neither the gate nor the place.
func (x look) auditEntry(withheld bool) audit.Entry {
	e := audit.Entry{At: x.At, Process: x.Process, By: x.Gate, Roles: []string{access.Gate.String()}, Did: "POST /v1/verify", Person: x.Person, Why: "looked up at a gate"}
	if x.Booth {
		e.Roles, e.Did, e.Why = []string{access.Booth.String()}, "POST /v1/booths/looks", "looked up at a booth"
	}
	if withheld {
		e.By, e.Why = "", e.Why+", which is named once this device has signed in with a slip from the province's office and a slip from elsewhere"
	} else if x.Place != "" {
		e.Why += " in " + x.Place
	}
	return e
}

// Count is the number of a gate's lookups on one day.
type Count struct {
	Gate  string `json:"gate"`
	Looks int    `json:"looks"`
}

// showCounts is GET /v1/gates/looks.
func (s *Service) showCounts(w http.ResponseWriter, r *http.Request) error {
	day := cmp.Or(r.URL.Query().Get("day"), dayOf(s.core.Clock.Now()))
	if _, err := time.Parse(time.DateOnly, day); err != nil {
		return rest.Invalid("the day is not one", "send it as 2022-09-05, or leave it out for today")
	}
	web.Visit(r).Did("counts of gates on " + day)
	all, silent := s.askAll(r.Context(), question{Day: day})
	sums := map[string]int{}
	for _, reply := range all {
		for gate, n := range reply.Counts {
			sums[gate] += n
		}
	}
	out := struct {
		Day    string   `json:"day"`
		Gates  []Count  `json:"gates"` // the busiest first
		Silent []string `json:"silent"`
	}{day, []Count{}, append([]string{}, silent...)}
	for _, gate := range slices.Sorted(maps.Keys(sums)) {
		out.Gates = append(out.Gates, Count{gate, sums[gate]})
	}
	slices.SortStableFunc(out.Gates, func(a, b Count) int { return b.Looks - a.Looks })
	return web.WriteJSON(w, http.StatusOK, &out)
}
