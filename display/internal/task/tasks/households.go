package tasks

import (
	"qianma/display/internal/approval/office"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/service/core"
	"qianma/display/internal/store/stored"
	"qianma/display/internal/task/taskstore"
	pb "qianma/middle-store/middlestorepb"
)

// householdTask returns the task that tells a county of a case who is in its register, and whom the county of the swab
// calls, or nil. call is the swab's own task, which may be nil.
func (p *tubeReader) householdTask(snap *office.Snapshot, swab *pb.Swab, e *code.Evaluation, call *taskstore.Task) (*taskstore.Task, error) {
	if call == nil || call.Queue.Kind != KindPositive {
		return nil, nil
	}
	isNewCase := !call.Conflict && call.Earlier == nil
	if !isNewCase || call.Lives == "" || core.County(call.Lives) == core.County(call.Home) {
		return nil, nil
	}
	known := p.sourcesAt(snap, e, call.Since)
	if !known.IsOnlyRegistered() || known.IsRegisteredIn(core.County(call.Home)) {
		return nil, nil
	}
	position := taskstore.Position{About: stored.TestID(swab.Tube+"\x00"+KindHousehold, swab.SampledAt, 0), Person: call.Position.Person}
	acts, err := taskOf(snap, taskKey{position.About, position.Person})
	if err != nil {
		return nil, err
	}
	task := &taskstore.Task{
		Queue: taskstore.Queue{Kind: KindHousehold}, Position: position, Home: known.Home("").Division, Since: call.Since, SampledAt: swab.SampledAt,
	}
	applyActs(task, acts)
	return task, nil
}
