package tasks

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"qianma/display/colour"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/task/taskstore"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// tubeReader creates a task for everybody whose code is coloured by a positive tube. It asks nucleic who is
// in the tube, and evaluates those people's codes. So whatever clears a code, such as a voided result, a
// discharge or a retest, also ends the task.
type tubeReader struct {
	*office.Office
	codes *code.Handler
}

// reading is the working state of one tube while its people are evaluated.
type reading struct {
	*taskstore.Tube
	now      int64
	first    bool                      // no read has found the tube's people before
	hasSwabs bool                      // nucleic has named a swab or a stray
	behind   bool                      // a middle store that answered may lack a change
	pools    map[int64]*taskstore.Pool // by the time of the test, which distinguishes the samplings of a barcode
	poolOf   map[taskKey]*taskstore.Pool
	found    int // swabs whose person has a result from the tube
	capacity int // how many swabs the tube takes
}

// freshFor is how long after a change nucleic or another middle store may still lack it.
const freshFor = 20 * time.Second

// read replaces the tasks of some tubes, and deletes from the map those that are too old to colour
// anybody. followed is the follower's position in the middle store's changes.
// wave says that the store has more than waveTubes.
func (p *tubeReader) read(ctx context.Context, tubes map[string]*taskstore.Tube, followed pb.Marks, wave bool) error {
	snap := p.Open(ctx)
	defer snap.Close()
	reach := snap.RuleSet.Reach().Milliseconds()
	maps.DeleteFunc(tubes, func(_ string, tube *taskstore.Tube) bool { return tube.ReportedAt < snap.At-reach })
	if len(tubes) == 0 {
		return nil
	}
	snap.Tx.ViewAll() // the follower hears of a changed record before the replica shows it
	var asked []pb.Positive
	readings := map[string]*reading{}
	for _, name := range slices.Sorted(maps.Keys(tubes)) { // nucleic reads sorted tubes faster
		tube := tubes[name]
		asked = append(asked, pb.Positive{ReportedAt: tube.ReportedAt, Tube: name})
		readings[name] = beginReading(tube, snap.At, tube.ReportedAt+reach+1)
		tube.Entry = entryWithoutSwabs(tube, p.placeOf(&pb.Swab{Tube: name}), snap.At)
	}
	swabs, err := p.Source.Swabs(ctx, asked)
	if err != nil {
		return err
	}
	for i := range swabs {
		if r := readings[swabs[i].Tube]; r != nil && swabs[i].SampledAt < snap.At-reach {
			r.enterBySwab(stateSettled, p.placeOf(&swabs[i]))
		}
	}
	misdated, err := p.misdatedSwabs(snap, swabs, readings)
	if err != nil {
		return err
	}
	swabs = slices.DeleteFunc(swabs, func(s pb.Swab) bool { return s.SampledAt < snap.At-reach || readings[s.Tube] == nil })
	swabs = append(swabs, misdated...)
	people := make([]identity.Person, len(swabs))
	for i := range swabs {
		people[i] = identity.Person(swabs[i].Person)
	}
	var failed error
	err = p.codes.EvaluateSwabbed(ctx, people, wave, snap.At, func(i int, e *code.Evaluation) {
		e.Judge(snap.At, p.Division, "")
		swab, r := &swabs[i], readings[swabs[i].Tube]
		r.readAgainAt(swab.SampledAt + reach + 1)
		r.watch(swab, e)
		r.enterBySwab(stateOfSwab(swab, e), p.placeOf(swab))
		r.behind = r.behind || !e.Covers(followed)
		call, callErr := p.taskOf(snap, swab, e, r)
		nonresident, err := p.nonresidentTask(snap, swab, e, call)
		household, householdErr := p.householdTask(snap, swab, e, call)
		failed = cmp.Or(failed, callErr, err, householdErr)
		for _, task := range [...]*taskstore.Task{call, nonresident, household} {
			if task != nil && task.Since > p.Erased(task.Position.Person) { // a middle store may not have the erasure yet
				r.add(task)
			}
		}
	})
	for _, r := range readings {
		r.dropNeedlessNonresidents()
		r.finish(wave)
		enterByTasks(r.Tube, r.now)
	}
	return cmp.Or(err, failed, snap.Err())
}

// beginReading empties a tube. Unless something changes, it is next read when it expires.
func beginReading(tube *taskstore.Tube, now, expires int64) *reading {
	r := &reading{Tube: tube, now: now, first: len(tube.Subjects) <= 1, capacity: 1, pools: map[int64]*taskstore.Pool{}, poolOf: map[taskKey]*taskstore.Pool{}}
	tube.Unread, tube.Tasks, tube.Subjects, tube.NextRead = false, nil, []uint32{pb.TubeSubject(tube.Name)}, expires
	return r
}

func (r *reading) add(task *taskstore.Task) {
	if r.Find(task.Position.About, task.Position.Person) == nil {
		r.Tasks = append(slices.Grow(r.Tasks, max(0, r.capacity-len(r.Tasks))), *task)
	}
}

// countInPool counts a person in their pool, whether or not they still have a task.
func (r *reading) countInPool(testedAt int64, task *taskstore.Task, called bool) {
	pool := cmp.Or(r.pools[testedAt], new(taskstore.Pool))
	r.pools[testedAt], r.poolOf[taskKey{task.Position.About, task.Position.Person}] = pool, pool
	pool.People++
	if called {
		pool.Called++
	}
	if task.Retested {
		pool.Retested++
	}
}

// readAgainAt moves the tube's next read forward to the given time, unless that has passed.
func (r *reading) readAgainAt(at int64) {
	if at > r.now {
		r.NextRead = min(r.NextRead, at)
	}
}

// watch notes the subjects and the times that can change the task of a swab.
func (r *reading) watch(swab *pb.Swab, e *code.Evaluation) {
	if suffixAt := strings.LastIndexByte(r.Name, '-'); suffixAt > 0 && swab.UnmatchedSince != 0 {
		r.Subjects = append(r.Subjects, pb.TubeSubject(r.Name[:suffixAt])) // the lab may send the result again without a site's suffix
	}
	for document := range e.States() {
		r.Subjects = append(r.Subjects, pb.PersonSubject(pb.PersonID(document)))
	}
	for i := range e.Input.Tests {
		test, name := &e.Input.Tests[i], e.Person.Tubes[i].Tube
		if test.Sampled >= swab.SampledAt || test.Outcome != colour.OutcomeNegative {
			r.Subjects = append(r.Subjects, pb.TubeSubject(name))
		}
		isThisSwab := name == r.Name && test.Sampled == swab.SampledAt
		if isThisSwab && test.Outcome != colour.OutcomeNone {
			r.found, r.capacity = r.found+1, max(r.capacity, int(test.Pool))
		}
		switch test.Outcome {
		case colour.OutcomeNone:
			r.readAgainAt(test.Sampled + resultWithin.Milliseconds())
		case colour.OutcomeInconclusive:
			r.readAgainAt(test.Sampled + int64(e.Rules.Inconclusive.Hours)*time.Hour.Milliseconds())
		case colour.OutcomePositive, colour.OutcomeConflict:
			for _, term := range [...]colour.Duration{e.Rules.Positive, e.Rules.PoolPositive, e.Rules.Conflict} {
				r.readAgainAt(test.Sampled + int64(term.Hours)*time.Hour.Milliseconds())
			}
		}
	}
}

// finish copies the pools' counts into the tasks. It then schedules further reads, at growing intervals, in
// two cases:
//
//   - The tube is not full. Nucleic may get a swab later than the middle store that has announced it.
//   - The last change is recent, and may not have reached the store that answered. In a wave this is
//     skipped for a new tube that has all its tasks, since the store evidently has the report.
//     If the store is known to have the change, only nucleic may lack it, and one further read is enough.
func (r *reading) finish(wave bool) {
	for i := range r.Tasks {
		task := &r.Tasks[i]
		if pool := r.poolOf[taskKey{task.Position.About, task.Position.Person}]; pool != nil {
			task.Pool = *pool
		}
	}
	slices.Sort(r.Subjects)
	r.Subjects = slices.Compact(r.Subjects)

	age := r.now - r.ChangedAt
	confirmed := wave && r.first && len(r.Tasks) >= r.capacity
	mayBeBehind := age < freshFor.Milliseconds() && !confirmed
	if mayBeBehind || r.found < r.capacity {
		pause, growth := positivesPause.Milliseconds(), int64(3)
		if settled := !r.behind && r.found >= r.capacity; wave || settled {
			pause, growth = freshFor.Milliseconds(), 10
		}
		if r.found == 0 { // nucleic is probably behind, and such a read costs little
			growth = 2
		}
		for pause <= age {
			pause *= growth
		}
		r.readAgainAt(r.ChangedAt + pause)
	}
}
