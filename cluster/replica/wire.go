package replica

import (
	"encoding/binary"
	"errors"
	"math"
	"time"

	"qianma/cluster/fact"
	"qianma/cluster/replica/state"
)

// The calls between replicas of one subsystem are flat records: a version, then fields in a fixed
// order. A reader ignores trailing fields that it does not know, so a newer peer may append fields;
// a field that must be understood gets a new version.

const wireVersion = 1

// Methods between replicas. Catalog and Blocks are also for other carriers and
// for middle stores.
const (
	methodPropose   = "replica.propose"
	methodReadIndex = "replica.readindex"
	methodPeers     = "replica.peers"
	methodHello     = "replica.hello"
	methodReplace   = "replica.replace"
	methodMember    = "replica.member"
	methodDoubt     = "replica.doubt"
	methodOffer     = "replica.offer"
	methodFinish    = "replica.finish"
	methodView      = "replica.view"
	methodFetch     = "replica.fetch"
	methodReturn    = "replica.return"
	methodAwait     = "replica.await"
	methodTell      = "replica.tell"
	methodRelay     = "replica.relay"
	methodRelease   = "replica.release"

	MethodCatalog = "replica.catalog"
	MethodBlocks  = "replica.blocks"
)

var errWire = errors.New("replica: malformed message")

type enc struct{ b []byte }

func newEnc() *enc { return &enc{b: []byte{wireVersion}} }

func (e *enc) num(v uint64)        { e.b = binary.AppendUvarint(e.b, v) }
func (e *enc) flag(v bool)         { e.b = append(e.b, map[bool]byte{true: 1}[v]) }
func (e *enc) str(s string)        { e.num(uint64(len(s))); e.b = append(e.b, s...) }
func (e *enc) bytes(p []byte)      { e.num(uint64(len(p))); e.b = append(e.b, p...) }
func (e *enc) mark(m fact.Mark)    { e.num(m.Seq); e.b = append(e.b, m.Digest[:]...) }
func (e *enc) level(l state.Level) { e.num(uint64(l.Format)); e.num(uint64(l.Rules)) }

func (e *enc) marks(m map[fact.Origin]fact.Mark) {
	e.num(uint64(len(m)))
	for o, at := range m {
		e.str(o.String())
		e.mark(at)
	}
}

// catalog appends the age after the marks; a reader that does not know of it ignores it.
func (e *enc) catalog(c *fact.Catalog) {
	e.marks(c.Marks)
	e.flag(c.Vouched)
	e.num(uint64(max(c.Age, 0)))
}

type dec struct {
	p   []byte
	bad bool
}

func newDec(p []byte) *dec {
	if len(p) == 0 || p[0] != wireVersion {
		return &dec{bad: true}
	}
	return &dec{p: p[1:]}
}

func (d *dec) err() error {
	if d.bad {
		return errWire
	}
	return nil
}

func (d *dec) num() uint64 {
	v, w := binary.Uvarint(d.p)
	if d.bad || w <= 0 {
		d.bad = true
		return 0
	}
	d.p = d.p[w:]
	return v
}

// count reads the length of a list whose elements take at least one byte.
func (d *dec) count() int {
	n := d.num()
	if n > uint64(len(d.p)) {
		d.bad = true
		return 0
	}
	return int(n)
}

func (d *dec) take(n int) []byte {
	if d.bad || n > len(d.p) {
		d.bad = true
		return nil
	}
	out := d.p[:n:n]
	d.p = d.p[n:]
	return out
}

func (d *dec) flag() bool {
	b := d.take(1)
	return len(b) == 1 && b[0] != 0
}

func (d *dec) raw() []byte { return d.take(d.count()) }
func (d *dec) str() string { return string(d.raw()) }

func (d *dec) mark() (m fact.Mark) {
	m.Seq = d.num()
	copy(m.Digest[:], d.take(len(m.Digest)))
	return m
}

func (d *dec) level() state.Level {
	return state.Level{Format: uint32(d.num()), Rules: uint32(d.num())}
}

func (d *dec) origin() fact.Origin {
	o, err := fact.ParseOrigin(d.str())
	if err != nil {
		d.bad = true
	}
	return o
}

func (d *dec) marks() map[fact.Origin]fact.Mark {
	out := map[fact.Origin]fact.Mark{}
	for n := d.count(); n > 0 && !d.bad; n-- {
		o := d.origin()
		out[o] = d.mark()
	}
	return out
}

// catalog also reads Vouched and Age, if the peer's build sends them.
func (d *dec) catalog() (c fact.Catalog) {
	c.Marks = d.marks()
	if d.bad || len(d.p) == 0 {
		return c
	}
	c.Vouched, c.Age = d.flag(), time.Duration(min(d.num(), math.MaxInt64))
	return c
}

// hello is a process's status report for one of its groups.
type hello struct {
	life     string // life of its directory; "": it has no copy of the shard
	formed   bool   // it has a configuration, entries or a snapshot: the group exists
	leader   string // the leader, as far as it knows
	leads    bool   // it is the leader, and ready
	term     uint64
	applied  uint64
	last     uint64 // newest entry of its log
	members  []Member
	silent   time.Duration // time since it last heard from a leader
	maxLevel state.Level   // newest versions that its build supports

	activeLevel state.Level // versions in force in its copy
	version     uint64      // version of its map
	nonvoter    bool        // it is to have no vote
}

func (h *hello) encode() []byte {
	e := newEnc()
	e.str(h.life)
	e.flag(h.formed)
	e.str(h.leader)
	e.flag(h.leads)
	e.num(h.term)
	e.num(h.applied)
	e.num(h.last)
	e.num(uint64(len(h.members)))
	for _, m := range h.members {
		e.str(m.Name)
		e.str(m.Life)
		e.flag(m.Voter)
	}
	e.num(uint64(max(h.silent, 0)))
	e.level(h.maxLevel)
	e.level(h.activeLevel)
	e.num(h.version)
	e.flag(h.nonvoter)
	return e.b
}

func decodeHello(p []byte) (h hello, err error) {
	d := newDec(p)
	h.life, h.formed, h.leader, h.leads = d.str(), d.flag(), d.str(), d.flag()
	h.term, h.applied, h.last = d.num(), d.num(), d.num()
	for n := d.count(); n > 0 && !d.bad; n-- {
		h.members = append(h.members, Member{Name: d.str(), Life: d.str(), Voter: d.flag()})
	}
	if len(d.p) > 0 { // an older peer does not say
		h.silent = time.Duration(d.num())
	}
	if len(d.p) > 0 { // the first release does not say
		h.maxLevel = d.level()
	}
	if len(d.p) > 0 { // nor does 0.2
		h.activeLevel, h.version, h.nonvoter = d.level(), d.num(), d.flag()
	}
	return h, d.err()
}
