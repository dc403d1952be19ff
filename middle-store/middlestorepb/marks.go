package middlestorepb

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"
)

// Mark is how far one origin has been folded.
type Mark struct {
	Origin uint64 // OriginKey of the origin's text form
	Seq    uint64
}

// Marks is how far each origin has been folded, by Origin. It is what a reader
// keeps between answers, so that no later answer is older. A store names the
// MaxSeen origins first that were written to last.
type Marks []Mark

// MaxSeen is how many origins a reader keeps. Their String has fewer than 3,900 characters.
const MaxSeen = 160

// Seen is what a reader keeps of a store's marks and of others that it has seen. Of too many origins it
// keeps those in which the store is behind, and then the store's first. The result may alias m.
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

// OriginKey shortens an origin's text form to what travels with a reader.
func OriginKey(origin string) uint64 {
	sum := sha256.Sum256([]byte(origin))
	return binary.BigEndian.Uint64(sum[:])
}

// Append encodes the marks behind dst.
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

// maxMarks bounds what a stranger can make us keep.
const maxMarks = 4096

func (m Marks) has() bool      { return len(m) > 0 }
func (m Marks) emptied() Marks { return m[:0] }

// read adds encoded marks, packed or one by one. Sequence numbers without an
// origin, or the other way round, are malformed.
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

// join puts a behind b. What a decoder is given is never written to: it has no room
// behind it, so that append copies.
func join(a, b []byte) []byte {
	if len(a) == 0 {
		return b
	}
	return append(a, b...)
}

// String is the marks as an opaque word a client sends back.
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

// Sort puts the marks in the order of their origins, as they travel.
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

// Seq is how far an origin has been folded; 0 where it is not known.
func (m Marks) Seq(origin uint64) uint64 {
	for i := range m {
		if m[i].Origin == origin {
			return m[i].Seq
		}
	}
	return 0
}

// Covers reports whether nothing in seen is beyond m.
func (m Marks) Covers(seen Marks) bool {
	for i := range seen {
		if i < len(m) && m[i].Origin == seen[i].Origin && m[i].Seq >= seen[i].Seq {
			continue // nearly always, which spares the search
		}
		if m.Seq(seen[i].Origin) < seen[i].Seq {
			return false
		}
	}
	return true
}

// Merge returns marks that cover both: what a reader keeps after an answer.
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
