package figures

import (
	"cmp"
	"context"
	"encoding/binary"
	"maps"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"qianma/cluster/identity"
	"qianma/cluster/machine"
	"qianma/cluster/mishap"
	"qianma/cluster/synthetic"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/jobs"
	"qianma/display/internal/service/core"
	"qianma/display/minutes"
	"qianma/display/rules"
)

// count is how many people of a county have something in common. It is worked out by the
// function that makes each person's code, from what the middle stores say of tests and doses.
type count struct {
	Division string `json:"division"`         // county; "": not known, or all together
	What     string `json:"what"`             // a colour, or one of those below
	Reason   string `json:"reason,omitempty"` // of a colour, the gravest; of who is restricted, the level
	Count    int    `json:"count"`
}

// What is counted beside colours: people, and appeals that wait for an answer.
const (
	countSampled  = "sampled"  // a swab is known within the time that the rules look back
	countWaiting  = "waiting"  // the newest swab has no result
	countPositive = "positive" // under the rules in force
	countApplied  = "applied"  // for a code
	countDosed    = "dosed"
	countAppeals  = "appeals"

	countRestricted = "restricted" // by an office; the reason is the level
)

const (
	countPeople = 2000 // that one step looks at, a tenth of a second
	countShare  = 0.01 // of a processor, unless that would take longer than countWithin
	countWithin = time.Hour
	countLasts  = 6 * time.Hour // so long after it was stored is a count taken up by a process that starts
)

// counts are what the last look at everybody has found. Counts below leastShown are in none
// of this: neither in metrics nor in the files of the minutes.
type counts struct {
	*sources
	survey  *survey
	held    atomic.Pointer[counted]
	place   atomic.Pointer[place] // nil: no count is under way
	failing atomic.Bool           // the last look did not get to its end
}

type counted struct {
	asOf  int64
	of    minutes.Counts
	tests dataAge
}

// dataAge is how far the tests reach of all who were judged, in Unix ms; 0: not known.
type dataAge int64

func (a *dataAge) take(v *colour.Verdict) {
	if at := dataAge(v.AsOf); at != 0 {
		*a = min(at, cmp.Or(*a, at))
	}
}

// limit is a moment, unless the tests end over a minute before it: every store is a little behind.
func (a dataAge) limit(at int64) int64 {
	if a != 0 && at-int64(a) > time.Minute.Milliseconds() {
		return int64(a)
	}
	return at
}

// place is how far a count has come. Its small counts are whole, so it is never stored or shown.
type place struct {
	sharedCounts
	After identity.Person `json:"after"`
}

// progress is the part of everybody that is counted: the ids of people are spread evenly.
func (s *counts) progress() float64 {
	if at := s.place.Load(); at != nil {
		return float64(binary.BigEndian.Uint32(at.After[:])) / (1 << 32)
	}
	return 0
}

func countName(division, what, reason string) string { return division + "|" + what + "|" + reason }

func countOf(name string, n int) count {
	part := strings.SplitN(name, "|", 3)
	return count{Division: part[0], What: part[1], Reason: part[2], Count: n}
}

// minuteJobs store what is known, minute by minute, and take it up again at the start.
func (s *counts) minuteJobs() []jobs.Job {
	if s.Minutes == nil {
		return nil
	}
	return []jobs.Job{
		{Name: "restore", Begin: jobs.Single(func(context.Context) error { s.restore(); return nil })},
		{Name: "minutes", Every: time.Minute, Aligned: true, Begin: jobs.Single(func(context.Context) error {
			if asOf, of := s.latest(); of != nil {
				return s.Minutes.Add(s.Clock.Now(), time.UnixMilli(asOf), of)
			}
			return nil
		})},
	}
}

// latest is what is known now. The survey looks at those alone who are restricted, and so
// knows them far sooner than everybody is counted. nil: nothing is known.
func (s *counts) latest() (asOf int64, of minutes.Counts) {
	if held := s.held.Load(); held != nil {
		asOf, of = held.tests.limit(held.asOf), maps.Clone(held.of)
	}
	found := s.survey.held.Load()
	if found == nil {
		return asOf, of
	}
	if of == nil {
		asOf, of = found.asOf, minutes.Counts{}
	}
	for at, n := range found.people {
		if n >= leastShown {
			of[countName(at[0], countRestricted, at[1])] = n
		}
	}
	return asOf, of
}

// restore takes up what this process knew before it ended: it may take an hour until everybody
// has been counted again.
func (s *counts) restore() {
	now, last := s.Clock.Now(), minutes.Row{}
	err := s.Minutes.Each(now.Add(-countLasts), now.Add(time.Hour), time.Minute, func(r minutes.Row) bool { last = r; return true })
	if err == nil && last.Counts != nil { // its as_of may be far older: that of a silent carrier
		maps.DeleteFunc(last.Counts, func(name string, _ int) bool { return countOf(name, 0).What == countRestricted })
		s.held.CompareAndSwap(nil, &counted{asOf: last.AsOf.UnixMilli(), of: last.Counts})
	}
}

// step counts the next people, from where this or another process has stopped. One that fails adds nothing.
func (s *counts) step(ctx context.Context) (done bool, err error) {
	at := s.place.Load()
	if at == nil {
		at = &place{sharedCounts: sharedCounts{AsOf: s.Now()}}
	}
	found := &counted{asOf: at.AsOf, of: minutes.Counts{}, tests: at.Tests}
	maps.Copy(found.of, at.Of)
	last, more, err := s.part(ctx, found, at.After)
	if err == nil && !more {
		err = s.appeals(found)
	}
	if err != nil {
		return false, err
	}
	if more {
		s.place.Store(&place{sharedCounts{found.asOf, found.of, found.tests}, last})
		return false, nil
	}
	maps.DeleteFunc(found.of, func(_ string, n int) bool { return n < leastShown })
	s.held.Store(found)
	s.place.Store(nil)
	return true, nil
}

func (s *counts) part(ctx context.Context, into *counted, after identity.Person) (last identity.Person, more bool, err error) {
	now, found := s.Now(), map[count]int{}
	n, last, err := s.Codes.EvaluateAll(ctx, after, countPeople, s.RuleSets.Active(now), now, func(who *rules.Entry, c *code.Evaluation) {
		mishap.InScan()
		home, included := scope("").countyOf(who, c)
		if !included {
			return
		}
		c.Judge(now, s.Division, "")
		v := &c.Verdict
		into.tests.take(v)
		found[count{Division: home, What: v.Colour.String(), Reason: string(v.Reasons[0].Code)}]++
		also := func(what string, is bool) {
			if is {
				found[count{Division: home, What: what}]++
			}
		}
		also(countApplied, who.Applied)
		also(countSampled, slices.ContainsFunc(c.Input.Tests, func(t colour.Test) bool { return t.Province == "" && now-t.Sampled <= c.Rules.Reach().Milliseconds() }))
		also(countWaiting, slices.ContainsFunc(v.Reasons, func(r colour.Reason) bool { return r.Code == colour.ResultPending }))
		also(countPositive, v.Status == colour.StatusPositive)
		also(countDosed, c.Person != nil && c.Person.Doses.Count > 0)
	})
	for of, n := range found {
		into.of[countName(of.Division, of.What, of.Reason)] += n
	}
	return last, n == countPeople, err
}

// appeals adds those that wait for an answer.
func (s *counts) appeals(into *counted) error {
	for shard := range s.Proposer.Shards() {
		err := s.ReadLocal(shard, func(v machine.Reader) {
			openAppeals(v, func(division string) {
				if !synthetic.IsDivision(division) {
					into.of[countName(core.County(division), countAppeals, "")]++
				}
			})
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func openAppeals(r machine.Reader, fn func(division string)) {
	rules.EachAppeal(r, displaypb.Person{}, func(x *rules.Appeal) bool {
		if x.Closed == nil {
			fn(x.Division)
		}
		return true
	})
}

var countDesc = prometheus.NewDesc("qianma_display_figures", "People by county and colour, with the highest-risk reason; sampled, waiting, positive and dosed people; open appeals. Counts below 10 are left out; under enforce the others are rounded down to tens.", []string{"division", "what", "reason"}, nil)

// Describe implements prometheus.Collector.
func (s *counts) Describe(to chan<- *prometheus.Desc) { to <- countDesc }

// Collect implements prometheus.Collector. It tells what the last pass found.
func (s *counts) Collect(to chan<- prometheus.Metric) {
	held := s.held.Load()
	if held == nil {
		return
	}
	for name, n := range held.of {
		c := countOf(name, n)
		to <- prometheus.MustNewConstMetric(countDesc, prometheus.GaugeValue, s.gauge(n), c.Division, c.What, c.Reason)
	}
}
