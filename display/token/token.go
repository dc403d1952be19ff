package token

import (
	"crypto/sha256"
	"encoding/binary"
	"strconv"
	"time"
)

// A token's prefix names its layout. PrefixHolder is used only if the claims have a Holder, so that older
// releases can still read all other tokens.
const (
	Prefix       = "QM1:"
	PrefixHolder = "QM2:"
)

// Kind says how a token was meant to be used. Numbers never change.
type Kind uint8

// The kinds of token.
const (
	Online  Kind = 1 // fetched a moment ago; counts for Kind.Life
	Offline Kind = 2 // kept for a day without network; a gate may refuse it
)

// Life is how long a token of this kind counts.
func (k Kind) Life() time.Duration {
	if k == Offline {
		return 24 * time.Hour
	}
	return time.Minute
}

// String is "online" or "offline".
func (k Kind) String() string {
	switch k {
	case Online:
		return "online"
	case Offline:
		return "offline"
	}
	return "unknown"
}

// Colour is a displayed colour. Numbers never change.
type Colour uint8

// The displayed colours, from best to worst.
const (
	Green  Colour = 1
	Yellow Colour = 2
	Orange Colour = 3
	Red    Colour = 4
)

// String is the colour's name in the API.
func (c Colour) String() string {
	switch c {
	case Green:
		return "green"
	case Yellow:
		return "yellow"
	case Orange:
		return "orange"
	case Red:
		return "red"
	}
	return "unknown"
}

// Flags qualify a statement.
type Flags uint8

// The flags of a statement.
const (
	Stale   Flags = 1 << 0 // the data behind the colour was older than the rule set calls fresh
	Managed Flags = 1 << 1 // green, but under management
)

// Claims is what a token states.
type Claims struct {
	Kind    Kind
	Issuer  string // carrier that signed; at most 16 bytes
	Subject [SubjectSize]byte
	Colour  Colour
	Level   uint8 // read it with RiskLevel and TestValidFor
	Issued  int64 // Unix seconds
	Expires int64 // Unix seconds; the first second in which it no longer counts
	AsOf    int64 // Unix seconds: how far the data behind the colour reached; 0: no data
	Flags   Flags
	Holder  Holder
}

// SubjectSize is the length of a blinded subject in bytes.
const SubjectSize = 12

// Subject blinds a person's pseudonym with the second of issue.
func Subject(person [16]byte, issued int64) (s [SubjectSize]byte) {
	var msg [17 + 16 + 8]byte
	copy(msg[:], "qianma subject 1:")
	copy(msg[17:], person[:])
	binary.BigEndian.PutUint64(msg[33:], uint64(issued))
	sum := sha256.Sum256(msg[:])
	copy(s[:], sum[:])
	return s
}

// OnlineDigestSize is how many bytes of Subject an online token keeps. The rest is for the issuing province.
const OnlineDigestSize = 8

// Belongs reports whether the token was issued for the person.
func (c *Claims) Belongs(person [16]byte) bool {
	want := Subject(person, c.Issued)
	if c.Kind == Online {
		copy(want[OnlineDigestSize:], c.Subject[OnlineDigestSize:])
	}
	return want == c.Subject
}

// Holder lets a gate check that a document belongs to a token's holder. Mark is a 16-bit hash of the document and the day
// of issue. Some hundred people of a province share it, and it changes daily, so a collection of tokens identifies
// nobody.
type Holder struct {
	Known bool
	Mark  uint16
}

// chinaTime is the offset of China Standard Time in seconds: a day begins there.
const chinaTime = 8 * 3600

// HolderOf returns the mark of a document, such as "resident:11010519491231002X", in tokens of
// that day.
func HolderOf(document string, issued int64) Holder {
	sum := sha256.Sum256([]byte("qianma holder 1:" + strconv.FormatInt((issued+chinaTime)/86400, 10) + ":" + document))
	return Holder{true, binary.BigEndian.Uint16(sum[:])}
}

// Reason says, for programs, why a token was refused. Reasons are stable.
type Reason string

// Why a token can be refused.
const (
	Malformed    Reason = "malformed"
	UnknownKey   Reason = "unknown_key"
	BadSignature Reason = "bad_signature"
	Expired      Reason = "expired"
	NotYetValid  Reason = "not_yet_valid"
)

// Refusal is the error of Open and Verify.
type Refusal struct {
	Reason  Reason
	Message string // a plain sentence that continues "the token is refused: "
}

// Error returns the reason and the message.
func (r *Refusal) Error() string { return "token: " + string(r.Reason) + ": " + r.Message }

func refuse(r Reason, message string) *Refusal { return &Refusal{r, message} }
