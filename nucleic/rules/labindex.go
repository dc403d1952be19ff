package rules

import (
	"bytes"
	"context"
	"slices"
	"sync"

	"qianma/cluster/machine"
	"qianma/nucleic/nucleicpb"
)

// LabIndex indexes a shard's worklist RegistrationsWithoutResult by the labs that have received its tubes or reported on
// them. It stores the entries' cursors (places). The machine that applies the log keeps it current, and Load adds what
// was stored before.
//
// It is in memory, because an earlier release would not update stored rows, and nobody could tell after a
// rollback. It follows facts before they commit, so a reader checks each entry against its own view. The zero value
// is ready, and safe for concurrent use.
type LabIndex struct {
	mu       sync.Mutex
	places   map[string]placeSet // by lab
	isLoaded bool
	changed  placeSet // while Load runs: the places of which its view is outdated
}

type placeSet map[string]struct{}

// Reset empties the index until the next Load.
func (x *LabIndex) Reset() {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.places, x.isLoaded, x.changed = nil, false, nil
}

// IsLoaded reports whether the index is complete.
func (x *LabIndex) IsLoaded() bool {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.isLoaded
}

// Load reads the shard's list, and one key for each entry. The index stays incomplete if it is reset meanwhile.
// Calls must not overlap.
func (x *LabIndex) Load(ctx context.Context, p machine.Proposer, shard int) error {
	x.mu.Lock()
	x.changed = placeSet{}
	x.mu.Unlock()
	err := x.read(ctx, p, shard)
	x.mu.Lock()
	defer x.mu.Unlock()
	x.isLoaded, x.changed = err == nil && x.changed != nil, nil
	return err
}

func (x *LabIndex) read(ctx context.Context, p machine.Proposer, shard int) error {
	v, err := p.View(ctx, shard, true) // so that it has all that was applied before the last Reset
	if err != nil {
		return err
	}
	proceed := true
	v.Scan([]byte{tableWaiting}, []byte{tableWaiting + 1}, func(key, _ []byte) bool {
		e := readEntry(RegistrationsWithoutResult, key[1:], nil)
		head, _ := v.Get(idKey(nil, tableHead, e.Tube))
		proceed = x.addStored(labsIn(head), e.Place) && ctx.Err() == nil
		return proceed
	})
	if err := v.Close(); err != nil || proceed {
		return err
	}
	return ctx.Err()
}

// addStored returns false if the index was reset since Load began.
func (x *LabIndex) addStored(labs []string, place []byte) bool {
	x.mu.Lock()
	defer x.mu.Unlock()
	if _, isOutdated := x.changed[string(place)]; x.changed != nil && !isOutdated {
		x.add(labs, string(place))
	}
	return x.changed != nil
}

func (x *LabIndex) add(labs []string, place string) {
	if x.places == nil {
		x.places = map[string]placeSet{}
	}
	for _, lab := range labs {
		if x.places[lab] == nil {
			x.places[lab] = placeSet{}
		}
		x.places[lab][place] = struct{}{}
	}
}

// move replaces a tube's last cursors with its next cursors, for each of the labs.
func (x *LabIndex) move(labs, last, next []string) {
	x.mu.Lock()
	defer x.mu.Unlock()
	for _, place := range last {
		for _, lab := range labs {
			if delete(x.places[lab], place); len(x.places[lab]) == 0 {
				delete(x.places, lab)
			}
		}
		if x.changed != nil {
			x.changed[place] = struct{}{}
		}
	}
	for _, place := range next {
		x.add(labs, place)
	}
}

// LabQuery asks for a lab's first places from Start (included) up to End (excluded). It is sent between processes.
type LabQuery struct {
	Lab, Start, End []byte
	Limit           int
}

// Find returns places in order. ok is false while the index is incomplete.
func (x *LabIndex) Find(q LabQuery) (places [][]byte, ok bool) {
	var found []string
	x.mu.Lock()
	for place := range x.places[string(q.Lab)] {
		if place >= string(q.Start) && place < string(q.End) {
			found = append(found, place)
		}
	}
	ok = x.isLoaded
	x.mu.Unlock()
	slices.Sort(found)
	for _, place := range found[:min(len(found), max(0, q.Limit))] {
		places = append(places, []byte(place))
	}
	return places, ok
}

// ListOfLab is List for one lab's tubes, through find, which asks a LabIndex. ok is false if the list has no such
// index, or find has no answer. See IsWaiting.
func (g Range) ListOfLab(r machine.Reader, lab, place []byte, limit int, find func(LabQuery) ([][]byte, bool)) (out []Entry, ok bool) {
	if !bytes.Equal(g.prefix, []byte{tableWaiting}) {
		return nil, false
	}
	places, ok := find(LabQuery{Lab: lab, Start: g.startAfter(r, place)[1:], End: g.end[1:], Limit: limit})
	for _, p := range places {
		out = append(out, readEntry(RegistrationsWithoutResult, p, nil))
	}
	return out, ok
}

// IsWaiting reports whether an entry from the index is still waiting in r.
func IsWaiting(r machine.Reader, e Entry) bool {
	_, is := r.Get(idKey(nil, tableWaiting, e.Place))
	return is
}

// KeepLabIndex has the machine keep x current, if it is the one that applies the log. The machines that sweep or
// sum a shard are told no version of the rules, and leave x alone.
func (m *Machine) KeepLabIndex(x *LabIndex) { m.labIndexToKeep = x }

// indexLabs updates the index after a change that removes no lab from the tube. storeAfterRemoval handles other changes.
func (m *Machine) indexLabs(t *tube, last, next index) {
	if m.labs == nil || !t.sum.received && t.sum.results == 0 {
		return
	}
	if was, is := t.waitingPlaces(last), t.waitingPlaces(next); was != nil || is != nil {
		m.labs.move(labsIn(t.head), was, is)
	}
}

func (t *tube) waitingPlaces(x index) (places []string) {
	if x.waiting {
		places = append(places, string(appendPlace(nil, x.waitingAt, t.code)))
	}
	t.rowsByUse(x, func(key, _ []byte) {
		if key[0] == tableWaiting {
			places = append(places, string(key[1:]))
		}
	})
	return places
}

// labsIn returns the labs of a head's receptions and results. Each result calls it, so it decodes no whole Fact.
func labsIn(head []byte) (labs []string) {
	eachFact(head, func(raw []byte) bool {
		switch kind, body, _ := nucleicpb.Split(raw); kind {
		case nucleicpb.KindLabReceived:
			var m nucleicpb.LabReceived
			_ = m.Decode(body)
			labs = append(labs, string(m.Lab))
		case nucleicpb.KindResulted:
			var m nucleicpb.Resulted
			_ = m.Decode(body)
			labs = append(labs, string(m.Lab))
		case nucleicpb.KindAmended:
			var m nucleicpb.Amended
			_ = m.Decode(body)
			labs = append(labs, string(m.Result.Lab))
		}
		return true
	})
	return labs
}
