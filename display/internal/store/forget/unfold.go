package forget

import (
	"bytes"
	"maps"
	"slices"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/display/internal/store/stored"
	"qianma/display/rules"
)

// Forget implements retention.Forgetter. It finds a fact's rows by folding the fact into an empty store,
// and removes them from tx. Index keys depend on other facts too, so they are deleted first and then
// computed again. Finally it folds replacement, the redacted fact, unless that is nil.
func (m *Machine) Forget(tx machine.Tx, _ *retention.Terms, fact, replacement []byte) {
	f, k := m.decode(fact)
	for _, key := range k.Indexes(tx, f) {
		tx.Delete(key)
	}
	written := factRows{}
	_ = m.Fold(written, fact) // Keep has decoded the fact. Folding also notifies the watcher
	written.removeFrom(tx)
	for _, key := range k.Indexes(tx, f) {
		tx.Set(key, []byte{1})
	}
	if replacement != nil {
		_ = m.Fold(tx, replacement) // Keep has just encoded it
	}
}

// factRows is a machine.Tx in memory, which collects what one fact writes into an empty store. Its Scan finds
// nothing.
type factRows map[string][]byte

func (m *Machine) rowsOf(fact []byte) factRows {
	own := factRows{}
	_ = rules.NewWith(m.kinds, nil).Fold(own, fact) // an unknown fact has no rows
	return own
}

func (s factRows) Get(key []byte) ([]byte, bool) {
	value, ok := s[string(key)]
	return value, ok
}

func (s factRows) Set(key, value []byte)                    { s[string(key)] = bytes.Clone(value) }
func (s factRows) Delete(key []byte)                        { delete(s, string(key)) }
func (factRows) Scan(_, _ []byte, _ func(_, _ []byte) bool) {}

// without returns what is left of the stored row at key when the fact's part is removed. Only a person's
// record is shared by several facts, so rest is nil for other rows. had is false if the row has nothing
// from the fact, for example because a newer fact has overwritten it.
func (s factRows) without(r machine.Reader, key string) (rest []byte, had bool) {
	current, ok := r.Get([]byte(key))
	if key[0] != stored.SpacePerson {
		return nil, ok && bytes.Equal(current, s[key])
	}
	own := stored.Record(s[key])
	rest = stored.Record(current).Without(func(e stored.Entry) bool { return own.Has(e.Tag, e.Key) && bytes.Equal(own.Get(e.Tag, e.Key), e.Value) })
	return rest, len(rest) < len(current)
}

func (s factRows) anyIn(r machine.Reader) bool {
	for key := range s {
		if _, had := s.without(r, key); had {
			return true
		}
	}
	return false
}

func (s factRows) removeFrom(tx machine.Tx) {
	for _, key := range slices.Sorted(maps.Keys(s)) {
		switch rest, had := s.without(tx, key); {
		case had && len(rest) > 0:
			tx.Set([]byte(key), rest)
		case had:
			tx.Delete([]byte(key))
		}
	}
}
