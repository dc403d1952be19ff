package status

import (
	"encoding/json"
	"testing"
)

// TestAnEmptyReplicaIsNoUpgrade: one that lost its disk has no format yet. The operator is
// told of the loss, and not of an upgrade.
func TestAnEmptyReplicaIsNoUpgrade(t *testing.T) {
	for says, want := range map[string]bool{
		`{"shards":[{"Format":0,"FormatKnown":2,"Applied":7}]}`: true,
		`{"shards":[{"Format":0,"FormatKnown":2,"Applied":0}]}`: false,
		`{"shards":[{"Format":2,"FormatKnown":2,"Applied":7}]}`: false,
	} {
		p := Process{Status: json.RawMessage(says)}
		if p.readStatus(); p.upgrading != want {
			t.Errorf("%s: upgrading %v", says, p.upgrading)
		}
	}
}

// TestBehindWhileSomebodyWrites: a process need not have what has only just been written.
func TestBehindWhileSomebodyWrites(t *testing.T) {
	before := []Origin{{Origin: "u/nucleic/0/1", Newest: 100}}
	for lag, want := range map[uint64]bool{0: true, 20: true, 21: false} {
		r := Report{Origins: []Origin{{Origin: "u/nucleic/0/1", Newest: 120, Lag: map[string]uint64{"x": lag}}}}
		if r.caughtUpTo(before) != want {
			t.Errorf("%d facts behind 120, of which 100 were there before: %v", lag, !want)
		}
	}
}
