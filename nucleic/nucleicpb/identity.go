package nucleicpb

import (
	"bytes"

	"google.golang.org/protobuf/encoding/protowire"
)

// AppendIdentity appends the fact's deduplication key to dst: two facts with equal identities are the same fact,
// even if other fields differ. Identity is defined only here, and every store keys by it.
func (f *Fact) AppendIdentity(dst []byte) []byte {
	dst = append(dst, byte(f.Kind))
	switch f.Kind {
	case KindSiteOpened:
		dst = appendPart(dst, f.SiteOpened.Site)
	case KindTubeOpened:
		dst = appendPart(dst, f.TubeOpened.Tube)
	case KindRegistered:
		m := &f.Registered
		dst = protowire.AppendVarint(appendPart(appendPart(dst, m.Tube), m.Person), uint64(m.Rev()))
	case KindTubeSealed:
		dst = appendPart(dst, f.TubeSealed.Tube)
	case KindBoxed:
		dst = appendPart(appendPart(dst, f.Boxed.Tube), f.Boxed.Box)
	case KindLabReceived:
		m := &f.LabReceived
		dst = appendPart(appendPart(appendPart(dst, m.Tube), m.Box), m.Lab)
	case KindResulted:
		m := &f.Resulted
		dst = appendResult(dst, m.Tube, m.Revision, m.Lab, m.Outcome)
	case KindAmended:
		m := &f.Amended.Result
		dst = append(appendResult(dst, m.Tube, m.Revision, m.Lab, m.Outcome), byte(m.Status))
		dst = protowire.AppendVarint(protowire.AppendVarint(dst, uint64(m.TestedAt)), uint64(m.ReportedAt))
	case KindListed, KindFound, KindSampled, KindCounted, KindIdentified:
		dst = f.Append(dst)
	case KindProposed:
		dst = appendPart(dst, f.Proposed.ID)
	case KindDecided:
		dst = append(appendPart(appendPart(dst, f.Decided.ID), f.Decided.By), byte(f.Decided.Decision))
	case KindCorrected:
		m := &f.Corrected
		dst = appendResult(dst, m.Tube, m.Revision, m.Lab, m.Outcome)
		dst = appendPart(dst, m.Person)
		bound, rebinds := m.Bound()
		if rebinds {
			dst = appendPart(dst, bound.Person)
		}
		if IsNameless(m.Person) || IsNameless(bound.Person) { // without its persons, only the full content identifies it
			dst = m.Append(dst)
		}
		if m.TestedAt != 0 || m.NamesReport() {
			dst = protowire.AppendVarint(dst, uint64(m.TestedAt))
		}
		if m.NamesReport() {
			dst = append(protowire.AppendVarint(dst, uint64(m.ReportedAt)), byte(m.Status))
		}
	}
	if f.Again() {
		dst = protowire.AppendVarint(dst, uint64(f.At()))
	}
	if m := f.Result(); m != nil && m.Alone != 0 {
		dst = append(dst, byte(m.Alone))
	}
	if f.Kind == KindResulted && f.Resulted.Again == AgainByTest {
		dst = protowire.AppendVarint(append(dst, 0), uint64(f.Resulted.TestedAt))
	}
	return dst
}

// AgainByTest is the value of Resulted.Again that adds the testing time to the result's identity. One export may
// report several uses of a barcode.
const AgainByTest = 2

// Again reports whether the fact is marked as belonging to a later use of its barcode.
func (f *Fact) Again() bool {
	switch f.Kind {
	case KindTubeOpened:
		return f.TubeOpened.Again != 0
	case KindRegistered:
		return f.Registered.Again != 0
	case KindTubeSealed:
		return f.TubeSealed.Again != 0
	case KindBoxed:
		return f.Boxed.Again != 0
	case KindLabReceived:
		return f.LabReceived.Again != 0
	case KindResulted:
		return f.Resulted.Again != 0
	}
	return false
}

func appendPart(dst, p []byte) []byte { return protowire.AppendBytes(dst, p) }

func appendResult(dst, tube []byte, revision uint32, lab []byte, o Outcome) []byte {
	dst = protowire.AppendVarint(appendPart(dst, tube), uint64(revision))
	return protowire.AppendVarint(appendPart(dst, lab), uint64(uint32(o)))
}

// Stands reports whether f, encoded as rawF, wins over g, encoded as rawG, which has the same identity. The
// earlier time wins. Ties go to a swab that outlives an erasure, then to the smaller encoding. Sites are the
// exception: the latest opening wins, and so renames the site.
func Stands(f *Fact, rawF []byte, g *Fact, rawG []byte) bool {
	if f.Kind == KindSiteOpened {
		return before(g.At(), rawG, f.At(), rawF)
	}
	if f.Kind == KindRegistered && f.At() == g.At() && f.Registered.Outlives != g.Registered.Outlives {
		return f.Registered.Outlives > g.Registered.Outlives
	}
	return before(f.At(), rawF, g.At(), rawG)
}

// StandsOver reports whether m, encoded as raw, wins over other, encoded as rawOther, when both register the same
// person in the same tube. The later revision wins; within a revision, the rule of Stands applies. Both encodings
// are of the Registered message, without the enclosing Fact.
func (m *Registered) StandsOver(raw []byte, other *Registered, rawOther []byte) bool {
	if m.Rev() != other.Rev() {
		return m.Rev() > other.Rev()
	}
	if m.SampledAt == other.SampledAt && m.Outlives != other.Outlives {
		return m.Outlives > other.Outlives
	}
	return before(m.SampledAt, raw, other.SampledAt, rawOther)
}

func before(at int64, raw []byte, otherAt int64, otherRaw []byte) bool {
	if at != otherAt {
		return at < otherAt
	}
	return bytes.Compare(raw, otherRaw) < 0
}

// Voids reports whether the correction voids the result.
func (m *Corrected) Voids(r *Resulted) bool {
	return len(m.Person) == 0 && m.Revision == r.Revision && m.Outcome == r.Outcome && m.Status == r.Status &&
		(m.TestedAt == 0 || m.TestedAt == r.TestedAt) && (m.ReportedAt == 0 || m.ReportedAt == r.ReportedAt) &&
		bytes.Equal(m.Tube, r.Tube) && bytes.Equal(m.Lab, r.Lab)
}

// NamesReport reports whether the correction identifies one report among several of the same test. Corrections
// from release 0.2 do not.
func (m *Corrected) NamesReport() bool { return m.ReportedAt != 0 || m.Status != StatusFinal }
