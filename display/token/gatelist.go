package token

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"time"
)

// GateList says without a network whether a document may be that of somebody who is
// restricted in a division. It is a Golomb-coded set (as in BIP 158) of digests under a
// key of its own, so that two lists have nothing in common that could be compared. What
// is not on it is certainly not restricted as of that time; one in OneIn of the others
// seems to be on it, so a hit is a reason to ask and never a colour.
//
// It keeps nobody's number. Whoever holds a list can try numbers on it, so it is for
// gates alone, and for a day.
type GateList struct {
	Format   int    `json:"format"`
	Division string `json:"division"`
	AsOf     string `json:"as_of"`   // RFC 3339
	People   int    `json:"people"`  // the number of documents on the list
	Missing  int    `json:"missing"` // restricted people whose document is unknown
	OneIn    int    `json:"one_in"`  // the false-positive rate is 1/OneIn
	Key      string `json:"key"`
	Filter   string `json:"filter"`    // base64
	KeyID    string `json:"kid"`       // of the key that signed
	Signed   string `json:"signature"` // base64

	// PositivesUnknown warns that positives may be neither listed nor counted. It is not signed.
	PositivesUnknown bool `json:"positives_unknown,omitempty"`
}

// The parameters of the list's format. Verify refuses any other format.
const (
	gateFormat = 1
	gateBits   = 10 // of a remainder; also the logarithm of OneIn
	gateOneIn  = 1 << gateBits
	gateKey    = 16
)

// NewGateList lists documents, each as "kind:number" after identity's Normalize, and
// signs. missing is how many more people are restricted.
func NewGateList(s Signer, division string, asOf time.Time, documents []string, missing int) (*GateList, error) {
	b := NewGateListBuilder()
	for _, d := range documents {
		b.Add(d)
	}
	return b.Sign(s, division, asOf, missing)
}

// GateListBuilder makes a list of more documents than should be held in memory. It keeps eight bytes of each.
type GateListBuilder struct {
	key     string
	digests []uint64
}

// NewGateListBuilder begins a list with a new key.
func NewGateListBuilder() *GateListBuilder {
	var key [gateKey]byte
	_, _ = rand.Read(key[:]) // never fails
	return &GateListBuilder{key: hex.EncodeToString(key[:])}
}

// Add lists a document, in the form that NewGateList takes.
func (b *GateListBuilder) Add(document string) {
	b.digests = append(b.digests, gateDigest(b.key, document))
}

// Sign completes the list. Nothing may be added afterwards.
func (b *GateListBuilder) Sign(s Signer, division string, asOf time.Time, missing int) (*GateList, error) {
	marks := b.digests
	l := &GateList{Format: gateFormat, Division: division, AsOf: asOf.UTC().Format(time.RFC3339), People: len(marks), Missing: missing, OneIn: gateOneIn,
		Key: b.key, KeyID: hex.EncodeToString(s.KeyID())}
	for i := range marks {
		marks[i] %= l.markRange()
	}
	slices.Sort(marks)
	var w bits
	last := uint64(0)
	for _, m := range marks {
		w.rice(m - last)
		last = m
	}
	l.Filter = base64.StdEncoding.EncodeToString(w.out)
	signature, err := s.Sign(l.statement())
	if err != nil {
		return nil, fmt.Errorf("token: sign: %w", err)
	}
	l.Signed = base64.StdEncoding.EncodeToString(signature)
	return l, nil
}

// gateDigest has 48 bits, so that it fits a JavaScript number.
func gateDigest(key, document string) uint64 {
	sum := sha256.Sum256([]byte("qianma gate list 1:" + key + ":" + document))
	return binary.BigEndian.Uint64(sum[:]) >> 16
}

func (l *GateList) markRange() uint64 { return uint64(max(l.People, 1)) * gateOneIn }

// mark returns a document's value in the set.
func (l *GateList) mark(document string) uint64 { return gateDigest(l.Key, document) % l.markRange() }

// statement returns the bytes that are signed.
func (l *GateList) statement() []byte {
	return fmt.Appendf(nil, "qianma gate list %d\n%s\n%s\n%d\n%d\n%d\n%s\n%s", l.Format, l.Division, l.AsOf, l.People, l.Missing, l.OneIn, l.Key, l.Filter)
}

// Verify checks the list's signature, and that it is from today in China. The
// error is a *Refusal.
func (l *GateList) Verify(set *KeySet, now time.Time) error {
	kid, err := hex.DecodeString(l.KeyID)
	at, timeErr := time.Parse(time.RFC3339, l.AsOf)
	signature, signatureErr := base64.StdEncoding.DecodeString(l.Signed)
	if l.Format != gateFormat || l.OneIn != gateOneIn || l.People < 0 || err != nil || timeErr != nil || signatureErr != nil {
		return refuse(Malformed, "it is not a list that this program knows")
	}
	key, ok := set.find(kid)
	switch {
	case !ok || at.Before(key.NotBefore) || !at.Before(key.NotAfter):
		return refuse(UnknownKey, "it was signed with a key that does not count")
	case key.Verifier.Verify(l.statement(), signature) != nil:
		return refuse(BadSignature, "its signature does not match its content")
	case at.After(now.Add(Leeway)):
		return refuse(NotYetValid, "it was made in the future of this device's clock")
	case (at.Unix()+chinaTime)/86400 != (now.Unix()+chinaTime)/86400:
		return refuse(Expired, "it is of another day: fetch today's")
	}
	return nil
}

// Has reports whether a document ("kind:number") seems to be on the list.
func (l *GateList) Has(document string) bool {
	raw, err := base64.StdEncoding.DecodeString(l.Filter)
	r, want, at := bits{out: raw}, l.mark(document), uint64(0)
	for range l.People {
		step, ok := r.read()
		if at += step; err != nil || !ok || at > want {
			return false
		}
		if at == want {
			return true
		}
	}
	return false
}

// String keeps the key out of logs.
func (l *GateList) String() string {
	return strings.Join([]string{"gate list", l.Division, l.AsOf}, " ")
}

// bits writes and reads Rice codes, the highest bit of a byte first.
type bits struct {
	out []byte
	at  int // the next bit
}

func (b *bits) add(bit uint64) {
	if b.at%8 == 0 {
		b.out = append(b.out, 0)
	}
	b.out[b.at/8] |= byte(bit) << (7 - b.at%8)
	b.at++
}

// rice writes a number: ones for its upper part and a zero, then its lower bits.
func (b *bits) rice(n uint64) {
	for range n >> gateBits {
		b.add(1)
	}
	b.add(0)
	for i := gateBits - 1; i >= 0; i-- {
		b.add(n >> i & 1)
	}
}

func (b *bits) bit() (uint64, bool) {
	if b.at >= 8*len(b.out) {
		return 0, false
	}
	bit := b.out[b.at/8] >> (7 - b.at%8) & 1
	b.at++
	return uint64(bit), true
}

func (b *bits) read() (n uint64, ok bool) {
	for {
		one, more := b.bit()
		if !more {
			return 0, false
		}
		if one == 0 {
			break
		}
		n++
	}
	for range gateBits {
		low, more := b.bit()
		if !more {
			return 0, false
		}
		n = n<<1 | low
	}
	return n, true
}
