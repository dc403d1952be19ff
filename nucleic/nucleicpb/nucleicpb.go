package nucleicpb

import (
	"errors"
)

// Errors of decoding.
var (
	// ErrMalformed: the bytes are not of this contract.
	ErrMalformed = errors.New("nucleicpb: malformed fact")
	// ErrUnknownKind: a fact of a kind that this build does not know. A newer
	// build may.
	ErrUnknownKind = errors.New("nucleicpb: fact of an unknown kind")
)

// PersonSize is the length of a person in bytes.
const PersonSize = 16

// Flags of a registration: what was odd about the person's document. None is
// ever a reason to refuse a swab.
const (
	FlagCheckDigit uint32 = 1 << 0
	FlagBirthDate  uint32 = 1 << 1
	FlagOldForm    uint32 = 1 << 2
	FlagOtherKind  uint32 = 1 << 3
)

// Rev is the revision of the binding; the contract lets 0 stand for 1.
func (m *Registered) Rev() uint32 { return max(1, m.Revision) }

// Bound is the registration that takes the place of the voided one; ok is
// false where there is none.
func (m *Corrected) Bound() (r Registered, ok bool) {
	ok = m.Rebind != nil && r.Decode(m.Rebind) == nil
	return r, ok
}

// Encoded is a message that is kept as its bytes: what a newer build has added to it
// is still there.
type Encoded []byte

// Registered decodes it; the zero value where there is none.
func (e Encoded) Registered() (r Registered) {
	_ = r.Decode(e) // read has checked it
	return r
}

func (e Encoded) has() bool                { return e != nil }
func (Encoded) emptied() Encoded           { return nil }
func (e Encoded) Append(dst []byte) []byte { return append(dst, e...) }

// read takes an encoded Registered. A message that stands twice is merged, and to merge
// encodings is to put one behind the other.
func (e *Encoded) read(r reader) bool {
	raw := r.buf[r.at:r.end:r.end]
	if *e != nil {
		raw = append(*e, raw...)
	}
	*e = raw
	return new(Registered).read(r)
}

// Split tells a fact's kind and returns the message inside it, which aliases
// fact. A fact holds exactly one message.
func Split(fact []byte) (Kind, []byte, error) {
	kind, body, ok := split(fact, kindLast)
	switch {
	case !ok || len(fact) == 0:
		return KindUnknown, nil, ErrMalformed
	case kind == KindUnknown:
		return KindUnknown, nil, ErrUnknownKind
	}
	return kind, body, nil
}

// Decode reads a fact. Only the message named by the kind is written; what it
// holds aliases fact.
func (f *Fact) Decode(fact []byte) (Kind, error) {
	kind, body, err := Split(fact)
	if err == nil {
		err = f.decode(kind, body)
	}
	if err != nil {
		f.Kind = KindUnknown
	}
	return f.Kind, err
}

// Tube is the tube the fact is about; nil for a site and for a whole box.
func (f *Fact) Tube() []byte {
	switch f.Kind {
	case KindTubeOpened:
		return f.TubeOpened.Tube
	case KindRegistered:
		return f.Registered.Tube
	case KindTubeSealed:
		return f.TubeSealed.Tube
	case KindBoxed:
		return f.Boxed.Tube
	case KindLabReceived:
		return f.LabReceived.Tube
	case KindResulted, KindAmended:
		return f.Result().Tube
	case KindCorrected:
		return f.Corrected.Tube
	case KindProposed:
		return f.Proposed.Tube
	case KindDecided:
		return f.Decided.Tube
	case KindFound:
		return f.Found.Result.Tube
	case KindSampled:
		return f.Sampled.Tube
	case KindIdentified:
		return f.Identified.Tube
	}
	return nil
}

// Unwrap is the fact that a Submitted command asks for. Any other command is that fact itself.
func Unwrap(command []byte) []byte {
	var s Submitted
	if kind, body, _ := Split(command); kind == KindSubmitted && s.Decode(body) == nil {
		return s.Fact
	}
	return command
}

// Subject is the tube that an encoded fact is about, and its kind: what a trace follows. What
// is of another contract is about none.
func Subject(fact []byte) (tube []byte, kind string) {
	var f Fact
	if _, err := f.Decode(Unwrap(fact)); err != nil {
		return nil, ""
	}
	return f.Tube(), f.Kind.String()
}

// At is when the fact happened, by whoever witnessed it.
func (f *Fact) At() int64 {
	switch f.Kind {
	case KindSiteOpened:
		return f.SiteOpened.OpenedAt
	case KindTubeOpened:
		return f.TubeOpened.OpenedAt
	case KindRegistered:
		return f.Registered.SampledAt
	case KindTubeSealed:
		return f.TubeSealed.SealedAt
	case KindBoxed:
		return f.Boxed.PackedAt
	case KindLabReceived:
		return f.LabReceived.ReceivedAt
	case KindResulted, KindAmended:
		return f.Result().ReportedAt
	case KindCorrected:
		return f.Corrected.CorrectedAt
	case KindProposed:
		return f.Proposed.ProposedAt
	case KindDecided:
		return f.Decided.DecidedAt
	case KindFound:
		return f.Found.Result.TestedAt
	case KindSampled:
		return max(f.Sampled.Swab.Registered().SampledAt, f.Sampled.Void.Registered().SampledAt)
	case KindIdentified:
		return f.Identified.SampledAt
	}
	return 0
}
