package retention

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"encoding/json"
	"errors"

	"google.golang.org/protobuf/encoding/protowire"
)

// The facts of this package are fields that no subsystem's contract uses, so a reader that does
// not know them sets them aside.
const (
	fieldVote    protowire.Number = 2000
	fieldErasure protowire.Number = 2001
	fieldRestore protowire.Number = 2002
	// fieldRestated occurs only in a command: the fact inside it is stored.
	fieldRestated protowire.Number = 2003
)

var (
	tagVote     = protowire.AppendTag(nil, fieldVote, protowire.BytesType)
	tagErasure  = protowire.AppendTag(nil, fieldErasure, protowire.BytesType)
	tagRestore  = protowire.AppendTag(nil, fieldRestore, protowire.BytesType)
	tagRestated = protowire.AppendTag(nil, fieldRestated, protowire.BytesType)

	errMalformed = errors.New("retention: malformed fact")
)

// Is reports whether a command or fact is a Vote, an Erasure or a Restore, or comes from Latecomers.
func Is(fact []byte) bool {
	return len(fact) > 0 && fact[0] >= 0x80 && (bytes.HasPrefix(fact, tagVote) || bytes.HasPrefix(fact, tagErasure) || bytes.HasPrefix(fact, tagRestore) || bytes.HasPrefix(fact, tagRestated))
}

func wrap(tag, body []byte) []byte { return protowire.AppendBytes(bytes.Clone(tag), body) }

func unwrap(tag, fact []byte) ([]byte, bool) {
	rest, ok := bytes.CutPrefix(fact, tag)
	body, n := protowire.ConsumeBytes(rest)
	return body, ok && n == len(rest)
}

// Horizons holds, for each class, the time before which its facts have expired. A class that is
// left out keeps everything.
type Horizons map[Class]int64

// Passed reports whether a time lies before the horizon of a class.
func (h Horizons) Passed(c Class, at int64) bool { return h[c] > 0 && at < h[c] }

// Preserved are facts that neither expire nor are deleted by an erasure.
type Preserved struct {
	Person      Person // zero: everybody's
	Class       Class  // zero: of every class
	From, Until int64  // of the facts; Until is excluded, and 0 is no end
	// In a vote: facts of these classes before these times had expired when the order came.
	TestsFrom, DeclarationsFrom, TravelFrom int64
	// In a vote: the horizon of Brief when the order came. Findings that expire by then had gone.
	BriefFrom int64
}

// storedPreserved is the part of fixed size, and storedVote the JSON before it.
type (
	storedPreserved struct {
		Person      Person
		Class       Class
		From, Until int64
	}
	storedVote struct {
		*Vote
		TestsFrom        map[int]int64 `json:"tests_from,omitempty"` // by position
		DeclarationsFrom map[int]int64 `json:"declarations_from,omitempty"`
		TravelFrom       map[int]int64 `json:"travel_from,omitempty"`
		BriefFrom        map[int]int64 `json:"brief_from,omitempty"`
	}
)

// MaxPreserved is the number of preservations that fit into a vote.
const MaxPreserved = 100_000

func (p *Preserved) covers(c Class, from, until int64) bool {
	floor := p.floor(c)
	return (p.Class == 0 || p.Class == c) && until >= p.From && (p.Until == 0 || from < p.Until) && (floor == nil || until >= *floor)
}

// Vote states which deletions one carrier allows. It replaces that carrier's votes of lower
// numbers.
type Vote struct {
	Carrier  string   `json:"carrier"`
	Carriers []string `json:"carriers"` // whose votes are needed
	Number   uint64   `json:"number"`
	At       int64    `json:"at"`
	Trusted  int64    `json:"trusted"` // the time that Horizons are counted from; not At while it is Paused
	Horizons Horizons `json:"horizons,omitempty"`
	Erasures int64    `json:"erasures,omitempty"` // erasures up to this Until may be carried out
	// Uneven are earlier horizons, behind which this vote keeps something that had expired.
	Uneven Horizons `json:"uneven,omitempty"`
	// Held is how far the shard held each origin. A replica that holds less may lack the fact that
	// ties others to a preserved person, and must not sweep.
	Held      map[string]uint64 `json:"held,omitempty"`
	Preserved []Preserved       `json:"-"`
}

// Paused reports whether the carrier doubted its clock or its orders, and left its horizons as they were.
func (v *Vote) Paused() bool { return v.Trusted != v.At }

// HasBrief reports whether the vote lets Brief facts expire.
func (v Vote) HasBrief() bool { return v.Horizons[Brief] > 0 }

// Transient reports whether the vote is deleted once it is replaced. A vote that only allows
// erasures stays: it is small and names no person, and each deletion outdates the backups before
// it.
func (v *Vote) Transient() bool { return len(v.Horizons) > 0 || len(v.Preserved) > 0 }

// Fact encodes the vote: JSON after its length, then the preservations.
func (v *Vote) Fact() []byte {
	stored, kept := storedVote{v, map[int]int64{}, map[int]int64{}, map[int]int64{}, map[int]int64{}}, make([]storedPreserved, len(v.Preserved))
	for i, p := range v.Preserved {
		kept[i] = storedPreserved{p.Person, p.Class, p.From, p.Until}
		if p.BriefFrom != 0 {
			stored.BriefFrom[i] = p.BriefFrom
		}
		for n, floors := range [len(classesWithFloor)]map[int]int64{stored.TestsFrom, stored.DeclarationsFrom, stored.TravelFrom} {
			if at := *p.floor(classesWithFloor[n]); at != 0 {
				floors[i] = at
			}
		}
	}
	head, _ := json.Marshal(stored) // neither can fail on these types
	body, _ := binary.Append(protowire.AppendBytes(nil, head), binary.BigEndian, kept)
	return wrap(tagVote, body)
}

// DecodeVote reports whether a fact is a vote.
func DecodeVote(fact []byte) (v Vote, ok bool) {
	body, ok := unwrap(tagVote, fact)
	head, n := protowire.ConsumeBytes(body)
	stored := storedVote{Vote: &v}
	if !ok || n < 0 || json.Unmarshal(head, &stored) != nil || v.Carrier == "" || len(v.Carriers) == 0 {
		return Vote{}, false
	}
	rest := body[n:]
	kept := make([]storedPreserved, len(rest)/binary.Size(storedPreserved{}))
	n, err := binary.Decode(rest, binary.BigEndian, kept)
	v.Preserved = make([]Preserved, len(kept))
	for i, p := range kept {
		v.Preserved[i] = Preserved{p.Person, p.Class, p.From, p.Until, stored.TestsFrom[i], stored.DeclarationsFrom[i], stored.TravelFrom[i], stored.BriefFrom[i]}
	}
	return v, err == nil && n == len(rest)
}

// Erasure is the tombstone of a person's facts up to a time, which is included. It is never deleted.
type Erasure struct {
	Until  int64
	Person Person
	// Measured is the time of the newest measure within its term that the erasure's check saw; 1: it
	// saw none. A later one was on its way, and stays. 0: not stated, and none stays.
	Measured int64 `json:",omitempty"`
	// Traceless says that a backup from before the erasure was restored. It may lack the facts that
	// the erasure deleted, so nothing tells an old file from a late one. Rows have it apart: see
	// TracelessUntil.
	Traceless bool `json:",omitempty"`
}

// Covers reports whether a fact of a time is erased. term is the end of a measure, and else 0.
func (e Erasure) Covers(at, term int64) bool {
	return e.Until > 0 && at <= e.Until && (term <= e.Until || at <= e.measured())
}

func (e Erasure) measured() int64 { return cmp.Or(e.Measured, e.Until) }

// With merges two erasures of a person. Either may be the zero value.
func (e Erasure) With(o Erasure) Erasure {
	both := Erasure{Until: max(e.Until, o.Until), Person: cmp.Or(e.Person, o.Person), Measured: max(e.measured(), o.measured())}
	if both.Measured == both.Until {
		both.Measured = 0
	}
	return both
}

func (e Erasure) appendMeasured(dst []byte) []byte {
	if e.Measured == 0 {
		return dst
	}
	return binary.BigEndian.AppendUint64(dst, uint64(e.Measured))
}

// timeIn is the time that p begins with; 0: it has none.
func timeIn(p []byte) int64 {
	if len(p) < 8 {
		return 0
	}
	return int64(binary.BigEndian.Uint64(p))
}

const erasureSize = 8 + len(Person{})

func (e Erasure) append(dst []byte) []byte {
	return append(binary.BigEndian.AppendUint64(dst, uint64(e.Until)), e.Person[:]...)
}

// Fact encodes the erasure.
func (e Erasure) Fact() []byte {
	body := e.appendMeasured(nil)
	if e.Traceless {
		body = append(body, 1)
	}
	return wrap(tagErasure, e.append(body))
}

// DecodeErasure reports whether a fact is an erasure.
func DecodeErasure(fact []byte) (Erasure, bool) {
	body, ok := unwrap(tagErasure, fact)
	n := len(body) - erasureSize
	traceless := (n == 1 || n == 9) && body[n-1] == 1
	if !ok || n != 0 && n != 8 && !traceless {
		return Erasure{}, false
	}
	e := Erasure{timeIn(body[n:]), Person(body[n+8:]), timeIn(body[:n]), traceless}
	return e, e.Until > 0 && e.Person != Person{}
}

// CutErasure decodes the first of several concatenated erasures, and returns the rest.
func CutErasure(facts []byte) (e Erasure, rest []byte, ok bool) {
	_, _, n := protowire.ConsumeField(facts)
	e, ok = DecodeErasure(facts[:max(n, 0)])
	return e, facts[max(n, 0):], ok
}

// Restore records that the shard which holds retention decisions was restored from a backup of this time. The backup may
// lack later orders, so nothing more expires until a policy is published after it.
type Restore int64

// Fact encodes the restore.
func (r Restore) Fact() []byte {
	return wrap(tagRestore, binary.BigEndian.AppendUint64(nil, uint64(r)))
}

func decodeRestore(fact []byte) (Restore, bool) {
	body, ok := unwrap(tagRestore, fact)
	if !ok || len(body) != 8 {
		return 0, false
	}
	return Restore(binary.BigEndian.Uint64(body)), true
}

// Pauses reports whether no policy was published since the backup. confirmed is the time of the last; 0: there is none.
func (r Restore) Pauses(confirmed int64) bool { return r > 0 && confirmed <= int64(r) }
