package findings

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"sync"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/internal/domain/identity"
	pb "qianma/nucleic/nucleicpb"
)

// The tables, among those of package rules. Each value is a fact.
//
//	D len disease outbreak   the newest Listed
//	F len tube sum(fact)     a Found or a Sampled
//	M day digest reported status outcome
//	                         a Counted that a later Counted has replaced
//	N day digest             the newest Counted; a Found is counted here too
//	R day mark sum(fact)     a Counted that has a mark
const (
	tableListed   = 'D'
	tableLabel    = 'F'
	tableReplaced = 'M'
	tableCount    = 'N'
	tableMarked   = 'R'
)

func nameKey(table byte, name, rest []byte) []byte {
	return append(append([]byte{table, byte(len(name))}, name...), rest...)
}

// factSumSize is the length of the fact's hash that ends a key of tableLabel.
const factSumSize = 16

func labelKey(tube, fact []byte) []byte {
	sum := sha256.Sum256(fact)
	return nameKey(tableLabel, tube, sum[:factSumSize])
}

func countKey(day uint32, digest []byte) []byte {
	return append(binary.BigEndian.AppendUint32([]byte{tableCount}, day), digest...)
}

func replacedPrefix(m *pb.Counted) []byte {
	return append(binary.BigEndian.AppendUint32([]byte{tableReplaced}, m.Day), m.Digest...)
}

func replacedKey(m *pb.Counted) []byte {
	return append(binary.BigEndian.AppendUint64(replacedPrefix(m), uint64(m.ReportedAt)), byte(m.Status), byte(m.Outcome))
}

func markedPrefix(day uint32, mark []byte) []byte {
	return append(binary.BigEndian.AppendUint32([]byte{tableMarked}, day), mark...)
}

// decodeCopy decodes a copy of a stored fact.
func decodeCopy(raw []byte) *pb.Fact {
	f := new(pb.Fact)
	_, _ = f.Decode(bytes.Clone(raw)) // Fold has decoded it
	return f
}

// Rules validates commands and applies facts for one state machine. It is not safe for concurrent use.
type Rules struct {
	// Hasher keys the digests of counts, so that a copy of the data is not enough to test a guess. If nil, digests are unkeyed.
	Hasher *identity.Hasher
	// Plain returns a tube's swabs and results for COVID-19.
	Plain func(r machine.Reader, tube []byte) *pb.Label

	listing *Listing // cached by Listing; nil after Reset
}

// Reset drops the cached listing.
func (x *Rules) Reset() { x.listing = nil }

// Listing returns the result of ReadListing, which it caches until Reset.
func (x *Rules) Listing(r machine.Reader) *Listing {
	if x.listing == nil {
		x.listing = ReadListing(r)
	}
	return x.listing
}

func scanLabel(r machine.Reader, tube []byte, fn func(key, raw []byte) bool) {
	r.Scan(nameKey(tableLabel, tube, nil), nameKey(tableLabel, tube, bytes.Repeat([]byte{0xff}, factSumSize+1)), fn)
}

// TubesLike lists the codes of a size and a prefix that have a Found or a Sampled. It looks at no more than limit rows.
func TubesLike(r machine.Reader, prefix []byte, size, limit int) (codes [][]byte) {
	from := append([]byte{tableLabel, byte(size)}, prefix...)
	r.Scan(from, append(bytes.Clone(from), 0xff), func(key, _ []byte) bool {
		if code := key[2:][:size]; len(codes) == 0 || !bytes.Equal(codes[len(codes)-1], code) {
			codes = append(codes, bytes.Clone(code))
		}
		limit--
		return limit > 0
	})
	return codes
}

// Holds reports whether a tube has a Found or a Sampled.
func Holds(r machine.Reader, tube []byte) (has bool) {
	scanLabel(r, tube, func(_, _ []byte) bool {
		has = true
		return false
	})
	return has
}

// Label reads the swabs and reports of a tube for all diseases, and computes the label's uses.
func (x *Rules) Label(r machine.Reader, tube []byte) *pb.Label {
	l := x.readLabelRows(r, tube)
	l.Settle()
	return l
}

// readLabelRows reads a label's rows without computing its uses.
func (x *Rules) readLabelRows(r machine.Reader, tube []byte) *pb.Label {
	l := x.Plain(r, tube)
	scanLabel(r, tube, func(_, raw []byte) bool {
		l.Add(decodeCopy(raw))
		return true
	})
	return l
}

// Fold merges a fact that is Foldable.
func (x *Rules) Fold(tx machine.Tx, f *pb.Fact, raw []byte) {
	switch f.Kind {
	case pb.KindListed:
		if isNewer(tx, &f.Listed) {
			tx.Set(nameKey(tableListed, f.Listed.Disease, f.Listed.Outbreak), raw)
			x.Reset()
		}
	case pb.KindCounted:
		m := f.Counted
		if len(m.Mark) > 0 {
			sum := sha256.Sum256(raw)
			tx.Set(append(markedPrefix(m.Day, m.Mark), sum[:8]...), raw)
		}
		m.Mark = nil // the other carrier may have stored this report as a Found, and both must give the same row
		foldCount(tx, &m)
	case pb.KindFound:
		foldCount(tx, f.Found.Counted())
		fallthrough
	default:
		tx.Set(labelKey(f.Tube(), raw), raw)
	}
}

// Keep implements retention.Forgetter for a Found or a Sampled.
func (x *Rules) Keep(r machine.Reader, t *retention.Terms, f *pb.Fact, raw []byte) []byte {
	k := pb.Keeper{
		Outbreaks: x.Listing(r).Outbreaks, Midnight: t.Horizons[retention.Brief], Tests: t.Horizons[retention.Tests],
		Preserves: t.PreservesFinding,
		Erases:    func(p retention.Person, at int64) bool { return t.Erases(retention.Tests, p, at) },
		Label:     sync.OnceValue(func() *pb.Label { return x.readLabelRows(r, f.Tube()) }),
		InTurn:    true,
	}
	return k.Keep(f, raw)
}

// Forget undoes the fold of a Found or a Sampled. A finding's count stays.
func Forget(tx machine.Tx, f *pb.Fact, raw []byte) { tx.Delete(labelKey(f.Tube(), raw)) }
