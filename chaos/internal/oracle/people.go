package oracle

import (
	"fmt"
	"slices"
	"time"
)

// join is a link between two documents of one person.
type join struct {
	a, b           Person
	office         Office // the office that made the link
	joined, parted event
	appealed       []release // the accepted appeals that unlink the documents
}

func (m *Model) isLinked(j *join) bool {
	return m.knows(j.joined) && !m.knows(j.parted) && !slices.ContainsFunc(j.appealed, m.counts)
}

// documents returns a person's document and all documents that are linked to it, directly or indirectly.
func (m *Model) documents(p Person) []Person {
	all := []Person{p}
	for i := 0; i < len(all); i++ {
		for _, j := range m.joins {
			for _, pair := range [][2]Person{{j.a, j.b}, {j.b, j.a}} {
				if pair[0] == all[i] && !slices.Contains(all, pair[1]) && m.isLinked(j) {
					all = append(all, pair[1])
				}
			}
		}
	}
	return all
}

// joinOf returns the active link between two documents, or nil.
func (m *Model) joinOf(a, b Person) *join {
	for _, j := range where(m.joins, m.isLinked) {
		if j.a == a && j.b == b || j.a == b && j.b == a {
			return j
		}
	}
	return nil
}

// Join proposes to link two documents, or to unlink them if part is true. The officer must cover the counties of both
// documents, and to unlink, also the office that linked them.
func (m *Model) Join(by Caller, a, b Person, part bool) Answer {
	subject, standing := string("join "+min(a, b)+" "+max(a, b)), m.joinOf(a, b)
	mayReturn := m.IsCut() && slices.ContainsFunc(m.joins, func(j *join) bool { // an appealed link may return, beside a new link
		return len(j.appealed) > 0 && min(j.a, j.b) == min(a, b) && max(j.a, j.b) == max(a, b)
	})
	if a == b || part != (standing != nil) || !part && mayReturn || m.pending(subject) || m.contested(subject) {
		return Unspecified
	}
	offices := []Office{by.Office, m.home(a), m.home(b)}
	if part {
		offices = append(offices, standing.office)
	}
	sameEffect := m.sameEffectCheck(a, b, standing)
	recheck := func() Answer {
		for _, home := range []Office{m.home(a), m.home(b)} {
			if home == unknownCounty {
				return Unspecified
			} else if !slices.Contains(offices, home) && !by.Is("officer", home) {
				return Refused
			}
		}
		return sameEffect()
	}
	return m.propose(by, "officer", proposal{offices: offices, subject: subject, recheck: recheck, commit: func() Answer {
		if part {
			m.record(&standing.parted)
		} else {
			m.joins = append(m.joins, &join{a: a, b: b, office: by.Office, joined: m.recorded()})
		}
		return Done
	}})
}

// Joins returns the pairs of linked documents.
func (m *Model) Joins() (out [][2]Person) {
	for _, j := range where(m.joins, m.isLinked) {
		out = append(out, [2]Person{j.a, j.b})
	}
	return out
}

// move is an application for a code in another county.
type move struct {
	n      int
	person Person
	to     Office
	made   event
}

// Move applies for a code in another county. Only the person may do so.
func (m *Model) Move(by Caller, p Person, to Office) Answer {
	switch {
	case by.Is("officer"):
		return Unspecified
	case !by.isPerson(p):
		return Refused
	}
	m.moves = append(m.moves, &move{m.step, p, to, m.recorded()})
	return Done
}

// unknownCounty stands for a county that the manual does not determine. A request that depends on it is not sent.
const unknownCounty Office = "?"

// home returns a person's county: where they live, or where they lived when the oldest cause of their colour began.
func (m *Model) home(p Person) Office {
	since, home := m.now, m.homes[p]
	for _, r := range m.restrictions(p) {
		since = earlier(since, r.from)
	}
	for _, d := range where(m.declarations, m.isDeclarationActive) {
		if slices.Contains(m.documents(p), d.person) {
			since = earlier(since, d.at)
		}
	}
	for _, t := range m.colouringTests(p) {
		since = earlier(since, t.sampled)
	}
	for _, x := range where(m.moves, func(x *move) bool { return x.person == p && m.knows(x.made) }) {
		if !x.made[0].at.After(since) {
			home = x.to
		}
		if m.Code(p).Level > Green && slices.ContainsFunc(m.tests(p), func(t test) bool { return m.makesMoveAmbiguous(p, t, x) }) {
			return unknownCounty
		}
	}
	return home
}

// makesMoveAmbiguous reports whether a test from before a move makes their order ambiguous. Every inconclusive, conflicting
// or positive test does, except the person's own positive that colours their code and was reported before the move.
func (m *Model) makesMoveAmbiguous(p Person, t test, x *move) bool {
	plain := t.reason() == "positive" && slices.ContainsFunc(m.colouringTests(p), func(own test) bool { return own.swab == t.swab }) && !slices.ContainsFunc(t.results, func(r *result) bool { return r.n > x.n })
	return t.n < x.n && t.outcome >= Inconclusive && !plain
}

// declaration is a person's own health report: "symptoms" or "contact".
type declaration struct {
	person          Person
	what            string
	at              time.Time
	made, withdrawn event
}

func (h Caller) isPerson(p Person) bool { return h.Is("citizen") && h.Name == string(p) }

func (m *Model) isDeclarationActive(d *declaration) bool {
	return m.knows(d.made) && !m.knows(d.withdrawn) && m.isWithinHours(m.rule(d.what).Hours, d.at)
}

// Declare records a health declaration. Only the person may make it.
func (m *Model) Declare(by Caller, p Person, what string) Answer {
	if !by.isPerson(p) {
		return Refused
	}
	m.declarations = append(m.declarations, &declaration{person: p, what: what, at: m.now, made: m.recorded()})
	return Done
}

// Retract retracts a person's newest declaration under any of their documents, at most once a day. It also retracts the
// equal declarations of the preceding ten minutes.
func (m *Model) Retract(by Caller, p Person) Answer {
	own := where(m.declarations, func(d *declaration) bool { return slices.Contains(m.documents(p), d.person) && m.knows(d.made) })
	standing := where(own, m.isDeclarationActive)
	switch {
	case by.Is("officer"), len(standing) == 0, m.contested("declarations"):
		return Unspecified
	case !by.isPerson(p), slices.ContainsFunc(own, func(d *declaration) bool { return m.knows(d.withdrawn) && m.isWithinHours(24, d.withdrawn[0].at) }):
		return Refused
	}
	last := standing[len(standing)-1]
	for _, d := range standing {
		if d.person == last.person && d.what == last.what && last.at.Sub(d.at) < 10*time.Minute {
			m.record(&d.withdrawn)
		}
	}
	return Done
}

// Documents returns a person's document and the documents that are linked to it.
func (m *Model) Documents(p Person) []Person { return m.documents(p) }

// sameEffectCheck returns the check, at approval, that linking or unlinking has no effect beyond its effect when proposed.
func (m *Model) sameEffectCheck(a, b Person, parted *join) func() Answer {
	proposed := m.effect(a, b, parted)
	return func() Answer {
		now := m.effect(a, b, parted)
		for p, levels := range now.levels {
			if levels[0] != levels[1] && !slices.Equal(levels, proposed.levels[p]) {
				return Refused
			}
		}
		if slices.ContainsFunc(now.reasons, func(r string) bool { return !slices.Contains(proposed.reasons, r) }) {
			return Unspecified // unclear whether an approver could see the difference
		}
		return Done
	}
}

// effect describes the consequences of linking or unlinking two documents.
type effect struct {
	levels  map[Person][]Level // before and after
	reasons []string           // before and after, and the removed links among the documents
}

// effect returns the effect of removing the link parted or, if that is nil, of linking a and b.
func (m *Model) effect(a, b Person, parted *join) effect {
	joins, after := m.joins, where(m.joins, func(j *join) bool { return j != parted })
	if parted == nil {
		after = append(after, &join{a: a, b: b, joined: m.recorded()})
	}
	documents := slices.Compact(slices.Sorted(slices.Values(append(m.documents(a), m.documents(b)...))))
	e := effect{levels: map[Person][]Level{}}
	add := func(words ...any) { e.reasons = append(e.reasons, fmt.Sprintln(words...)) }
	for i, j := range joins {
		if m.knows(j.joined) && !m.isLinked(j) && slices.Contains(documents, j.a) && slices.Contains(documents, j.b) {
			add("parted", i)
		}
	}
	for _, m.joins = range [][]*join{joins, after} {
		m.applyRevisions()
		for _, p := range documents {
			e.levels[p] = append(e.levels[p], m.Code(p).Level)
			for _, r := range where(m.rows, func(r *row) bool { return r.person == p && m.runs(r) }) {
				add(r.n, r.Level, r.Reason, r.from, r.until, m.end(r), m.endUnder(r, m.published), r.Negatives)
			}
			add(p, len(e.levels[p]), m.tests(p), m.colouringTests(p), m.restrictions(p))
			for _, t := range m.colouringTests(p) {
				add(t.reason(), m.rule(t.reason()))
			}
			for _, d := range where(m.declarations, func(d *declaration) bool { return d.person == p && m.isDeclarationActive(d) }) {
				add(d.what, d.at, m.rule(d.what))
			}
		}
	}
	m.joins = joins
	m.applyRevisions()
	return e
}
