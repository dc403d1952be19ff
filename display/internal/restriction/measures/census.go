package measures

import (
	"bytes"
	"cmp"
	"context"
	"iter"
	"maps"
	"slices"
	"time"

	"qianma/cluster/identity"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/healthcode/roster"
	"qianma/display/internal/jobs"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/stored"
	"qianma/display/internal/task/tasks"
	"qianma/display/rules"
	"qianma/display/source"
	pb "qianma/middle-store/middlestorepb"
)

// gathering finds whom other diseases may colour: the people of measures within their terms, and of tubes
// in which something was found. It keeps its place, so a step that has failed can be taken again.
type gathering struct {
	*Service
	people map[identity.Person]bool
	shard  int
	after  pb.Positive
	listed bool
	tubes  []pb.Positive // whose people are yet to be read
	strays []entry
	asOf   int64 // how far the results reach
}

// gather looks so far back for results, in milliseconds.
func (s *Service) gather(reach int64) *gathering {
	return &gathering{Service: s, people: map[identity.Person]bool{}, asOf: s.Now(), after: pb.Positive{ReportedAt: s.Now() - reach}}
}

func (g *gathering) step(ctx context.Context) (done bool, err error) {
	stores := source.OtherDiseases{Source: g.Source}
	switch {
	case g.shard < g.Proposer.Shards():
		if g.IsUnknown(g.shard) {
			return false, errUnknown
		}
		now := g.Now()
		err = g.ReadLocal(g.shard, func(r machine.Reader) {
			r.Scan([]byte{stored.SpaceMeasure}, []byte{stored.SpaceMeasure + 1}, func(key, value []byte) bool {
				if stored.DateOf(value[8:]) > now {
					g.people[identity.Person(key[1:])] = true
				}
				return true
			})
		})
		if err == nil {
			g.shard++
		}
	case len(g.tubes) > 0:
		some := g.tubes[:min(len(g.tubes), pb.MaxSwabTubes)]
		swabs, err := stores.Swabs(ctx, some)
		if err != nil {
			return false, err
		}
		for _, swab := range swabs {
			if swab.Person == (pb.PersonID{}) {
				g.addStray(&swab)
			} else {
				g.people[identity.Person(swab.Person)] = true
			}
		}
		g.tubes = g.tubes[len(some):]
	case !g.listed:
		var asOf int64
		if g.tubes, asOf, err = stores.Positives(ctx, g.after); err != nil {
			return false, err
		}
		if len(g.tubes) > 0 {
			g.after = g.tubes[len(g.tubes)-1]
		}
		g.listed, g.asOf = len(g.tubes) < pb.MaxPositives, min(g.asOf, asOf)
	default:
		return true, nil
	}
	return false, err
}

// addStray notes a positive whose swabs were all voided. The id of its task stands for the person too.
func (g *gathering) addStray(s *pb.Swab) {
	id := stored.TestID(s.Tube+"\x00"+taskKind, s.SampledAt, 0)
	e := entry{person: identity.Person(id), seen: s.SampledAt, stray: true}
	e.Since, e.Other = s.SampledAt, &colour.OtherDisease{ID: id, Tube: s.Tube, Home: cmp.Or(g.Division, s.Division)}
	if rules.IsDivision(s.Division) && roster.SameProvince(s.Division, g.Division) {
		e.Other.Home = s.Division
	}
	if !slices.ContainsFunc(g.strays, func(o entry) bool { return o.person == e.person }) {
		g.strays = append(g.strays, e)
	}
}

// isFresh reports whether results that reach so far can be taken for all.
func (s *Service) isFresh(asOf int64) bool { return s.RuleSets.Active(s.Now()).Fresh(s.Now(), asOf) }

func (g *gathering) sorted() []identity.Person {
	return slices.SortedFunc(maps.Keys(g.people), func(a, b identity.Person) int { return bytes.Compare(a[:], b[:]) })
}

var errUnknown = problem.New(problem.Unavailable, "this display has not yet seen whom other diseases colour, or no middle store is up to date", "ask again in a moment, or ask another display").After(5 * time.Second)

// census is what one pass has found, in the order of the people.
type census struct {
	asOf     int64
	fresh    bool  // its results were, when they were gathered
	revision int64 // of the outbreaks that it went by
	entries  []entry
}

// entry is a reason of another disease on somebody's code.
type entry struct {
	person identity.Person
	seen   int64  // when its result was reported
	lives  string // today; "": not known
	stray  bool   // it is nobody's
	colour.Reason
}

// leastReach is how far back results are looked for, whatever the files say: a suspicion is told for so long.
const leastReach = 7 * 24 * time.Hour

// reachNow is the longest time for which a result of a declared disease matters; 0: none is declared.
func (s *Service) reachNow() int64 {
	now := s.Now()
	if !s.board.HasOther(now) {
		return 0
	}
	return max(s.board.Reach(now), leastReach.Milliseconds())
}

func (s *Service) job() jobs.Job {
	return jobs.Job{Name: "measures", Every: 2 * time.Second, Share: 0.1, Begin: func() jobs.Step {
		found, reach := &census{revision: s.board.Period(s.Now()).Revision}, s.reachNow()
		g, gathered := s.gather(reach), reach == 0
		var people []identity.Person
		return func(ctx context.Context) (done bool, err error) {
			if !gathered {
				if gathered, err = g.step(ctx); gathered {
					people, found.entries, found.asOf, found.fresh = g.sorted(), g.strays, g.asOf, s.isFresh(g.asOf)
				}
			} else {
				some := people[:min(len(people), source.Batch)]
				if err = s.take(ctx, some, found); err == nil {
					people = people[len(some):]
				}
			}
			done = err == nil && gathered && len(people) == 0
			if done {
				s.found.Store(found)
			}
			s.failing.Store(err != nil || !done && s.failing.Load())
			return done, err
		}
	}}
}

// take judges some people as their phones do.
func (s *Service) take(ctx context.Context, people []identity.Person, into *census) error {
	if len(people) == 0 {
		return nil
	}
	var entries []entry
	var unknown error
	now := s.Now()
	err := s.codes.EvaluateMany(ctx, people, now, func(i int, c *code.Evaluation) {
		c.Judge(now, s.Division, "")
		homes, read := homesOf(s.Core, c.States())
		if !read || c.Unread != nil || c.Input.Reach() == 0 {
			unknown = errUnknown
		}
		for _, r := range c.Verdict.Reasons {
			if r.Other == nil || r.Other.Home == "" {
				continue
			}
			e := entry{person: people[i], seen: r.Since, Reason: r}
			if len(homes) > 0 {
				e.lives = homes[0].division
			}
			for _, a := range c.Person.Assays {
				if a.Tube == r.Other.Tube && a.SampledAt == r.Since {
					e.seen = max(e.seen, min(a.ReportedAt, now))
				}
			}
			entries = append(entries, e)
		}
	})
	if err = cmp.Or(err, unknown); err == nil {
		into.entries = append(into.entries, entries...)
	}
	return err
}

// current returns the last census, and whether it is complete. Without an outbreak the census is empty.
func (s *Service) current() (found *census, whole bool) {
	now := s.Now()
	r, known := s.board.Known()
	if r != nil && !r.HasOther(now) {
		return &census{asOf: now}, known
	}
	found = s.found.Load()
	if found == nil {
		return new(census), false
	}
	upToDate := known && found.fresh && found.revision == r.Period.Revision
	return found, upToDate && !s.failing.Load()
}

// IsWhole implements tasks.Lister.
func (s *Service) IsWhole() bool {
	_, whole := s.current()
	return whole
}

// Listed implements tasks.Lister.
func (s *Service) Listed(add func(division string, p displaypb.Person)) {
	found, _ := s.current()
	for _, e := range found.entries {
		if e.Level > colour.Green {
			for _, division := range slices.Compact([]string{e.division(), cmp.Or(e.lives, e.division())}) {
				add(division, displaypb.Person(e.person))
			}
		}
	}
}

// division is empty for a province that does not know its own code.
func (e *entry) division() string {
	if e.Other.Home == kinds.Province {
		return ""
	}
	return e.Other.Home
}

const (
	taskKind   = "disease"
	callWithin = int64(2 * time.Hour / time.Millisecond)
)

// task is that of a result; nil for a measure that an officer has imposed.
func (s *Service) task(e *entry) *tasks.Task {
	if e.Other.Tube == "" || e.seen <= s.Erased(displaypb.Person(e.person)) {
		return nil
	}
	kind, cause := taskKind, cmp.Or(e.Other.Cause, "suspicion")
	if e.stray {
		kind, cause = tasks.KindStray, ""
	}
	return &tasks.Task{
		Kind: kind, About: e.Other.ID, Person: displaypb.Person(e.person), Division: e.division(), Since: e.seen, Due: e.seen + callWithin,
		Details: &tasks.Details{Disease: e.Other.Disease, Cause: cause, Tube: e.Other.Tube, SampledAt: rest.FormatTime(e.Since)},
	}
}

// Tasks implements tasks.Source.
func (s *Service) Tasks(snap *office.Snapshot, division string) (iter.Seq[*tasks.Task], error) {
	var open []*tasks.Task
	found, _ := s.current()
	for i := range found.entries {
		c := s.task(&found.entries[i])
		if c == nil {
			continue
		}
		v, err := snap.ViewOf(identity.Person(c.Person))
		if err != nil {
			return nil, err
		}
		t := rules.TaskOf(v, c.About, c.Person)
		c.State, c.Division = t.State, cmp.Or(t.Division, c.Division)
		if t.DoneAt == 0 && (division == "" || colour.Within(c.Division, division)) {
			open = append(open, c)
		}
	}
	return slices.Values(open), nil
}

// Find implements tasks.Source.
func (s *Service) Find(_ *office.Snapshot, t *rules.Task) (*tasks.Task, error) {
	found, _ := s.current()
	for i := range found.entries {
		if e := &found.entries[i]; e.Other.ID == t.About && displaypb.Person(e.person) == t.Person {
			return s.task(e), nil
		}
	}
	return nil, nil
}
