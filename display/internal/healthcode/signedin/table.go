package signedin

import (
	"cmp"
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"math"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"unsafe"

	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/display/internal/service/residence"
	"qianma/internal/domain/identity"
)

// Resident is what a table knows of a signed-in person. A field's zero value means unknown.
type Resident struct {
	HasApplied  bool
	Home        residence.Home // the result of residence.ByApplications
	HasNoExcuse bool           // from any testing round
}

// prefix is the first four bytes of a pseudonym. People who share a prefix are dropped and read together.
type prefix uint32

func prefixOf(p displaypb.Person) prefix { return prefix(binary.BigEndian.Uint32(p[:])) }

// span and tag are the two halves of a prefix. The span also decides the shard.
func (p prefix) span() uint16 { return uint16(p >> 16) }
func (p prefix) tag() uint16  { return uint16(p) }

// check is a keyed hash of a person and a device, truncated to 64 bits: see checkOf.
type check [8]byte

// entry is one session. It has no pointer, so the garbage collector does not scan entries.
type entry struct {
	check    check
	tag      uint16
	endDay   uint16  // the session is valid at least until this day begins
	resident uint16  // index of Table.residents
	since    [6]byte // the low 48 bits of the resident's Home.Since
}

const (
	entryBytes = int64(unsafe.Sizeof(entry{}))
	// changedMax bounds the set of changed people to about 20 MiB. Beyond it, everybody is read again.
	changedMax = 1 << 20
)

// Table is the sessions in memory. It is safe for concurrent use. A nil Table has no session.
type Table struct {
	key          [16]byte
	bytesMax     int64
	hits, misses atomic.Int64

	mu       sync.RWMutex
	spans    [1 << 16][]entry // each sorted by tag
	sessions int
	bytes    int64 // the capacity of all spans
	isFull   bool  // a session was left out since the last pass over everybody began

	// residents has each distinct Resident, without the parts of Home that differ for every person.
	// A province has a few for each township.
	residents       []Resident
	residentNumbers map[Resident]uint16

	changed      map[prefix]struct{} // dropped, and not yet taken by the filler
	allAreUnread bool                // the filler must begin a pass over everybody; changed is then not kept
	isFilled     bool                // the last such pass has ended
}

// NewTable returns an empty table whose entries take at most bytesMax bytes.
func NewTable(bytesMax int64) *Table {
	t := &Table{
		bytesMax: bytesMax, residents: []Resident{{}}, residentNumbers: map[Resident]uint16{{}: 0},
		changed: map[prefix]struct{}{}, allAreUnread: true,
	}
	rand.Read(t.key[:])
	return t
}

// checkOf hashes with a key of this process. A device's id is no secret, so an attacker could otherwise search
// offline for a secret with the same 64 bits.
func (t *Table) checkOf(p displaypb.Person, device displaypb.ID) check {
	var input [48]byte
	copy(input[:16], t.key[:])
	copy(input[16:32], p[:])
	copy(input[32:], device[:])
	sum := sha256.Sum256(input[:])
	return check(sum[:])
}

// Ref refers to a session that a table had. The zero Ref refers to none.
type Ref struct {
	table  *Table
	person displaypb.Person
	check  check
}

// Find reports whether the person is certainly signed in on the device. now is in Unix milliseconds.
func (t *Table) Find(p displaypb.Person, device displaypb.ID, now int64) (Ref, bool) {
	if t == nil {
		return Ref{}, false
	}
	ref := Ref{t, p, t.checkOf(p, device)}
	t.mu.RLock()
	defer t.mu.RUnlock()
	for _, e := range t.entriesOf(prefixOf(p)) {
		if e.check == ref.check && now < int64(e.endDay)*retention.Day {
			t.hits.Add(1)
			return ref, true
		}
	}
	t.misses.Add(1)
	return Ref{}, false
}

// Resident returns what the table knows of p at this moment, if the session is p's. It looks the session up again,
// because a request may have waited since Find, and the person may have moved meanwhile.
func (r Ref) Resident(p identity.Person) Resident {
	t := r.table
	if t == nil || r.person != displaypb.Person(p) {
		return Resident{}
	}
	t.mu.RLock()
	defer t.mu.RUnlock()
	for _, e := range t.entriesOf(prefixOf(r.person)) {
		if e.check == r.check {
			return t.unpack(e, p)
		}
	}
	return Resident{}
}

// bounds returns where a prefix's entries are in their span, or would be. The caller holds mu.
func (t *Table) bounds(pre prefix) (first, end int) {
	span := t.spans[pre.span()]
	first, _ = slices.BinarySearchFunc(span, pre.tag(), func(e entry, tag uint16) int { return cmp.Compare(e.tag, tag) })
	end = first
	for end < len(span) && span[end].tag == pre.tag() {
		end++
	}
	return first, end
}

func (t *Table) entriesOf(pre prefix) []entry {
	first, end := t.bounds(pre)
	return t.spans[pre.span()][first:end]
}

// Drop forgets a person until the filler has read them again. Call it before a fact about them becomes visible.
func (t *Table) Drop(p displaypb.Person) { t.drop(prefixOf(p)) }

func (t *Table) drop(pre prefix) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.remove(pre)
	if len(t.changed) == changedMax {
		t.markAllUnread()
	}
	if !t.allAreUnread {
		t.changed[pre] = struct{}{}
	}
}

// Clear forgets everybody until the filler has read them again.
func (t *Table) Clear() {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.bytes > 0 {
		clear(t.spans[:])
	}
	t.sessions, t.bytes = 0, 0
	t.markAllUnread()
}

func (t *Table) markAllUnread() {
	t.changed, t.allAreUnread, t.isFilled = map[prefix]struct{}{}, true, false
}

// remove deletes a prefix's entries. The caller holds mu.
func (t *Table) remove(pre prefix) {
	first, end := t.bounds(pre)
	t.spans[pre.span()] = slices.Delete(t.spans[pre.span()], first, end)
	t.sessions -= end - first
}

// takeChanged returns up to limit prefixes to read again, or reports that a pass over everybody must begin.
func (t *Table) takeChanged(limit int) (changed []prefix, everybody bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.allAreUnread {
		t.allAreUnread, t.isFull = false, false
		return nil, true
	}
	for pre := range t.changed {
		if len(changed) == limit {
			break
		}
		changed = append(changed, pre)
		delete(t.changed, pre)
	}
	if len(changed) > 0 && len(t.changed) == 0 {
		t.changed = map[prefix]struct{}{} // a map never shrinks
	}
	return changed, false
}

// endPass notes that the filler has read everybody.
func (t *Table) endPass() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.isFilled = !t.allAreUnread
}

// reading is a session that the filler has read, with its person.
type reading struct {
	person   displaypb.Person
	session  Session
	resident Resident
}

// put stores what was read since the last takeChanged, except about people who have been dropped since then.
// The readings are sorted by person, and have all sessions of their prefixes.
func (t *Table) put(readings []reading) {
	for len(readings) > 0 {
		span, n := prefixOf(readings[0].person).span(), 1
		for n < len(readings) && prefixOf(readings[n].person).span() == span {
			n++
		}
		t.putInSpan(span, readings[:n])
		readings = readings[n:]
	}
}

func (t *Table) putInSpan(span uint16, readings []reading) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.allAreUnread {
		return
	}
	for i := range readings {
		t.remove(prefixOf(readings[i].person))
	}
	t.grow(span, len(readings))
	for i := range readings {
		pre := prefixOf(readings[i].person)
		if _, wasDropped := t.changed[pre]; wasDropped {
			continue
		}
		if len(t.spans[span]) == cap(t.spans[span]) {
			t.isFull = true
			return
		}
		_, end := t.bounds(pre)
		t.spans[span] = slices.Insert(t.spans[span], end, t.pack(&readings[i]))
		t.sessions++
	}
}

// grow makes room for more entries in a span, if the table's bound allows that. The new capacity is only rounded
// up to the allocator's next size, because append's spare quarter would waste 180 MiB in Guizhou. The caller holds mu.
func (t *Table) grow(span uint16, more int) {
	old := t.spans[span]
	lacking := len(old) + more - cap(old)
	if lacking <= 0 || t.bytes+int64(lacking)*entryBytes > t.bytesMax {
		return
	}
	grown := slices.Grow([]entry(nil), len(old)+more)
	if added := int64(cap(grown)-cap(old)) * entryBytes; t.bytes+added <= t.bytesMax {
		t.spans[span], t.bytes = append(grown, old...), t.bytes+added
	}
}

// pack makes an entry. The caller holds mu.
func (t *Table) pack(r *reading) entry {
	e := entry{
		check: t.checkOf(r.person, r.session.Device), tag: prefixOf(r.person).tag(),
		endDay: uint16(min(max(r.session.Until/retention.Day, 0), math.MaxUint16)),
	}
	shared := r.resident
	shared.Home.Document, shared.Home.Since = identity.Person{}, 0
	since := binary.BigEndian.AppendUint64(make([]byte, 0, 8), uint64(r.resident.Home.Since))
	e.resident, e.since = t.numberOf(shared), [6]byte(since[2:])
	if t.unpack(e, identity.Person(r.person)) != r.resident {
		e.resident = 0 // the entry cannot hold this resident exactly, so it says nothing
	}
	return e
}

// unpack returns the resident of p's entry. The caller holds mu.
func (t *Table) unpack(e entry, p identity.Person) Resident {
	r := t.residents[e.resident]
	if r.Home.Division != "" {
		var since [8]byte
		copy(since[2:], e.since[:])
		r.Home.Document, r.Home.Since = p, int64(binary.BigEndian.Uint64(since[:]))
	}
	return r
}

// numberOf returns a resident's index in residents, or 0 if there is no room for another. The caller holds mu.
func (t *Table) numberOf(r Resident) uint16 {
	number, known := t.residentNumbers[r]
	if known || len(t.residents) > math.MaxUint16 {
		return number
	}
	r.Home.Division = strings.Clone(r.Home.Division) // a decoded string shares its fact's memory
	number = uint16(len(t.residents))
	t.residents, t.residentNumbers[r] = append(t.residents, r), number
	return number
}

// Stats describes a table.
type Stats struct {
	Hits, Misses int64 // of Find
	Sessions     int
	Bytes        int64
	IsFull       bool // sessions were left out for lack of memory
	IsFilled     bool // everybody has been read
}

// Stats returns the table's current state.
func (t *Table) Stats() Stats {
	t.mu.RLock()
	defer t.mu.RUnlock()
	return Stats{Hits: t.hits.Load(), Misses: t.misses.Load(), Sessions: t.sessions, Bytes: t.bytes, IsFull: t.isFull, IsFilled: t.isFilled}
}
