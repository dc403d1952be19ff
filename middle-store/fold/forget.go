package fold

import (
	"bytes"
	"slices"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/nucleic/nucleicpb"
	"qianma/vaccine/vaccinepb"
)

// Sweep yields the changes that remove expired and erased rows. It keeps the rows of the facts that nucleic and
// vaccine keep under the same terms (see doc.go). walk and it must be cursors over the same version of all rows.
//
// change must delete the key or, if add is true, set it without a value. The key is valid only during the call. The caller
// must apply the changes in order, but may stop at any point. The sweep ends when change returns false or a cursor fails.
func Sweep(walk Walker, it Iterator, t *retention.Terms, change func(key []byte, add bool) bool) {
	s := &sweep{
		walk: walk, it: it, terms: t, yield: change, horizon: nucleicpb.SpanOf(t.Horizons[retention.Tests]),
		preserved: map[string][]nucleicpb.Swabbed{}, tubeFloors: map[string]int64{}, boxFloors: map[string]int64{},
	}
	if s.assays(); s.horizon == 0 && t.ErasedSum == 0 {
		return
	}
	s.readPreserved()
	s.tubes()
	s.people()
	s.immunisations()
	for _, key := range s.deferredVoids {
		s.change(key, false)
	}
	s.table(tagBox, func(prefix []byte, _ byte, rest row) {
		if !s.stays(rest.time(), s.floor(s.boxFloors, prefix[2:])) {
			s.change(walk.Key(), false)
		}
	})
}

type sweep struct {
	walk    Walker
	it      Iterator
	terms   *retention.Terms
	yield   func(key []byte, add bool) bool
	stopped bool
	horizon int64

	preserved             map[string][]nucleicpb.Swabbed // by tube: swabs of people named in a preservation order
	tubeFloors, boxFloors map[string]int64               // only floors that differ from the horizon
	deferredVoids         [][]byte                       // voids, which are deleted after their swabs
}

// everybody is the Person to use for rows that name no person.
var everybody retention.Person

func (s *sweep) change(key []byte, add bool) {
	s.stopped = s.stopped || hasFailed(s.walk) || hasFailed(s.it) || !s.yield(key, add)
}

func hasFailed(cursor any) bool {
	f, ok := cursor.(failer)
	return ok && f.Failed()
}

// table calls fn with the parts of each key that begins with a tag.
func (s *sweep) table(tag byte, fn func(prefix []byte, kind byte, rest row)) {
	for ok := s.walk.SeekGE([]byte{tag}); ok && !s.stopped && s.walk.Key()[0] == tag; ok = s.walk.Next() {
		key := s.walk.Key()
		if n := Split(key); n < len(key) {
			fn(key[:n], key[n], key[n+1:])
		}
	}
}

func (s *sweep) floor(floors map[string]int64, name []byte) int64 {
	if floor, ok := floors[string(name)]; ok {
		return floor
	}
	return s.horizon
}

// stays reports whether to keep a row that names no person.
func (s *sweep) stays(at, floor int64) bool {
	return at >= floor || !s.terms.Expires(retention.Tests, everybody, at)
}

func (s *sweep) drops(person []byte, at int64) bool {
	return s.terms.Drops(retention.Tests, retention.Person(person), at)
}

func (s *sweep) dropsSwab(person []byte, m *nucleicpb.Registered) bool {
	return s.terms.DropsLate(retention.Tests, retention.Person(person), m.SampledAt, m.Outlives)
}

func readRegistered(rest row) (m nucleicpb.Registered) {
	m.SampledAt, m.Revision, m.Pool = rest.newest(), rest.uint32(), nucleicpb.Pool(rest.byte())
	m.Tube = rest
	return m
}

// swabsOf lists a person's registrations in a tube, or in all tubes if tube is nil.
func (s *sweep) swabsOf(person, tube []byte) (swabs []nucleicpb.Registered) {
	prefix := append(personKey(nil, person), personRegistered)
	var late lateSwabs
	for ok := s.it.Seek(prefix[:len(prefix)-1]); ok; ok = s.it.Next() {
		if key := s.it.Key(); key[len(prefix)-1] == personLate {
			late = append(late, readLate(key[len(prefix):]))
		}
		if rest, found := bytes.CutPrefix(s.it.Key(), prefix); found && (tube == nil || bytes.Equal(readRegistered(rest).Tube, tube)) {
			swabs = append(swabs, late.read(bytes.Clone(rest)))
		}
	}
	return swabs
}

func (s *sweep) readPreserved() {
	for _, p := range s.terms.PreservedPeople() {
		for _, m := range s.swabsOf(p[:], nil) {
			if m.SampledAt < s.horizon && s.terms.Preserves(retention.Tests, p, m.SampledAt, m.SampledAt) {
				s.preserved[string(m.Tube)] = append(s.preserved[string(m.Tube)], nucleicpb.Swabbed{Span: nucleicpb.SpanOf(m.SampledAt), Preserved: true})
			}
		}
	}
}

// people deletes swabs and doses. If a swab is not before its tube's floor, a nameless row replaces it.
func (s *sweep) people() {
	var person retention.Person
	var voids []nucleicpb.Corrected
	var late lateSwabs
	s.table(tagPerson, func(prefix []byte, kind byte, rest row) {
		if next := retention.Person(PersonOf(prefix)); next != person {
			person, voids, late = next, nil, nil
		}
		switch {
		case kind == personLate:
			if late = append(late, readLate(rest)); s.dropsSwab(person[:], &late[len(late)-1]) {
				s.change(s.walk.Key(), false)
			}
		case kind == personVaccine && s.terms.ErasedUntil(person) > 0:
			if f, err := vaccinepb.Decode(s.walk.Value()); err == nil && s.terms.Erases(machine.Forever, person, f.Time()) {
				s.change(s.walk.Key(), false)
			}
		case kind == personVoid:
			revision := rest.uint32()
			voids = append(voids, nucleicpb.Corrected{Revision: revision, Tube: bytes.Clone(rest)})
		case kind == personRegistered:
			m := late.read(rest)
			if !s.dropsSwab(person[:], &m) {
				return
			}
			if s.stays(m.SampledAt, s.floor(s.tubeFloors, m.Tube)) {
				isVoid := slices.ContainsFunc(voids, func(c nucleicpb.Corrected) bool { return c.Revision >= m.Rev() && bytes.Equal(c.Tube, m.Tube) })
				s.change(reboundKey(nil, new(m.Nameless(isVoid))), true)
			}
			s.change(s.walk.Key(), false)
		}
	})
}
