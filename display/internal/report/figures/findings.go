package figures

import (
	"cmp"
	"hash/maphash"
	"slices"
	"strings"
	"time"

	"qianma/cluster/identity"
	calendar "qianma/cluster/moment"
	"qianma/cluster/synthetic"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/restriction/editions"
	"qianma/display/internal/service/core"
	"qianma/display/internal/store/references"
	"qianma/display/internal/task/tasks"
	"qianma/display/rules"
)

// Anybody may see how many people each office restricts, and for which cause: an office that
// restricts people for another end than the epidemic shows in its counts.

// officeCause is an office with one of its causes, or with beyondRules.
type officeCause struct{ office, cause string }

// beyondRules stands for any cause, of a restriction that is graver or longer than the rules say.
const beyondRules = ""

// office counts a person under an office and a cause, once however often that restricts
// them. told is what the person has been counted under.
func (s *findings) office(one officeCause, told []officeCause) []officeCause {
	if slices.Contains(told, one) {
		return told
	}
	if s.offices == nil {
		s.offices = map[officeCause]int{}
	}
	s.offices[one]++
	return append(told, one)
}

const (
	endsSoon   = int64(24 * time.Hour / time.Millisecond)
	sparedTime = int64(2 * time.Hour / time.Millisecond)
	testEvery  = int64(24 * time.Hour / time.Millisecond) // where a restriction does not say it
)

// findings is what one pass over everybody has found.
type findings struct {
	asOf    int64
	tasks   *tasks.Survey                 // takes the people to be followed up
	people  map[[2]string]int             // restricted, by county and level
	listed  map[string][]displaypb.Person // the same people, by each division whose list of the day has them
	offices map[officeCause]int           // people whom an office restricts for a cause
	unequal []Unequal
	skipped int // people whose records panicked: any of them may be restricted, anywhere

	groups map[uint64]*[displaypb.Purple + 1]uint32 // by level, while the pass lasts
	seed   maphash.Seed
}

// attempt runs what takes in one person, who counts as skipped unless it returns.
func (s *findings) attempt(take func()) {
	s.skipped++
	take()
	s.skipped--
}

// take takes in a person with what restricts them, unless tests have ended it.
func (s *findings) take(snap *office.Snapshot, p displaypb.Person, held []rules.Held, homes []string, tests []colour.Test) {
	worst := displaypb.Level(0)
	var told [4]officeCause
	offices := told[:0]
	for i := range held {
		h, division := &held[i], homes[i]
		ends := core.RestrictionOf(&h.Fact).Ends
		if ends.Reached(tests, s.asOf) {
			continue
		}
		s.listRestricted(snap, p, h, division)
		s.followUp(snap, p, h, division, tests)
		if synthetic.IsDivision(division) && synthetic.IsDivision(h.Fact.Source) {
			continue // a drill's person is in no official count
		}
		worst = max(worst, h.Fact.Level)
		offices = s.office(officeCause{h.Fact.Source, h.Fact.Cause.String()}, offices)
		if snap.Office.RuleSets.Marks(&h.Fact) != nil {
			offices = s.office(officeCause{h.Fact.Source, beyondRules}, offices)
		}
		s.compare(h, p)
	}
	if worst != 0 {
		s.people[[2]string{core.County(homes[0]), colour.Level(worst).String()}]++
	}
}

// followUp notes the tasks of a restriction. Whom it was handed on to has one, also if nothing else is due.
func (s *findings) followUp(snap *office.Snapshot, p displaypb.Person, h *rules.Held, home string, tests []colour.Test) {
	t, owed := taskOf(snap, h.ID, p), false
	add := func(kind string, since, due int64) {
		owed = s.addTask(t, tasks.Task{Kind: kind, Division: home, Since: since, Due: due}) || owed
	}
	if !colour.Meet(home, h.Fact.Source) {
		add(tasks.KindHandover, h.Fact.From, h.Fact.From+testEvery)
	}
	if h.SparedAt != 0 { // the person may take themselves for free
		since := max(h.SparedAt, h.Fact.From)
		add(tasks.KindSpared, since, since+sparedTime)
	}
	if end := h.End(); end-s.asOf <= endsSoon {
		add(tasks.KindEnding, end-endsSoon, end)
	}
	ends := core.RestrictionOf(&h.Fact).Ends
	due := owesTest(&ends, h.Fact.From, tests)
	if m := testDays(snap, h); m != nil {
		due = m.NextTest(h.Fact.From, h.End(), s.asOf, tests)
	}
	if due != 0 && due < s.asOf {
		add(tasks.KindTest, due, due+testEvery)
	}
	if !owed && t.Division != "" && t.DoneAt == 0 {
		add(tasks.KindHandover, t.Since, t.Since+testEvery)
	}
	for _, division := range tasks.HandedTo(t) {
		s.list(p, division)
	}
}

// softened notes the task of a restriction that has replaced a graver one unseen, or has kept the terms of a contact.
func (s *findings) softened(snap *office.Snapshot, state *rules.State, h *rules.Held, home string) {
	if references.SoftensUnseen(state, h, s.asOf) || editions.KeepsLeftOver(snap.Office.Core, state, h) {
		s.addTask(taskOf(snap, h.ID, h.Fact.Person), tasks.Task{Kind: tasks.KindSoftened, Division: home, Since: h.Fact.At, Due: h.Fact.At + sparedTime})
	}
}

func (s *findings) listRestricted(snap *office.Snapshot, p displaypb.Person, h *rules.Held, home string) {
	for _, division := range gateDivisions(snap, p, h, home) {
		s.list(p, division)
	}
}

// gateDivisions are the divisions whose gates list a restricted person: their home, then and now, and the county that
// restricts them or in which the restriction holds. A city's restriction does not list them in each of its counties.
func gateDivisions(snap *office.Snapshot, p displaypb.Person, h *rules.Held, home string) []string {
	all := []string{home}
	for _, division := range []string{h.Fact.Source, h.Fact.Scope, appliedIn(snap, p)} {
		if rules.IsDivision(division) && core.NamesCounty(division) && !colour.Meet(division, home) {
			all = append(all, division)
		}
	}
	return all
}

// appliedIn is the division of a person's newest application; "": there is none.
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

// taskOf is what was done about a task: nothing, where that cannot be read.
func taskOf(snap *office.Snapshot, about displaypb.ID, p displaypb.Person) *rules.Task {
	v, err := snap.ViewOf(identity.Person(p))
	if err != nil {
		return &rules.Task{About: about, Person: p}
	}
	return rules.TaskOf(v, about, p)
}

// addTask notes a task and where it stands, unless it is done.
func (s *findings) addTask(t *rules.Task, c tasks.Task) (added bool) {
	if again := t.DoneAt + testEvery; c.Kind == tasks.KindTest && t.DoneAt >= c.Since && again < s.asOf { // the call has brought no swab
		c.Since, c.Due = again, again+testEvery
	}
	if t.DoneAt >= c.Since {
		return false
	}
	c.About, c.Person, c.State, c.Division = t.About, t.Person, t.State, cmp.Or(t.Division, c.Division)
	s.tasks.Add(c)
	return true
}

// testDays is the measure that names the days on which a restriction asks for tests; nil:
// none does.
func testDays(snap *office.Snapshot, h *rules.Held) *colour.Measure {
	if m := snap.RuleSet.MeasureOf(colour.Code(h.Fact.Cause.String())); m != nil && len(m.TestDays) > 0 {
		return m
	}
	return nil
}

// owesTest is when the next swab of somebody was due whom tests free; 0: none do.
func owesTest(ends *colour.Ending, from int64, tests []colour.Test) int64 {
	if ends.Negatives == 0 {
		return 0
	}
	last := max(ends.After, from)
	for i := range tests {
		if t := &tests[i]; t.Single || ends.Pools {
			last = max(last, t.Sampled)
		}
	}
	return last + max(ends.Apart, testEvery)
}

// Unequal are people whom one office restricted on one day for one reason and on the same
// evidence, a place, a flight or a case, and who are under different levels. Where they differ in
// something, the evidence has to say it.
type Unequal struct {
	Source    string         `json:"source"`
	Reference string         `json:"reference,omitempty"`
	Reason    string         `json:"reason"`
	Evidence  string         `json:"evidence"`
	Day       string         `json:"day"`
	Levels    map[string]int `json:"levels"`  // people under each
	Example   string         `json:"example"` // one who differs from those before

	group uint64
}

// maxUnequal is how many groups are told apart. More are a rule gone wrong, not a person.
const maxUnequal = 1000

// compare holds a restriction against the others on the same evidence.
func (s *findings) compare(h *rules.Held, p displaypb.Person) {
	f := &h.Fact
	if f.Level > displaypb.Purple {
		return
	}
	day := time.UnixMilli(f.At).In(calendar.Zone).Format(time.DateOnly)
	key := maphash.String(s.seed, strings.Join([]string{f.Source, f.Reference, f.Cause.String(), displaypb.Redacted(f.Evidence), day}, "\x00"))
	levels := s.groups[key]
	if levels == nil {
		levels = new([displaypb.Purple + 1]uint32)
		s.groups[key] = levels
	}
	alike := levels[f.Level] > 0 || *levels == [displaypb.Purple + 1]uint32{}
	levels[f.Level]++
	if !alike && len(s.unequal) < maxUnequal && !slices.ContainsFunc(s.unequal, func(u Unequal) bool { return u.group == key }) {
		s.unequal = append(s.unequal, Unequal{Source: f.Source, Reference: f.Reference, Reason: f.Cause.String(), Evidence: f.Evidence, Day: day, Example: identity.Person(p).String(), group: key})
	}
}

// count fills in how many people are under each level, once all have been seen.
func (s *findings) count() {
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
