package figures

import (
	"cmp"
	"hash/maphash"
	"slices"
	"strings"
	"time"

	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/restriction/editions"
	"qianma/display/internal/service/core"
	"qianma/display/internal/store/references"
	"qianma/display/internal/task/tasks"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
	calendar "qianma/internal/domain/moment"
	"qianma/internal/domain/synthetic"
)

// The number of people whom each office restricts, for each cause, is public. So an office that misuses
// restrictions for other purposes stands out.

// officeCause is an office with one of its causes, or with beyondRules.
type officeCause struct{ office, cause string }

// beyondRules is a pseudo-cause that counts restrictions with a higher level or a longer term than the
// rules give.
const beyondRules = ""

// countOffice counts a person once under an office and cause. counted lists the pairs under which the
// person has been counted, and is returned with this pair added.
func (s *findings) countOffice(key officeCause, counted []officeCause) []officeCause {
	if slices.Contains(counted, key) {
		return counted
	}
	if s.offices == nil {
		s.offices = map[officeCause]int{}
	}
	s.offices[key]++
	return append(counted, key)
}

const (
	endsSoon       = int64(24 * time.Hour / time.Millisecond) // how long before its end a restriction gets a task
	sparedTaskTime = int64(2 * time.Hour / time.Millisecond)  // the time allowed for a spared or softened task
	testInterval   = int64(24 * time.Hour / time.Millisecond) // the shortest interval between required tests
)

// findings is the result of one pass of the survey.
type findings struct {
	asOf       int64
	restricted int                           // people with a restriction in force
	tasks      *tasks.Survey                 // collects the follow-up tasks
	people     map[[2]string]int             // restricted, by county and level
	listed     map[string][]displaypb.Person // the people on each division's offline restriction list
	offices    map[officeCause]int           // people whom an office restricts for a cause
	outsiders  map[string]int                // people whom an office restricts, and who live elsewhere
	unequal    []Unequal
	skipped    []identity.Person // people whose records panicked: any of them may be restricted, anywhere

	groups map[uint64]*[displaypb.Purple + 1]uint32 // for unequal: restrictions by group and level, only during the pass
	seed   maphash.Seed
}

// attempt calls take, which processes one person. If take panics, the person stays in s.skipped.
func (s *findings) attempt(p identity.Person, take func()) {
	s.skipped = append(s.skipped, p)
	take()
	s.skipped = s.skipped[:len(s.skipped)-1]
}

// addPerson adds a person's restrictions to the gates' lists, the tasks and the counts. It skips
// restrictions that tests have ended. homes has the responsible division of each restriction.
func (s *findings) addPerson(snap *office.Snapshot, p displaypb.Person, restrictions []rules.Held, homes []string, tests []colour.Test) {
	worst := displaypb.Level(0)
	var already [4]officeCause
	offices := already[:0]
	for i := range restrictions {
		h, division := &restrictions[i], homes[i]
		ends := core.RestrictionOf(&h.Fact).Ends
		if ends.Reached(tests, s.asOf) {
			continue
		}
		s.listRestricted(snap, p, h, division)
		s.addFollowUps(snap, p, h, division, tests)
		if synthetic.IsDivision(division) && synthetic.IsDivision(h.Fact.Source) {
			continue // a drill's person is in no official count
		}
		worst = max(worst, h.Fact.Level)
		offices = s.countOffice(officeCause{h.Fact.Source, h.Fact.Cause.String()}, offices)
		if snap.Office.RuleSets.Marks(&h.Fact) != nil {
			offices = s.countOffice(officeCause{h.Fact.Source, beyondRules}, offices)
		}
		s.addToGroup(h, p)
	}
	if worst != 0 {
		s.people[[2]string{core.County(homes[0]), colour.Level(worst).String()}]++
	}
}

// addFollowUps adds the tasks that a restriction needs now. A division to which the task was handed on gets
// a handover task if nothing else is due.
func (s *findings) addFollowUps(snap *office.Snapshot, p displaypb.Person, h *rules.Held, home string, tests []colour.Test) {
	t, hasTask := taskOf(snap, h.ID, p), false
	add := func(kind string, since, due int64) {
		hasTask = s.addTask(t, tasks.Task{Kind: kind, Division: home, Since: since, Due: due}) || hasTask
	}
	if !colour.Meet(home, h.Fact.Source) {
		add(tasks.KindHandover, h.Fact.From, h.Fact.From+testInterval)
	}
	if h.SparedAt != 0 { // after the release, the person may believe that they are free
		since := max(h.SparedAt, h.Fact.From)
		add(tasks.KindSpared, since, since+sparedTaskTime)
	}
	if end := h.End(); end-s.asOf <= endsSoon {
		add(tasks.KindEnding, end-endsSoon, end)
	}
	ends := core.RestrictionOf(&h.Fact).Ends
	due := nextTestDue(&ends, h.Fact.From, tests)
	if m := testDays(snap, h); m != nil {
		due = m.NextTest(h.Fact.From, h.End(), s.asOf, tests)
	}
	if due != 0 && due < s.asOf {
		add(tasks.KindTest, due, due+testInterval)
	}
	if !hasTask && t.Division != "" && t.DoneAt == 0 {
		add(tasks.KindHandover, t.Since, t.Since+testInterval)
	}
	for _, division := range tasks.HandedTo(t) {
		s.list(p, division)
	}
}

// addIfSoftened adds a task if h has replaced a stricter restriction that its author did not see, or if h
// is a case that kept the dates or tests of its earlier contact row.
func (s *findings) addIfSoftened(snap *office.Snapshot, state *rules.State, h *rules.Held, home string) {
	if references.SoftensUnseen(state, h, s.asOf) || editions.KeepsLeftOver(snap.Office.Core, state, h) {
		s.addTask(taskOf(snap, h.ID, h.Fact.Person), tasks.Task{Kind: tasks.KindSoftened, Division: home, Since: h.Fact.At, Due: h.Fact.At + sparedTaskTime})
	}
}

func (s *findings) listRestricted(snap *office.Snapshot, p displaypb.Person, h *rules.Held, home string) {
	for _, division := range gateDivisions(snap, p, h, home) {
		s.list(p, division)
	}
}

// gateDivisions returns the divisions whose gates list a restricted person: the given home, the restricting
// county, the county of the restriction's scope, and the person's current home. A city's restriction does
// not list the person in each of its counties.
func gateDivisions(snap *office.Snapshot, p displaypb.Person, h *rules.Held, home string) []string {
	all := []string{home}
	for _, division := range []string{h.Fact.Source, h.Fact.Scope, appliedIn(snap, p)} {
		if rules.IsDivision(division) && core.NamesCounty(division) && !colour.Meet(division, home) {
			all = append(all, division)
		}
	}
	return all
}

// appliedIn returns the division of a person's newest application, or "".
func appliedIn(snap *office.Snapshot, p displaypb.Person) string {
	if v, err := snap.ViewOf(identity.Person(p)); err == nil {
		if c, _, ok := rules.Citizen(v, p); ok {
			return c.Division
		}
	}
	return ""
}

// list puts a person on the gates' list of a division.
func (s *findings) list(p displaypb.Person, division string) {
	if all := s.listed[division]; len(all) == 0 || all[len(all)-1] != p {
		s.listed[division] = append(all, p)
	}
}

// taskOf reads the acts on a task. If the shard cannot be read, it returns a task without acts.
func taskOf(snap *office.Snapshot, about displaypb.ID, p displaypb.Person) *rules.Task {
	v, err := snap.ViewOf(identity.Person(p))
	if err != nil {
		return &rules.Task{About: about, Person: p}
	}
	return rules.TaskOf(v, about, p)
}

// addTask adds a task with the state and division that follow from the acts in t, unless the task is done.
func (s *findings) addTask(t *rules.Task, task tasks.Task) (added bool) {
	reopensAt := t.DoneAt + testInterval
	isDoneTestCall := task.Kind == tasks.KindTest && t.DoneAt >= task.Since
	if isDoneTestCall && reopensAt < s.asOf { // no swab followed the call, so the task reopens
		task.Since, task.Due = reopensAt, reopensAt+testInterval
	}
	if t.DoneAt >= task.Since {
		return false
	}
	task.About, task.Person, task.State, task.Division = t.About, t.Person, t.State, cmp.Or(t.Division, task.Division)
	s.tasks.Add(task)
	return true
}

// testDays returns the rule set's measure for a restriction's cause, if that measure prescribes test days,
// and otherwise nil.
func testDays(snap *office.Snapshot, h *rules.Held) *colour.Measure {
	if m := snap.RuleSet.MeasureOf(colour.Code(h.Fact.Cause.String())); m != nil && len(m.TestDays) > 0 {
		return m
	}
	return nil
}

// nextTestDue returns when the next swab is due under a restriction that negative tests can end. It returns
// 0 for other restrictions.
func nextTestDue(ends *colour.Ending, from int64, tests []colour.Test) int64 {
	if ends.Negatives == 0 {
		return 0
	}
	last := max(ends.After, from)
	for i := range tests {
		if t := &tests[i]; t.Single || ends.Pools {
			last = max(last, t.Sampled)
		}
	}
	return last + max(ends.Apart, testInterval)
}

// Unequal is a group of people who got different levels, although one office restricted them on the same
// day, for the same reason and on the same evidence, such as a flight. If their cases differ, the evidence
// should say how.
type Unequal struct {
	Source    string         `json:"source"`
	Reference string         `json:"reference,omitempty"`
	Reason    string         `json:"reason"`
	Evidence  string         `json:"evidence"`
	Day       string         `json:"day"`
	Levels    map[string]int `json:"levels"`  // the number of people at each level
	Example   string         `json:"example"` // the first person found with another level

	group uint64
}

// group is what the restrictions of an Unequal have in common.
type group struct {
	source, reference, evidence string
	cause                       displaypb.Cause
	day                         calendar.Day
}

// maxUnequal limits the reported groups. More groups than this point to a faulty rule, not to individual
// decisions.
const maxUnequal = 1000

// addToGroup counts a restriction in its group, and adds the group to s.unequal when it first has two levels.
func (s *findings) addToGroup(h *rules.Held, p displaypb.Person) {
	f := &h.Fact
	if f.Level > displaypb.Purple {
		return
	}
	key := maphash.Comparable(s.seed, group{f.Source, f.Reference, displaypb.Redacted(f.Evidence), f.Cause, calendar.DayOf(f.At)})
	levels := s.groups[key]
	if levels == nil {
		levels = new([displaypb.Purple + 1]uint32)
		s.groups[key] = levels
	}
	addsNoSecondLevel := levels[f.Level] > 0 || *levels == [displaypb.Purple + 1]uint32{}
	levels[f.Level]++
	if !addsNoSecondLevel && len(s.unequal) < maxUnequal && !slices.ContainsFunc(s.unequal, func(u Unequal) bool { return u.group == key }) {
		day := time.UnixMilli(f.At).In(calendar.Zone).Format(time.DateOnly)
		s.unequal = append(s.unequal, Unequal{Source: f.Source, Reference: f.Reference, Reason: f.Cause.String(), Evidence: f.Evidence, Day: day, Example: identity.Person(p).String(), group: key})
	}
}

// finishGroups fills in the Levels of each unequal group and sorts the groups, at the end of the pass.
func (s *findings) finishGroups() {
	for i := range s.unequal {
		u := &s.unequal[i]
		u.Levels = map[string]int{}
		for level, n := range s.groups[u.group] {
			if n > 0 {
				u.Levels[colour.Level(level).String()] = int(n)
			}
		}
	}
	slices.SortFunc(s.unequal, func(a, b Unequal) int {
		return cmp.Or(strings.Compare(a.Source, b.Source), strings.Compare(a.Reference, b.Reference), strings.Compare(a.Day+a.Reason+a.Evidence, b.Day+b.Reason+b.Evidence))
	})
	s.groups = nil
}
