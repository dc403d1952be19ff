package oracle

import (
	"fmt"
	"slices"
	"time"
)

// appeal is a person's appeal against the restrictions, findings or link for which one office is responsible.
type appeal struct {
	n           int
	person      Person
	office      Office
	rows        []*row
	findings    []test
	join        *join
	made, ended event
	acceptances []release
}

func (m *Model) open(a *appeal) bool { return m.knows(a.made) && !m.answered(a) }

// answered reports whether an appeal has an answer. An acceptance that was contested does not count.
func (m *Model) answered(a *appeal) bool {
	return m.knows(a.ended) || slices.ContainsFunc(a.acceptances, m.counts)
}

// Appeal files an appeal against the restriction or the tube of a step, or against the link to the document joined. If
// it names neither, it is against everything that restricts the person now.
func (m *Model) Appeal(by Caller, p Person, step int, joined Person) Answer {
	all := step == 0 && joined == ""
	var made []*appeal
	to := func(office Office) *appeal {
		at := slices.IndexFunc(made, func(a *appeal) bool { return a.office == office })
		if at < 0 {
			at, made = len(made), append(made, &appeal{n: m.step, person: p, office: office, made: m.recorded()})
		}
		return made[at]
	}
	for _, r := range where(m.restrictions(p), func(r *row) bool { return all || r.n == step }) {
		a := to(r.Source)
		a.rows = append(a.rows, r)
	}
	for _, t := range where(m.colouringTests(p), func(t test) bool { return all || t.n == step }) {
		a := to(m.home(p))
		a.findings = append(a.findings, t)
	}
	if j := m.joinOf(p, joined); j != nil {
		to(j.office).join = j
	}
	open := where(m.appeals, func(a *appeal) bool { return slices.Contains(m.documents(p), a.person) && !m.answered(a) })
	switch {
	case len(m.colouringTests(p)) > 0 && m.home(p) == unknownCounty, len(open) > 3, !all && (len(made) != 1 || len(made[0].rows) > 1 || slices.ContainsFunc(made[0].rows, m.oneOfLeads)), by.Is("officer"):
		return Unspecified
	case len(made) == 0, !by.isPerson(p):
		return Refused
	}
	m.appeals = append(m.appeals, made...)
	return Done
}

// Answer ends an appeal: an office's outcome is "accepted" or "refused", and the appellant's is "withdrawn".
func (m *Model) Answer(by Caller, n int, p Person, office Office, outcome string) Answer {
	at := slices.IndexFunc(m.appeals, func(a *appeal) bool { return a.n == n && a.person == p && a.office == office })
	subject := fmt.Sprint("appeal ", at)
	if at < 0 || !m.open(m.appeals[at]) || m.contested(subject) {
		return Unspecified
	}
	a := m.appeals[at]
	switch {
	case outcome == "accepted":
		return m.accept(by, a, subject)
	case outcome == "withdrawn" && by.Is("officer", office):
		return Unspecified
	case outcome == "refused" && len(a.rows) > 0 && m.mayLiveOutside(p, office):
		return Unspecified // the refusal passes the appeal to the office above
	case outcome == "withdrawn" && !by.isPerson(p), outcome == "refused" && !by.Is("officer", office):
		return Refused
	}
	m.record(&a.ended)
	return Done
}

// mayLiveOutside reports whether any of a person's documents has, or has had, a home outside an office's territory.
func (m *Model) mayLiveOutside(p Person, office Office) bool {
	return slices.ContainsFunc(m.documents(p), func(document Person) bool {
		movedOut := slices.ContainsFunc(m.moves, func(x *move) bool { return x.person == document && !office.Covers(x.to) })
		return movedOut || !office.Covers(m.homes[document])
	})
}

// covers reports whether a document belongs to the appellant now.
func (m *Model) covers(a *appeal, document Person) bool {
	return slices.Contains(m.documents(a.person), document)
}

// appealedRows returns an appeal's rows, except rows under documents that have since been unlinked.
func (m *Model) appealedRows(a *appeal) []*row {
	return where(a.rows, func(r *row) bool { return m.covers(a, r.person) })
}

// accept proposes the acceptance and its releases as one step. An appeal covers later versions of its rows, but no other
// later fact.
func (m *Model) accept(by Caller, a *appeal, subject string) Answer {
	horizons, step := map[*row]time.Time{}, m.step // the release covers only the events of the appealed rows
	for _, r := range m.appealedRows(a) {
		following := where(m.following(r), func(e *row) bool { return m.decided(e) && !m.released(e) })
		if !slices.ContainsFunc(following, m.restricts) {
			return Unspecified // the restriction has ended by itself
		}
		for _, e := range where(m.allVersions(r), m.decided) {
			if slices.ContainsFunc(following, func(l *row) bool {
				unaware := l.Reason == e.Reason && !l.from.Equal(e.from) && (m.sentBefore(l, e) || e.lead != nil && e.at.Before(l.at)) && m.saysNoMore(l, e)
				return l == e || (unaware || l.person != e.person && l.Reason == e.Reason && follows(l, e)) && !m.released(e)
			}) {
				horizons[e] = time.Time{}
			}
		}
	}
	for l := range horizons {
		if m.restricts(l) && l.at.Before(m.first(a.made)) && slices.ContainsFunc(where(m.following(l), m.restricts), func(e *row) bool { _, is := horizons[e]; return !is }) {
			return Unspecified // whether the appeal is against all that stood with its row, and what follows that
		}
	}
	offices := []Office{by.Office, a.office}
	var recheck func() Answer
	if a.join != nil {
		if !m.isLinked(a.join) {
			return Unspecified
		}
		offices = append(offices, m.home(a.join.a), m.home(a.join.b))
		recheck = m.sameEffectCheck(a.join.a, a.join.b, a.join)
	}
	findings := map[*swab][]test{} // the appealed tests, by the person's current swabs in their tubes
	for _, t := range a.findings {
		for _, now := range m.reached(a.person, t) {
			findings[now.swab] = append(findings[now.swab], t)
		}
	}
	outdated := func() bool {
		parted, gone := false, false
		for s, appealed := range findings {
			parted = parted || !m.covers(a, s.person)
			gone = gone || slices.ContainsFunc(appealed, func(t test) bool { return len(m.reached(s.person, t)) == 0 })
		}
		for r := range horizons {
			parted = parted || !m.covers(a, r.person)
		}
		return gone || m.open(a) && (parted || m.overtaken(a, horizons))
	}
	for _, other := range m.proposals {
		if other.subject == subject && m.waits(other) && !other.outdated() {
			return Refused
		}
	}
	return m.propose(by, "officer", proposal{offices: offices, subject: subject, undoable: true, outdated: outdated, recheck: recheck, commit: func() Answer {
		if !m.open(a) {
			return Refused
		}
		acceptance := release{event: m.recorded(), stopped: &m.proposals[step].stopped}
		a.acceptances = append(a.acceptances, acceptance)
		if m.release(a.person, horizons, m.proposals[step]); a.join != nil {
			a.join.appealed = append(a.join.appealed, acceptance)
		}
		for s, appealed := range findings {
			for _, t := range appealed {
				acceptance.asked, acceptance.reached = a.person, s.person
				s.lifted = append(s.lifted, lifting{acceptance, t.found, t.single || t.outcome == Inconclusive})
			}
		}
		return Done
	}})
}

// otherEvent reports whether a row is about another event: the same file has another reason or beginning; another file or restriction begins later, for the same reason
// or an exposure; or a later row has another reason at the same level, or a milder one that did not take the row's place, and is no milder exposure.
func (m *Model) otherEvent(e, was *row) bool {
	if sameFile(e, was) {
		return !aboutSame(e, was) || e.list == was.list && !e.from.Equal(was.from) && !(e.from.Equal(e.at) && was.from.Equal(was.at))
	}
	anew := e.from.After(was.from)
	if e.Reason == was.Reason {
		return anew
	}
	apart := slices.ContainsFunc(where(m.allVersions(was), m.decided), func(third *row) bool {
		if !third.at.After(was.at) {
			return false
		}
		if third.Reason != was.Reason {
			return third.at.Before(e.at) && third.Level >= was.Level && !milderExposure(third, was)
		}
		beside := third.list != nil && slices.ContainsFunc(where(m.allVersions(was), m.decided), func(x *row) bool {
			return x.list == third.list && x.Reason == e.Reason && !x.at.After(e.at)
		})
		return beside || third.at.Before(e.at) && m.otherEvent(third, was)
	})
	other := (e.Level == was.Level || e.Level < was.Level && apart) && !milderExposure(e, was)
	return e.at.After(was.at) && (anew && slices.Contains(exposures, e.Reason) || other)
}

// following returns the versions of a row that an appeal against the row covers.
func (m *Model) following(r *row) []*row {
	return where(m.allVersions(r), func(e *row) bool {
		return m.follows(e, r) && (!e.at.Before(r.at) || m.decided(e) && e.Reason == r.Reason && m.follows(r, e)) && !m.resumes(e, r)
	})
}

func (m *Model) follows(e, was *row) bool {
	return (e.Reason == was.Reason || e.Level <= was.Level) && !m.otherEvent(e, was)
}

// resumes reports whether a row tells of another event than was, which stood before that or beside it.
func (m *Model) resumes(e, was *row) bool {
	return m.apart(e, was, m.allVersions(was)) || slices.ContainsFunc(where(m.allVersions(was), m.decided), func(first *row) bool {
		stood := first.at.Before(was.at)
		if sameFile(first, was) {
			stood = !m.follows(first, was)
		}
		return stood && sameEvent(e, first) && !sameEvent(was, first) && !m.follows(was, first)
	})
}

// overtaken reports whether releasing the rows in lifts would leave in force a version that the appeal covers.
func (m *Model) overtaken(a *appeal, lifts map[*row]time.Time) bool {
	return slices.ContainsFunc(m.appealedRows(a), func(r *row) bool {
		return slices.ContainsFunc(where(m.following(r), m.runs), func(e *row) bool {
			return !slices.ContainsFunc(m.versions(e), func(l *row) bool {
				_, named := lifts[l]
				return named && l.Level >= e.Level && sameEvent(e, l)
			})
		})
	})
}

// Appeals returns the open appeals.
func (m *Model) Appeals() (out []Target) {
	for _, a := range where(m.appeals, m.open) {
		out = append(out, Target{N: a.n, Office: a.office, Person: a.person, Current: true})
	}
	return out
}
