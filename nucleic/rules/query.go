package rules

import (
	"bytes"
	"encoding/binary"
	"math"
	"slices"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/internal/domain/moment"
	"qianma/nucleic/nucleicpb"
)

// This file holds the read-only queries. They all return copies.

// Member is one person's registration in a tube.
type Member struct {
	nucleicpb.Registered        // Person is set even if only a correction has arrived
	Voided               uint32 // registrations up to this revision are void
	Live                 bool
	Disease              string // "": COVID-19
}

// Result is one result of a tube.
type Result struct {
	nucleicpb.Resulted
	Voided bool // by a correction, or superseded by its lab
}

// Tube is all stored data of one tube.
type Tube struct {
	Code        []byte
	Opened      *nucleicpb.TubeOpened
	Sealed      *nucleicpb.TubeSealed
	Boxes       []nucleicpb.Boxed
	Receptions  []nucleicpb.LabReceived
	Members     []Member // sorted by person
	Results     []Result
	Withdrawals []Result
	Corrections []nucleicpb.Corrected
	Verdict     nucleicpb.Verdict // of the last use
	Conflicts   uint64            // bits, see ConflictNames
	Uses        []nucleicpb.Use   // the oldest first

	history   *history
	all       []Member               // including erased people and anonymised swabs
	void      []nucleicpb.Registered // void swabs, without erased people and anonymised swabs
	since     int64                  // see periodBegin
	contested []nucleicpb.Registered
	byUse     bool // the worklists have an entry for each use
}

// KnownTo reports whether a lab has reported on the tube, or received it early enough to own it.
func (t *Tube) KnownTo(lab []byte) bool {
	l := t.history
	if l == nil { // only swabs for other diseases are held
		return false
	}
	return slices.ContainsFunc(l.results, func(r nucleicpb.Resulted) bool { return bytes.Equal(r.Lab, lab) }) ||
		slices.ContainsFunc(l.receptions, func(r nucleicpb.LabReceived) bool {
			test := &nucleicpb.Resulted{TestedAt: r.ReceivedAt}
			laterTrip := len(r.Box) > 0 && len(l.uses) > 0 && nucleicpb.UseOf(l.uses, test) < 0
			return bytes.Equal(r.Lab, lab) && !laterTrip && l.labOwns(lab, test)
		})
}

// TakenBack reports whether a positive may have been retracted without an approver seeing it. Unlike the stored
// index, it ignores corrections in other uses of the barcode, and withdrawals that left the positive in place.
func (t *Tube) TakenBack() bool {
	return slices.ContainsFunc(t.history.results, func(p nucleicpb.Resulted) bool {
		if p.Outcome != nucleicpb.OutcomePositive || p.Status == nucleicpb.StatusWithdrawn {
			return false
		}
		otherUse := func(o nucleicpb.Resulted) bool {
			a, b := nucleicpb.PlacedAt(t.Uses, &o), nucleicpb.PlacedAt(t.Uses, &p)
			first, last := min(a, b)+nucleicpb.Skew.Milliseconds(), max(a, b)
			return max(0, nucleicpb.UseAt(t.Uses, first)) < nucleicpb.UseAt(t.Uses, last)
		}
		laterSwab := func(c nucleicpb.Corrected) bool { // a newer revision hides when the void swab was taken
			return len(c.Person) > 0 && !slices.ContainsFunc(t.Members, func(m Member) bool {
				return bytes.Equal(m.Person, c.Person) && (m.Rev() > 1 || !nucleicpb.Stale(m.SampledAt, p.TestedAt))
			})
		}
		v := verdicts{slices.DeleteFunc(slices.Clone(t.history.results), otherUse), slices.DeleteFunc(slices.Clone(t.history.voids), laterSwab)}
		v.results = slices.DeleteFunc(v.results, func(o nucleicpb.Resulted) bool {
			milder := o.Outcome != nucleicpb.OutcomeUnknown && o.Outcome != p.Outcome
			return o.Status == nucleicpb.StatusWithdrawn && (milder || t.history.counts(&p) && !t.history.void(&o))
		})
		return v.takenBack() != 0
	})
}

// Pool returns the tube's pool: the pool it was opened with, or else the largest pool among its live members. For
// a reused barcode, it returns the pool of the last use among Members.
func (t *Tube) Pool() nucleicpb.Pool {
	pool, last := nucleicpb.PoolUnknown, -1
	for i := range t.Members {
		m := &t.Members[i]
		if use := nucleicpb.UseAt(t.Uses, m.SampledAt); m.Live && (use > last || use == last && m.Pool > pool) {
			pool, last = m.Pool, use
		}
	}
	if t.Opened != nil && (len(t.Uses) < 2 || last < 0) {
		return t.Opened.Pool
	}
	return pool
}

// ReadTube reads a tube, with erased people removed. ok is false if nothing is stored for it.
func ReadTube(r machine.Reader, code []byte) (*Tube, bool) {
	held := new(tube)
	held.load(r, code, nil)
	if !held.exists {
		return nil, false
	}
	t := &Tube{Code: held.code, Verdict: held.sum.verdict, Conflicts: held.index.conflicts, byUse: held.index.byUse != ""}
	v := readVerdicts(held.head, t.add)
	t.Corrections = v.voids
	for reg := range held.swabRows(r, tableOverflow) {
		t.Members = append(t.Members, Member{Registered: reg})
	}
	for i := range t.Members { // the swabs of later uses
		m := &t.Members[i]
		m.Voided = held.voided(m.Person)
		m.Live = m.Rev() > m.Voided
	}
	t.Members = append(t.Members, held.allMembers()...)
	l := historyOf(r, held, 0)
	l.computeUses(0, nil)
	l.dropOtherTrips()
	t.history, t.Receptions = l, l.receptions
	t.addRecalled(held)
	t.all = t.Members
	if t.maskErased(r); held.sum.hasNonNegative {
		t.readContested(r)
	}
	for _, m := range v.results {
		if m.Status == nucleicpb.StatusWithdrawn {
			t.Withdrawals = append(t.Withdrawals, Result{m, v.void(&m)})
		} else {
			t.Results = append(t.Results, Result{m, !l.counts(&m)})
		}
	}
	if t.Uses = l.uses; len(t.Uses) > 0 {
		if last := t.Uses[len(t.Uses)-1].Verdict; len(t.Uses) > 1 || held.sum.amended || last.Outcome == nucleicpb.OutcomeConflict {
			t.Verdict = last
		}
	}
	return t, true
}

// MayHaveReached reports whether a lab may have received a tube or reported on it, reading only one key. The tube's head
// holds all its results and receptions, including its boxes' receptions, and so contains the lab's name.
func MayHaveReached(r machine.Reader, code, lab []byte) bool {
	var key [128]byte
	head, _ := r.Get(idKey(key[:], tableHead, code))
	return bytes.Contains(head, lab)
}

// addRecalled lists the swabs that have lost their place in the roster, and still count in a use of their own.
func (t *Tube) addRecalled(held *tube) {
	l := t.history
	if len(l.recalled) == 0 {
		return
	}
	counting := idsOf(l.swabs)
	for _, s := range l.recalled {
		if counting[idOf(&s)] && !slices.ContainsFunc(t.Members, func(m Member) bool {
			return m.Live && bytes.Equal(m.Person, s.Person) && nucleicpb.UseAt(l.uses, m.SampledAt) == nucleicpb.UseAt(l.uses, s.SampledAt)
		}) {
			t.Members = append(t.Members, Member{Registered: s, Voided: held.voided(s.Person), Live: true})
		}
	}
}

func (t *Tube) add(f *nucleicpb.Fact) {
	switch f.Kind {
	case nucleicpb.KindTubeOpened:
		m := f.TubeOpened
		t.Opened = &m
	case nucleicpb.KindTubeSealed:
		m := f.TubeSealed
		t.Sealed = &m
	case nucleicpb.KindBoxed:
		t.Boxes = append(t.Boxes, f.Boxed)
	case nucleicpb.KindRegistered:
		t.Members = append(t.Members, Member{Registered: f.Registered})
	}
}

// allMembers returns the members with their full registrations, sorted by person.
func (t *tube) allMembers() (out []Member) {
	out = slices.Grow(out, len(t.members))
	for _, place := range t.roster.appendOrder(nil) {
		person, stored, _ := t.roster[uint32(place):].first()
		out = append(out, decodeMember(t.code, person, stored))
	}
	return out
}

func decodeMember(code, person, stored []byte) (m Member) {
	voided, body := splitMember(code, person, stored)
	_ = m.Decode(body)
	m.Person, m.Voided = person, voided
	m.Live = body != nil && m.Rev() > voided
	return m
}

// ReadMember reads one person's entry in a tube's roster, which is not Live if there is none. Unlike ReadTube, it
// misses the swabs of a barcode that has overflowed, and hides no erased person.
func ReadMember(r machine.Reader, code, person []byte) Member {
	members, _ := readRoster(r, code)
	return decodeMember(code, person, members.find(person))
}

// Box is the part of a box that one shard stores.
type Box struct {
	Tubes      [][]byte
	Receptions []nucleicpb.LabReceived
}

// ReadBox reads a box; ok is false where this shard holds nothing of it.
func ReadBox(r machine.Reader, box []byte) (b Box, ok bool) {
	var key [128]byte
	_, receptions := readBox(r, key[:], box)
	eachFact(receptions, func(raw []byte) bool {
		var f nucleicpb.Fact
		_, _ = f.Decode(raw)
		b.Receptions = append(b.Receptions, f.LabReceived)
		return true
	})
	b.Tubes = tubesOf(r, box)
	return b, len(b.Tubes) > 0 || len(b.Receptions) > 0
}

func ReadSite(r machine.Reader, site []byte) (nucleicpb.SiteOpened, bool) {
	raw, ok := r.Get(idKey(nil, tableSite, site))
	if !ok {
		return nucleicpb.SiteOpened{}, false
	}
	var f nucleicpb.Fact
	_, err := f.Decode(bytes.Clone(raw))
	return f.SiteOpened, err == nil
}

// Worklist is a list of tubes that need an operator's attention.
type Worklist byte

const (
	ResultsWithoutRegistration Worklist = tableUnregistered
	RegistrationsWithoutResult Worklist = tableWaiting
	PackedNotReceived          Worklist = tablePacked
	ConflictsToSettle          Worklist = tableConflict
	PositivesTakenBack         Worklist = tableTakenBack
)

// ParseWorklist reads a worklist's public name.
func ParseWorklist(s string) (Worklist, bool) {
	switch s {
	case "results-without-registration":
		return ResultsWithoutRegistration, true
	case "registrations-without-result":
		return RegistrationsWithoutResult, true
	case "packed-not-received":
		return PackedNotReceived, true
	case "conflicts":
		return ConflictsToSettle, true
	case "positives-taken-back":
		return PositivesTakenBack, true
	}
	return 0, false
}

// Entry is one line of a worklist.
type Entry struct {
	// Place is a cursor that orders a list's entries across all shards. Pass it back to get the next page.
	Place     []byte
	Tube      []byte // in a list of proposals: the id
	Since     int64  // when the wait began, in Unix milliseconds; 0 on the list of conflicts
	Conflicts uint64 // bits; on the list of conflicts alone
}

// List returns up to limit entries of a worklist after the cursor place (nil: from the start) that began waiting
// before the given time (Unix milliseconds, exclusive). Conflicts have no time and ignore it. The longest waiting
// come first.
func List(r machine.Reader, list Worklist, place []byte, before int64, limit int) []Entry {
	return list.Range(math.MinInt64, before).List(r, place, limit)
}

// Range is a part of a list.
type Range struct {
	prefix     []byte // of the list's keys; the cursor follows it
	start, end []byte
}

func rangeOf(prefix []byte, from, before int64) Range {
	return Range{prefix, appendPlace(bytes.Clone(prefix), from, nil), appendPlace(bytes.Clone(prefix), before, nil)}
}

// Range returns the range of entries whose wait began in [from, before).
func (w Worklist) Range(from, before int64) Range {
	prefix := []byte{byte(w)}
	if w == ConflictsToSettle {
		return Range{prefix, prefix, prefixEnd(prefix)}
	}
	return rangeOf(prefix, from, before)
}

// SiteTubes returns the range of the tubes that a site lists for the day of a time, ordered by code.
func SiteTubes(site []byte, at int64) Range {
	return rangeOf(pairKey(nil, tableSiteTubes, site, nil), dayOf(at), dayOf(at)+1)
}

// dayOf returns the midnight before a time.
func dayOf(ms int64) int64 { return moment.DayOf(ms).Start() }

// startAfter returns the first key after a cursor. A worklist omits entries older than the retention period for tests.
func (g Range) startAfter(r machine.Reader, place []byte) []byte {
	start := g.start
	if len(g.prefix) == 1 && Worklist(g.prefix[0]) != ConflictsToSettle {
		if since := periodBegin(new(retention.HeadOf(r))); since > 0 {
			start = slices.MaxFunc([][]byte{start, timeKey(nil, g.prefix[0], since, nil)}, bytes.Compare)
		}
	}
	if next := slices.Concat(g.prefix, place, []byte{0}); len(place) > 0 && bytes.Compare(next, start) > 0 {
		start = next
	}
	return start
}

// List returns up to limit entries after the cursor place, or from the start if place is nil.
func (g Range) List(r machine.Reader, place []byte, limit int) (out []Entry) {
	start := g.startAfter(r, place)
	if limit <= 0 || bytes.Compare(start, g.end) >= 0 {
		return nil
	}
	r.Scan(start, g.end, func(key, value []byte) bool {
		out = append(out, readEntry(Worklist(key[0]), bytes.Clone(key[len(g.prefix):]), value))
		return len(out) < limit
	})
	return out
}

// IsPlace reports whether a cursor has the form of the list's places: a tube, which follows a time in most lists.
func (l Worklist) IsPlace(cursor []byte) bool { return l == ConflictsToSettle || len(cursor) > 8 }

func readEntry(list Worklist, place, value []byte) Entry {
	if list == ConflictsToSettle {
		bits, _ := binary.Uvarint(value)
		return Entry{Place: place, Tube: place, Conflicts: bits}
	}
	return Entry{Place: place, Tube: place[8:], Since: int64(binary.BigEndian.Uint64(place) ^ 1<<63)}
}
