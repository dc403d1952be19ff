package rules

import (
	"bytes"
	"slices"

	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/stored"
)

// DivisionWatcher is a Watcher that is also told of the divisions that facts link a person to.
type DivisionWatcher interface {
	// Linked names a home from an application or a row of a list, or the office of such a row.
	// The division may be empty.
	Linked(p displaypb.Person, division string)
}

// notifyDivisions tells a DivisionWatcher of a home, and of the office of an encoded restriction, if any.
func notifyDivisions(c kinds.Change, p displaypb.Person, home string, restriction []byte) {
	if w, ok := c.Watcher.(DivisionWatcher); ok {
		w.Linked(p, home)
		w.Linked(p, sourceOf(restriction))
	}
}

func sourceOf(restriction []byte) string {
	if len(restriction) == 0 {
		return ""
	}
	if f, ok := stored.DecodeRestricted(restriction); ok {
		return f.Source
	}
	return ""
}

// ScanDivisions replays the calls of DivisionWatcher.Linked from up to limit stored rows. It
// starts at a key, or with nil at the beginning. It returns the key to continue at, or nil at the end.
func ScanDivisions(r machine.Reader, start []byte, limit int, linked func(displaypb.Person, string)) (next []byte) {
	tables := []byte{stored.SpaceCitizen, stored.SpaceHome, stored.SpacePerson, stored.SpaceRow}
	if start != nil {
		tables = tables[slices.Index(tables, start[0]):]
	}
	for _, table := range tables {
		if start == nil || start[0] != table {
			start = []byte{table}
		}
		r.Scan(start, []byte{table + 1}, func(key, value []byte) bool {
			if limit--; limit < 0 {
				next = bytes.Clone(key)
				return false
			}
			divisionsInRow(key, value, linked)
			return true
		})
		if next != nil {
			break
		}
	}
	return next
}

func divisionsInRow(key, value []byte, linked func(displaypb.Person, string)) {
	const timeSize, listAndTimeSize = 8, 16 + 8
	switch key[0] {
	case stored.SpaceCitizen:
		f, _ := displaypb.Decode(value) // no reader takes a home from a row that it cannot decode
		if applied, ok := f.(*displaypb.CitizenApplied); ok {
			linked(applied.Person, applied.Division)
		}
	case stored.SpaceHome:
		linked(displaypb.Person(key[1:]), string(value[timeSize:]))
	case stored.SpacePerson:
		for e := range stored.Record(value).All() {
			if e.Tag == stored.TagProposed && len(e.Value) > listAndTimeSize {
				linked(displaypb.Person(key[1:]), sourceOf(e.Value[listAndTimeSize:]))
			}
		}
	case stored.SpaceRow:
		if row, ok := parseRow(key, value); ok {
			linked(row.Person, row.Division)
		}
	}
}
