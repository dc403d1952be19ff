package signedin

import (
	"bytes"
	"context"
	"encoding/binary"
	"math"
	"slices"

	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/service/core"
	"qianma/display/internal/store/readahead"
	"qianma/display/internal/store/stored"
	"qianma/internal/domain/identity"
)

// Session lets a device show its person's code until a time, in Unix milliseconds.
type Session struct {
	Device displaypb.ID
	Until  int64
}

// Filler keeps a Table filled. Calls of Step must not overlap.
type Filler struct {
	Table *Table
	Core  *core.Core
	// AwaitFolds returns once views show every fact for which Table.Drop or Table.Clear had been called.
	AwaitFolds func()
	// Sessions returns the sessions that nothing but time or a fact about the person can end.
	Sessions func(r machine.Reader, p displaypb.Person, now int64) []Session
	// Resident describes a person who has such a session.
	Resident func(r machine.Reader, p displaypb.Person) Resident

	unread []unreadPart // the parts that the full pass has not read yet
}

// unreadPart is the range of a shard's people whose prefix is at least first.
type unreadPart struct {
	shard int
	first prefix
}

// stepPeople is how many people a step reads in a pass, and how many changed people: a few milliseconds of work.
const stepPeople = 512

// Step reads some of the people who have changed, and continues the pass over everybody, if one is under way.
// It returns true if nobody is left to read. After an error, the next call reads the same people.
func (f *Filler) Step(ctx context.Context) (done bool, err error) {
	changed, everybody := f.Table.takeChanged(stepPeople)
	if everybody {
		f.unread = nil
		for shard := range f.Core.Proposer.Shards() {
			f.unread = append(f.unread, unreadPart{shard: shard})
		}
	}
	if len(changed) == 0 && len(f.unread) == 0 {
		return true, nil
	}
	f.AwaitFolds()
	if err := f.readChanged(ctx, changed); err != nil {
		return false, err
	}
	if len(f.unread) > 0 {
		return false, f.continuePass(ctx)
	}
	return len(changed) < stepPeople, nil
}

func (f *Filler) readChanged(ctx context.Context, changed []prefix) error {
	for i, pre := range changed {
		var p identity.Person
		binary.BigEndian.PutUint32(p[:], uint32(pre))
		if _, _, err := f.read(ctx, f.Core.ShardOf(p), pre, pre); err != nil {
			for _, unread := range changed[i:] {
				f.Table.drop(unread)
			}
			return err
		}
	}
	return nil
}

func (f *Filler) continuePass(ctx context.Context) error {
	part := &f.unread[0]
	next, hasMore, err := f.read(ctx, part.shard, part.first, math.MaxUint32)
	switch {
	case err != nil:
		return err
	case hasMore:
		part.first = next
	default:
		f.unread = f.unread[1:]
	}
	if len(f.unread) == 0 {
		f.Table.endPass()
	}
	return nil
}

// read puts about stepPeople people of a shard into the table, from the prefix first up to and including last.
// If there are more people, it returns where to continue.
func (f *Filler) read(ctx context.Context, shard int, first, last prefix) (next prefix, hasMore bool, err error) {
	view, err := f.Core.Proposer.View(ctx, shard, false)
	if err != nil {
		return 0, false, err
	}
	people, next, hasMore := scanSessions(view, first, last)
	ahead, now := readahead.New(view), f.Core.Now()
	var readings []reading
	for _, rows := range people {
		rows.rest = ahead
		sessions := f.Sessions(rows, rows.person, now)
		if len(sessions) == 0 {
			continue
		}
		resident := f.Resident(rows, rows.person)
		if rows.hasReadOthers {
			continue
		}
		for _, s := range sessions {
			readings = append(readings, reading{rows.person, s, resident})
		}
	}
	if err := view.Close(); err != nil { // a row that could not be read has looked like a missing row
		return 0, false, err
	}
	f.Table.put(readings)
	return next, hasMore, nil
}

// scanSessions copies the session rows of about stepPeople people. It never stops within a prefix.
func scanSessions(r machine.Reader, first, last prefix) (people []*personRows, next prefix, hasMore bool) {
	keyOf := func(p prefix) []byte { return binary.BigEndian.AppendUint32([]byte{stored.SpaceSession}, uint32(p)) }
	var current *personRows
	r.Scan(keyOf(first), stored.After(keyOf(last)), func(key, value []byte) bool {
		p := displaypb.Person(key[1:])
		if len(people) >= stepPeople && prefixOf(p) != prefixOf(current.person) {
			next, hasMore = prefixOf(p), true
			return false
		}
		if current == nil || current.person != p {
			current = &personRows{person: p}
			people = append(people, current)
		}
		current.sessions = append(current.sessions, row{bytes.Clone(key), bytes.Clone(value)})
		return true
	})
	return people, next, hasMore
}

// personRows is the machine.Reader through which rules read one person. It has the person's session rows in
// memory, and notices reads of rows that are not the person's.
type personRows struct {
	person        displaypb.Person
	sessions      []row // in key order
	rest          machine.Reader
	hasReadOthers bool
}

type row struct{ key, value []byte }

// isSessionKey reports whether a key is among the person's session rows, and notes a key that is not the person's.
// A person's keys begin with a table's name of one or two bytes, followed by the person.
func (r *personRows) isSessionKey(key []byte) bool {
	hasPersonAt := func(i int) bool { return len(key) > i && bytes.HasPrefix(key[i:], r.person[:]) }
	if hasPersonAt(1) {
		return key[0] == stored.SpaceSession
	}
	if !hasPersonAt(2) {
		r.hasReadOthers = true
	}
	return false
}

func (r *personRows) search(key []byte) (int, bool) {
	return slices.BinarySearchFunc(r.sessions, key, func(s row, key []byte) int { return bytes.Compare(s.key, key) })
}

// Get implements machine.Reader.
func (r *personRows) Get(key []byte) ([]byte, bool) {
	if !r.isSessionKey(key) {
		return r.rest.Get(key)
	}
	if i, found := r.search(key); found {
		return r.sessions[i].value, true
	}
	return nil, false
}

// Scan implements machine.Reader.
func (r *personRows) Scan(start, end []byte, fn func(key, value []byte) bool) {
	if !r.isSessionKey(start) {
		r.rest.Scan(start, end, fn)
		return
	}
	first, _ := r.search(start)
	for _, s := range r.sessions[first:] {
		isPastEnd := end != nil && bytes.Compare(s.key, end) >= 0
		if isPastEnd || !fn(s.key, s.value) {
			return
		}
	}
}
