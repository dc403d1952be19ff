package middlestorepb

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"
)

// Mark is a watermark: the sequence number up to which a store has applied one origin's facts.
type Mark struct {
	Origin uint64 // OriginKey of the origin's text form
	Seq    uint64
}

// Marks holds a watermark for each origin. A reader keeps them between answers, so that no later answer is
// older (monotonic reads). A store lists the MaxSeen most recently written origins first.
type Marks []Mark

// MaxSeen is how many watermarks a reader keeps. Their String form has fewer than 3,900 characters.
const MaxSeen = 160

// Seen merges a store's watermarks m with others that the reader has seen, and keeps at most MaxSeen. It
// prefers the origins in which the store is behind, and then the first origins of m. The result may alias m.
func (m Marks) Seen(others ...Marks) Marks {
	var ahead Marks
	for _, other := range others {
		if !m.Covers(other) {
			ahead = ahead.Merge(slices.DeleteFunc(slices.Clone(other), func(o Mark) bool { return o.Seq <= m.Seq(o.Origin) }))
		}
	}
	if len(ahead) == 0 {
		return m[:min(len(m), MaxSeen)]
	}
	out := ahead[:min(len(ahead), MaxSeen)]
	for _, own := range m {
		if len(out) < MaxSeen && ahead.Seq(own.Origin) == 0 {
			out = append(out, own)
		}
	}
	out.Sort()
	return out
}

// OriginKey hashes an origin's text form to the short key used in a Mark.
func OriginKey(origin string) uint64 {
	sum := sha256.Sum256([]byte(origin))
	return binary.BigEndian.Uint64(sum[:])
}

// Append appends the encoded marks to dst.
func (m Marks) Append(dst []byte) []byte {
	if len(m) == 0 {
		return dst
	}
	dst = protowire.AppendTag(dst, 1, protowire.BytesType)
	dst = protowire.AppendVarint(dst, uint64(8*len(m)))
	size := 0
	for i := range m {
		dst = protowire.AppendFixed64(dst, m[i].Origin)
		size += protowire.SizeVarint(m[i].Seq)
	}
	dst = protowire.AppendTag(dst, 2, protowire.BytesType)
	dst = protowire.AppendVarint(dst, uint64(size))
	for i := range m {
		dst = protowire.AppendVarint(dst, m[i].Seq)
	}
	return dst
}

// maxMarks bounds the memory that untrusted input can make the decoder use.
const maxMarks = 4096

func (m Marks) has() bool      { return len(m) > 0 }
func (m Marks) emptied() Marks { return m[:0] }

// read adds encoded marks, packed or one by one. It returns false unless there are equally many origins and sequence
// numbers.
func (m *Marks) read(r reader) bool {
	var origins, seqs []byte
	for r.next() {
		switch r.key {
		case 1<<3 | length:
			origins = join(origins, r.bytes())
		case 1<<3 | fixed64:
			origins = protowire.AppendFixed64(origins, r.v)
		case 2<<3 | length:
			seqs = join(seqs, r.bytes())
		case 2<<3 | varint:
			seqs = protowire.AppendVarint(seqs, r.v)
		default:
			r.skip(1<<1 | 1<<2)
		}
	}
	if r.bad || len(origins)%8 != 0 || len(origins)/8 > maxMarks {
		return false
	}
	for ; len(origins) > 0; origins = origins[8:] {
		seq, n := protowire.ConsumeVarint(seqs)
		if n < 0 {
			return false
		}
		seqs = seqs[n:]
		*m = append(*m, Mark{binary.LittleEndian.Uint64(origins), seq})
	}
	return len(seqs) == 0
}

// join concatenates a and b. It never writes to the decoder's input: slices of the input have no spare
// capacity, so append copies them.
func join(a, b []byte) []byte {
	if len(a) == 0 {
		return b
	}
	return append(a, b...)
}

// String encodes the marks as an opaque token that a client sends back.
func (m Marks) String() string { return string(m.AppendString(nil)) }

// AppendString appends what String returns.
func (m Marks) AppendString(dst []byte) []byte {
	return base64.RawURLEncoding.AppendEncode(dst, m.Append(make([]byte, 0, 256)))
}

// ParseMarks reads what String wrote.
func ParseMarks(s string) (Marks, error) {
	raw, err := base64.RawURLEncoding.DecodeString(s)
	if err != nil {
		return nil, errors.New("not marks of an earlier answer")
	}
	var m Marks
	if !m.read(reader{buf: raw, end: len(raw)}) {
		return nil, errors.New("not marks of an earlier answer")
	}
	return m, nil
}

// Sort sorts the marks by origin, which is their order on the wire.
func (m Marks) Sort() {
	slices.SortFunc(m, func(a, b Mark) int {
		switch {
		case a.Origin < b.Origin:
			return -1
		case a.Origin > b.Origin:
			return 1
		}
		return 0
	})
}

// Seq returns an origin's watermark, or 0 if m lacks the origin.
func (m Marks) Seq(origin uint64) uint64 {
	for i := range m {
		if m[i].Origin == origin {
			return m[i].Seq
		}
	}
	return 0
}

// Covers reports whether m has reached every watermark in seen.
func (m Marks) Covers(seen Marks) bool {
	for i := range seen {
		if i < len(m) && m[i].Origin == seen[i].Origin && m[i].Seq >= seen[i].Seq {
			continue // the usual case, which avoids the search
		}
		if m.Seq(seen[i].Origin) < seen[i].Seq {
			return false
		}
	}
	return true
}

// Merge returns the higher watermark of each origin. A reader keeps the result after an answer.
func (m Marks) Merge(other Marks) Marks {
	out := slices.Clone(m)
	for _, o := range other {
		i := slices.IndexFunc(out, func(x Mark) bool { return x.Origin == o.Origin })
		switch {
		case i < 0:
			out = append(out, o)
		case out[i].Seq < o.Seq:
			out[i].Seq = o.Seq
		}
	}
	out.Sort()
	return out
}
