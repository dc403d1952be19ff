package oracle

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Nothing expires in the model, so no retention policy affects its colours. The model only says which facts the product
// must still hold, and which it must have deleted.

// The classes of fact.
const (
	Tests        = "tests"
	Declarations = "declarations"
	Measures     = "measures"
)

// Periods holds the policy's retention periods in days. They are the shortest that are allowed.
var Periods = map[string]int{Tests: 30, Declarations: 30, Measures: 400}

// grace is the hours within which expired data must be deleted: two days, the time until midnight, and a day for the vote.
const grace = 4 * 24

// preservation is an order to keep all facts of some documents.
type preservation struct {
	n         int
	documents []Person
	at, ends  time.Time
}

// Policy has two people publish Periods, which also confirms the date.
func (m *Model) Policy() Answer {
	m.record(&m.policy)
	return Done
}

// MayBeGone reports whether the product may have deleted the object that step n created.
func (m *Model) MayBeGone(class string, n int) bool {
	if t := m.tubes[n]; t != nil && slices.ContainsFunc(t.swabs, func(s *swab) bool { return s.person.IsErased() }) {
		return true
	}
	at, made := m.times[max(n, -n)]
	return made && len(m.policy) > 0 && !m.isWithinHours(24*Periods[class], at)
}

// IsWorn reports whether rows of an order's reference may be deleted, or a long order would extend a row beyond a year.
func (m *Model) IsWorn(o Order) bool {
	return o.Reference != "" && (len(m.policy) > 0 || o.Hours > 30*24) && slices.ContainsFunc(m.rows, func(r *row) bool {
		return strings.HasSuffix(r.Reference, o.Reference) && !m.isWithinHours(330*24-o.Hours, r.at)
	})
}

// Preserve has two people order that a person's facts are kept for some days.
func (m *Model) Preserve(p Person, days int) Answer {
	m.preservations = append(m.preservations, &preservation{m.step, m.documents(p), m.now, m.now.Add(hours(24 * days))})
	return Done
}

// Preservations are the orders in force.
func (m *Model) Preservations() (out []Target) {
	for _, o := range where(m.preservations, func(o *preservation) bool { return m.now.Before(o.ends) }) {
		out = append(out, Target{N: o.n, Current: true})
	}
	return out
}

// Lift has two people end a preservation order.
func (m *Model) Lift(n int) Answer {
	for _, o := range m.preservations {
		if o.n == n && m.now.Before(o.ends) && !m.IsCut() {
			o.ends = m.now
			return Done
		}
	}
	return Unspecified
}

// ordersOn returns the preservation orders on any of a person's documents that were still in force ago hours ago.
func (m *Model) ordersOn(p Person, ago int) []*preservation {
	documents := m.documents(p)
	return where(m.preservations, func(o *preservation) bool {
		return m.isWithinHours(ago, o.ends) && slices.ContainsFunc(o.documents, func(d Person) bool { return slices.Contains(documents, d) })
	})
}

func (m *Model) rowsAbout(p Person) []*row {
	documents := m.documents(p)
	return where(slices.Concat(m.rows, m.absent), func(r *row) bool { return slices.Contains(documents, r.person) })
}

// erasedMark stands between the name of a document and the step that erased it.
const erasedMark = "†"

// IsErased reports whether p is the name under which the model keeps the facts of an erased document.
func (p Person) IsErased() bool { return strings.Contains(string(p), erasedMark) }

// Erase has two people erase a person, who then applies anew with each document. The model reassigns the erased facts to
// a stranger, so that their lists and pools stay unchanged.
func (m *Model) Erase(p Person) Answer {
	inTerm := func(r *row) bool { return m.now.Before(later(r.until, later(r.said.until, r.asSent.until))) }
	awaits := func(days int) bool {
		return slices.ContainsFunc(m.tests(p), func(t test) bool { return t.outcome == Pending && m.isWithinHours(24*days, t.sampled) })
	}
	switch {
	case m.IsCut():
		return Unspecified
	case m.Code(p).Level > Green, len(m.ordersOn(p, 0)) > 0, awaits(7):
		return Refused
	case awaits(Periods[Tests]), slices.ContainsFunc(slices.Collect(maps.Values(m.proposals)), m.waits),
		slices.ContainsFunc(slices.Collect(maps.Values(m.ruleSets)), func(s *ruleSet) bool { return m.published(s) && !m.begun(s) }),
		len(m.documents(p)) > 1 && slices.ContainsFunc(m.rowsAbout(p), inTerm), // unlinking might put the row back in force
		m.isColouredApart(p),
		slices.ContainsFunc(m.rowsAbout(p), m.undecided):
		return Unspecified
	}
	documents := m.documents(p)
	for _, d := range documents {
		m.erased[d] = m.step
	}
	m.eachPerson(func(name *Person) {
		if slices.Contains(documents, *name) {
			*name += Person(fmt.Sprint(erasedMark, m.step))
		}
	})
	return Done
}

// isColouredApart reports whether any of a person's documents would not be green if no documents were linked.
func (m *Model) isColouredApart(p Person) bool {
	documents, joins := m.documents(p), m.joins
	defer func() { m.joins = joins }()
	m.joins = nil
	return slices.ContainsFunc(documents, func(d Person) bool { return m.Code(d).Level > Green })
}

// ErasedSince reports whether any of the people was erased after step n.
func (m *Model) ErasedSince(n int, people ...Person) bool {
	return slices.ContainsFunc(people, func(p Person) bool { return m.erased[p] > max(n, -n) })
}

// MayRepeatErased reports whether rows for a list, or else a reference, may be mistaken for an earlier list's erased rows.
func (m *Model) MayRepeatErased(list int, reference string, people []Person) bool {
	if l := m.lists[list]; l != nil {
		reference = l.Reference
	}
	return reference != "" && slices.ContainsFunc(slices.Concat(m.rows, m.absent), func(r *row) bool {
		return r.list != nil && r.person.IsErased() && m.ErasedSince(r.list.n, people...)
	})
}

// undecided reports whether a row's list waits, or has lapsed within the row's term.
func (m *Model) undecided(r *row) bool {
	return slices.ContainsFunc([]*list{r.list, r.lead}, func(l *list) bool {
		return l != nil && m.isListPending(l) && (!m.lapsed(l) || m.now.Before(r.until))
	})
}

// eachPerson calls fn with the person of every fact.
func (m *Model) eachPerson(fn func(*Person)) {
	for _, r := range slices.Concat(m.rows, m.absent) {
		fn(&r.person)
	}
	for _, t := range m.tubes {
		for _, s := range t.swabs {
			fn(&s.person)
		}
	}
	for _, j := range m.joins {
		fn(&j.a)
		fn(&j.b)
	}
	for _, a := range m.appeals {
		fn(&a.person)
	}
	for _, x := range m.moves {
		fn(&x.person)
	}
	for _, d := range m.declarations {
		fn(&d.person)
	}
}

// Fate is the reason why a fact must be kept or must be deleted.
type Fate string

const (
	Young     Fate = "young"
	Preserved Fate = "preserved"
	Expired   Fate = "expired"
	Erased    Fate = "erased"
)

// Fact is a swab, a declaration or a single restriction.
type Fact struct {
	Class  string
	Person Person
	At     time.Time
	Fate   Fate
}

// Facts returns the facts whose fate is certain once both carriers have swept after a Policy.
func (m *Model) Facts() (out []Fact) {
	add := func(class string, p Person, at time.Time) {
		name, step, _ := strings.Cut(string(p), erasedMark)
		if n, err := strconv.Atoi(step); err == nil && m.isWithinHours(13, m.times[n]) {
			return // an erasure waits for the next vote
		}
		f := Fact{Class: class, Person: Person(name), At: at}
		if f.Fate = m.fate(f, p.IsErased()); f.Fate != "" {
			out = append(out, f)
		}
	}
	for _, n := range slices.Sorted(maps.Keys(m.tubes)) {
		for _, s := range m.swabs(m.tubes[n]) {
			add(Tests, s.person, s.sampled)
		}
	}
	for _, d := range m.declarations {
		add(Declarations, d.person, d.at)
	}
	for _, r := range where(m.rows, func(r *row) bool { return r.Reference == "" && m.decided(r) }) {
		if r.byRule || len(m.proposals[r.n].made) == 1 { // else either carrier may have dated it
			add(Measures, r.person, r.at)
		}
	}
	return out
}

// fate returns a fact's fate, or "" if the product may either keep or delete the fact.
func (m *Model) fate(f Fact, erased bool) Fate {
	period := 24 * Periods[f.Class]
	inTime := func(o *preservation) bool {
		return slices.Contains(o.documents, f.Person) && o.at.Sub(f.At) < hours(period)
	}
	mayNeed := func(r *row) bool {
		end := later(r.until, r.asSent.until)
		counts := r.Negatives+r.asSent.Negatives+len(r.ended) > 0
		return f.Class == Tests && counts && m.isWithinHours(grace, end) || f.Class == Measures && m.isWithinHours(period+grace, later(end, r.at))
	}
	switch {
	case !erased && (len(m.policy) == 0 || m.isWithinHours(period, f.At)):
		return Young
	case !erased && slices.ContainsFunc(m.ordersOn(f.Person, 0), inTime):
		return Preserved
	case len(m.ordersOn(f.Person, grace)) > 0:
		return ""
	case erased:
		return Erased
	case m.isWithinHours(72, m.policy[0].at), m.isWithinHours(period+grace, f.At), slices.ContainsFunc(m.rowsAbout(f.Person), mayNeed):
		return ""
	}
	return Expired
}
