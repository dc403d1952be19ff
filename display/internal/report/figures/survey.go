package figures

import (
	"context"
	"encoding/binary"
	"hash/maphash"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"qianma/cluster/identity"
	"qianma/cluster/machine"
	"qianma/cluster/mishap"
	calendar "qianma/cluster/moment"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/exchange/paperreport"
	"qianma/display/internal/exchange/travel"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/healthcode/roster"
	"qianma/display/internal/jobs"
	"qianma/display/internal/service/core"
	"qianma/display/internal/task/tasks"
	"qianma/display/rules"
)

// survey looks at everybody who is restricted, again and again, and keeps what worklists,
// metrics and alarms need of it. It works a small part of the time, so that it costs no
// phone its code; a province where a million people are restricted is seen through in some
// twenty minutes.
type survey struct {
	*sources
	held    atomic.Pointer[findings]
	reached atomic.Pointer[identity.Person] // the last person of the latest step

	want   sync.Once
	wanted chan struct{} // closed when a request waits for the first findings
	first  chan struct{} // closed when there are some
}

const (
	surveyShare  = 0.03            // of a processor
	surveyPause  = time.Minute     // between two passes
	urgentSurvey = 2 * time.Minute // the goal of a pass while gates wait for it
	partRecords  = 200_000         // that one step reads at most, a tenth of a second
	firstWait    = 3 * time.Second // of a request, for the first pass
)

func (s *survey) job() jobs.Job {
	return jobs.Job{Name: "survey", Every: surveyPause, Hurry: s.wanted, Share: surveyShare, Within: urgentSurvey, Progress: s.urgentProgress, Begin: s.begin}
}

// urgentProgress is the part of the pass that is done, while gates can get no list of today: after a
// start, and after midnight. Otherwise it is 0, and the pass keeps to its share.
func (s *survey) urgentProgress() float64 {
	day := func(at int64) int { return time.UnixMilli(at).In(calendar.Zone).YearDay() }
	if found := s.held.Load(); found != nil && day(found.asOf) == day(s.Now()) {
		return 0
	}
	last := s.reached.Load()
	if last == nil {
		return 0
	}
	withinShard := float64(binary.BigEndian.Uint32(last[:])) / (1 << 32)
	return (float64(s.ShardOf(*last)) + withinShard) / float64(s.Proposer.Shards())
}

// await begins the first pass of a process that has caught up, and waits a moment for its end.
func (s *survey) await(ctx context.Context) {
	if s.held.Load() != nil || s.AnyShard(s.IsUnknown) {
		return
	}
	s.want.Do(func() { close(s.wanted) })
	ctx, cancel := context.WithTimeout(ctx, firstWait)
	defer cancel()
	select {
	case <-s.first:
	case <-ctx.Done():
	}
}

// surveyPass is a pass that is under way. Its place moves before a person is taken, so that a
// record which panics is skipped, and nobody is counted twice.
type surveyPass struct {
	*survey
	found    *findings
	midnight int64           // the end of the day on which it began
	after    identity.Person // the last whose record was read
	read     bool            // all records were
	warned   bool            // of a visitor's tasks
	pending  []untested      // whose tests are yet to be seen
}

// untested is somebody under a restriction that tests end.
type untested struct {
	person identity.Person
	held   []rules.Held
	homes  []string // of each
}

func (s *survey) begin() jobs.Step {
	found := &findings{asOf: s.Now(), tasks: s.Tasks.BeginSurvey(), people: map[[2]string]int{}, listed: map[string][]displaypb.Person{}, groups: map[uint64]*[displaypb.Purple + 1]uint32{}, seed: maphash.MakeSeed()}
	return (&surveyPass{survey: s, found: found, midnight: midnightAfter(found.asOf)}).step
}

func midnightAfter(at int64) int64 {
	y, m, d := time.UnixMilli(at).In(calendar.Zone).Date()
	return time.Date(y, m, d+1, 0, 0, 0, 0, calendar.Zone).UnixMilli()
}

func (s *surveyPass) step(ctx context.Context) (done bool, err error) {
	if _, on := s.RuleSets.Current(s.Now()); !on.Known() || s.AnyShard(s.IsUnknown) {
		return false, errUnknown
	}
	snap := s.Open(ctx)
	defer snap.Close()
	if len(s.pending) == 0 && !s.read {
		if err := s.readRecords(ctx, snap); err != nil {
			return false, err
		}
	}
	if err := s.readTests(ctx, snap); err != nil {
		return false, err
	}
	if !s.read {
		s.found.tasks.Commit(displaypb.Person(s.after))
		return false, nil
	}
	s.found.tasks.Finish()
	s.found.count()
	if s.held.Swap(s.found) == nil {
		close(s.first)
	}
	return true, nil
}

// readRecords looks at the next people.
func (s *surveyPass) readRecords(ctx context.Context, snap *office.Snapshot) error {
	var lists core.ListReader
	state, seen, restricted, more := rules.State{Lists: &lists, Editions: s.RuleSets}, 0, 0, false
	err := s.EachPerson(ctx, s.after, func(v machine.View, p displaypb.Person, fill func(*rules.State)) bool {
		mishap.InScan()
		s.after, seen = identity.Person(p), seen+1
		s.found.attempt(func() {
			lists.Reset(s.Lists, true)
			fill(&state)
			for i := range state.Held {
				state.Held[i].ID = tasks.About(s.Lists, &state, &state.Held[i])
			}
			covered := len(state.Held)+len(state.Waiting) == 0 || s.CovidCovers(identity.Person(p), &state)
			idle := func(h rules.Held) bool {
				return !core.InForce(&h, s.found.asOf) || core.Elsewhere(h.Fact.Scope, s.Division, "") || !covered
			}
			var homes []string
			for i := range state.Held { // while the earlier editions are still there
				if h := &state.Held[i]; !idle(*h) {
					home, _ := roster.Home(s.Core, v, &state, h) // a guess, rather than no list for any gate
					homes = append(homes, home)
					s.found.softened(snap, &state, h, home)
				}
			}
			if covered {
				s.listUpcoming(snap, v, p, &state, &lists)
			}
			held := slices.DeleteFunc(state.Held, idle)
			switch {
			case travel.MayColour(state.Extra), paperreport.HasPositive(state.Extra), slices.ContainsFunc(held, func(h rules.Held) bool { return h.Fact.Negatives > 0 || testDays(snap, &h) != nil }):
				s.pending = append(s.pending, untested{s.after, slices.Clone(held), homes})
			case len(held) > 0:
				s.found.take(snap, p, held, homes, nil)
			}
			restricted += min(len(held), 1)
		})
		more = seen == partRecords || restricted == pagePeople
		return !more
	})
	s.read = err == nil && !more
	s.reached.Store(new(s.after))
	return err
}

// listUpcoming has gates ask about somebody who may be restricted before their list runs out at midnight:
// by what begins later today, or by a row of a list that is not known here.
func (s *surveyPass) listUpcoming(snap *office.Snapshot, v machine.View, p displaypb.Person, state *rules.State, lists *core.ListReader) {
	list := func(h *rules.Held) {
		if h.Fact.From < s.midnight && !core.Elsewhere(h.Fact.Scope, s.Division, "") {
			home, _ := roster.Home(s.Core, v, state, h)
			s.found.listRestricted(snap, p, h, home)
		}
	}
	for i := range state.Held {
		if h := &state.Held[i]; h.Fact.From > s.found.asOf && core.InForce(h, h.Fact.From) {
			list(h)
		}
	}
	for i := range state.Waiting {
		if h := &state.Waiting[i]; lists.MayRestrict(state, max(s.found.asOf, h.Fact.From)) {
			list(h)
		}
	}
}

// readTests takes in those whom tests may have freed.
func (s *surveyPass) readTests(ctx context.Context, snap *office.Snapshot) error {
	people := make([]identity.Person, len(s.pending))
	for i := range people {
		people[i] = s.pending[i].person
	}
	now := s.Now()
	return s.Codes.EvaluateMany(ctx, people, now, func(_ int, c *code.Evaluation) {
		one := s.pending[0]
		s.pending = s.pending[1:]
		s.found.attempt(func() {
			c.Judge(now, s.Division, "")
			s.found.take(snap, displaypb.Person(one.person), one.held, one.homes, c.Input.Tests)
			if !c.Input.Outbreaks.NoCovid && travel.Colours(c, s.midnight) { // a traveller may be anywhere
				s.found.list(displaypb.Person(one.person), s.Division)
				owed, err := s.Visitors.Of(snap, displaypb.Person(one.person), c)
				if err != nil && !s.warned {
					s.warned = true
					s.Logger.Warn("a visitor's tasks cannot be read, and may be missing until the next pass", "error", err)
				}
				for _, t := range owed {
					s.found.addTask(taskOf(snap, t.About, t.Person), t)
				}
			}
		})
	})
}
