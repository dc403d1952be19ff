package oracle

import (
	"fmt"
	"slices"
	"time"
)

// appeal is against what one office has to answer for. Its person is who made it.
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

// answered reports whether an appeal has an answer. An acceptance that was contested is none.
func (m *Model) answered(a *appeal) bool {
	return m.knows(a.ended) || slices.ContainsFunc(a.acceptances, m.counts)
}

// Appeal is against the restriction or the tube of a step, or against the join with a
// document. If it names nothing, it is against all that restricts the person now.
func (m *Model) Appeal(by Hand, p Person, step int, joined Person) Answer {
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
	for _, t := range where(m.colouring(p), func(t test) bool { return all || t.n == step }) {
		a := to(m.home(p))
		a.findings = append(a.findings, t)
	}
	if j := m.joinOf(p, joined); j != nil {
		to(j.office).join = j
	}
	open := where(m.appeals, func(a *appeal) bool { return slices.Contains(m.documents(p), a.person) && !m.answered(a) })
	switch {
	case len(m.colouring(p)) > 0 && m.home(p) == unsure, len(open) > 3, !all && (len(made) != 1 || len(made[0].rows) > 1 || slices.ContainsFunc(made[0].rows, m.oneOfLeads)), by.Is("officer"):
		return Unspecified
	case len(made) == 0, !by.isPerson(p):
		return Refused
	}
	m.appeals = append(m.appeals, made...)
	return Done
}

// Answer is an office's "accepted" or "refused", or the person's "withdrawn".
func (m *Model) Answer(by Hand, n int, p Person, office Office, outcome string) Answer {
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
	case outcome == "withdrawn" && !by.isPerson(p), outcome == "refused" && !by.Is("officer", office):
		return Refused
	}
	m.record(&a.ended)
	return Done
}

// reaches reports whether a document is the appellant's now.
func (m *Model) reaches(a *appeal, document Person) bool {
	return slices.Contains(m.documents(a.person), document)
}

// against are the rows of an appeal, without those that a parting has taken away.
func (m *Model) against(a *appeal) []*row {
	return where(a.rows, func(r *row) bool { return m.reaches(a, r.person) })
}

// accept proposes the answer and its releases as one step. An appeal follows its rows through
// their editions, and reaches no other later fact.
func (m *Model) accept(by Hand, a *appeal, subject string) Answer {
	var lifts []*row
	for _, r := range m.against(a) {
		now := where(m.following(r), m.restricts)
		if len(now) == 0 {
			return Unspecified // it has ended by itself
		}
		lifts = append(lifts, now...)
	}
	for _, l := range where(lifts, func(l *row) bool { return l.at.Before(m.first(a.made)) }) {
		if slices.ContainsFunc(where(m.following(l), m.restricts), func(e *row) bool { return !slices.Contains(lifts, e) }) {
			return Unspecified // whether the appeal is against all that stood with its row, and what follows that
		}
	}
	spared := where(where(m.rows, m.decided), func(e *row) bool {
		return !m.released(e) && !m.meant(a, e) && slices.ContainsFunc(m.against(a), func(was *row) bool {
			return slices.Contains(m.allEditions(was), e) && (m.runs(e) || e.at.After(was.at)) && (e.Reason == was.Reason || e.Level <= was.Level) && m.laterEvent(e, was)
		})
	})
	horizons, step, proposed := map[*row]time.Time{}, m.step, m.now
	for _, r := range lifts {
		horizons[r] = m.horizon(r)
		for _, e := range where(spared, func(e *row) bool { return slices.Contains(m.editions(r), e) }) {
			horizons[r] = earlier(horizons[r], e.at.Add(-time.Millisecond))
		}
	}
	horizons = m.endingWith(horizons, spared)
	offices := []Office{by.Office, a.office}
	if a.join != nil {
		if !m.stands(a.join) {
			return Unspecified
		}
		offices = append(offices, m.home(a.join.a), m.home(a.join.b))
	}
	findings := where(a.findings, func(t test) bool { return m.unchanged(a.person, t) })
	outdated := func() bool {
		parted := slices.ContainsFunc(findings, func(t test) bool { return !m.reaches(a, t.person) })
		for r := range horizons {
			parted = parted || !m.reaches(a, r.person)
		}
		return slices.ContainsFunc(findings, func(t test) bool { return !m.unchanged(t.person, t) }) || m.open(a) && (parted || m.overtaken(a, horizons, proposed))
	}
	return m.propose(by, "officer", proposal{offices: offices, subject: subject, undoable: true, outdated: outdated, commit: func() Answer {
		if !m.open(a) {
			return Refused
		}
		acceptance := release{event: m.recorded(), stopped: &m.proposals[step].stopped}
		a.acceptances = append(a.acceptances, acceptance)
		if m.release(horizons, m.proposals[step]); a.join != nil {
			a.join.appealed = append(a.join.appealed, acceptance)
		}
		for _, t := range findings {
			t.appealed[t.outcome] = append(t.appealed[t.outcome], acceptance)
		}
		return Done
	}})
}

// laterEvent reports whether a row is about a new event: another file or restriction begins later, for the same reason
// or an exposure; or a later row has another reason at the same level, or a milder one that did not take the row's place, and is no milder exposure.
// A list that said the same while the row's own still waited could inherit no beginning, and is none.
func (m *Model) laterEvent(e, was *row) bool {
	anew := e.from.After(was.from) && !slices.ContainsFunc(m.allEditions(was), func(first *row) bool {
		return e.list != nil && was.list != nil && (m.stored(first) || m.decided(first)) && first.from.Equal(e.from) && first.from.Equal(first.at) &&
			first.at.Before(m.first(was.list.approved)) && first.Reason == was.Reason &&
			(!first.until.After(was.until) || first.until.Sub(first.from) == was.until.Sub(was.from))
	})
	if sameFile(e, was) || e.Reason == was.Reason {
		return anew && !sameFile(e, was)
	}
	apart := slices.ContainsFunc(where(m.allEditions(was), m.decided), func(third *row) bool {
		beside := third.Reason == was.Reason && e.list != nil && third.list == e.list
		between := third.Reason != was.Reason && third.at.Before(e.at) && third.Level >= was.Level && !milderExposure(third, was)
		return third.at.After(was.at) && (beside || between)
	})
	other := (e.Level == was.Level || e.Level < was.Level && apart) && !milderExposure(e, was)
	return e.at.After(was.at) && (anew && slices.Contains(exposures, e.Reason) || other)
}

// following are the editions of a row that an appeal against it follows.
func (m *Model) following(r *row) []*row {
	return where(m.allEditions(r), func(e *row) bool {
		return m.follows(e, r) && (!e.at.Before(r.at) || m.decided(e) && m.follows(r, e)) && !m.resumes(e, r)
	})
}

func (m *Model) follows(e, was *row) bool {
	return (e.Reason == was.Reason || e.Level <= was.Level) && !m.laterEvent(e, was)
}

// resumes reports whether a row of another edition tells of an event that a new one, was, had replaced.
func (m *Model) resumes(e, was *row) bool {
	return (e.list != was.list || e.list == nil) && slices.ContainsFunc(where(m.allEditions(was), m.decided), func(first *row) bool {
		return first.at.Before(was.at) && sameEvent(e, first) && !sameEvent(was, first) && !m.follows(was, first)
	})
}

// meant reports whether an appeal follows one of its rows to another.
func (m *Model) meant(a *appeal, e *row) bool {
	return slices.ContainsFunc(m.against(a), func(r *row) bool { return slices.Contains(m.following(r), e) })
}

// overtaken reports whether an acceptance, which releases some rows with their horizons, would leave an
// edition that its appeal follows, end a later event or an earlier one that is back, or close the reference of one that was sent after it was proposed.
func (m *Model) overtaken(a *appeal, lifts map[*row]time.Time, proposed time.Time) bool {
	return slices.ContainsFunc(where(m.rows, m.runs), func(e *row) bool {
		var closed, ended, isNew, isBack bool
		for l, horizon := range lifts {
			if slices.Contains(m.editions(e), l) {
				closed, isNew = closed || l.Level >= e.Level, isNew || m.laterEvent(e, l)
				isBack = isBack || !m.runs(l) && m.resumes(e, l)
				ended = ended || l == e || l.Level >= e.Level && m.saw(horizon, e)
			}
		}
		if m.meant(a, e) {
			return !ended
		}
		return isNew && (ended || closed && e.at.After(proposed)) || isBack && ended
	})
}

// Appeals are those that are open.
func (m *Model) Appeals() (out []Matter) {
	for _, a := range where(m.appeals, m.open) {
		out = append(out, Matter{N: a.n, Office: a.office, Person: a.person, Current: true})
	}
	return out
}
