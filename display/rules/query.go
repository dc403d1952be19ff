package rules

import (
	"encoding/binary"
	"slices"

	"qianma/cluster/machine"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/store/decisions"
	"qianma/display/internal/store/event"
	"qianma/display/internal/store/rowset"
	"qianma/display/internal/store/stored"
)

// Held is a stored restriction, with its release, replacement or shortening.
type Held struct {
	ID         displaypb.ID
	Fact       displaypb.Restricted
	ReleasedAt int64        // Unix ms; 0: not released
	ReleasedBy displaypb.ID // the Released fact
	// SparedAt is when a release closed the reference but left this row in force, as a new event; 0: never.
	SparedAt int64
	// ReplacedAt is when a newer restriction of the same source and reference replaces it, in Unix ms; 0: never.
	ReplacedAt int64
	// ShortenedTo is when later rules end it; Unix ms, 0: none do.
	ShortenedTo int64
	List        displaypb.ID // the list that it is a row of; zero if it is on no list
	Row         displaypb.ID // the Proposed fact that it came with; of a lead's match, its first reading without the approver
	Matched     displaypb.ID // the list whose lead the person was found by; zero: none
	Twin        displaypb.ID // its second id, where both carriers approved it; zero: none
	Revision    uint32       // the revision that applies to it; 0: it is as it was sent
	Beside      bool         // it is what its row adds to
	Corrected   bool         // a rule service has corrected it, so it counts as never sent
	KeptOut     bool         // a revision keeps it out of force: its event was released, or its row is of a newer event
}

// Is reports whether an id names the restriction.
func (h *Held) Is(id displaypb.ID) bool { return id == h.ID || id == h.Twin && id != displaypb.ID{} }

// End returns when the restriction ends unless released: at its own end, its replacement or its shortening.
func (h *Held) End() int64 {
	end := h.Fact.Until
	for _, at := range [...]int64{h.ReplacedAt, h.ShortenedTo} {
		if at != 0 && at < end {
			end = at
		}
	}
	return end
}

// Editions says how later rule sets shorten the restrictions that were in force when they began.
type Editions interface {
	// ShortenedTo is when they end a restriction; 0: they leave it.
	ShortenedTo(f *displaypb.Restricted) int64
}

// Join says that another document is of the same person.
type Join struct {
	ID     displaypb.ID
	Other  displaypb.Person
	Parted bool
	Source string // the office that made it; "": not kept, as by release 0.2
}

// joinedLists is an optional extension of Lists that can read a person's other documents.
type joinedLists interface {
	// ReplaceJoined sets ReplacedAt and ReleasedAt of the rows that have ended under one of those.
	ReplaceJoined(*State)
}

// releaseEntry says that the release by, at the time at, names what: a restriction, reference or horizon.
type releaseEntry struct {
	what displaypb.ID
	at   int64
	by   displaypb.ID
}

// State is what is held about one person. The zero State is nothing.
type State struct {
	Held         []Held
	Declarations []colour.Declaration
	Guardian     displaypb.Person   // zero: none
	Guardians    []displaypb.Person // all that are bound, Guardian last
	Ill          []displaypb.ID     // the first Declarations, those that name symptoms or contact; the newest last
	Facts        int                // the number of entries in the record; only a sweep lowers it
	Joins        []Join
	Extra        []stored.Entry // those from stored.TagExtra on, which their parts read
	Waiting      []Held         // rows of lists that are not in force, and what came of their leads
	Otherwise    []Held         // rows as they are read after another decision about a list or a join
	TakenOff     []Held         // rows that were withdrawn, at ReleasedAt, while their list waited
	Lists        Lists          // says which lists are in force; nil: none. Reset keeps it
	Editions     Editions       // shortens restrictions; nil: none. Reset keeps it
	Until        int64          // later restrictions and releases are ignored; 0: no limit. Reset keeps it
	Alone        bool           // rows are read as if every join were parted. Reset keeps it
	discharged   []displaypb.ID // tests
	closed       []releaseEntry // the targets of all releases
	order        []int32        // indexes into Held, sorted by reference
}

// Discharged reports whether a positive test of the person no longer colours.
func (s *State) Discharged(tube string, sampledAt int64) bool {
	return s.DischargedOf(tube, sampledAt, 0)
}

// DischargedOf is Discharged for a doubtful outcome too, as displaypb.AppealedTest numbers it.
func (s *State) DischargedOf(tube string, sampledAt int64, doubt uint32) bool {
	return len(s.discharged) > 0 && slices.Contains(s.discharged, stored.TestID(tube, sampledAt, doubt))
}

// Reset empties the state and keeps its memory.
func (s *State) Reset() {
	*s = State{Lists: s.Lists, Editions: s.Editions, Until: s.Until, Alone: s.Alone, Waiting: s.Waiting[:0], Otherwise: s.Otherwise[:0], TakenOff: s.TakenOff[:0], Held: s.Held[:0], Declarations: s.Declarations[:0], Guardians: s.Guardians[:0], Ill: s.Ill[:0], Joins: s.Joins[:0], Extra: s.Extra[:0], discharged: s.discharged[:0], closed: s.closed[:0], order: s.order[:0]}
}

// Read fills s with what is held about a person.
func (s *State) Read(r machine.Reader, p displaypb.Person) { s.fill(stored.RecordOf(r, p)) }

// Peek is like Read, but opens no view of the replica, because it reads only one key.
func (s *State) Peek(from machine.Proposer, shard int, p displaypb.Person) error {
	raw, _, err := from.Peek(shard, stored.PersonKey(p))
	s.fill(raw)
	return err
}

func (s *State) fill(rec stored.Record) {
	s.Reset()
	var revisions []stored.Entry
	joined := rowset.Joined{Alone: s.Alone}
	if len(rec) > 0 {
		joined.Lists, _ = s.Lists.(rowset.Lists)
	}
	for e, rest, ok := rec.Next(); ok; e, rest, ok = rest.Next() {
		if s.take(rec, e, &joined); e.Tag == stored.TagRevised {
			revisions = append(revisions, e)
		}
	}
	s.takeOff()
	s.takeRevisions(revisions, &joined)
	for _, rows := range [...][]Held{s.Held, s.Waiting} {
		for i := range rows {
			if l := s.firstReleaseOf(rows[i].ID); l != nil {
				rows[i].ReleasedAt, rows[i].ReleasedBy = l.at, l.by
			}
		}
	}
	s.mergeTwins()
	event.EachCorrection(s.Held, FactOf, func(by, was *Held) { was.Corrected, was.ReplacedAt = true, max(by.Fact.From, 1) })
	s.settleReferences()
	event.EachCorrection(s.Held, FactOf, (*Held).releaseWith)
	s.SettleEvents(s.Held)
	if len(s.Joins) > 0 && len(s.Held) > 0 && !s.Alone {
		if lists, ok := s.Lists.(joinedLists); ok {
			lists.ReplaceJoined(s)
		}
	}
	for _, rows := range [...][]Held{s.Held, s.Waiting} {
		for i := range rows {
			if s.Editions != nil {
				rows[i].ShortenedTo = s.Editions.ShortenedTo(&rows[i].Fact)
			}
		}
	}
}

func (s *State) take(rec stored.Record, e stored.Entry, joined *rowset.Joined) {
	if e.Tag != stored.TagHeard { // one statement can replace several
		s.Facts++
	}
	if e.Tag == stored.TagAccepted {
		brought, counts := rec.Brought(e)
		if !counts || brought.Tag == stored.TagDischarged && !joined.Reaches(rec, e.Value[:len(displaypb.ID{})]) {
			return
		}
		e = brought
	}
	switch e.Tag {
	case stored.TagRestricted:
		if f, ok := stored.DecodeRestricted(e.Value); ok && !s.isAfterUntil(f.At) {
			s.Held = append(s.Held, Held{ID: displaypb.ID(e.Key), Fact: *f})
		}
	case stored.TagReleased:
		s.takeRelease(displaypb.ID(e.Key), e.Value)
	case stored.TagRelease:
		if !rec.Has(stored.TagWithdrawn, e.Key) && joined.Reaches(rec, e.Key) {
			for what := range slices.Chunk(e.Value[24:], len(displaypb.ID{})) {
				s.takeRelease(displaypb.ID(what), e.Value)
			}
		}
	case stored.TagIll, stored.TagWell:
		if !rec.Has(stored.TagWithdrawn, e.Key[8:]) {
			s.Declarations = append(s.Declarations, colour.Declaration{At: int64(binary.BigEndian.Uint64(e.Key)),
				Symptoms: e.Value[0]&stored.FlagSymptoms != 0, Contact: e.Value[0]&stored.FlagContact != 0})
			if e.Tag == stored.TagIll {
				s.Ill = append(s.Ill, displaypb.ID(e.Key[8:]))
			}
		}
	case stored.TagGuardian: // ascending in time: the last one that counts
		if !rec.Has(stored.TagWithdrawn, e.Key[8:]) {
			s.Guardian, s.Guardians = displaypb.Person(e.Value), append(s.Guardians, displaypb.Person(e.Value))
		}
	case stored.TagJoined:
		s.Joins = append(s.Joins, Join{ID: displaypb.ID(e.Key), Other: displaypb.Person(e.Value), Source: string(e.Value[len(displaypb.Person{}):])})
	case stored.TagParted:
		for i := range s.Joins { // joins stand before partings
			s.Joins[i].Parted = s.Joins[i].Parted || s.Joins[i].ID == displaypb.ID(e.Key)
		}
	case stored.TagDischarged:
		s.discharged = append(s.discharged, displaypb.ID(e.Key))
	case stored.TagProposed:
		s.takeProposed(displaypb.ID(e.Key), e.Value, rec.Get(stored.TagRetracted, e.Key))
	case stored.TagMatched:
		s.takeMatched(displaypb.ID(e.Key), displaypb.ID(e.Value))
	case stored.TagAlone:
		s.takeAlone(joined.ReadAlone(e))
	default:
		if e.Tag >= stored.TagExtra {
			s.Extra = append(s.Extra, e)
		}
	}
}

// takeRelease records that a release names what. release holds its time (8 bytes) and id.
func (s *State) takeRelease(what displaypb.ID, release []byte) {
	if at := int64(binary.BigEndian.Uint64(release)); !s.isAfterUntil(at) {
		s.closed = append(s.closed, releaseEntry{what, at, displaypb.ID(release[8:])})
	}
}

// firstReleaseOf returns the earliest release that names what, or nil.
func (s *State) firstReleaseOf(what displaypb.ID) (first *releaseEntry) {
	for i := range s.closed {
		if l := &s.closed[i]; l.what == what && (first == nil || l.at < first.at) {
			first = l
		}
	}
	return first
}

// isAfterUntil reports whether at lies after s.Until, if that is set.
func (s *State) isAfterUntil(at int64) bool { return s.Until != 0 && at > s.Until }

// Citizen returns the newest application of a person that was not withdrawn.
func Citizen(r machine.Reader, p displaypb.Person) (citizen *displaypb.CitizenApplied, id displaypb.ID, ok bool) {
	EachApplication(r, p, func(c *displaypb.CitizenApplied, at displaypb.ID) { citizen, id = c, at })
	return citizen, id, citizen != nil
}

// EachApplication calls fn with a person's applications that were not withdrawn, the oldest first.
func EachApplication(r machine.Reader, p displaypb.Person, fn func(*displaypb.CitizenApplied, displaypb.ID)) {
	rec, prefix := stored.RecordOf(r, p), stored.CitizenPrefix(p)
	r.Scan(prefix, stored.After(prefix), func(key, value []byte) bool {
		f, _ := displaypb.Decode(value)
		if c, ok := f.(*displaypb.CitizenApplied); ok && !rec.Has(stored.TagWithdrawn, key[len(key)-16:]) {
			fn(c, displaypb.ID(key[len(key)-16:]))
		}
		return true
	})
}

// Published is a rule set that is held.
type Published struct {
	ID   displaypb.ID
	Fact displaypb.RuleSetPublished
	// Contested is true if the other carrier published another document with this name and version. Both are kept; the
	// one with the lower id is in force.
	Contested bool
}

// RuleSets returns every rule set held in the shard RuleSetShard, in the order
// in which they come into force.
func RuleSets(r machine.Reader) []Published {
	var out []Published
	seen := map[string]int{}
	r.Scan([]byte{stored.SpaceRuleSet}, []byte{stored.SpaceRuleSet + 1}, func(key, value []byte) bool {
		f, err := displaypb.Decode(value)
		if err != nil {
			return true
		}
		p := Published{ID: displaypb.ID(key[len(key)-16:]), Fact: *f.(*displaypb.RuleSetPublished)}
		name := string(binary.BigEndian.AppendUint32([]byte(p.Fact.Name), p.Fact.Version))
		if first, twice := seen[name]; twice {
			if decisions.TwinRuleSets(&out[first].Fact, &p.Fact) {
				return true
			}
			p.Contested, out[first].Contested = true, true
		} else {
			seen[name] = len(out)
		}
		out = append(out, p)
		return true
	})
	return out
}

// builtin is the rule set that everyone has.
var builtin = colour.Builtin()

// KnowsRule reports whether a shard holds a rule set: a restriction that names it is
// judged there.
func KnowsRule(r machine.Reader, name string, version uint32) (known bool) {
	if name == builtin.Name && version == builtin.Version {
		return true
	}
	r.Scan([]byte{stored.SpaceRuleSet}, []byte{stored.SpaceRuleSet + 1}, func(_, value []byte) bool {
		if f, err := displaypb.Decode(value); err == nil {
			p := f.(*displaypb.RuleSetPublished)
			known = p.Name == name && p.Version == version
		}
		return !known
	})
	return known
}

// DivisionOf returns a person's home from their newest application, or else from their newest list row, or else "".
func DivisionOf(r machine.Reader, p displaypb.Person) string {
	if c, _, ok := Citizen(r, p); ok {
		return c.Division
	}
	division, _ := stored.ListedHome(r, p)
	return division
}
