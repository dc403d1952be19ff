package figures

import (
	"context"
	"encoding/binary"
	"hash/maphash"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/mishap"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/exchange/paperreport"
	"qianma/display/internal/exchange/travel"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/healthcode/roster"
	"qianma/display/internal/jobs"
	"qianma/display/internal/service/core"
	"qianma/display/internal/store/stored"
	"qianma/display/internal/task/tasks"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
	calendar "qianma/internal/domain/moment"
)

// survey is the background job that repeatedly reads all restricted people, for worklists, gates' lists,
// metrics and alerts. It uses a small share of a processor, so that it does not delay codes. With a million
// restricted people, a pass begins every twenty minutes.
type survey struct {
	*sources
	result  atomic.Pointer[findings]        // of the last complete pass, or nil
	reached atomic.Pointer[identity.Person] // the last person of the latest step

	want   sync.Once
	wanted chan struct{} // closed when a request waits for the first findings
	first  chan struct{} // closed when the first pass is complete
}

const (
	surveyShare       = 0.03             // of a processor
	surveyPause       = time.Minute      // between two passes
	surveyRate        = 50_000           // restricted people a minute, averaged over passes and pauses
	urgentSurvey      = 10 * time.Second // the goal of a pass while gates wait for it
	recordsPerStep    = 200_000          // the most records in one step, which takes about 100 ms
	restrictedPerStep = 5000             // the most restricted people in one step
	firstWait         = 3 * time.Second  // how long a request waits for the first pass
)

func (s *survey) job() jobs.Job {
	return jobs.Job{Name: "survey", Every: surveyPause, Hurry: s.wanted, Share: surveyShare, Urgent: true, Within: urgentSurvey, Progress: s.urgentProgress, Begin: s.begin}
}

// urgentProgress returns the completed fraction of the pass while gates can get no list for today, that is,
// after a start or midnight. The runner then speeds up the pass. At other times it returns 0, so the pass
// keeps to surveyShare.
func (s *survey) urgentProgress() float64 {
	day := func(at int64) int { return time.UnixMilli(at).In(calendar.Zone).YearDay() }
	if found := s.result.Load(); found != nil && day(found.asOf) == day(s.Now()) {
		return 0
	}
	last := s.reached.Load()
	if last == nil {
		return 0
	}
	withinShard := float64(binary.BigEndian.Uint32(last[:])) / (1 << 32)
	return (float64(s.ShardOf(*last)) + withinShard) / float64(s.Proposer.Shards())
}

// await starts the first pass early, and waits up to firstWait for its result. It returns at once if there
// is a result already, or the replica has not caught up.
func (s *survey) await(ctx context.Context) {
	if s.result.Load() != nil || s.AnyShard(s.IsUnknown) {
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

// surveyPass is a pass under way. It advances its position before it processes a person. So when a step is
// retried after a panic, the faulty record is skipped, and nobody is counted twice.
type surveyPass struct {
	*survey
	found    *findings
	midnight int64           // the end of the day on which it began
	after    identity.Person // the last person whose record was read
	read     bool            // all records have been read
	warned   bool            // a failure to read a visitor's tasks has been logged
	pending  []pendingPerson // people whose tests must still be fetched
}

// pendingPerson is a person whose restrictions or tasks depend on tests that have not been fetched yet.
type pendingPerson struct {
	person identity.Person
	held   []rules.Held
	homes  []string // for each restriction
}

// isRecent reports whether the next pass can still wait. Passes start a minute apart for every surveyRate
// restricted people. The wait ends at midnight, when gates need a new list.
func (s *findings) isRecent(now int64) bool {
	period := time.Duration(s.restricted/surveyRate) * time.Minute
	return s.asOf <= now && now < min(s.asOf+period.Milliseconds(), midnightAfter(s.asOf))
}

func (s *survey) begin() jobs.Step {
	if last := s.result.Load(); last != nil && last.isRecent(s.Now()) && last.tasks.IsStored() {
		return func(context.Context) (bool, error) { return true, nil }
	}
	found := &findings{asOf: s.Now(), tasks: s.Tasks.BeginSurvey(), people: map[[2]string]int{}, listed: map[string][]displaypb.Person{}, groups: map[uint64]*[displaypb.Purple + 1]uint32{}, seed: maphash.MakeSeed()}
	return (&surveyPass{survey: s, found: found, midnight: midnightAfter(found.asOf)}).step
}

func midnightAfter(at int64) int64 {
	y, m, d := time.UnixMilli(at).In(calendar.Zone).Date()
	return time.Date(y, m, d+1, 0, 0, 0, 0, calendar.Zone).UnixMilli()
}

func (s *surveyPass) step(ctx context.Context) (done bool, err error) {
	if _, basis := s.RuleSets.Current(s.Now()); !basis.Known() || s.AnyShard(s.IsUnknown) {
		return false, errUnknown
	}
	snap := s.Open(ctx)
	defer snap.Close()
	snap.Tx.ReadAhead()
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
	s.found.finishGroups()
	if s.result.Swap(s.found) == nil {
		close(s.first)
	}
	return true, nil
}

// readRecords reads the next records. It adds each restricted person to the findings, or to s.pending if
// their tests are needed.
func (s *surveyPass) readRecords(ctx context.Context, snap *office.Snapshot) error {
	var lists core.ListReader
	state, seen, restricted, more := rules.State{Lists: &lists, Editions: s.RuleSets}, 0, 0, false
	err := s.EachPerson(ctx, s.after, func(v machine.View, p displaypb.Person, fill func(*rules.State)) bool {
		mishap.InScan()
		s.after, seen = identity.Person(p), seen+1
		s.found.attempt(s.after, func() {
			lists.Reset(s.Lists, true)
			fill(&state)
			for i := range state.Held {
				state.Held[i].ID = tasks.About(s.Lists, &state, &state.Held[i])
			}
			covered := len(state.Held)+len(state.Waiting) == 0 || s.CovidCovers(identity.Person(p), &state)
			isInactive := func(h rules.Held) bool {
				return !core.InForce(&h, s.found.asOf) || core.Elsewhere(h.Fact.Scope, s.Division, "") || !covered
			}
			var homes []string
			for i := range state.Held { // before DeleteFunc below removes the earlier editions
				if h := &state.Held[i]; !isInactive(*h) {
					home, _ := roster.Home(s.Core, v, &state, h) // on an error use the best guess, rather than fail the whole pass
					homes = append(homes, home)
					s.found.addIfSoftened(snap, &state, h, home)
				}
			}
			if covered {
				s.listUpcoming(snap, v, p, &state, &lists)
			}
			held := slices.DeleteFunc(state.Held, isInactive)
			s.found.countOutsider(s.Core, v, &state, p, held)
			needsTests := func(h rules.Held) bool { return stored.EndsByTests(&h.Fact) || testDays(snap, &h) != nil }
			switch {
			case travel.MayColour(state.Extra), paperreport.HasPositive(state.Extra), slices.ContainsFunc(held, needsTests):
				s.pending = append(s.pending, pendingPerson{s.after, slices.Clone(held), homes})
			case len(held) > 0:
				s.found.addPerson(snap, p, held, homes, nil)
			}
			restricted += min(len(held), 1)
		})
		more = seen == recordsPerStep || restricted == restrictedPerStep
		return !more
	})
	s.found.restricted += restricted
	s.read = err == nil && !more
	s.reached.Store(new(s.after))
	return err
}

// listUpcoming puts a person on the gates' lists if they may be restricted before those lists expire at
// midnight. That covers restrictions that begin later today, and rows of lists whose state is unknown here.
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

// readTests evaluates the people in s.pending, and moves them to the findings.
func (s *surveyPass) readTests(ctx context.Context, snap *office.Snapshot) error {
	people := make([]identity.Person, len(s.pending))
	for i := range people {
		people[i] = s.pending[i].person
	}
	now := s.Now()
	return s.Codes.EvaluateMany(ctx, people, now, func(_ int, c *code.Evaluation) {
		next := s.pending[0]
		s.pending = s.pending[1:]
		s.found.attempt(next.person, func() {
			c.Judge(now, s.Division, "")
			s.found.addPerson(snap, displaypb.Person(next.person), next.held, next.homes, c.Input.Tests)
			if !c.Input.Outbreaks.NoCovid && travel.Colours(c, s.midnight) { // a traveller may be anywhere
				s.found.list(displaypb.Person(next.person), s.Division)
				visitorTasks, err := s.Visitors.Of(snap, displaypb.Person(next.person), c)
				if err != nil && !s.warned {
					s.warned = true
					s.Logger.Warn("a visitor's tasks cannot be read, and may be missing until the next pass", "error", err)
				}
				for _, t := range visitorTasks {
					s.found.addTask(taskOf(snap, t.About, t.Person), t)
				}
			}
		})
	})
}
