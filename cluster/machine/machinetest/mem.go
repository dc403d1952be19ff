// Package machinetest lets a subsystem's rules be driven without the floor: a
// sorted map for a store, and the property every machine owes (any order, any
// repetition, any split of the same facts leaves the same keys).
package machinetest

import (
	"bytes"
	"slices"
	"strings"

	"github.com/RaduBerinde/btreemap"
)

// Mem is a machine.Tx over a B-tree. It is not safe for concurrent use.
type Mem struct {
	tree *btreemap.BTreeMap[string, []byte]
}

// NewMem returns an empty store.
func NewMem() *Mem {
	const degree = 16
	return &Mem{btreemap.New[string, []byte](degree, strings.Compare)}
}

// Get implements machine.Reader.
func (s *Mem) Get(key []byte) ([]byte, bool) {
	_, v, ok := s.tree.Get(string(key))
	return v, ok
}

// Set implements machine.Tx.
func (s *Mem) Set(key, value []byte) { s.tree.ReplaceOrInsert(string(key), slices.Clone(value)) }

// Delete implements machine.Tx.
func (s *Mem) Delete(key []byte) { s.tree.Delete(string(key)) }

// Scan implements machine.Reader. It lists the keys first, so fn may write.
func (s *Mem) Scan(start, end []byte, fn func(key, value []byte) bool) {
	for _, k := range s.between(start, end) {
		if _, v, _ := s.tree.Get(k); !fn([]byte(k), v) {
			return
		}
	}
}

// Keys returns every key in order.
func (s *Mem) Keys() []string { return s.between(nil, nil) }

func (s *Mem) between(start, end []byte) []string {
	stop := btreemap.Max[string]()
	if end != nil {
		stop = btreemap.LT(string(end))
	}
	keys := []string{}
	for k := range s.tree.Ascend(btreemap.GE(string(start)), stop) {
		keys = append(keys, k)
	}
	return keys
}

// Diff returns the first key at which two stores differ, or "" if none does.
func (s *Mem) Diff(other *Mem) string {
	for k, own := range s.tree.Ascend(btreemap.Min[string](), btreemap.Max[string]()) {
		if _, v, ok := other.tree.Get(k); !ok || !bytes.Equal(v, own) {
			return k
		}
	}
	for _, k := range other.Keys() {
		if !s.tree.Has(k) {
			return k
		}
	}
	return ""
}

// clone takes constant time: both stores share nodes until they write.
func (s *Mem) clone() *Mem { return &Mem{s.tree.Clone()} }
