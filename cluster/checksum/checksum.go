// Package checksum sums a store's actual content, so that stores can be compared. Equal marks prove
// only that stores were given the same facts, not that they still hold them.
//
// A caller pins a snapshot of each store, which is quick, and has them summed, which may take
// hours: no call waits for that. The sums find faults of programs and disks, and no forgery.
package checksum

import (
	"context"
	"encoding/binary"
	"fmt"
	"math/bits"

	"github.com/cespare/xxhash/v2"

	"qianma/cluster/fact"
	"qianma/cluster/pace"
	"qianma/cluster/retention"
)

// Sum stands for a set of keys with their values, in whichever order they were added.
type Sum struct {
	Count uint64 `json:"count"`
	Hash  uint64 `json:"hash,string"`
}

// Add adds one.
func (s *Sum) Add(key, value []byte) {
	hi, lo := bits.Mul64(xxhash.Sum64(key), ^xxhash.Sum64(value)) // so that values cannot change places
	s.Count, s.Hash = s.Count+1, s.Hash+(hi^lo)
}

// Basis identifies the facts that a snapshot was made from. Two snapshots with the same basis must
// be equal, unless they are Sweeping.
type Basis struct {
	Marks    Sum    `json:"marks"`
	Aside    uint64 `json:"aside,omitempty"` // facts that the build does not understand
	Sweeping bool   `json:"sweeping,omitempty"`
}

// OfMarks is Basis.Marks. An origin without facts is known to its own carrier alone.
func OfMarks(marks map[fact.Origin]fact.Mark) (s Sum) {
	for o, m := range marks {
		if m.Seq > 0 {
			s.Add([]byte(o.String()), binary.BigEndian.AppendUint64(m.Digest[:], m.Seq))
		}
	}
	return s
}

// Sums are the checksums of a snapshot's content.
type Sums struct {
	Facts map[string]Sum `json:"facts,omitempty"` // by origin
	Rows  map[string]Sum `json:"rows,omitempty"`  // by table
	// Newer are rows that an older release did not write; nil in a store that it has written to.
	Newer map[string]Sum `json:"newer"`
	// Due are the facts or rows that the next sweep changes: they came after the last one.
	Due Sum `json:"due"`
	// Uneven is retention.Terms.Uneven.
	Uneven retention.Horizons `json:"uneven,omitempty"`
	// Damage has a sentence for each chain whose blocks do not lead to its mark.
	Damage []string `json:"damage,omitempty"`
}

// Tables sums rows by the first byte of their keys.
type Tables [256]Sum

// Add adds a row.
func (t *Tables) Add(key, value []byte) {
	var table byte
	if len(key) > 0 {
		table = key[0]
	}
	t[table].Add(key, value)
}

// Rows is Sums.Rows.
func (t *Tables) Rows() map[string]Sum {
	out := map[string]Sum{}
	for table, s := range t {
		if s.Count > 0 {
			out[fmt.Sprintf("%+q", rune(table))] = s
		}
	}
	return out
}

// Snapshot is one version of a store. It is for one goroutine at a time.
type Snapshot interface {
	Basis() Basis
	// Sum reads all of it, until ctx ends. It is called at most once.
	Sum(ctx context.Context) (Sums, error)
	Close() error
}

// Throttle paces a walk over a whole store. The zero value is ready.
type Throttle struct {
	bytes int
	loop  pace.Loop
}

// Read counts bytes that were read, and now and then rests. It fails when ctx has ended.
func (t *Throttle) Read(ctx context.Context, bytes int) error {
	if t.bytes += bytes; t.bytes < 16<<10 { // a row takes little longer than reading the clock
		return nil
	}
	t.bytes = 0
	return t.loop.Next(ctx)
}
