package figures

import (
	"cmp"
	"hash/maphash"
	"slices"
	"strings"
	"time"

	"qianma/cluster/identity"
	calendar "qianma/cluster/moment"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/core"
	"qianma/display/internal/office"
	"qianma/display/internal/references"
	"qianma/display/internal/tasks"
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
	tasks   tasks.Agenda                  // people to be followed up
	people  map[[2]string]int             // restricted, by county and level
	listed  map[string][]displaypb.Person // the same people, by the home of each restriction: for lists of the day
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
		worst = max(worst, h.Fact.Level)
		s.list(p, division)
		offices = s.office(officeCause{h.Fact.Source, h.Fact.Cause.String()}, offices)
		if snap.Office.RuleSets.Marks(&h.Fact) != nil {
			offices = s.office(officeCause{h.Fact.Source, beyondRules}, offices)
		}
		s.compare(h, p)
		if !colour.Meet(division, h.Fact.Source) {
			s.addTask(snap, tasks.Task{Kind: tasks.KindHandover, About: h.ID, Person: p, Division: division, Since: h.Fact.From, Due: h.Fact.From + testEvery})
		}
		if h.SparedAt != 0 { // the person may take themselves for free
			since := max(h.SparedAt, h.Fact.From)
			s.addTask(snap, tasks.Task{Kind: tasks.KindSpared, About: h.ID, Person: p, Division: division, Since: since, Due: since + sparedTime})
		}
		if end := h.End(); end-s.asOf <= endsSoon {
			s.addTask(snap, tasks.Task{Kind: tasks.KindEnding, About: h.ID, Person: p, Division: division, Since: end - endsSoon, Due: end})
		}
		due := owesTest(&ends, h.Fact.From, tests)
		if m := testDays(snap, h); m != nil {
			due = m.NextTest(h.Fact.From, h.End(), s.asOf, tests)
		}
		if due != 0 && due < s.asOf {
			s.addTask(snap, tasks.Task{Kind: tasks.KindTest, About: h.ID, Person: p, Division: division, Since: due, Due: due + testEvery})
		}
	}
	if worst != 0 {
		s.people[[2]string{core.County(homes[0]), colour.Level(worst).String()}]++
	}
}

// softened notes the task of a restriction that has replaced a graver one unseen.
func (s *findings) softened(snap *office.Snapshot, state *rules.State, h *rules.Held, home string) {
	if references.SoftensUnseen(state, h, s.asOf) {
		s.addTask(snap, tasks.Task{Kind: tasks.KindSoftened, About: h.ID, Person: h.Fact.Person, Division: home, Since: h.Fact.At, Due: h.Fact.At + sparedTime})
	}
}

// list puts a person on the gates' list of a division that follows them up.
func (s *findings) list(p displaypb.Person, home string) {
	if all := s.listed[home]; len(all) == 0 || all[len(all)-1] != p {
		s.listed[home] = append(all, p)
	}
}

// addTask notes a task, and where it stands.
func (s *findings) addTask(snap *office.Snapshot, c tasks.Task) {
	if v, err := snap.ViewOf(identity.Person(c.Person)); err == nil {
		t := rules.TaskOf(v, c.About, c.Person)
		if again := t.DoneAt + testEvery; c.Kind == tasks.KindTest && t.DoneAt >= c.Since && again < s.asOf { // the call has brought no swab
			c.Since, c.Due = again, again+testEvery
		}
		if t.DoneAt >= c.Since {
			return
		}
		c.State, c.Division = t.State, cmp.Or(t.Division, c.Division)
	}
	s.tasks.Add(c)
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
	key := maphash.String(s.seed, strings.Join([]string{f.Source, f.Reference, f.Cause.String(), f.Evidence, day}, "\x00"))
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
