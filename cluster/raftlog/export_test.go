package raftlog

import "github.com/cockroachdb/pebble/v2"

// DestroyGroups removes every group's log and votes and keeps the store's own
// values. It is for a replica that starts over; no Group may be in use.
func (s *Store) DestroyGroups() error {
	return s.write(func(b *pebble.Batch) error {
		return b.DeleteRange([]byte{0}, []byte{storeSpace}, nil)
	})
}
