package rules

import (
	"bytes"
	"encoding/binary"
	"slices"

	"qianma/cluster/machine"
	"qianma/nucleic/nucleicpb"
)

// tube is the in-memory state of one tube: its roster (the swabs) and its head (all other facts). It is enough to
// validate commands and compute the index without reading the store.
type tube struct {
	code        []byte
	exists      bool        // a head is stored
	overflowed  bool        // it has rows of tableOverflow
	unshadowed  bool        // it is known to have no shadowed facts
	head        []byte      // as stored
	members     []member    // in any order
	roster      roster      // the same, with their registrations
	packed      bool        // the roster is stored as one row
	bytes       int         // its size in the cache's accounting
	liveMembers liveMembers // summary of the members
	sum         summary     // of the head
	index       index       // as stored
	listedAs    []byte      // a key of tableSiteTubes that is known to be stored
	tally       *tally      // nil: not computed, or outdated
	newer       *tube       // neighbours in the cache
	older       *tube
}

// summary aggregates the facts in a head.
type summary struct {
	facts          int
	opened         nucleicpb.Pool // PoolUnknown: no opening is stored
	sealed         bool
	sealedAt       int64
	packed         bool
	packedAt       int64 // earliest
	received       bool
	receiver       []byte            // the only lab that received it; nil: none or several
	hasNonNegative bool              // a non-negative result is stored, void or not
	takenBackAt    int64             // see verdicts.takenBack
	amended        bool              // an amendment is stored
	resulted       bool              // some result is not void
	reportedAt     int64             // earliest of those
	verdict        nucleicpb.Verdict // of those
	corrected      bool              // a correction is stored
	rebinds        []rebind

	results      int  // number of results and amendments, void or not
	upgraded     bool // one of them was accepted under versionAmendments
	swabbedAgain bool // a swab of a later use is stored
	laterTrip    bool // it was packed into a box that was used before
}

// rebind is a correction that reassigned a member's swab to another person.
type rebind struct {
	from, to [nucleicpb.PersonSize]byte
	revision uint32
}

// Kinds of conflicts, as bits of the conflict index. They are stored: a bit
// never changes its meaning.
const (
	ConflictOutcome  = 1 << 0 // the highest revision has two outcomes
	ConflictOverfull = 1 << 1 // more swabs than the pool allows
	ConflictPool     = 1 << 2 // registrations name different pools
	ConflictSealed   = 1 << 3 // sampled after the tube was sealed
	ConflictRebound  = 1 << 4 // one registration was given to two people
	ConflictStale    = 1 << 5 // tested before a swab in it was taken
)

var conflictNames = [...]string{"outcome", "overfull", "pool", "after_seal", "rebound_twice", "tested_before_swab"}

// ConflictNames returns the names of the set bits.
func ConflictNames(bits uint64) []string {
	var out []string
	for i, name := range conflictNames {
		if bits&(1<<i) != 0 {
			out = append(out, name)
		}
	}
	return out
}

// index records which worklists a tube is on, and its position in each. It is a pure function of the tube.
type index struct {
	waiting, unregistered, packed       bool
	waitingAt, unregisteredAt, packedAt int64
	takenBackAt                         int64 // 0: not on that list
	conflicts                           uint64
	byUse                               string // the row of a label that is listed by use (index.go)
}

func (t *tube) find(person []byte) *member {
	if len(person) != personSize {
		return nil
	}
	for i := range t.members {
		if t.members[i].person == [personSize]byte(person) {
			return &t.members[i]
		}
	}
	return nil
}

// registration returns a person's winning registration as it was received, or nil.
func (t *tube) registration(person []byte) []byte {
	_, body := splitMember(t.code, person, t.roster.find(person))
	return body
}

// add adds a member. On the first call it allocates room for the expected number.
func (t *tube) add(person []byte, expected int) *member {
	if len(t.members) == 0 {
		t.members = slices.Grow(t.members, expected)
	}
	t.members = append(t.members, member{})
	m := &t.members[len(t.members)-1]
	copy(m.person[:], person)
	return m
}

// liveMembers summarises the live members of a tube.
type liveMembers struct {
	live        int
	first, last int64          // sampling times
	pool        nucleicpb.Pool // the largest named
	mixed       bool           // they name different pools
	revised     bool           // one has a later revision
	nameless    bool           // the use also has anonymised swabs
}

// recount recomputes liveMembers after a member has changed.
func (t *tube) recount() {
	t.liveMembers = liveMembers{}
	for i := range t.members {
		t.liveMembers.add(&t.members[i])
	}
}

func (c *liveMembers) add(m *member) {
	if !m.live() {
		return
	}
	if c.live == 0 {
		c.first, c.last, c.pool = m.sampledAt, m.sampledAt, m.pool
	}
	c.live++
	c.first, c.last = min(c.first, m.sampledAt), max(c.last, m.sampledAt)
	c.mixed = c.mixed || m.pool != c.pool
	c.pool, c.revised = max(c.pool, m.pool), c.revised || m.revision > 1
}

// deriveIndex computes the tube's worklist index from the set of its facts alone, so their order does not matter. The
// index is stored: a build that derives it differently must rebuild the stored rows from the facts.
func (t *tube) deriveIndex() index {
	c, s := &t.liveMembers, &t.sum
	x := index{conflicts: t.conflicts(c), takenBackAt: s.takenBackAt}
	if c.live > 0 && !s.resulted {
		x.waiting, x.waitingAt = true, c.first
	}
	if c.live == 0 && c.nameless { // its results no longer belong to any person
		x.conflicts = 0
	} else if c.live == 0 && s.resulted {
		x.unregistered, x.unregisteredAt = true, s.reportedAt
	}
	if s.packed && !s.received {
		x.packed, x.packedAt = true, s.packedAt
	}
	return x
}

func (t *tube) conflicts(c *liveMembers) (bits uint64) {
	s := &t.sum
	set := func(is bool, bit uint64) {
		if is {
			bits |= bit
		}
	}
	set(s.verdict.Outcome == nucleicpb.OutcomeConflict, ConflictOutcome)
	set(t.reboundTwice(), ConflictRebound)
	if c.live > 0 {
		set(c.live > capOf(c), ConflictOverfull)
		set(c.mixed, ConflictPool)
		set(s.sealed && c.last > s.sealedAt+Ahead.Milliseconds(), ConflictSealed)
		set(s.resulted && nucleicpb.Stale(c.last, s.verdict.TestedAt), ConflictStale)
	}
	return bits
}

// capOf returns the tube's capacity according to its members' registrations. PoolHousehold has the largest enum
// value, so mixed pools always give the capacity of the larger tube.
func capOf(c *liveMembers) int { return c.pool.Cap() }

func (t *tube) reboundTwice() bool {
	for i, a := range t.sum.rebinds {
		for _, b := range t.sum.rebinds[:i] {
			if a.from == b.from && a.revision == b.revision && a.to != b.to && t.holds(a.to) && t.holds(b.to) {
				return true
			}
		}
	}
	return false
}

func (t *tube) holds(person [nucleicpb.PersonSize]byte) bool {
	m := t.find(person[:])
	return m != nil && m.live()
}

// eachFact calls fn with each fact in the row of a head or a box, until fn returns false.
func eachFact(head []byte, fn func(raw []byte) bool) {
	for len(head) > 0 {
		n, w := binary.Uvarint(head)
		if w <= 0 || n > uint64(len(head)-w) || !fn(head[w:w+int(n)]) {
			return
		}
		head = head[w+int(n):]
	}
}

// mergeFact inserts a fact into a head, which holds one fact per identity, sorted by identity. It returns the head
// unchanged if that already holds the fact, or a fact that wins over it.
func mergeFact(head []byte, f *nucleicpb.Fact, raw []byte) (merged []byte, changed bool, c contest) {
	var held nucleicpb.Fact
	var room, mine [128]byte
	identity := f.AppendIdentity(mine[:0])
	at, end, keep := 0, 0, false // raw replaces head[at:end], unless the stored fact wins
	eachFact(head, func(old []byte) bool {
		next := end + uvarintLen(len(old)) + len(old)
		_, _ = held.Decode(old)
		switch bytes.Compare(held.AppendIdentity(room[:0]), identity) {
		case -1:
			at, end = next, next
			return true
		case 0:
			keep = !nucleicpb.Stands(f, raw, &held, old)
			if end = next; f.At() != held.At() {
				c = contestOf(!keep, raw, old)
			}
		}
		return false
	})
	if keep {
		return head, false, c
	}
	merged = make([]byte, 0, len(head)+len(raw)+binary.MaxVarintLen32)
	merged = append(merged, head[:at]...)
	merged = append(binary.AppendUvarint(merged, uint64(len(raw))), raw...)
	return append(merged, head[end:]...), true, c
}

func uvarintLen(n int) int {
	var room [binary.MaxVarintLen64]byte
	return binary.PutUvarint(room[:], uint64(n))
}

// verdicts holds a head's results and the corrections that may void them.
type verdicts struct {
	results []nucleicpb.Resulted // and amendments
	voids   []nucleicpb.Corrected
}

// void reports whether a correction voids the result.
func (v *verdicts) void(r *nucleicpb.Resulted) bool {
	return slices.ContainsFunc(v.voids, func(c nucleicpb.Corrected) bool { return c.Voids(r) })
}

// valid lists the results that no correction voids.
func (v *verdicts) valid() []nucleicpb.Resulted {
	return slices.DeleteFunc(slices.Clone(v.results), func(r nucleicpb.Resulted) bool { return v.void(&r) })
}

// readVerdicts collects a head's results and corrections, and passes every other fact to rest.
func readVerdicts(head []byte, rest func(f *nucleicpb.Fact)) (v verdicts) {
	if len(head) == 0 {
		return v // most tubes have only registrations, so avoid allocating a Fact
	}
	var f nucleicpb.Fact
	eachFact(head, func(raw []byte) bool {
		_, _ = f.Decode(raw)
		switch f.Kind {
		case nucleicpb.KindResulted, nucleicpb.KindAmended:
			v.results = append(v.results, *f.Result())
		case nucleicpb.KindCorrected:
			v.voids = append(v.voids, f.Corrected)
		default:
			rest(&f)
		}
		return true
	})
	return v
}

// summarise computes the summary of a head's facts.
func summarise(head []byte) summary {
	var s summary
	v := readVerdicts(head, func(f *nucleicpb.Fact) {
		s.facts++
		s.add(f)
	})
	s.facts += len(v.results) + len(v.voids)
	s.addCorrections(v.voids)
	s.countResults(&v)
	return s
}

// add counts a fact that does not depend on other facts.
func (s *summary) add(f *nucleicpb.Fact) {
	if f.Again() && f.Kind != nucleicpb.KindLabReceived {
		s.swabbedAgain = s.swabbedAgain || f.Kind == nucleicpb.KindRegistered
		s.laterTrip = s.laterTrip || f.Kind == nucleicpb.KindBoxed
		return // decideByUse handles facts of later uses
	}
	switch f.Kind {
	case nucleicpb.KindTubeOpened:
		s.opened = f.TubeOpened.Pool
	case nucleicpb.KindTubeSealed:
		s.sealed, s.sealedAt = true, f.TubeSealed.SealedAt
	case nucleicpb.KindBoxed:
		if !s.packed || f.Boxed.PackedAt < s.packedAt {
			s.packed, s.packedAt = true, f.Boxed.PackedAt
		}
	case nucleicpb.KindLabReceived:
		if lab := f.LabReceived.Lab; !s.received {
			s.received, s.receiver = true, lab
		} else if !bytes.Equal(s.receiver, lab) {
			s.receiver = nil
		}
	}
}

func (s *summary) addCorrections(voids []nucleicpb.Corrected) {
	s.corrected = len(voids) > 0
	for i := range voids {
		c := &voids[i]
		if bound, ok := c.Bound(); ok && validPerson(c.Person) {
			r := rebind{revision: c.Revision}
			copy(r.from[:], c.Person)
			copy(r.to[:], bound.Person)
			s.rebinds = append(s.rebinds, r)
		}
	}
}

// countResults counts the results that are neither void nor superseded. A head lacks the swabs, so amendments are matched
// to results by testing time alone.
func (s *summary) countResults(v *verdicts) {
	s.results, s.upgraded, s.takenBackAt = len(v.results), slices.ContainsFunc(v.results, needsAmendmentRules), v.takenBack()
	s.hasNonNegative = slices.ContainsFunc(v.results, func(r nucleicpb.Resulted) bool { return r.Outcome != nucleicpb.OutcomeNegative })
	for _, r := range nucleicpb.Amend(nil, v.valid()) {
		s.amended = s.amended || r.Status != nucleicpb.StatusFinal
		if r.Outcome != nucleicpb.OutcomePending {
			s.count(&r)
		}
	}
}

func needsAmendmentRules(r nucleicpb.Resulted) bool {
	return r.Again == nucleicpb.AgainByTest || r.Status != nucleicpb.StatusFinal
}

func (s *summary) count(r *nucleicpb.Resulted) {
	if !s.resulted || r.ReportedAt < s.reportedAt {
		s.resulted, s.reportedAt = true, r.ReportedAt
	}
	s.verdict.Add(r)
}

// load reads a stored tube into t, which must be empty. If nothing is stored, exists stays false, so that t can
// still be cached and filled. key is scratch space.
func (t *tube) load(r machine.Reader, code, key []byte) {
	t.code = append(t.code, code...)
	if t.head, t.exists = r.Get(idKey(key, tableHead, code)); !t.exists {
		return
	}
	t.sum = summarise(t.head)
	t.roster, t.packed = readRoster(r, code)
	for person, stored := range t.roster.all() {
		m := readMember(person, stored)
		m.stored = true
		t.members = append(t.members, m)
	}
	t.recount()
	t.loadIndex(r, key)
}
