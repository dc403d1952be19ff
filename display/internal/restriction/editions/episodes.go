package editions

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"

	"qianma/display/displaypb"
	"qianma/display/internal/store/event"
	"qianma/display/rules"
	"qianma/internal/domain/moment"
)

// A table has no ids, and may have several rows for a person. So all of a person's rows in a file are paired
// with the episodes that the table has had, the closest first. Each row then carries the id of its episode.

// contact has the cells that tell a person's rows apart. A cell that the row does not state is zero.
type contact struct {
	cause    displaypb.Cause // 0 for any exposure
	place    displaypb.Cause // set for an exposure to a place, not to a person
	caseName string          // the evidence, redacted
	day      moment.Day      // of the last contact; only exposures have it
}

func (c contact) sameKind(other contact) bool {
	return c.cause == other.cause && c.place == other.place
}

// sameCase reports whether both contacts name a case, and the same case.
func (c contact) sameCase(other contact) bool {
	return c.caseName != "" && c.caseName == other.caseName
}

// repeats reports whether c states nothing that the earlier contact does not.
func (c contact) repeats(earlier contact) bool {
	caseFits := c.caseName == "" || c.caseName == earlier.caseName
	dayFits := c.day == 0 || c.day == earlier.day
	return c.sameKind(earlier) && caseFits && dayFits
}

func (t *Table) contactOf(f *displaypb.Restricted) (c contact) {
	switch f.Cause {
	case displaypb.CloseContact, displaypb.SecondaryContact:
	case displaypb.RiskArea, displaypb.Spacetime:
		c.place = f.Cause
	default:
		c.cause = f.Cause
	}
	if t.NamesCase(f) {
		c.caseName = displaypb.Redacted(f.Evidence)
	}
	if f.LastContact != 0 && c.cause == 0 {
		c.day = contactDay(f.LastContact)
	}
	return c
}

// id derives an episode id from the contact, so that both carriers choose the same id. Attempt 0
// ignores the day, and is also the implied id of a row that is stored without an episode.
func (c contact) id(attempt int64) uint32 {
	sum := displaypb.IDOf(fmt.Appendf(nil, "%d %d %d %s", attempt, min(attempt, 1)*int64(c.day), c.cause, c.caseName))
	return max(binary.BigEndian.Uint32(sum[:]), 1)
}

func (c contact) otherDay(old contact) bool { return min(c.day, old.day) != 0 && c.day != old.day }

// episode is one of a person's rows, followed through the editions.
type episode struct {
	id          uint32
	newest      *rules.Held
	contacts    []contact // every version of the row, newest first
	current     bool      // the last edition has the episode
	carriedOver bool      // the last edition only carried it over, beside another row
	listed      bool      // it has been on a list
	isPaired    bool      // a row of the file is paired with it
}

func (e *episode) latest() contact { return e.contacts[0] }

// pairing says which episode each of a person's rows in a file is.
type pairing struct {
	rows         []contact
	lastFileRows []contact // the rows of the last edition's file, also those that were rejected
	episodes     []*episode
	ids          map[contact]uint32 // by row
	aliases      map[uint32]uint32  // maps an episode's second id, from a partition or a later link, to its main id
}

func (p *pairing) find(id uint32) *episode {
	if i := slices.IndexFunc(p.episodes, func(e *episode) bool { return e.id == id }); i >= 0 {
		return p.episodes[i]
	}
	return nil
}

// isOnly reports whether c is the person's only row with its cause in the file. All exposures count as one cause.
func (p *pairing) isOnly(c contact) bool {
	return !slices.ContainsFunc(p.rows, func(other contact) bool { return other != c && other.cause == c.cause })
}

// episodeOf returns the id of h's episode. A restriction without an id belongs to the episode with its case.
func (t *Table) episodeOf(h *rules.Held) uint32 {
	if h.Fact.Episode != 0 {
		return cmp.Or(t.paired.aliases[h.Fact.Episode], h.Fact.Episode)
	}
	c := t.contactOf(&h.Fact)
	for _, e := range t.paired.episodes {
		if slices.ContainsFunc(e.contacts, c.sameCase) {
			return e.id
		}
	}
	return c.id(0)
}

// collectEpisodes fills t.paired.episodes from the table's rows that were put in force or released. last holds the
// rows of the last edition.
func (t *Table) collectEpisodes(last []*rules.Held, inTable func(*displaypb.Restricted) bool) {
	rows := slices.DeleteFunc(t.imposedOrReleased(), func(h *rules.Held) bool { return !inTable(&h.Fact) })
	sentOnList := func(h *rules.Held) bool { return h.IsListRow() && !h.Beside }
	slices.SortStableFunc(rows, func(a, b *rules.Held) int {
		return cmp.Or(trueFirst(a.Fact.Episode != 0, b.Fact.Episode != 0), trueFirst(sentOnList(a), sentOnList(b)), cmp.Compare(b.Fact.At, a.Fact.At))
	})
	for _, h := range rows {
		c := t.contactOf(&h.Fact)
		e := t.paired.findOrAdd(t.episodeOf(h), c, h)
		if !slices.Contains(e.contacts, c) {
			e.contacts = append(e.contacts, c)
		}
		carriedFromList := h.IsListRow() && h.Fact.Episode != 0
		if sentOnList(h) || carriedFromList {
			e.listed = true
		}
		if slices.ContainsFunc(last, func(row *rules.Held) bool { return row.ID == h.ID }) {
			e.current, e.carriedOver = true, e.carriedOver || h.Beside
			t.noteOthers(h)
		}
	}
}

// imposedOrReleased returns the person's rows that were put in force, and the released rows of other lists.
func (t *Table) imposedOrReleased() (rows []*rules.Held) {
	for _, s := range t.States {
		for i := range s.Held {
			rows = append(rows, &s.Held[i])
		}
		for i := range s.Waiting {
			if h := &s.Waiting[i]; h.List != t.list && h.ReleasedAt != 0 {
				rows = append(rows, h)
			}
		}
	}
	return rows
}

// findOrAdd returns the episode of the stored row h. Two ids with the same contact are one episode.
func (p *pairing) findOrAdd(id uint32, c contact, h *rules.Held) *episode {
	if e := p.find(id); e != nil {
		return e
	}
	for _, e := range p.episodes {
		if h.Fact.Episode != 0 && e.latest() == c {
			p.aliases[id] = e.id
			return e
		}
	}
	e := &episode{id: id, newest: h}
	p.episodes = append(p.episodes, e)
	return e
}

// noteOthers records the person's other rows in the file that h came in.
func (t *Table) noteOthers(h *rules.Held) {
	if t.Statement == nil || h.Fact.Episode == 0 || len(t.paired.lastFileRows) > 0 {
		return
	}
	var said displaypb.Statement
	if said.Decode(t.Statement(h)) != nil {
		return
	}
	for _, o := range said.Others {
		t.paired.lastFileRows = append(t.paired.lastFileRows, t.contactOf(factOf(o)))
	}
}

// trueFirst orders true before false.
func trueFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}

// pair assigns episodes to f and to the person's other rows in the file. A row that has an id keeps it.
func (t *Table) pair(stated Stated, f *displaypb.Restricted, last []*rules.Held, handedOver bool) {
	p := &pairing{ids: map[contact]uint32{}, aliases: map[uint32]uint32{}}
	t.paired = p
	t.collectEpisodes(slices.Concat(last, t.currentRows(f, t.States...)), func(was *displaypb.Restricted) bool { return t.inSameTable(was, f, handedOver) })
	for _, row := range append(slices.Clip(t.Listed), f) {
		c := t.contactOf(row)
		p.rows = append(p.rows, c)
		if row.Episode != 0 {
			known := p.find(cmp.Or(p.aliases[row.Episode], row.Episode))
			p.take(c, cmp.Or(known, &episode{id: row.Episode}))
		}
	}
	slices.SortFunc(p.rows, func(a, b contact) int {
		return cmp.Or(cmp.Compare(a.cause, b.cause), cmp.Compare(a.place, b.place), cmp.Compare(b.caseName, a.caseName), cmp.Compare(a.day, b.day))
	})
	p.rows = slices.Compact(p.rows)
	p.applyRules(f, !stated.Adds)
}

// isRunning reports whether the episode is in the last edition, and is not released.
func (e *episode) isRunning() bool { return e.current && e.newest.ReleasedAt == 0 }

// only returns the episode of a cause if lists have had exactly one, and otherwise nil.
func (p *pairing) only(cause displaypb.Cause) (found *episode) {
	for _, e := range p.episodes {
		if !e.listed || e.latest().cause != cause {
			continue
		}
		if found != nil {
			return nil
		}
		found = e
	}
	return found
}

// episodeToStore returns the episode id to store with f. A person's only row needs no id while it names no case.
func (t *Table) episodeToStore(f *displaypb.Restricted) uint32 {
	if len(t.Listed) == 0 {
		return f.Episode
	}
	c := t.contactOf(f)
	id := t.paired.ids[c]
	e := t.paired.find(id)
	storedBefore := e != nil && e.newest.Fact.Episode != 0
	implied := c.caseName == "" && id == c.id(0) && t.paired.isOnly(c)
	if implied && !storedBefore {
		return 0
	}
	return id
}

// otherContact reports whether f describes a different contact from the earlier row h.
func (t *Table) otherContact(f *displaypb.Restricted, h *rules.Held) bool {
	if len(t.Listed) == 0 { // a lead's match or a stored row: compare the stored episode ids
		return event.OtherEpisode(f, &h.Fact)
	}
	row, earlier := t.contactOf(f), t.contactOf(&h.Fact)
	if row.cause != earlier.cause {
		return false
	}
	p, id := t.paired, t.episodeOf(h)
	if p.ids[row] == id {
		// Two rows of the file share an episode if it has had both of their contacts.
		otherCase := row.caseName != "" && row.caseName != earlier.caseName
		differs := otherCase || row.otherDay(earlier) || row.place != earlier.place
		return p.ids[earlier] == id && differs
	}
	e := p.find(id)
	if e == nil {
		return !p.isOnly(row)
	}
	correctsEpisode := h.Fact.At > e.newest.Fact.At && !slices.Contains(e.contacts, earlier)
	if correctsEpisode && row.sameCase(earlier) && !row.otherDay(earlier) {
		if h.ReleasedAt == 0 && releasedWhilePending(t.States, h) {
			return false // h gave the episode this case, but was released while it waited
		}
	}
	return !p.isOnly(row) || e.listed // the evidence of a single restriction need not be a case
}
