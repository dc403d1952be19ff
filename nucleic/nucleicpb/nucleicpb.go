package nucleicpb

import (
	"errors"
)

// Errors of decoding.
var (
	// ErrMalformed means that the bytes are not a valid nucleic fact.
	ErrMalformed = errors.New("nucleicpb: malformed fact")
	// ErrUnknownKind means that this build does not know the fact's kind. A newer build may.
	ErrUnknownKind = errors.New("nucleicpb: fact of an unknown kind")
)

// PersonSize is the length of a person's pseudonym in bytes.
const PersonSize = 16

// Flags of a registration, which record anomalies in the person's identity document. No flag is ever a reason to
// refuse a swab.
const (
	FlagCheckDigit uint32 = 1 << 0
	FlagBirthDate  uint32 = 1 << 1
	FlagOldForm    uint32 = 1 << 2
	FlagOtherKind  uint32 = 1 << 3
)

// Rev returns the registration's revision. A stored 0 means 1.
func (m *Registered) Rev() uint32 { return max(1, m.Revision) }

// Bound returns the registration that replaces the voided registration. ok is false if there is no replacement.
func (m *Corrected) Bound() (r Registered, ok bool) {
	ok = m.Rebind != nil && r.Decode(m.Rebind) == nil
	return r, ok
}

// Encoded is a message kept in encoded form, which preserves the fields that a newer build has added.
type Encoded []byte

// Registered decodes the message. It returns the zero value if e is empty.
func (e Encoded) Registered() (r Registered) {
	_ = r.Decode(e) // read has checked it
	return r
}

func (e Encoded) has() bool                { return e != nil }
func (Encoded) emptied() Encoded           { return nil }
func (e Encoded) Append(dst []byte) []byte { return append(dst, e...) }

// read consumes an encoded Registered. Protobuf merges a message field that occurs twice, and concatenating the
// encodings has that effect.
func (e *Encoded) read(r reader) bool {
	raw := r.buf[r.at:r.end:r.end]
	if *e != nil {
		raw = append(*e, raw...)
	}
	*e = raw
	return new(Registered).read(r)
}

// Split returns a fact's kind and the message inside it, which aliases fact. A fact holds exactly one message.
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

// Decode decodes a fact. It writes only the message of the fact's kind, whose byte slices alias fact.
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

// Tube returns the code of the fact's tube, or nil for a fact about a site or a whole box.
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

// Unwrap returns the fact inside a Submitted command. It returns any other command unchanged.
func Unwrap(command []byte) []byte {
	var s Submitted
	if kind, body, _ := Split(command); kind == KindSubmitted && s.Decode(body) == nil {
		return s.Fact
	}
	return command
}

// Subject returns the tube and kind of an encoded fact, for tracing. It returns zero values if the bytes are not a
// nucleic fact.
func Subject(fact []byte) (tube []byte, kind string) {
	var f Fact
	if _, err := f.Decode(Unwrap(fact)); err != nil {
		return nil, ""
	}
	return f.Tube(), f.Kind.String()
}

// At returns the fact's event time, as reported by its sender.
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
