package figures

import (
	"bytes"
	"cmp"
	"maps"
	"slices"
	"strings"

	"qianma/cluster/machine"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/service/core"
	"qianma/display/internal/store/stored"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
	"qianma/internal/domain/synthetic"
)

// Why a line of the evening report gained or lost people, beside the causes.
const (
	otherLevel    = "other_level" // to or from another line of the report
	freedDate     = "date"        // the restriction had an end
	freedTest     = "test"        // negative tests ended it
	freedDecision = "decision"    // somebody released it, or withdrew its list
	freedAppeal   = "appeal"      // an appeal was accepted
	freedRules    = "rules"       // new rules ended it sooner
)

// freedPrecedence lists how a person can be freed, by precedence. If several restrictions ended in different ways, the
// report uses the way that comes first here.
var freedPrecedence = []string{freedAppeal, freedDecision, freedTest, freedRules, freedDate}

// ReportLine is the number of a division's people at one level, with the changes since the previous report:
// Last + Gained - Freed = Now.
type ReportLine struct {
	Division string         `json:"division"` // "": it is not known where they live
	Level    string         `json:"level"`
	Last     int            `json:"last"`
	Gained   map[string]int `json:"gained"` // by cause
	Freed    map[string]int `json:"freed"`  // by how the people were freed
	Now      int            `json:"now"`
}

// measured has one person's restrictions as they were known at the previous closing time (before) and at
// this one (after). It shares the measurer's buffers, so it is valid only until the next person is read,
// unless detach is called.
type measured struct {
	division string
	before   []rules.Held
	after    []rules.Held
	appealed []int64 // when appeals of the person were accepted
}

// measurer reads people's restrictions as of the two closing times.
type measurer struct {
	before, after rules.State
	province      string
}

func newMeasurer(t *tally, lists func(at int64) rules.Lists, editions rules.Editions, province string) *measurer {
	as := func(at int64) rules.State { return rules.State{Lists: lists(at), Editions: editions, Until: at} }
	return &measurer{as(t.last), as(t.edition), province}
}

// measure reads one document. known is false if it has no restrictions, not even on a pending list.
func (x *measurer) measure(r machine.Reader, p displaypb.Person, fill func(*rules.State)) (m measured, known bool) {
	if fill(&x.after); len(x.after.Held)+len(x.after.Waiting) == 0 {
		return m, false
	}
	fill(&x.before)
	m.before, m.after = x.dropElsewhere(x.before.Held), x.dropElsewhere(x.after.Held)
	if slices.ContainsFunc(m.after, func(h rules.Held) bool { return h.ReleasedAt > x.before.Until }) {
		m.addAppeals(r, p)
	}
	return m, true
}

func (m *measured) addAppeals(r machine.Reader, p displaypb.Person) {
	rules.EachAppeal(r, p, func(a *rules.Appeal) bool {
		if a.Closed != nil && a.Closed.Outcome == displaypb.AppealAccepted {
			m.appealed = append(m.appealed, a.Closed.At)
		}
		return true
	})
}

// addLinked adds the restrictions and appeals of a person's linked documents to m, which was read from
// documents[0]. The scan meets each document, but must count the person once: under the lowest id that has
// restrictions. addLinked reports whether that is documents[0].
func (x *measurer) addLinked(m *measured, tx *core.Tx, documents []identity.Person) bool {
	m.detach()
	m.addAppeals(tx.Reader(displaypb.Person(documents[0])), displaypb.Person(documents[0]))
	for _, document := range documents[1:] {
		p := displaypb.Person(document)
		r := tx.Reader(p)
		more, known := x.measure(r, p, func(s *rules.State) { s.Read(r, p) })
		if known && bytes.Compare(p[:], documents[0][:]) < 0 {
			return false
		}
		m.before, m.after = append(m.before, more.before...), append(m.after, more.after...)
		m.addAppeals(r, p)
	}
	return true
}

// dropElsewhere removes, in place, the restrictions whose scope is outside the province.
func (x *measurer) dropElsewhere(held []rules.Held) []rules.Held {
	return slices.DeleteFunc(held, func(h rules.Held) bool { return core.Elsewhere(h.Fact.Scope, x.province, "") })
}

// syntheticHome is the county of somebody whom only synthetic offices restrict; "" for anybody else.
func (m *measured) syntheticHome() string {
	isReal := func(h rules.Held) bool { return !synthetic.IsDivision(h.Fact.Source) }
	if slices.ContainsFunc(m.before, isReal) || slices.ContainsFunc(m.after, isReal) {
		return ""
	}
	return synthetic.County
}

// detach copies m's restrictions out of the measurer's buffers.
func (m *measured) detach() {
	m.before, m.after = slices.Clone(m.before), slices.Clone(m.after)
}

// needsTests reports whether tests may have ended something.
func (m *measured) needsTests() bool {
	byTests := func(h rules.Held) bool { return stored.EndsByTests(&h.Fact) }
	return slices.ContainsFunc(m.before, byTests) || slices.ContainsFunc(m.after, byTests)
}

// tally accumulates the lines of one report.
type tally struct {
	last, edition int64 // the previous closing time, and this report's
	lines         map[[2]string]*ReportLine
	tests         []colour.Test // buffer for endedByTests
}

func newTally(last, edition int64) *tally {
	return &tally{last: last, edition: edition, lines: map[[2]string]*ReportLine{}}
}

func (t *tally) line(division string, level displaypb.Level) *ReportLine {
	key := [2]string{division, colour.Level(level).String()}
	l := t.lines[key]
	if l == nil {
		l = &ReportLine{Division: key[0], Level: key[1], Gained: map[string]int{}, Freed: map[string]int{}}
		t.lines[key] = l
	}
	return l
}

// addPerson counts one person, under their highest-level restriction at each closing time.
func (t *tally) addPerson(m *measured, tests []colour.Test) {
	previous, current := t.highestInForce(m.before, tests, t.last), t.highestInForce(m.after, tests, t.edition)
	if previous != nil {
		t.line(m.division, previous.Fact.Level).Last++
	}
	if current != nil {
		t.line(m.division, current.Fact.Level).Now++
	}
	switch {
	case previous == nil && current == nil:
	case previous == nil:
		t.line(m.division, current.Fact.Level).Gained[current.Fact.Cause.String()]++
	case current == nil:
		t.line(m.division, previous.Fact.Level).Freed[t.howFreed(m, tests)]++
	case previous.Fact.Level != current.Fact.Level:
		t.line(m.division, previous.Fact.Level).Freed[otherLevel]++
		t.line(m.division, current.Fact.Level).Gained[otherLevel]++
	}
}

// highestInForce returns the highest-level restriction that was in force at the given time, or nil. The earlier
// start, and then the lower id, breaks a tie.
func (t *tally) highestInForce(held []rules.Held, tests []colour.Test, at int64) (worst *rules.Held) {
	for i := range held {
		h := &held[i]
		if !core.InForce(h, at) || t.endedByTests(h, tests, at) {
			continue
		}
		if worst == nil || cmp.Or(cmp.Compare(h.Fact.Level, worst.Fact.Level), cmp.Compare(worst.Fact.From, h.Fact.From), bytes.Compare(worst.ID[:], h.ID[:])) > 0 {
			worst = h
		}
	}
	return worst
}

// endedByTests reports whether the results that were reported by the given time had ended a restriction.
func (t *tally) endedByTests(h *rules.Held, tests []colour.Test, at int64) bool {
	if !stored.EndsByTests(&h.Fact) {
		return false
	}
	t.tests = t.tests[:0]
	for _, x := range tests {
		if x.Reported <= at {
			t.tests = append(t.tests, x)
		}
	}
	ends := core.RestrictionOf(&h.Fact).Ends
	return ends.Reached(t.tests, at)
}

// howFreed returns how a person was freed between the two closing times. If none of their restrictions has
// ended, its list must have been withdrawn, which counts as a decision.
func (t *tally) howFreed(m *measured, tests []colour.Test) string {
	best := len(freedPrecedence)
	for i := range m.after {
		if n := slices.Index(freedPrecedence, t.ended(&m.after[i], m, tests)); n >= 0 {
			best = min(best, n)
		}
	}
	if best == len(freedPrecedence) {
		return freedDecision
	}
	return freedPrecedence[best]
}

// ended returns how a restriction ended between the two closing times, or "" if it did not.
func (t *tally) ended(h *rules.Held, m *measured, tests []colour.Test) string {
	end, how := h.Fact.Until, freedDate
	if h.ShortenedTo != 0 && h.ShortenedTo < end {
		end, how = h.ShortenedTo, freedRules
	}
	if h.ReplacedAt != 0 && h.ReplacedAt < end { // its replacement determines how the person was freed
		return ""
	}
	if h.ReleasedAt != 0 && h.ReleasedAt < end {
		if end, how = h.ReleasedAt, freedDecision; slices.Contains(m.appealed, end) {
			how = freedAppeal
		}
	}
	switch {
	case end <= t.last || end <= h.Fact.From || t.endedByTests(h, tests, t.last):
		return ""
	case t.endedByTests(h, tests, min(end-1, t.edition)):
		return freedTest
	case end <= t.edition:
		return how
	}
	return ""
}

// sorted returns the lines by division, and then from the highest level down.
func (t *tally) sorted() []ReportLine {
	levelOf := func(l *ReportLine) colour.Level { level, _ := colour.ParseLevel(l.Level); return level }
	out := []ReportLine{}
	for l := range maps.Values(t.lines) {
		out = append(out, *l)
	}
	slices.SortFunc(out, func(a, b ReportLine) int {
		return cmp.Or(strings.Compare(a.Division, b.Division), cmp.Compare(levelOf(&b), levelOf(&a)))
	})
	return out
}
