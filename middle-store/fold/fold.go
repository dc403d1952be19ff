package fold

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/maphash"

	"qianma/nucleic/nucleicpb"
	"qianma/vaccine/vaccinepb"
)

// Subsystems whose facts can be folded.
const (
	Nucleic = "nucleic"
	Vaccine = "vaccine"
)

// ErrNotFolded means that this build cannot apply a fact. The store sets the fact aside, and a newer build may apply it.
var ErrNotFolded = errors.New("fold: a fact this build does not understand")

// Writer receives rows. The slices are valid only during the call. A key that is set again always has the
// same value as before.
type Writer interface {
	Set(key, value []byte)
}

// Folder turns facts into rows. The zero value is ready to use. It keeps scratch space, and remembers which
// tubes received swabs most recently.
type Folder struct {
	fact  nucleicpb.Fact
	key   []byte
	spans *[recentSpans]uint64
}

// recentSpans is how many tubes being filled are remembered, so that a pool of twenty writes one tube row in
// addition to the rows of its people.
const recentSpans = 1 << 14

// seed makes hashes differ between processes, so that a sender cannot choose barcodes that collide.
var seed = maphash.MakeSeed()

// Forget clears the Folder's memory of recent rows. Call it when emitted rows are discarded, or else the
// Folder may skip them as duplicates later.
func (f *Folder) Forget() { f.spans = nil }

// addSwabbedRow adds the row that records a swab in a tube's time span, unless that row was added recently.
func (f *Folder) addSwabbedRow(w Writer, m *nucleicpb.Registered) {
	f.key = swabbedKey(f.key[:0], m)
	if f.spans == nil {
		f.spans = new([recentSpans]uint64)
	}
	n := maphash.Bytes(seed, f.key) | 1
	if last := &f.spans[n>>1%recentSpans]; *last != n {
		*last = n
		w.Set(f.key, nil)
	}
}

// Fold adds the rows of one fact of a subsystem. If it returns an error, it has added no row.
func (f *Folder) Fold(w Writer, subsystem string, fact []byte) error {
	switch subsystem {
	case Nucleic:
		return f.foldNucleic(w, fact)
	case Vaccine:
		return f.foldVaccine(w, fact)
	}
	return fmt.Errorf("%w: subsystem %q", ErrNotFolded, subsystem)
}

func (f *Folder) foldVaccine(w Writer, fact []byte) error {
	v, err := vaccinepb.Decode(fact)
	if err != nil {
		return notFolded(err)
	}
	if v.IsMark() {
		return nil
	}
	person, id := v.PersonOf(), vaccinepb.IDOf(fact)
	if v.IsCovid() {
		f.key = append(append(personKey(f.key[:0], person[:]), personVaccine), id[:]...)
	} else {
		f.key = append(immunisedKey(f.key[:0], person[:]), id[:]...)
	}
	w.Set(f.key, fact)
	return nil
}

func (f *Folder) foldNucleic(w Writer, fact []byte) error {
	fact, _ = nucleicpb.CutParticulars(fact) // a middle store holds no names, not even encrypted
	kind, err := f.fact.Decode(fact)
	if err != nil {
		return notFolded(err)
	}
	switch kind {
	case nucleicpb.KindRegistered:
		return f.registered(w, &f.fact.Registered)
	case nucleicpb.KindResulted:
		return f.resulted(w, tubeResult, &f.fact.Resulted)
	case nucleicpb.KindAmended:
		return f.resulted(w, tubeAmended, &f.fact.Amended.Result)
	case nucleicpb.KindCorrected:
		return f.corrected(w, &f.fact.Corrected)
	case nucleicpb.KindBoxed:
		return f.boxed(w, &f.fact.Boxed)
	case nucleicpb.KindLabReceived:
		return f.labReceived(w, &f.fact.LabReceived)
	case nucleicpb.KindListed, nucleicpb.KindFound, nucleicpb.KindSampled, nucleicpb.KindCounted:
		return foldAssay(w, &f.fact, fact)
	}
	return nil // other kinds affect no person's answer
}

func (f *Folder) registered(w Writer, m *nucleicpb.Registered) error {
	if !isValidName(m.Tube) || len(m.Person) != personSize || !m.Pool.Known() {
		return notFolded(nucleicpb.ErrMalformed)
	}
	if m.Outlives != 0 {
		f.key = lateKey(f.key[:0], m)
		w.Set(f.key, nil)
	}
	if nucleicpb.IsNameless(m.Person) {
		f.key = reboundKey(f.key[:0], m)
	} else {
		f.key = registeredKey(f.key[:0], m.Person, m.SampledAt, m.Rev(), byte(m.Pool), m.Tube)
	}
	w.Set(f.key, nil)
	f.addSwabbedRow(w, m)
	f.recalled(w, m.Tube, m.Recalls)
	return nil
}

func (f *Folder) recalled(w Writer, tube, recalls []byte) {
	for swab := range nucleicpb.Recalled(tube, recalls) {
		f.key = reboundKey(f.key[:0], &swab)
		w.Set(f.key, nil)
	}
}

func (f *Folder) resulted(w Writer, kind byte, m *nucleicpb.Resulted) error {
	if !isValidName(m.Tube) || len(m.Lab) > maxName || !m.Foldable() {
		return notFolded(nucleicpb.ErrMalformed)
	}
	f.key = resultKey(f.key[:0], kind, m.Tube, m.Revision, byte(m.Outcome), m.Lab)
	for _, t := range [...]int64{m.ReportedAt, m.TestedAt, m.ReceivedAt} {
		f.key = binary.BigEndian.AppendUint64(f.key, ordered(t))
	}
	if kind == tubeAmended || m.Alone != 0 {
		f.key = append(f.key, byte(m.Status))
	}
	if m.Alone != 0 {
		f.key = append(f.key, byte(m.Alone))
	}
	w.Set(f.key, nil)
	if m.Outcome.Known() && m.Outcome != nucleicpb.OutcomeNegative { // each can cause a conflict with another outcome
		f.key = positiveKey(f.key[:0], m.ReportedAt, m.Tube)
		w.Set(f.key, nil)
	}
	return nil
}

func (f *Folder) corrected(w Writer, m *nucleicpb.Corrected) error {
	if !isValidName(m.Tube) || len(m.Lab) > maxName {
		return notFolded(nucleicpb.ErrMalformed)
	}
	if len(m.Person) == 0 {
		if !m.Outcome.Known() && m.Outcome != nucleicpb.OutcomeUnknown { // a withdrawal has OutcomeUnknown
			return notFolded(nucleicpb.ErrMalformed)
		}
		f.key = resultKey(f.key[:0], tubeVoid, m.Tube, m.Revision, byte(m.Outcome), m.Lab)
		if m.TestedAt != 0 || m.NamesReport() {
			f.key = binary.BigEndian.AppendUint64(f.key, ordered(m.TestedAt))
		}
		if m.NamesReport() {
			f.key = append(binary.BigEndian.AppendUint64(f.key, ordered(m.ReportedAt)), byte(m.Status))
		}
		f.setWithTime(w, m.SaidAt())
		return nil
	}
	if len(m.Person) != personSize {
		return notFolded(nucleicpb.ErrMalformed)
	}
	if m.Rebind != nil {
		bound, ok := m.Bound()
		if !ok {
			return notFolded(nucleicpb.ErrMalformed)
		}
		bound.Tube = m.Tube
		if err := f.registered(w, &bound); err != nil {
			return err
		}
		f.key = reboundKey(f.key[:0], &bound)
		w.Set(f.key, nil)
	}
	f.recalled(w, m.Tube, m.Recalls)
	if nucleicpb.IsNameless(m.Person) {
		return nil
	}
	f.key = voidKey(f.key[:0], m.Person, max(1, m.Revision), m.Tube)
	w.Set(f.key, nil)
	f.key = unboundKey(f.key[:0], m.Person, max(1, m.Revision), m.Tube)
	f.setWithTime(w, m.SaidAt())
	return nil
}

// setWithTime adds the row in f.key, which has no timestamp, and a second row with the time of its fact.
func (f *Folder) setWithTime(w Writer, at int64) {
	w.Set(f.key, nil)
	n := len(f.key)
	f.key = datedKey(f.key, f.key, at)
	w.Set(f.key[n:], nil)
}

func (f *Folder) boxed(w Writer, m *nucleicpb.Boxed) error {
	if !isValidName(m.Tube) || !isValidName(m.Box) {
		return notFolded(nucleicpb.ErrMalformed)
	}
	f.key = append(append(nameKey(f.key[:0], tagTube, m.Tube), tubeBoxed), m.Box...)
	f.setWithTime(w, m.PackedAt)
	return nil
}

func (f *Folder) labReceived(w Writer, m *nucleicpb.LabReceived) error {
	tag, name, kind := byte(tagTube), m.Tube, byte(tubeReceived)
	if len(m.Tube) == 0 {
		tag, name, kind = tagBox, m.Box, boxReceived
	}
	if !isValidName(name) {
		return notFolded(nucleicpb.ErrMalformed)
	}
	f.key = append(nameKey(f.key[:0], tag, name), kind)
	f.key = binary.BigEndian.AppendUint64(f.key, ordered(m.ReceivedAt))
	w.Set(f.key, nil)
	return nil
}

func isValidName(name []byte) bool { return len(name) > 0 && len(name) <= maxName }

func notFolded(err error) error { return fmt.Errorf("%w: %w", ErrNotFolded, err) }
