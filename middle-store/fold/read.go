package fold

import (
	"bytes"
	"cmp"
	"slices"

	"qianma/middle-store/middlestorepb"
	"qianma/nucleic/nucleicpb"
	"qianma/vaccine/vaccinepb"
)

// Iterator walks rows of one version of the store.
type Iterator interface {
	// Seek moves to the first row with the prefix; false: there is none.
	Seek(prefix []byte) bool
	// Next moves to the next row with the same prefix.
	Next() bool
	// Key and Value are valid until the next move.
	Key() []byte
	Value() []byte
}

// failer is an Iterator whose moves can fail. A failed move looks like the end of the rows.
type failer interface{ Failed() bool }

// entry is the current row of an Iterator or Walker.
type entry interface {
	Key() []byte
	Value() []byte
}

// Walker walks the rows of people, one person after the other.
type Walker interface {
	// SeekGE moves to the first row that is not before the key; false: there is none.
	SeekGE(key []byte) bool
	// Next moves to the next row, even if it is another person's.
	Next() bool
	// Key and Value are valid until the next move.
	Key() []byte
	Value() []byte
}

// Limits of one answer. They keep a person with an absurd number of rows from slowing other lookups. Real
// data stays far below them.
const (
	minTubesRead  = middlestorepb.MaxTubes // this many newest tubes are read, however old
	maxPersonRows = 512                    // the most rows read for one person
	maxTubeRows   = 1 << 15                // the most rows read for one tube; a barcode in daily use has a few a day
	maxTubeBoxes  = 16                     // for a tube in more boxes, the boxes' reception times are not read
)

// Window says which of a person's tubes are asked for.
type Window struct {
	Tubes int // how many of the newest tubes to return
	// Since is the time from which all sampled tubes are read, however many there are. An individual positive
	// among them decides the status, whatever results follow it.
	Since int64
	All   bool // also return all tubes sampled from Since on
	// NegativeBy, unless 0, leaves out the tubes that are older than both Since and a negative
	// that was sampled by this time. It has no effect with Assays.
	NegativeBy int64
	// Assays also asks for the tests of diseases other than COVID-19.
	Assays bool
	// Scan marks a read that is not for a health code. It evicts no cached tube.
	Scan bool

	Immunisations Detail
}

// Reader evaluates many people at once. It reads the rows of all persons first, and then the rows of their tubes,
// both in key order. A shared tube is read once. Apart from the cache, a Reader keeps only scratch space.
type Reader struct {
	// Tubes is the cache for the Iterator of the next call.
	Tubes TubeView
	// ErasedUntil returns the time up to which a person's swabs and doses are hidden, or 0. It may be nil.
	ErasedUntil func(person [personSize]byte) int64
	// ForgetsSince returns a time after the last void that release 0.2 applied, and before nucleic deleted
	// any void. A result of 0, or a nil function, means that nucleic has deleted none.
	ForgetsSince func() int64

	ids    []middlestorepb.PersonID // the persons that People has found
	order  []int32                  // indexes in key order: first of persons, then of swabs
	people []person
	swabs  []swab
	tubes  []tube
	held   tubeRows
	arena  []byte // names of tubes
	window Window
	whole  bool // History is reading, so row limits are lifted
	hits   int  // tubes that came from the cache

	subjects []uint32 // the subjects on which the tubes depend

	late   lateSwabs
	voids  []void
	voided []swab
	facts  []vaccinepb.Record
	tests  []nucleicpb.Test
	prefix []byte
	out    middlestorepb.Person

	voidSampled []middlestorepb.Tube // the void swabs for other diseases that History has met
}

// person is an answer under construction: a range of swabs and a range of vaccine facts.
type person struct {
	swab, swabEnd int32
	fact, factEnd int32
	more          bool  // there are older tubes
	cut           bool  // the rows exceed a limit, so some were not read
	sampled       bool  // there is a swab for another disease
	erased        int64 // see Reader.ErasedUntil
}

func (p *person) hides(at int64) bool { return p.erased > 0 && at <= p.erased }

// swab is a registration that is not void.
type swab struct {
	name       name
	sampledAt  int64
	outlives   int64 // as in nucleicpb.Registered
	revision   uint32
	pool       byte
	repeat     bool   // another registration of the person supersedes it
	alsoSingle bool   // this or another of the person's swabs in the sampling is registered as single
	tube       int32  // index of its tube
	result     uint32 // revision of the result that counts
	findings   string // the findings of its sampling
}

// name is the range of Reader.arena that holds a tube's barcode.
type name struct{ at, end int32 }

// void cancels a person's registrations in a tube, up to a revision.
type void struct {
	name     name
	revision uint32
	voidedAt int64 // the time of the void; 0: unknown
	before   int64 // if voidedAt is 0, an upper bound on that time; 0: unknown
}

// Read evaluates each person and calls emit, in the order of persons. The Person passed to emit is valid only
// during the call.
func (r *Reader) Read(it Iterator, persons []middlestorepb.PersonID, w Window, emit func(i int, p *middlestorepb.Person)) {
	r.begin(w)
	r.people = append(r.people, make([]person, len(persons))...)
	r.order = r.order[:0]
	for i := range persons {
		r.order = append(r.order, int32(i))
	}
	slices.SortFunc(r.order, func(a, b int32) int { return bytes.Compare(persons[a][:], persons[b][:]) })
	for _, i := range r.order {
		p := &r.people[i]
		r.open(p, persons[i][:])
		for ok, rows := it.Seek(r.prefix), 0; ok && r.take(p, it, rows); ok, rows = it.Next(), rows+1 {
		}
		r.restoreLateSwabs(it, p, persons[i][:])
		r.closePerson(p)
	}
	r.finish(it, persons, emit)
}

// People is like Read for up to limit people after the ID behind, in the order of their IDs. It finds and
// reads them in one pass over their rows.
func (r *Reader) People(walk Walker, it Iterator, behind []byte, limit int, w Window, emit func(id middlestorepb.PersonID, p *middlestorepb.Person)) {
	r.begin(w)
	r.ids = r.ids[:0]
	for ok := walk.SeekGE(BehindPerson(behind)); ok && len(r.ids) < limit; {
		id := middlestorepb.PersonID(PersonOf(walk.Key()))
		r.ids, r.people = append(r.ids, id), append(r.people, person{})
		p := &r.people[len(r.people)-1]
		r.open(p, id[:])
		for rows := 0; ok && bytes.HasPrefix(walk.Key(), r.prefix); rows++ {
			if r.take(p, walk, rows) {
				ok = walk.Next()
			} else {
				ok = walk.SeekGE(BehindPerson(id[:]))
			}
		}
		r.restoreLateSwabs(it, p, id[:])
		r.closePerson(p)
		isEmpty := p.swab == p.swabEnd && p.fact == p.factEnd && !p.cut && !p.sampled
		if p.erased > 0 && isEmpty {
			r.ids, r.people = r.ids[:len(r.ids)-1], r.people[:len(r.people)-1]
		}
	}
	r.finish(it, r.ids, func(i int, p *middlestorepb.Person) { emit(r.ids[i], p) })
}

// Counts returns the number of people in the last read, and of their tubes that were cached and that were not.
func (r *Reader) Counts() (people, hits, misses int) {
	return len(r.people), r.hits, len(r.tubes) - r.hits
}

func (r *Reader) begin(w Window) {
	r.window, r.whole, r.hits = w, false, 0
	r.people, r.swabs, r.tubes, r.facts, r.arena, r.subjects = r.people[:0], r.swabs[:0], r.tubes[:0], r.facts[:0], r.arena[:0], r.subjects[:0]
	r.held.reset()
}

// finish reads the tubes of all persons and hands each to emit.
func (r *Reader) finish(it Iterator, persons []middlestorepb.PersonID, emit func(i int, p *middlestorepb.Person)) {
	if r.window.NegativeBy == 0 || r.window.Assays {
		r.readTubes(it)
	} else {
		for i := range r.people {
			r.readRecentTubes(it, &r.people[i])
		}
	}
	names := string(r.arena)
	for i := range r.people {
		r.join(&r.people[i], names)
		r.addSubjects(&r.people[i], persons[i][:])
		if r.window.Assays {
			r.joinAssays(it, &r.people[i], persons[i][:], names)
		}
		r.addImmunisations(it, &r.people[i], persons[i][:])
		emit(i, &r.out)
	}
}

// addSubjects lists in r.out the subjects on which the answer depends: the person, and every tube that was read,
// even if the answer does not show that tube.
func (r *Reader) addSubjects(p *person, id []byte) {
	r.prefix = personKey(r.prefix[:0], id)
	r.out.Subjects = append(r.out.Subjects, Subject(r.prefix))
	for i := range r.swabs[p.swab:p.swabEnd] {
		t := &r.tubes[r.swabs[int(p.swab)+i].tube]
		r.out.Subjects = append(r.out.Subjects, sliceOf(r.subjects, t.subjects)...)
	}
}

// open starts collecting a person's rows. They sort as late swabs, vaccine facts, voids, and then
// registrations from the newest, so the walk can stop early.
func (r *Reader) open(p *person, id []byte) {
	p.swab, p.fact = int32(len(r.swabs)), int32(len(r.facts))
	if r.ErasedUntil != nil {
		p.erased = r.ErasedUntil([personSize]byte(id))
	}
	r.late, r.voids, r.voided = r.late[:0], r.voids[:0], r.voided[:0]
	r.prefix = personKey(r.prefix[:0], id)
}

func (r *Reader) closePerson(p *person) {
	p.swabEnd, p.factEnd = int32(len(r.swabs)), int32(len(r.facts))
}

// take consumes one row of a person, and reports whether to read the next.
func (r *Reader) take(p *person, at entry, rows int) bool {
	key, n := at.Key(), len(r.prefix)
	if rows == maxPersonRows {
		p.more, p.cut = true, true
	} else if len(key) > n {
		rest := row(key[n+1:])
		switch key[n] {
		case personLate:
			r.late = append(r.late, readLate(rest))
		case personVaccine:
			r.addFact(p, rest, at.Value())
		case personVoid:
			revision := rest.uint32()
			r.voids = append(r.voids, void{name: r.keep(rest), revision: revision})
		case personSampled: // the newest such swab; these rows sort last
			p.sampled = !p.hides(rest.newest())
			return false
		case personRegistered:
			if dated := rest; p.hides(dated.newest()) && r.late.read(rest).Outlives < p.erased {
				return r.window.Assays || slices.ContainsFunc(r.late, func(m nucleicpb.Registered) bool { return m.SampledAt <= readRegistered(rest).SampledAt })
			}
			r.addSwab(p, rest)
		}
	}
	return !p.more
}

func (r *Reader) addFact(p *person, id row, value []byte) {
	f, err := vaccinepb.Decode(value)
	if err == nil && len(id) == len(vaccinepb.ID{}) && !p.hides(f.Time()) {
		r.facts = append(r.facts, vaccinepb.Record{ID: vaccinepb.ID(id), Fact: f})
	}
}

// addSwab adds a registration unless it is void. The first swab beyond the window only sets p.more.
func (r *Reader) addSwab(p *person, rest row) {
	var s swab
	s.sampledAt = rest.newest()
	s.revision = rest.uint32()
	s.pool = rest.byte()
	s.outlives = r.late.outlives(rest, s.sampledAt)
	if r.isVoid(p, &s, rest) {
		s.name = r.keep(rest)
		r.voided = append(r.voided, s)
		return
	}
	if len(r.swabs)-int(p.swab) >= minTubesRead && s.sampledAt < r.window.Since {
		p.more = true
		return
	}
	s.name = r.keep(rest)
	r.swabs = append(r.swabs, s)
}

// dropRepeats keeps one of a person's registrations in each sampling of a tube. It prefers the highest
// revision, which may move a swab by less than Apart, and then the earliest sampling time.
func (r *Reader) dropRepeats(swabs []swab) []swab {
	for i := range swabs { // the newest first
		for j := i + 1; j < len(swabs) && swabs[i].sampledAt-swabs[j].sampledAt < nucleicpb.Apart.Milliseconds(); j++ {
			a, b := &swabs[i], &swabs[j]
			if !bytes.Equal(r.text(a.name), r.text(b.name)) {
				continue
			}
			uses := r.held.usesFor(&r.tubes[a.tube], a.sampledAt, b.sampledAt)
			sameSampling := nucleicpb.UseAt(uses, a.sampledAt) == nucleicpb.UseAt(uses, b.sampledAt)
			if sameSampling && nucleicpb.Pool(min(a.pool, b.pool)).Single() {
				a.alsoSingle, b.alsoSingle = true, true
			}
			if a.revision != b.revision || sameSampling {
				a.repeat = a.repeat || b.supersedes(a)
				b.repeat = b.repeat || !b.supersedes(a)
			}
		}
	}
	return slices.DeleteFunc(swabs, func(s swab) bool { return s.repeat })
}

// supersedes reports whether s supersedes t, another registration in the same tube.
func (s *swab) supersedes(t *swab) bool {
	return cmp.Or(cmp.Compare(t.revision, s.revision), cmp.Compare(s.sampledAt, t.sampledAt), cmp.Compare(s.pool, t.pool)) < 0
}

// keep copies a tube's barcode into the arena.
func (r *Reader) keep(p []byte) name {
	at := int32(len(r.arena))
	r.arena = append(r.arena, p...)
	return name{at, int32(len(r.arena))}
}

func (r *Reader) text(n name) []byte { return r.arena[n.at:n.end] }

// join combines a person's swabs, their tubes and the doses into r.out.
func (r *Reader) join(p *person, names string) {
	r.out.Reset()
	swabs := r.dropRepeats(r.swabs[p.swab:p.swabEnd])
	p.swabEnd = p.swab + int32(len(swabs))
	slices.SortFunc(swabs, func(a, b swab) int {
		return cmp.Or(cmp.Compare(b.sampledAt, a.sampledAt), bytes.Compare(r.text(a.name), r.text(b.name)))
	})
	r.tests = r.tests[:0]
	for i := range swabs {
		r.tests = append(r.tests, r.test(&swabs[i]))
		p.cut = p.cut || r.tubes[swabs[i].tube].cut && swabs[i].sampledAt >= r.window.Since
	}
	status, deciding := nucleicpb.Stand(r.tests, r.window.Since)
	tubes := r.shown(swabs)
	r.out.Status = middlestorepb.Status(status)
	r.out.MoreTubes, r.out.Cut = p.more || len(swabs) > tubes, p.cut
	for i := range swabs[:min(tubes, len(swabs))] {
		r.addTube(names, i, &swabs[i], deciding)
	}
	if deciding >= tubes { // the deciding tube is always shown
		r.addTube(names, deciding, &swabs[deciding], deciding)
	}
	r.joinDoses(r.facts[p.fact:p.factEnd])
}

// shown returns how many tubes, from the newest, the window asks for.
func (r *Reader) shown(swabs []swab) int {
	n := r.window.Tubes
	for r.window.All && n < len(swabs) && swabs[n].sampledAt >= r.window.Since {
		n++
	}
	return n
}

func (r *Reader) addTube(names string, i int, s *swab, deciding int) {
	t := &r.tests[i]
	shown := middlestorepb.Tube{
		Tube: names[s.name.at:s.name.end], Pool: uint32(t.Pool), SampledAt: t.SampledAt,
		ReceivedAt: t.ReceivedAt, TestedAt: t.TestedAt, ReportedAt: t.ReportedAt,
		Revision: s.result, Findings: s.findings, Outlives: s.outlives,
	}
	if o := t.Counts(); o == nucleicpb.OutcomeConflict {
		shown.Conflict = true
	} else {
		shown.Outcome = middlestorepb.Outcome(o)
	}
	r.out.Tubes = append(r.out.Tubes, shown)
	if i == deciding {
		r.out.DecidedBy = uint32(len(r.out.Tubes))
	}
}

func (r *Reader) joinDoses(facts []vaccinepb.Record) {
	if len(facts) == 0 {
		return
	}
	h := vaccinepb.HistoryOf(facts)
	d := &r.out.Doses
	d.Count, d.LastDay, d.Conflict = uint32(h.Count), h.LastDay, h.Conflict
	for i := range h.Doses {
		x := &h.Doses[i]
		if x.State == vaccinepb.Withdrawn {
			continue
		}
		d.Doses = append(d.Doses, middlestorepb.Dose{Dose: x.Dose, Day: x.Day, Product: x.Product, Batch: x.Batch, Site: x.Site, Conflict: x.State == vaccinepb.Conflicts, Outlives: x.Outlives})
	}
	r.out.HasDoses = true
}
