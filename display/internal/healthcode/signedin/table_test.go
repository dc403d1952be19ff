package signedin

import (
	"bytes"
	"encoding/binary"
	"math/rand/v2"
	"slices"
	"testing"

	"qianma/cluster/machine/machinetest"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/display/internal/service/residence"
	"qianma/display/internal/store/stored"
	"qianma/internal/domain/identity"
)

const now = 20_000*retention.Day + 1234

func readingOf(p displaypb.Person) reading {
	home := residence.Home{Division: "520102", Document: identity.Person(p), Since: now - 1}
	return reading{p, Session{Device: displaypb.ID{6}, Until: now + 2*retention.Day}, Resident{HasApplied: true, Home: home}}
}

// filled returns a table that has begun its first pass, and has read some people.
func filled(bytesMax int64, readings ...reading) *Table {
	table := NewTable(bytesMax)
	table.takeChanged(1)
	table.put(readings)
	return table
}

func (t *Table) has(r reading) bool {
	_, ok := t.Find(r.person, r.session.Device, now)
	return ok
}

func TestATableSaysYesOnlyToTheSessionThatItHas(t *testing.T) {
	r, neighbour := readingOf(displaypb.Person{1, 2, 3, 4, 5}), displaypb.Person{1, 2, 3, 4, 6}
	table := filled(1<<20, r)
	ref, found := table.Find(r.person, r.session.Device, now)
	if !found || ref.Resident(identity.Person(r.person)) != r.resident || ref.Resident(identity.Person(neighbour)) != (Resident{}) {
		t.Errorf("found %v, with %+v", found, ref.Resident(identity.Person(r.person)))
	}
	_, onOtherDevice := table.Find(r.person, displaypb.ID{7}, now)
	_, forNeighbour := table.Find(neighbour, r.session.Device, now)
	_, afterItsEnd := table.Find(r.person, r.session.Device, r.session.Until)
	if onOtherDevice || forNeighbour || afterItsEnd {
		t.Errorf("found on another device: %v, for a neighbour: %v, after its end: %v", onOtherDevice, forNeighbour, afterItsEnd)
	}
	if table.Drop(r.person); ref.Resident(identity.Person(r.person)) != (Resident{}) {
		t.Error("a request that has waited gets the home from before a change")
	}
}

func TestAHomeThatAnEntryCannotHoldIsNotKept(t *testing.T) {
	r := readingOf(displaypb.Person{1})
	r.resident.Home.Since = -1
	ref, found := filled(1<<20, r).Find(r.person, r.session.Device, now)
	if got := ref.Resident(identity.Person(r.person)); !found || got != (Resident{}) {
		t.Errorf("found %v, with %+v", found, got)
	}
}

func TestWhatWasReadBeforeAChangeIsNotKept(t *testing.T) {
	r := readingOf(displaypb.Person{0xff, 2, 3, 4})
	for name, change := range map[string]func(*Table){
		"a fact":            func(table *Table) { table.Drop(r.person) },
		"all rows replaced": (*Table).Clear,
		"a fact among too many": func(table *Table) {
			for of := range prefix(changedMax) {
				table.drop(of)
			}
			table.Drop(r.person)
		},
	} {
		table := filled(1<<20, r)
		change(table)
		if table.put([]reading{r}); table.has(r) {
			t.Errorf("%s: the earlier reading is kept", name)
		}
		if changed, everybody := table.takeChanged(1); !everybody && !slices.Contains(changed, prefixOf(r.person)) {
			t.Errorf("%s: the person is not read again", name)
		}
		if table.put([]reading{r}); !table.has(r) || table.Stats().Sessions != 1 {
			t.Errorf("%s: the later reading is not kept once", name)
		}
	}
}

// The sizing page gives 770 MiB for 38 million sessions. Method: a thousandth of the spans is filled as in Guizhou.
func TestTheMemoryOfGuizhousSessions(t *testing.T) {
	const spans, sessions = 64, 38_000_000 / 1024
	random, readings := rand.New(rand.NewPCG(1, 1)), make([]reading, sessions)
	for i := range readings {
		var p displaypb.Person
		binary.BigEndian.PutUint64(p[:], random.Uint64N(spans<<48))
		readings[i] = readingOf(p)
	}
	slices.SortFunc(readings, func(a, b reading) int { return bytes.Compare(a.person[:], b.person[:]) })
	got := filled(1<<30, readings...).Stats()
	if mib := got.Bytes * 1024 >> 20; got.Sessions != sessions || mib > 785 {
		t.Errorf("%d sessions take %d MiB", got.Sessions*1024, mib)
	}
}

// No fact about the person would drop a result that rests on somebody else's row, or on a list's header.
func TestReadsOfRowsThatAreNotThePersonsAreNoticed(t *testing.T) {
	p, other := displaypb.Person{1}, displaypb.Person{2}
	for _, c := range []struct {
		key      []byte
		isOthers bool
	}{
		{stored.PersonKey(p), false},
		{stored.CitizenPrefix(p), false},
		{append([]byte{stored.SpaceRound, 'e'}, p[:]...), false},
		{append([]byte{stored.SpaceSession}, other[:]...), true},
		{stored.PersonKey(other), true},
		{[]byte{stored.SpaceRuleSet}, true},
	} {
		get, scan := &personRows{person: p, rest: machinetest.NewMem()}, &personRows{person: p, rest: machinetest.NewMem()}
		get.Get(c.key)
		scan.Scan(c.key, stored.After(c.key), func(_, _ []byte) bool { return true })
		if get.hasReadOthers != c.isOthers || scan.hasReadOthers != c.isOthers {
			t.Errorf("%q: Get has noticed: %v, Scan: %v", c.key, get.hasReadOthers, scan.hasReadOthers)
		}
	}
}
