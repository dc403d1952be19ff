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

	"qianma/cluster/machine"
	"qianma/cluster/mishap"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/jobs"
	"qianma/display/internal/service/core"
	"qianma/display/minutes"
	"qianma/display/rules"
	"qianma/display/source"
	"qianma/internal/domain/identity"
	"qianma/internal/domain/synthetic"
)

// count is the number of a county's people who have a colour or another property. It comes from evaluating
// each person's code, with the tests and doses of the middle stores.
type count struct {
	Division string `json:"division"`         // county; "": not known, or all together
	What     string `json:"what"`             // a colour, or one of the constants below
	Reason   string `json:"reason,omitempty"` // for a colour, the highest-risk reason; for countRestricted, the level
	Count    int    `json:"count"`
}

// The values of count.What other than colours. All count people, except countAppeals, which counts open appeals.
const (
	countSampled  = "sampled"  // a swab is known within the time that the rules look back
	countWaiting  = "waiting"  // the newest swab has no result
	countPositive = "positive" // the test status is positive under the rules in force
	countApplied  = "applied"  // the person has applied for a code
	countDosed    = "dosed"
	countAppeals  = "appeals"

	countRestricted = "restricted" // an office restricts the person; Reason has the level
)

const (
	peoplePerCountStep = 2000 // people in one step, which takes about 100 ms
	countShare         = 0.01 // of a processor, unless that would take longer than counts.within

	maxRestoreAge = 6 * time.Hour         // the greatest age of a row of the history that is restored
	maxResumeAge  = 2 * countWithinUnread // the greatest age at which an interrupted count is continued
)

// counts is the background job that evaluates everybody, with its last result. The result omits counts
// below minPublishedCount, so they reach neither the metrics nor the history.
type counts struct {
	*sources
	survey  *survey
	result  atomic.Pointer[counted] // the last complete count, or nil
	place   atomic.Pointer[place]   // the count under way, or nil
	failing atomic.Bool             // the last step failed
	demand  demand
}

// counted is the result of a count that began at asOf. The keys of its counts come from countName.
type counted struct {
	asOf  int64
	of    minutes.Counts
	tests dataAge
}

// dataAge is the oldest Verdict.AsOf among the people evaluated: the time up to which their tests are
// complete. It is in Unix ms, and 0 if unknown.
type dataAge int64

func (a *dataAge) observe(v *colour.Verdict) {
	if at := dataAge(v.AsOf); at != 0 {
		*a = min(at, cmp.Or(*a, at))
	}
}

// limit returns the time to report for a result that was computed at the time at. That is at itself, unless
// the test data is over a minute older. A smaller lag is normal for a middle store.
func (a dataAge) limit(at int64) int64 {
	if a != 0 && at-int64(a) > time.Minute.Milliseconds() {
		return int64(a)
	}
	return at
}

// place is the position and partial result of a count under way. It still includes small counts, so it is
// never stored or shown.
type place struct {
	sharedCounts
	After identity.Person `json:"after"`
}

// progress returns the fraction of people counted so far. Ids are evenly distributed, so the last id gives
// the fraction.
func (s *counts) progress() float64 {
	if position := s.place.Load(); position != nil {
		return float64(binary.BigEndian.Uint32(position.After[:])) / (1 << 32)
	}
	return 0
}

func countName(division, what, reason string) string { return division + "|" + what + "|" + reason }

func countOf(name string, n int) count {
	part := strings.SplitN(name, "|", 3)
	return count{Division: part[0], What: part[1], Reason: part[2], Count: n}
}

// minuteJobs returns the jobs that append the latest counts to the history every minute, and restore them
// after a start.
func (s *counts) minuteJobs() []jobs.Job {
	if s.Minutes == nil {
		return nil
	}
	return []jobs.Job{
		{Name: "restore", Begin: jobs.Single(func(context.Context) error { s.restore(); return nil })},
		{Name: "minutes", Every: time.Minute, Aligned: true, Begin: jobs.Single(s.appendMinute)},
	}
}

// appendMinute appends the latest counts to the history, if there are any.
func (s *counts) appendMinute(context.Context) error {
	if asOf, of := s.latest(); of != nil {
		return s.Minutes.Add(s.Clock.Now(), time.UnixMilli(asOf), of)
	}
	return nil
}

// latest returns the last complete count, plus the survey's numbers of restricted people. The survey reads
// only those people, so its numbers are much newer. The map is nil if neither scan has finished.
func (s *counts) latest() (asOf int64, of minutes.Counts) {
	if result := s.result.Load(); result != nil {
		asOf, of = result.tests.limit(result.asOf), maps.Clone(result.of)
	}
	found := s.survey.result.Load()
	if found == nil {
		return asOf, of
	}
	if of == nil {
		asOf, of = found.asOf, minutes.Counts{}
	}
	for countyAndLevel, n := range found.people {
		if n >= minPublishedCount {
			of[countName(countyAndLevel[0], countRestricted, countyAndLevel[1])] = n
		}
	}
	return asOf, of
}

// restore loads the last counts from the history, because a new count may take a day after a start.
func (s *counts) restore() {
	now, last := s.Clock.Now(), minutes.Row{}
	err := s.Minutes.Each(now.Add(-maxRestoreAge), now.Add(time.Hour), time.Minute, func(r minutes.Row) bool { last = r; return true })
	if err == nil && last.Counts != nil { // AsOf may be far older than the row, if a carrier was unreachable
		maps.DeleteFunc(last.Counts, func(name string, _ int) bool { return countOf(name, 0).What == countRestricted })
		s.result.CompareAndSwap(nil, &counted{asOf: last.AsOf.UnixMilli(), of: last.Counts})
	}
}

// step counts the next people, from where this or another process has stopped. It works on a copy, so a
// failed step changes nothing.
func (s *counts) step(ctx context.Context) (done bool, err error) {
	position := s.place.Load()
	if position == nil {
		position = &place{sharedCounts: sharedCounts{AsOf: s.Now()}}
	}
	found := &counted{asOf: position.AsOf, of: minutes.Counts{}, tests: position.Tests}
	maps.Copy(found.of, position.Of)
	last, more, err := s.addPeople(ctx, found, position.After)
	if err == nil && !more {
		err = s.addAppeals(found)
	}
	if err != nil {
		return false, err
	}
	if more {
		s.place.Store(&place{sharedCounts{found.asOf, found.of, found.tests}, last})
		return false, nil
	}
	maps.DeleteFunc(found.of, func(_ string, n int) bool { return n < minPublishedCount })
	s.result.Store(found)
	s.place.Store(nil)
	return true, nil
}

// addPeople evaluates the next peoplePerCountStep people past the cursor after, and adds them to into.
func (s *counts) addPeople(ctx context.Context, into *counted, after identity.Person) (last identity.Person, more bool, err error) {
	now, found := s.Now(), map[count]int{}
	n, last, err := s.Codes.EvaluateAll(ctx, after, peoplePerCountStep, s.RuleSets.Active(now), source.Recent, now, func(who *rules.Entry, c *code.Evaluation) {
		mishap.InScan()
		home, included := scope("").countyOf(who, c)
		if !included {
			return
		}
		c.Judge(now, s.Division, "")
		into.tests.observe(&c.Verdict)
		countPerson(found, home, who, c, now)
	})
	for key, n := range found {
		into.of[countName(key.Division, key.What, key.Reason)] += n
	}
	return last, n == peoplePerCountStep, err
}

// countPerson counts an evaluated resident of the county home under their colour, and under each other
// property that they have.
func countPerson(found map[count]int, home string, who *rules.Entry, c *code.Evaluation, now int64) {
	v := &c.Verdict
	found[count{Division: home, What: v.Colour.String(), Reason: string(v.Reasons[0].Code)}]++
	countIf := func(what string, is bool) {
		if is {
			found[count{Division: home, What: what}]++
		}
	}
	countIf(countApplied, who.Applied)
	countIf(countSampled, slices.ContainsFunc(c.Input.Tests, func(t colour.Test) bool { return t.Province == "" && now-t.Sampled <= c.Rules.Reach().Milliseconds() }))
	countIf(countWaiting, slices.ContainsFunc(v.Reasons, func(r colour.Reason) bool { return r.Code == colour.ResultPending }))
	countIf(countPositive, v.Status == colour.StatusPositive)
	countIf(countDosed, c.Person != nil && c.Person.Doses.Count > 0)
}

// addAppeals adds the number of open appeals in each county.
func (s *counts) addAppeals(into *counted) error {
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

// Collect implements prometheus.Collector. It exports the last complete count.
func (s *counts) Collect(to chan<- prometheus.Metric) {
	result := s.result.Load()
	if result == nil {
		return
	}
	for name, n := range result.of {
		c := countOf(name, n)
		to <- prometheus.MustNewConstMetric(countDesc, prometheus.GaugeValue, s.gauge(n), c.Division, c.What, c.Reason)
	}
}
