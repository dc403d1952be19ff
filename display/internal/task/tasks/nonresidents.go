package tasks

import (
	"slices"

	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/residence"
	"qianma/display/internal/store/stored"
	"qianma/display/internal/task/taskstore"
	pb "qianma/middle-store/middlestorepb"
)

// nonresidentTask returns the task that tells the county of a positive swab about a person whom another
// county calls, or nil. call is the swab's own task, which may be nil.
func (p *tubeReader) nonresidentTask(snap *office.Snapshot, swab *pb.Swab, e *code.Evaluation, call *taskstore.Task) (*taskstore.Task, error) {
	isStray, callsItself := swab.Person == pb.PersonID{}, call != nil && core.County(call.Home) == core.County(p.placeOf(swab))
	if isStray || callsItself {
		return nil, nil
	}
	place, at := p.knownPlaceOf(swab), indexOfPositive(swab, e)
	if place == "" || at < 0 || e.Input.Tests[at].Outcome != colour.OutcomePositive {
		return nil, nil
	}
	county := core.County(place)
	isNews := call != nil && call.Earlier == nil || call == nil && p.isFirstRetestIn(county, snap, e, at)
	if !isNews {
		return nil, nil
	}
	position := taskstore.Position{About: stored.TestID(swab.Tube+"\x00"+KindNonresident, swab.SampledAt, 0), Person: displaypb.Person(swab.Person)}
	acts, err := taskOf(snap, taskKey{position.About, position.Person})
	if err != nil {
		return nil, err
	}
	task := &taskstore.Task{
		Queue: taskstore.Queue{Kind: KindNonresident}, Position: position, Gates: []string{county}, Home: place,
		Since: min(beginningOf(&e.Input.Tests[at], &e.Person.Tubes[at]), snap.At), SampledAt: swab.SampledAt,
	}
	applyActs(task, acts)
	return task, nil
}

// isFirstRetestIn reports whether the test at index at is a further positive of a case, in a county that
// neither is their stated home nor took any of their earlier positive swabs.
func (p *tubeReader) isFirstRetestIn(county string, snap *office.Snapshot, e *code.Evaluation, at int) bool {
	if e.Input.Outbreaks.NoCovid || !coloursAsCase(e, &e.Input.Tests[at]) {
		return false
	}
	isHere := func(division string) bool { return core.County(division) == county }
	if known := p.sourcesAt(snap, e, residence.Latest); known.IsStated() && isHere(known.Home("").Division) {
		return false
	}
	for i := len(e.Input.Tests) - 1; i > at; i-- {
		earlier, tube := &e.Input.Tests[i], e.Person.Tubes[i].Tube
		if !coloursAsCase(e, earlier) || core.IsOutside(tube) {
			continue
		}
		if slices.ContainsFunc(p.Source.SwabbedIn(tube, earlier.Sampled), isHere) {
			return false
		}
	}
	return true
}

// dropNeedlessNonresidents removes the nonresident tasks of a county that calls anybody else in the tube, and so
// knows of the tube already.
func (r *reading) dropNeedlessNonresidents() {
	if !slices.ContainsFunc(r.Tasks, isNonresident) {
		return
	}
	calling := map[string]bool{}
	for _, task := range r.Tasks {
		if task.Queue.Kind == KindPool {
			calling[core.County(task.Home)] = true
		}
	}
	r.Tasks = slices.DeleteFunc(r.Tasks, func(task taskstore.Task) bool { return isNonresident(task) && calling[core.County(task.Home)] })
}

func isNonresident(task taskstore.Task) bool { return task.Queue.Kind == KindNonresident }
