package arrivals

import (
	"cmp"
	"context"
	"iter"
	"slices"
	"sync/atomic"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/exchange/protocol"
	"qianma/display/internal/exchange/travel"
	"qianma/display/internal/jobs"
	"qianma/display/internal/outbreak/areas"
	"qianma/display/internal/outbreak/outbreaks"
	"qianma/display/internal/service/core"
	"qianma/display/internal/task/tasks"
	"qianma/display/rules"
	"qianma/internal/contract/placespb"
	"qianma/internal/domain/divisions"
	"qianma/internal/domain/identity"
	"qianma/internal/domain/moment"
)

const peoplePerStep = 500

// Desk gives arriving travellers their instructions, and gives offices a task for each arrival. It works only
// while the province has the trip card and an outbreak.
type Desk struct {
	Core     *core.Core
	Board    *areas.Board
	Declared *outbreaks.Board
	Runs     func() bool // reports whether the province has the trip card; nil means no

	open atomic.Pointer[[]tasks.Task] // the open tasks that the last scan found
}

func (d *Desk) isEnabled() bool {
	now := d.Core.Now()
	return d.Runs != nil && d.Runs() && !d.Declared.Period(now).IsOver(now)
}

// riskOf returns the highest risk among the origins. An origin that names only a province has an unknown risk,
// unless all of the province's cities are known to have no risk area.
func riskOf(risks placespb.Risks, from []string) string {
	order, worst := []string{placespb.None, placespb.Unknown, placespb.Medium, placespb.High}, 0
	for _, division := range from {
		if city, ok := divisions.CityOf(division); ok {
			worst = max(worst, slices.Index(order, risks.Of(city.Code)))
		} else if !isKnownRiskFree(risks, protocol.ProvinceOf(division)) {
			worst = max(worst, slices.Index(order, placespb.Unknown))
		}
	}
	return order[worst]
}

// isKnownRiskFree reports whether all cities of a province are known to have no risk area.
func isKnownRiskFree(risks placespb.Risks, province string) bool {
	cities := divisions.In(province)
	mayHaveRisk := func(c divisions.Division) bool { return risks.Of(c.Code) != placespb.None }
	return len(cities) > 0 && !slices.ContainsFunc(cities, mayHaveRisk)
}

// instructionsFor returns the risk of the origins, and what the current rule set asks of a traveller with that
// risk.
func (d *Desk) instructionsFor(from []string) (risk string, text colour.Text) {
	risk = riskOf(d.Board.Risks(), from)
	return risk, d.Core.RuleSets.Active(d.Core.Now()).Trips.Asks(risk)
}

// tasksOf returns a task for each arrival that has a destination and was not cancelled before its day.
// The task is due after a day, or after three days if the origins are known to have no risk area.
func tasksOf(r machine.Reader, p displaypb.Person, risks placespb.Risks, now int64) (all []tasks.Task) {
	for _, a := range travel.Arrivals(travel.Entries(r, p), now) {
		day, err := time.ParseInLocation(time.DateOnly, a.Day, moment.Zone)
		if err != nil || a.To == "" {
			continue
		}
		cancelled := a.End < day.UnixMilli()
		if cancelled || now >= a.Until {
			continue
		}
		details := &tasks.Details{Day: a.Day}
		for _, from := range a.From {
			details.From = append(details.From, from.Division)
		}
		due := max(a.At, day.UnixMilli()) + retention.Day
		details.Risk = riskOf(risks, details.From)
		if details.Risk == placespb.None {
			due += 2 * retention.Day
		}
		all = append(all, tasks.Task{Kind: tasks.KindArrival, About: a.Arrival, Person: p, Division: a.To, Since: a.At, Due: due, Details: details})
	}
	return all
}

// refreshTask updates a task's state and division from the officers' actions, and reports whether the task is still open.
func refreshTask(r machine.Reader, task *tasks.Task) bool {
	acts := rules.TaskOf(r, task.About, task.Person)
	task.State, task.Division = acts.State, cmp.Or(acts.Division, task.Division)
	return acts.DoneAt == 0
}

// isRepeat reports whether a task duplicates the task of another declaration of the same trip. The other task must have
// been completed since, or be open and either older or acted on. A task that an officer has acted on is never a
// duplicate.
func isRepeat(r machine.Reader, task *tasks.Task, current []tasks.Task, now int64) bool {
	arrivals := travel.Arrivals(travel.Entries(r, task.Person), now)
	ownIndex := slices.IndexFunc(arrivals, func(a travel.Arrival) bool { return a.Arrival == task.About })
	if ownIndex < 0 || len(arrivals) == 1 || len(rules.TaskOf(r, task.About, task.Person).Acts) > 0 {
		return false
	}
	var lastDoneAt int64
	for _, a := range arrivals {
		if sameTrip(a.Arrived, arrivals[ownIndex].Arrived) {
			lastDoneAt = max(lastDoneAt, rules.TaskOf(r, a.Arrival, task.Person).DoneAt)
		}
	}
	for i, a := range arrivals {
		if i == ownIndex || !sameTrip(a.Arrived, arrivals[ownIndex].Arrived) {
			continue
		}
		t := rules.TaskOf(r, a.Arrival, task.Person)
		open := t.DoneAt == 0 && slices.ContainsFunc(current, func(other tasks.Task) bool { return other.About == a.Arrival })
		olderAndUnhandled := i > ownIndex && a.At >= lastDoneAt // arrivals is sorted newest first
		if open && (olderAndUnhandled || len(t.Acts) > 0) {
			return true
		}
	}
	return lastDoneAt > arrivals[ownIndex].At
}

func (d *Desk) jobs() []jobs.Job {
	if d.Runs == nil {
		return nil
	}
	return []jobs.Job{{Name: "arrivals", Every: 5 * time.Second, Begin: d.beginScan}}
}

// beginScan returns the steps of a scan over all travellers, which rebuilds d.open.
func (d *Desk) beginScan() jobs.Step {
	var open []tasks.Task
	var after displaypb.Person
	shard := 0
	return func(context.Context) (bool, error) {
		if !d.isEnabled() || shard == d.Core.Proposer.Shards() {
			d.open.Store(&open)
			return true, nil
		}
		var people []displaypb.Person
		extended, risks := open, d.Board.Risks()
		err := d.Core.ReadLocal(shard, func(r machine.Reader) {
			people = travel.After(r, after, peoplePerStep)
			for _, p := range people {
				extended = appendOpenTasks(extended, r, p, risks, d.Core.Now())
			}
		})
		if err != nil {
			return false, err
		}
		open = extended
		if len(people) == peoplePerStep {
			after = people[peoplePerStep-1]
		} else {
			shard, after = shard+1, displaypb.Person{}
		}
		return false, nil
	}
}

// appendOpenTasks appends a person's tasks that are neither done nor duplicates.
func appendOpenTasks(open []tasks.Task, r machine.Reader, p displaypb.Person, risks placespb.Risks, now int64) []tasks.Task {
	all := tasksOf(r, p, risks, now)
	for _, task := range all {
		if refreshTask(r, &task) && !isRepeat(r, &task, all, now) {
			open = append(open, task)
		}
	}
	return open
}

// Tasks implements tasks.Source.
func (d *Desk) Tasks(snap *office.Snapshot, division string) (iter.Seq[*tasks.Task], error) {
	var open []*tasks.Task
	if !d.isEnabled() {
		return slices.Values(open), nil
	}
	for _, task := range *cmp.Or(d.open.Load(), new([]tasks.Task)) {
		if division != "" && !colour.Within(task.Division, division) {
			continue
		}
		v, err := snap.ViewOf(identity.Person(task.Person))
		if err != nil {
			return nil, err
		}
		if refreshTask(v, &task) {
			open = append(open, &task)
		}
	}
	return slices.Values(open), nil
}

// Find implements tasks.Source.
func (d *Desk) Find(snap *office.Snapshot, t *rules.Task) (*tasks.Task, error) {
	if !d.isEnabled() {
		return nil, nil
	}
	v, err := snap.ViewOf(identity.Person(t.Person))
	if err != nil {
		return nil, err
	}
	for _, task := range tasksOf(v, t.Person, d.Board.Risks(), snap.At) {
		if task.About == t.About {
			return &task, nil
		}
	}
	return nil, nil
}
