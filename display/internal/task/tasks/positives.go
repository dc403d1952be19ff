package tasks

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/healthcode/roster"
	"qianma/display/internal/person/citizens"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/residence"
	"qianma/display/internal/store/stored"
	"qianma/display/internal/task/taskstore"
	"qianma/display/rules"
	"qianma/internal/domain/synthetic"
	pb "qianma/middle-store/middlestorepb"
)

const (
	callWithin   = 2 * time.Hour    // from the lab's report to the task's deadline
	retestWithin = 12 * time.Hour   // from the call until the task reopens, if there is no retest
	resultWithin = 24 * time.Hour   // from a retest's swab until it counts as lost
	swabWithin   = 15 * time.Minute // from the report of a result without a swab until it is a stray
)

// rejectedCode matches the codes under which nucleic stores rejected positives. No swab ever has such a code.
var rejectedCode = regexp.MustCompile(`-(SITES|OTHER|FAULT)[0-9A-Z]{3}$`)

// taskOf returns the task that a swab calls for, or nil. It also counts the person in their pool.
// It runs for every person of a wave, so it takes their records from the evaluation.
func (p *tubeReader) taskOf(snap *office.Snapshot, swab *pb.Swab, e *code.Evaluation, r *reading) (*taskstore.Task, error) {
	if swab.Person == (pb.PersonID{}) {
		if e.Input.Outbreaks.NoCovid { // a stray has no home, so any outbreak would cover it
			return nil, nil
		}
		return p.strayTask(snap, swab, r.ReportedAt)
	}
	at := indexOfPositive(swab, e)
	if at < 0 {
		return nil, nil
	}
	person, test, tube := displaypb.Person(swab.Person), &e.Input.Tests[at], &e.Person.Tubes[at]
	suffix := dischargedSuffix(e.States(), tube)
	reported := beginningOf(test, tube)
	if suffix != "" {
		reported = max(reported, r.ReportedAt)
	}
	task := &taskstore.Task{
		Queue: taskstore.Queue{Kind: KindPositive}, Position: taskstore.Position{About: aboutOf(swab.Tube+suffix, test), Person: person},
		Since: min(reported, snap.At), SampledAt: swab.SampledAt, Conflict: test.Outcome == colour.OutcomeConflict,
	}
	acts, err := taskOf(snap, taskKey{task.Position.About, person})
	if err != nil {
		return nil, err
	}
	called := acts.DoneAt != 0
	if !test.Single {
		task.Queue.Kind = KindPool
		task.Retested, task.RetestFailedAt = retested(e.Input.Tests[:at], snap.At)
		r.countInPool(core.TestedAt(tube), task, called)
	}
	if !needsTask(e, at) {
		return nil, nil
	}
	colouredAt := min(citizens.ColouredSince(snap.Tx, e.Who, e), max(test.Sampled, test.Reported))
	if task.Home, task.Lives, err = p.homesOf(snap, swab, e, colouredAt); err != nil {
		return nil, err
	}
	if test.Single && !called {
		if task.Earlier, err = calledBefore(snap, e, at); err != nil {
			return nil, err
		}
	}
	if place := p.knownPlaceOf(swab); place != "" {
		task.Gates = []string{core.County(place)}
	}
	applyActs(task, acts)
	return task, nil
}

// beginningOf returns when a test's task begins: at the report, but after any erasure that the swab has survived.
func beginningOf(test *colour.Test, tube *pb.Tube) int64 { return max(test.Reported, tube.Outlives+1) }

// indexOfPositive returns the index of a swab among its person's tests, or -1 unless the test is positive or
// in conflict. A person can be in a tube under two documents; the test that needs a task is preferred.
func indexOfPositive(swab *pb.Swab, e *code.Evaluation) int {
	found := -1
	for i := range e.Input.Tests {
		test := &e.Input.Tests[i]
		sameSwab := e.Person.Tubes[i].Tube == swab.Tube && test.Sampled == swab.SampledAt
		needsCall := test.Outcome == colour.OutcomePositive || test.Outcome == colour.OutcomeConflict
		if !sameSwab || !needsCall {
			continue
		}
		if needsTask(e, i) {
			return i
		}
		found = i
	}
	return found
}

// homesOf returns the division that must call a person, and where the person lives today, which may be "".
// As for appeals and discharges, home is where package residence places them at colouredAt, when their code
// changed colour.
func (p *tubeReader) homesOf(snap *office.Snapshot, swab *pb.Swab, e *code.Evaluation, colouredAt int64) (home, today string, err error) {
	var then residence.Sources
	if today = p.sourcesAt(snap, e, residence.Latest).Home("").Division; today != "" {
		then = p.sourcesAt(snap, e, colouredAt)
	}
	var own *rules.State
	for _, own = range e.States() {
		break
	}
	fallback := p.fallbackHome(swab, own, snap.At)
	home = then.Home(p.knownPlaceOf(swab)).Division
	if isStored := len(then.Homes()) > 0; isStored && roster.SameProvince(home, fallback) {
		return home, today, nil
	}
	who := displaypb.Person(e.Who)
	home, err = roster.HomeAt(p.Core, snap.Tx.Reader(who), own, who, colouredAt, fallback)
	return home, today, err
}

// sourcesAt is Snapshot.SourcesAt for an evaluated person.
func (p *tubeReader) sourcesAt(snap *office.Snapshot, e *code.Evaluation, at int64) (known residence.Sources) {
	for document, state := range e.States() {
		id := displaypb.Person(document)
		known.AddLinked(residence.Of(p.Core, snap.Tx.Reader(id), state, id, at))
	}
	return known
}

// knownPlaceOf returns where a swab was taken, or "" unless that lies in a known county.
func (p *tubeReader) knownPlaceOf(swab *pb.Swab) string {
	place := p.placeOf(swab)
	hidesRealTube := synthetic.IsDivision(place) && !synthetic.IsLabel(swab.Tube)
	if hidesRealTube || !residence.IsHome(p.Core, place) {
		return ""
	}
	return place
}

// fallbackHome returns where a swab was taken. If that county is unknown, it returns a county that
// restricts the person, if there is any.
func (p *tubeReader) fallbackHome(swab *pb.Swab, state *rules.State, now int64) string {
	home := p.placeOf(swab)
	for i := 0; i < len(state.Held) && !p.Knows(home); i++ {
		held := &state.Held[i]
		byLocalCounty := core.NamesCounty(held.Fact.Source) && roster.SameProvince(held.Fact.Source, home)
		if byLocalCounty && core.InForce(held, now) {
			home = held.Fact.Source
		}
	}
	return home
}

// placeOf returns the division where a swab was taken, or the province if the swab names no division of
// this province.
func (p *tubeReader) placeOf(s *pb.Swab) string {
	if rules.IsDivision(s.Division) && roster.SameProvince(s.Division, p.Division) {
		return s.Division
	}
	if synthetic.IsLabel(s.Tube) {
		return synthetic.County
	}
	return cmp.Or(p.Division, s.Division)
}

// strayTask returns the task for a swab without a person, which is how nucleic reports a positive whose
// people are uncertain or unknown. The task's Person repeats its About.
func (p *tubeReader) strayTask(snap *office.Snapshot, s *pb.Swab, reportedAt int64) (*taskstore.Task, error) {
	about := stored.TestID(s.Tube+"\x00"+KindStray, s.SampledAt, 0)
	t, err := taskOf(snap, taskKey{about, displaypb.Person(about)})
	if err != nil {
		return nil, err
	}
	c := &taskstore.Task{
		Queue: taskstore.Queue{Kind: KindStray}, Position: taskstore.Position{About: about, Person: displaypb.Person(about)},
		Since: min(reportedAt, snap.At), SampledAt: s.SampledAt, Home: p.placeOf(s),
	}
	if s.UnmatchedSince != 0 {
		c.Lab, c.Since = s.Site, s.UnmatchedSince
		if !rejectedCode.MatchString(s.Tube) {
			c.Since += swabWithin.Milliseconds()
		}
	}
	applyActs(c, t)
	return c, nil
}

// aboutOf returns the About of a test's task. The id includes the outcome and whether the swab was pooled.
// So a person who was called about a conflict or a pool gets a new task if the same swab turns out to be
// their individual positive.
func aboutOf(tube string, t *colour.Test) displaypb.ID {
	if !t.Single {
		tube += "\x00" + KindPool
	}
	doubt, _ := core.Finding(t.Outcome)
	return stored.TestID(tube, t.Sampled, doubt)
}

// dischargedSuffix returns a suffix for the tube's name in aboutOf. It lists the test's discharged results if some
// but not all are discharged, and is otherwise empty. So a person whose appeal against one result was
// accepted is called again about the next result.
func dischargedSuffix(documents residence.Documents, t *pb.Tube) string {
	names, all := core.Lifted(t, func(tube string, at int64, doubt uint32) bool {
		for _, state := range documents {
			if state.DischargedOf(tube, at, doubt) {
				return true
			}
		}
		return false
	})
	if all || len(names) == 0 {
		return ""
	}
	return stored.FindingOf("", strings.Join(names, " "))
}

// calledBefore returns the acts of a completed task about an earlier positive of the same case as the test
// at index at, or nil. Two positives are the same case if the earlier still coloured the code when the
// later was reported. The rule chains: daily positives are one case, and need one call.
func calledBefore(snap *office.Snapshot, e *code.Evaluation, at int) (*taskstore.Acts, error) {
	tests, next := e.Input.Tests, &e.Input.Tests[at]
	for i := at + 1; i < len(tests); i++ {
		t, tube := &tests[i], e.Person.Tubes[i].Tube
		reported := max(next.Reported, next.Sampled)
		if !isOwnPositive(t) || reported-t.Sampled >= positiveLasts(e) {
			continue
		}
		var done *rules.Task
		coloured := !t.Discharged
		for document := range e.States() {
			v, err := snap.ViewOf(document)
			if err != nil {
				return nil, err
			}
			coloured = coloured || stored.RecordOf(v, displaypb.Person(document)).DischargedAt(tube, t.Sampled, core.TestedAt(&e.Person.Tubes[i])) > reported
			about := aboutOf(tube+dischargedSuffix(e.States(), &e.Person.Tubes[i]), t)
			if task := rules.TaskOf(v, about, displaypb.Person(document)); task.DoneAt != 0 {
				done = task
			}
		}
		if coloured && done != nil {
			return summarize(done), nil
		}
		if coloured {
			next = t
		}
	}
	return nil, nil
}

func isOwnPositive(t *colour.Test) bool { return t.Single && t.Outcome == colour.OutcomePositive }

// coloursAsCase reports whether a test is the person's own positive, and still colours the code.
func coloursAsCase(e *code.Evaluation, t *colour.Test) bool {
	return isOwnPositive(t) && !t.Discharged && e.Input.Now-t.Sampled < positiveLasts(e)
}

// positiveLasts returns how long after its swab a positive colours the code, in milliseconds.
func positiveLasts(e *code.Evaluation) int64 {
	return int64(e.Rules.Positive.Hours) * time.Hour.Milliseconds()
}

// needsTask reports whether the test at index at needs a task. Normally that is the test that determines the
// code. Of several individual positives it is the oldest that still colours the code, so that a case is
// called once. Conflicts and pools do not hide each other: where a conflict is involved, each tube that
// still colours the code gets a task.
func needsTask(e *code.Evaluation, at int) bool {
	test := &e.Input.Tests[at]
	if e.Input.Outbreaks.NoCovid {
		return false
	}
	switch e.Verdict.Status {
	case colour.StatusPositive:
		for i := range slices.Backward(e.Input.Tests) {
			if t := &e.Input.Tests[i]; coloursAsCase(e, t) {
				return t == test
			}
		}
	case colour.StatusPoolPositive, colour.StatusConflict:
		if test.Outcome == colour.OutcomeConflict || e.Verdict.Status == colour.StatusConflict {
			return e.Rules.Colours(e.Input.Tests, at, e.Input.Now)
		}
		return e.Verdict.Decided == test
	}
	return false
}

// retested reports whether the tests after a pool include an individual swab that has a clear result or
// still awaits its result. If not, failed is when the last individual swab was reported inconclusive or
// invalid, or counted as lost. It is 0 if there was no such swab.
func retested(later []colour.Test, now int64) (isRetested bool, failed int64) {
	for i := range later {
		switch t := &later[i]; {
		case !t.Single:
		case t.Outcome == colour.OutcomeInconclusive || t.Outcome == colour.OutcomeInvalid:
			failed = max(failed, min(now, max(t.Sampled, t.Reported)))
		case t.Outcome == colour.OutcomeNone && now-t.Sampled >= resultWithin.Milliseconds():
			failed = max(failed, t.Sampled+resultWithin.Milliseconds())
		default:
			return true, 0
		}
	}
	return false, failed
}

// HandedTo returns the divisions to which a task was handed on.
func HandedTo(t *rules.Task) (all []string) {
	for i := range t.Acts {
		if x := &t.Acts[i]; x.Act == displaypb.HandedOn {
			all = append(all, x.Division)
		}
	}
	return all
}
