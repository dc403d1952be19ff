package taskstore

import (
	"bytes"
	"encoding/binary"
	"maps"
	"math"
	"slices"

	"github.com/fxamacker/cbor/v2"

	"qianma/display/displaypb"
)

// FollowUp is a task that a survey of people's records has found.
type FollowUp struct {
	Queue    Queue
	Position Position
	Since    int64
	Tube     string // of a visitor's positive test, or empty
}

// Owner is a person in the order of a survey: by shard, and then by id.
type Owner string

// FirstOwner and LastOwner lie before and after everybody.
const (
	FirstOwner Owner = ""
	LastOwner  Owner = "\xff"
)

// OwnerOf returns the Owner of a person's follow-ups.
func OwnerOf(shard int, p displaypb.Person) Owner {
	return Owner(append(binary.BigEndian.AppendUint16(nil, uint16(shard)), p[:]...))
}

func (o Owner) key() []byte { return append([]byte{tagOwner}, o...) }

func (f FollowUp) key() []byte {
	f.Queue.FollowUps = true
	return append(appendTime(f.Queue.key(f.Position), f.Since), f.Tube...)
}

func parseFollowUp(q Queue, key []byte) FollowUp {
	rest := afterQueue(key)[positionSize:]
	return FollowUp{Queue: q, Position: parsePosition(key), Since: parseTime(rest), Tube: string(rest[timeSize:])}
}

// ReplaceFollowUps makes found the only follow-ups of the owners from after (excluded) to last
// (included). It writes only what has changed.
func (s *Store) ReplaceFollowUps(after, last Owner, found map[Owner][]FollowUp) error {
	owners, err := s.owners(after, last, math.MaxInt)
	if err != nil {
		return err
	}
	owners = slices.AppendSeq(owners, maps.Keys(found))
	slices.Sort(owners)
	return s.updateOwners(slices.Compact(owners), func(owner Owner, _ [][]byte) (keys [][]byte) {
		for _, f := range found[owner] {
			keys = append(keys, f.key())
		}
		slices.SortFunc(keys, bytes.Compare)
		return slices.CompactFunc(keys, bytes.Equal)
	})
}

// DeleteFollowUps deletes the unwanted follow-ups of the next limit owners. It returns where to
// continue, which is LastOwner at the end.
func (s *Store) DeleteFollowUps(after Owner, limit int, unwanted func(FollowUp) bool) (Owner, error) {
	owners, err := s.owners(after, LastOwner, limit)
	if err == nil {
		err = s.updateOwners(owners, func(_ Owner, keys [][]byte) [][]byte {
			return slices.DeleteFunc(slices.Clone(keys), func(key []byte) bool { return unwanted(parseFollowUp(parseQueue(key), key)) })
		})
	}
	switch {
	case err != nil:
		return after, err
	case len(owners) < limit:
		return LastOwner, nil
	}
	return owners[limit-1], nil
}

func (s *Store) owners(after, last Owner, limit int) (owners []Owner, err error) {
	err = s.scanUnlocked(append(after.key(), 0), append(last.key(), 0), func(key []byte) bool {
		owners = append(owners, Owner(key[1:]))
		return len(owners) < limit
	})
	return owners, err
}

// changeKeys returns an owner's new keys in the index of follow-ups, sorted and distinct.
type changeKeys func(owner Owner, stored [][]byte) [][]byte

func (s *Store) updateOwners(owners []Owner, change changeKeys) error {
	for some := range slices.Chunk(owners, commitRows) {
		if err := s.use(func() error { return s.commitOwners(some, change) }); err != nil {
			return err
		}
	}
	return nil
}

func (s *Store) commitOwners(owners []Owner, change changeKeys) error {
	for _, owner := range owners {
		if err := s.rewriteOwner(owner, change); err != nil {
			return err
		}
	}
	return s.commitPending()
}

func (s *Store) rewriteOwner(owner Owner, change changeKeys) error {
	var before [][]byte
	if _, err := get(s.db, owner.key(), &before); err != nil {
		return err
	}
	after := change(owner, before)
	if slices.EqualFunc(before, after, bytes.Equal) {
		return nil
	}
	s.reindex(before, after)
	if len(after) == 0 {
		s.pending.delete(owner.key())
		return nil
	}
	value, err := cbor.Marshal(after)
	s.pending.set(owner.key(), value)
	return err
}

// FollowUpsOf returns the follow-ups of one owner.
func (s *Store) FollowUpsOf(owner Owner) (all []FollowUp, err error) {
	var keys [][]byte
	err = s.use(func() error {
		_, err := get(s.db, owner.key(), &keys)
		return err
	})
	for _, key := range keys {
		all = append(all, parseFollowUp(parseQueue(key), key))
	}
	return all, err
}

// WalkFollowUps is Walk for a queue of follow-ups.
func (s *Store) WalkFollowUps(q Queue, after *Position, fn func(FollowUp) bool) error {
	first := q.prefix()
	if after != nil {
		first = appendTime(q.key(*after), math.MaxInt64)
	}
	return s.scanUnlocked(first, appendTime(q.prefix(), math.MaxInt64), func(key []byte) bool { return fn(parseFollowUp(q, key)) })
}

// scanUnlocked is a scan that keeps no other reader or writer waiting.
func (s *Store) scanUnlocked(first, end []byte, fn func(key []byte) bool) error {
	s.background.RLock()
	defer s.background.RUnlock()
	if !s.Available() {
		return ErrUnavailable
	}
	if err := scan(s.db, first, end, fn); err != nil {
		s.failure.Report(err)
		return ErrUnavailable
	}
	return nil
}
