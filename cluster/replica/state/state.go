package state

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"qianma/cluster/fact"
)

// The key spaces of a state store. A subsystem's keys have their own space.
const (
	spaceMeta      = 'm' // one value: meta
	spaceOrigin    = 'o' // origin id (4) -> name, mark
	spaceBlock     = 'b' // origin id (4), first sequence (8) -> block
	spaceCompacted = 'c' // likewise -> compactedRow
	spaceReceipt   = 'k' // generation (4), key digest (16) -> stored receipt
	spaceAside     = 'q' // origin id (4), sequence (8) -> nothing: a quarantined fact
	spaceUser      = 'u' // the machine's keys
)

// ErrDamaged means that the store holds data that this code never writes.
var ErrDamaged = errors.New("replica: damaged state")

// meta is the state's metadata. It is written in every batch.
type meta struct {
	Index, term uint64 // index and term of the last raft entry applied
	Stamp       int64  // proposer's time of that entry
	incarnation uint64 // incarnation of the group's own origin; 0 before genesis
	Generation  uint32 // current generation of idempotency keys
	Rotated     int64  // when that generation began
	Aside       uint64 // number of quarantined facts
	Level       Level  // agreed on by all members; stored under its own key
	Swept       Swept  // stored under its own key
}

const metaVersion = 1

func (m *meta) append(dst []byte) []byte {
	dst = append(dst, metaVersion)
	for _, v := range []uint64{m.Index, m.term, uint64(m.Stamp), m.incarnation, uint64(m.Generation), uint64(m.Rotated), m.Aside} {
		dst = binary.BigEndian.AppendUint64(dst, v)
	}
	return dst
}

func (m *meta) decode(p []byte) error {
	var v [7]uint64
	if len(p) < 1+8*len(v) || p[0] != metaVersion {
		return fmt.Errorf("%w: meta", ErrDamaged)
	}
	for i := range v {
		v[i] = binary.BigEndian.Uint64(p[1+8*i:])
	}
	*m = meta{v[0], v[1], int64(v[2]), v[3], uint32(v[4]), int64(v[5]), v[6], m.Level, m.Swept}
	return nil
}

// chain is one origin as this store holds it.
type chain struct {
	id     uint32
	origin fact.Origin
	name   string // origin.String(), made once
	mark   fact.Mark
	stamp  int64 // time of the last block
}

func (c *chain) append(dst []byte) []byte {
	dst = append(dst, byte(len(c.name)))
	dst = append(dst, c.name...)
	dst = binary.BigEndian.AppendUint64(dst, c.mark.Seq)
	dst = append(dst, c.mark.Digest[:]...)
	return binary.BigEndian.AppendUint64(dst, uint64(c.stamp))
}

func decodeChain(id uint32, p []byte) (*chain, error) {
	bad := fmt.Errorf("%w: origin %d", ErrDamaged, id)
	if len(p) < 1 || len(p) < 1+int(p[0])+8+32+8 {
		return nil, bad
	}
	name, p := string(p[1:1+int(p[0])]), p[1+int(p[0]):]
	o, err := fact.ParseOrigin(name)
	if err != nil {
		return nil, bad
	}
	c := &chain{id: id, origin: o, name: name}
	c.mark.Seq = binary.BigEndian.Uint64(p)
	copy(c.mark.Digest[:], p[8:])
	c.stamp = int64(binary.BigEndian.Uint64(p[40:]))
	return c, nil
}

func originKey(id uint32) []byte {
	return binary.BigEndian.AppendUint32([]byte{spaceOrigin}, id)
}

const blockKeySize = 1 + 4 + 8

func putSeqKey(dst []byte, space byte, id uint32, seq uint64) {
	dst[0] = space
	binary.BigEndian.PutUint32(dst[1:], id)
	binary.BigEndian.PutUint64(dst[5:], seq)
}

func seqKey(space byte, id uint32, seq uint64) []byte {
	k := make([]byte, blockKeySize)
	putSeqKey(k, space, id, seq)
	return k
}

const receiptKeySize = 1 + 4 + 16

func appendReceiptKey(dst []byte, generation uint32, key [16]byte) []byte {
	dst = binary.BigEndian.AppendUint32(append(dst, spaceReceipt), generation)
	return append(dst, key[:]...)
}

// receipts are the stored receipts of every generation.
var receipts = pebble.KeyRange{Start: []byte{spaceReceipt}, End: []byte{spaceReceipt + 1}}

// appendIdempotencyKey appends the idempotency key of a stored receipt. It is a keysOf function.
func appendIdempotencyKey(dst [][16]byte, stored, _ []byte) [][16]byte {
	if len(stored) != receiptKeySize {
		return dst
	}
	return append(dst, [16]byte(stored[receiptKeySize-16:]))
}

// ledger is the small part of the state that is kept in memory: it is read at
// Open and after a snapshot was installed, and changes with the store.
type ledger struct {
	meta
	chains []*chain // by id
	byName map[fact.Origin]*chain
}

func (l *ledger) marks() map[fact.Origin]fact.Mark {
	marks := make(map[fact.Origin]fact.Mark, len(l.chains))
	for _, c := range l.chains {
		marks[c.origin] = c.mark
	}
	return marks
}

func loadLedger(db pebble.Reader) (*ledger, error) {
	l := &ledger{byName: map[fact.Origin]*chain{}}
	v, closer, err := db.Get([]byte{spaceMeta})
	switch {
	case errors.Is(err, pebble.ErrNotFound):
		return l, nil
	case err != nil:
		return nil, err
	}
	err = l.meta.decode(v)
	if err = errors.Join(err, closer.Close()); err != nil {
		return nil, err
	}
	if l.Swept, err = readSwept(db); err != nil {
		return nil, err
	}
	if l.Level, err = readLevel(db); err != nil {
		return nil, err
	}
	it, err := db.NewIter(&pebble.IterOptions{LowerBound: []byte{spaceOrigin}, UpperBound: []byte{spaceOrigin + 1}})
	if err != nil {
		return nil, err
	}
	for it.First(); it.Valid(); it.Next() {
		id := binary.BigEndian.Uint32(it.Key()[1:])
		c, err := decodeChain(id, it.Value())
		if err != nil || int(id) != len(l.chains) {
			return nil, errors.Join(fmt.Errorf("%w: origin %d", ErrDamaged, id), err, it.Close())
		}
		l.chains = append(l.chains, c)
		l.byName[c.origin] = c
	}
	return l, errors.Join(it.Error(), it.Close())
}

// findOrigin looks up the id of an origin. There are few: a handful of
// incarnations of two carriers. It seeks to each id, because Next would step through
// every version of a row, and each commit adds a version.
func findOrigin(db pebble.Reader, o fact.Origin) (id uint32, ok bool, err error) {
	it, err := db.NewIter(&pebble.IterOptions{LowerBound: []byte{spaceOrigin}, UpperBound: []byte{spaceOrigin + 1}})
	if err != nil {
		return 0, false, err
	}
	name := o.String()
	for found := it.First(); found; found = it.SeekGE(originKey(id + 1)) {
		v := it.Value()
		id = binary.BigEndian.Uint32(it.Key()[1:])
		if ok = len(v) > len(name) && int(v[0]) == len(name) && string(v[1:1+len(name)]) == name; ok {
			break
		}
	}
	return id, ok, errors.Join(it.Error(), it.Close())
}
