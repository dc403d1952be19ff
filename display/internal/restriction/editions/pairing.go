package editions

import (
	"cmp"
	"slices"

	"qianma/display/displaypb"
	"qianma/display/internal/store/event"
	"qianma/display/internal/store/references"
	"qianma/internal/domain/moment"
)

// A pairingRule reports whether a row of the file may be the next edition of an episode.
type pairingRule func(row contact, e *episode) bool

// applyRules pairs rows with episodes, the most certain rule first. Each rule sees only what the
// earlier rules left unpaired. A list that only adds rows may not correct a case or a kind of exposure.
func (p *pairing) applyRules(f *displaypb.Restricted, mayCorrect bool) {
	if !mayCorrect {
		p.forgetCorrectedContacts()
	}
	p.pairClosest(isUnchanged)
	p.pairClosest(isEarlierVersion)
	if mayCorrect {
		p.pairClosest(hasSameCase)
		p.pairRenamed()
	} else {
		p.pairClosest(hasSameCaseAndPlace)
	}
	if len(p.rows) == 1 {
		// A person's only row, without case or day, prefers a running episode.
		p.pairClosest(func(row contact, e *episode) bool {
			bare := omitsCase(row, e) && row.day == 0
			return bare && e.isRunning() && event.SameOrLowerCause(f, &e.newest.Fact)
		})
	}
	p.pairClosest(omitsCase)
	if mayCorrect {
		p.pairClosest(p.correctsCase)
		p.pairClosest(p.correctsExposure)
	}
	p.assignRemaining()
}

// forgetCorrectedContacts keeps a row from changing an episode back to a former case or place.
func (p *pairing) forgetCorrectedContacts() {
	for _, e := range p.episodes {
		latest := e.latest()
		e.contacts = slices.DeleteFunc(e.contacts, func(c contact) bool { return c.caseName != latest.caseName || c.place != latest.place })
	}
}

func isUnchanged(row contact, e *episode) bool { return e.current && row == e.latest() }

func isEarlierVersion(row contact, e *episode) bool {
	return row.caseName == e.latest().caseName && slices.Contains(e.contacts, row)
}

func hasSameCase(row contact, e *episode) bool { return slices.ContainsFunc(e.contacts, row.sameCase) }

func hasSameCaseAndPlace(row contact, e *episode) bool {
	return slices.ContainsFunc(e.contacts, func(c contact) bool { return row.sameCase(c) && row.place == c.place })
}

func omitsCase(row contact, e *episode) bool {
	return row.caseName == "" && row.place == e.latest().place
}

// correctsCase matches a row that fills in the case of the only episode of its kind, or that changes
// the case without showing another contact day.
func (p *pairing) correctsCase(row contact, e *episode) bool {
	if !p.aloneInKind(row, e) {
		return false
	}
	latest := e.latest()
	switch {
	case latest.caseName == "":
		return true
	case latest.day == 0:
		return row.day <= moment.DayOf(e.newest.Fact.From)
	}
	return !row.otherDay(latest)
}

// aloneInKind reports whether row and e are of one kind, with no other row or listed episode of that kind.
func (p *pairing) aloneInKind(row contact, e *episode) bool {
	if !e.listed || !row.sameKind(e.latest()) {
		return false
	}
	rivalRow := func(other contact) bool { return other != row && row.sameKind(other) }
	rivalEpisode := func(other *episode) bool { return other != e && other.listed && row.sameKind(other.latest()) }
	return !slices.ContainsFunc(p.rows, rivalRow) && !slices.ContainsFunc(p.episodes, rivalEpisode)
}

// correctsExposure matches a row that changes the kind of exposure, such as from a risk area to a
// close contact. At most one side may name a case.
func (p *pairing) correctsExposure(row contact, e *episode) bool {
	latest := e.latest()
	onlyEpisode := p.only(row.cause) == e
	switch {
	case row.caseName != "":
		return latest.caseName == "" && onlyEpisode && p.isOnly(row)
	case latest.caseName != "":
		return onlyEpisode
	}
	return onlyEpisode || row.day == latest.day
}

// pairRenamed pairs a day's only new case with that day's only case that has left the table since the
// last edition. Without a day, a case can be filled in but not renamed.
func (p *pairing) pairRenamed() {
	all := p.candidates(func(row contact, e *episode) bool {
		latest := e.latest()
		switch {
		case row.day != latest.day, row.place != latest.place:
			return false
		case row.day == 0 && latest.caseName != "":
			return false
		}
		sentLastTime := e.current && !e.carriedOver
		return sentLastTime || slices.Contains(p.lastFileRows, latest)
	})
	for _, c := range all {
		rival := func(other candidate) bool {
			return other != c && other.row.day == c.row.day && other.row.sameKind(c.row)
		}
		if !slices.ContainsFunc(all, rival) {
			p.take(c.row, c.episode)
		}
	}
}

// candidate is a row with an episode that it may continue.
type candidate struct {
	row contact
	*episode
}

// daysApart returns the distance between the two contact days. A row without a day is farthest.
func (c candidate) daysApart() moment.Day {
	if c.row.day == 0 {
		const farthest = 1 << 20 // more days than any two dates are apart
		return farthest
	}
	return max(c.row.day-c.latest().day, c.latest().day-c.row.day)
}

// candidates returns the unpaired rows and episodes that a rule matches.
func (p *pairing) candidates(matches pairingRule) (all []candidate) {
	for _, row := range p.rows {
		if p.ids[row] != 0 {
			continue
		}
		for _, e := range p.episodes {
			if e.isPaired || row.cause != e.latest().cause || !matches(row, e) {
				continue
			}
			if e.listed || !p.isOnly(row) {
				all = append(all, candidate{row, e})
			}
		}
	}
	return all
}

// pairClosest pairs what a rule matches, one to one, the most similar first.
func (p *pairing) pairClosest(matches pairingRule) {
	all := p.candidates(matches)
	slices.SortStableFunc(all, func(a, b candidate) int {
		return cmp.Or(
			trueFirst(a.row.sameCase(a.latest()), b.row.sameCase(b.latest())),
			trueFirst(a.row.place == a.latest().place, b.row.place == b.latest().place),
			trueFirst(a.daysApart() == 0, b.daysApart() == 0),
			trueFirst(a.isRunning(), b.isRunning()),
			cmp.Compare(a.daysApart(), b.daysApart()),
			cmp.Compare(references.OwnEnd(b.newest), references.OwnEnd(a.newest)),
			cmp.Compare(a.id, b.id),
		)
	})
	for _, c := range all {
		if p.ids[c.row] == 0 && !c.isPaired {
			p.take(c.row, c.episode)
		}
	}
}

func (p *pairing) take(row contact, e *episode) { p.ids[row], e.isPaired = e.id, true }

// assignRemaining gives each unpaired row a new episode, unless the row only repeats a known episode.
func (p *pairing) assignRemaining() {
	used := map[uint32]bool{}
	for _, id := range p.ids {
		used[id] = true
	}
	for _, row := range p.rows {
		if p.ids[row] != 0 {
			continue
		}
		repeated := func(e *episode) bool { return slices.ContainsFunc(e.contacts, row.repeats) }
		if i := slices.IndexFunc(p.episodes, repeated); i >= 0 {
			p.ids[row] = p.episodes[i].id
		}
		for attempt := int64(0); p.ids[row] == 0; attempt++ {
			id := row.id(attempt)
			if free := !used[id] && p.aliases[id] == 0 && p.find(id) == nil; free {
				p.ids[row], used[id] = id, true
			}
		}
	}
}
