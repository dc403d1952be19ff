// Package machinetest runs a subsystem's rules without replication. It has a sorted map as the
// store, and checks the property that every machine must have (any order, any repetition, any split
// of the same facts leaves the same keys).
package machinetest

import (
	"bytes"
	"slices"

	"github.com/RaduBerinde/btreemap"
)

// Mem is a machine.Tx over a B-tree. It is not safe for concurrent use.
type Mem struct {
	tree *btreemap.BTreeMap[[]byte, []byte]
}

// NewMem returns an empty store.
func NewMem() *Mem {
	const degree = 16
	return &Mem{btreemap.New[[]byte, []byte](degree, bytes.Compare)}
}

// Get implements machine.Reader.
func (s *Mem) Get(key []byte) ([]byte, bool) {
	_, v, ok := s.tree.Get(key)
	return v, ok
}

// Set implements machine.Tx.
func (s *Mem) Set(key, value []byte) { s.tree.ReplaceOrInsert(slices.Clone(key), slices.Clone(value)) }

// Delete implements machine.Tx.
func (s *Mem) Delete(key []byte) { s.tree.Delete(key) }

// Scan implements machine.Reader. It lists the keys first, so fn may write.
func (s *Mem) Scan(start, end []byte, fn func(key, value []byte) bool) {
	for _, k := range s.between(start, end) {
		if _, v, _ := s.tree.Get(k); !fn(slices.Clone(k), v) {
			return
		}
	}
}

// Keys returns every key in order.
func (s *Mem) Keys() []string {
	keys := []string{}
	for _, k := range s.between(nil, nil) {
		keys = append(keys, string(k))
	}
	return keys
}

func (s *Mem) between(start, end []byte) (keys [][]byte) {
	stop := btreemap.Max[[]byte]()
	if end != nil {
		stop = btreemap.LT(end)
	}
	for k := range s.tree.Ascend(btreemap.GE(start), stop) {
		keys = append(keys, k)
	}
	return keys
}

// Diff returns the first key at which two stores differ, or "" if none does.
func (s *Mem) Diff(other *Mem) string {
	for k, own := range s.tree.Ascend(btreemap.Min[[]byte](), btreemap.Max[[]byte]()) {
		if _, v, ok := other.tree.Get(k); !ok || !bytes.Equal(v, own) {
			return string(k)
		}
	}
	for _, k := range other.between(nil, nil) {
		if !s.tree.Has(k) {
			return string(k)
		}
	}
	return ""
}

// clone takes constant time: both stores share nodes until they write.
func (s *Mem) clone() *Mem { return &Mem{s.tree.Clone()} }
