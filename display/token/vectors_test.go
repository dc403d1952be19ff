package token

import (
	"bytes"
	"crypto/ed25519"
	"encoding/hex"
	"encoding/json"
	"errors"
	"flag"
	"os"
	"strings"
	"testing"
	"time"
)

var writeVectors = flag.Bool("write-vectors", false, "rewrite the published test vectors")

const (
	vectorsFile    = "../../docs/reference/qr-vectors.json"
	vectorIssued   = 1667260800 // 08:00 in China
	vectorDocument = "resident:11010519491231002X"
)

type vector struct {
	Name   string         `json:"name"`
	Token  string         `json:"token"`
	Now    int64          `json:"now"`
	Result Reason         `json:"result"`
	Claims map[string]any `json:"claims,omitempty"`
}

// TestPublishedVectors checks that Verify gives each vector's stated result, and that the file
// for gate vendors holds exactly these vectors. A change of the token format therefore fails here.
func TestPublishedVectors(t *testing.T) {
	private := ed25519.NewKeyFromSeed(bytes.Repeat([]byte{1}, ed25519.SeedSize))
	public, from := private.Public().(ed25519.PublicKey), time.Unix(vectorIssued, 0).UTC()
	keys := &KeySet{[]Key{{keyID(public), "unicom", from, from.Add(time.Hour), public, edVerifier(public), EdDSA.Name}}}
	vectors := makeVectors(t, NewEdSigner(private))
	for i, v := range vectors {
		c, err := Verify(keys, v.Token, time.Unix(v.Now, 0))
		got := Reason("valid")
		if refusal, ok := errors.AsType[*Refusal](err); ok {
			got = refusal.Reason
		} else {
			vectors[i].Claims = claimsByName(c)
		}
		if got != v.Result {
			t.Errorf("%s: %s, want %s", v.Name, got, v.Result)
		}
	}
	want, err := json.MarshalIndent(map[string]any{"key_set": keys, "document": vectorDocument, "vectors": vectors, "stamps": makeStamps(vectors[3].Token)}, "", "  ")
	if err == nil && *writeVectors {
		err = os.WriteFile(vectorsFile, append(want, '\n'), 0o644)
	}
	if err != nil {
		t.Fatal(err)
	}
	if published, err := os.ReadFile(vectorsFile); err != nil || !bytes.Equal(bytes.TrimSpace(published), want) {
		t.Errorf("%s differs (%v); after adding a vector, run this test with -write-vectors", vectorsFile, err)
	}
	if page, err := os.ReadFile("../../docs/reference/qr-format.md"); err != nil || !bytes.Contains(page, []byte(vectors[0].Token)) {
		t.Errorf("the page's example is not the first vector (%v)", err)
	}
}

// stampVector is what an app must show at a time.
type stampVector struct {
	Saved
	Now  int64  `json:"now"`
	Text string `json:"text"`
}

func makeStamps(offline string) (stamps []stampVector) {
	saved := Saved{offline, "000102030405060708090A0B0C0D0E0F", "F0E1D2C3B4A5968778695A4B3C2D1E0F"}
	for _, secondsLater := range []int64{0, 29, 30, 80000} {
		now := vectorIssued + secondsLater
		stamps = append(stamps, stampVector{saved, now, saved.At(time.Unix(now, 0))})
	}
	return stamps
}

func claimsByName(c Claims) map[string]any {
	named := map[string]any{"kind": c.Kind, "issuer": c.Issuer, "subject": hex.EncodeToString(c.Subject[:]), "colour": c.Colour,
		"level": c.Level, "issued": c.Issued, "expires": c.Expires, "as_of": c.AsOf, "flags": c.Flags}
	if c.Holder.Known {
		named["holder"] = c.Holder.Mark
	}
	return named
}

func makeVectors(t *testing.T, signer Signer) (vectors []vector) {
	signedBy := func(s Signer, change func(*Claims)) string {
		c := Claims{Kind: Online, Issuer: "unicom", Subject: Subject([16]byte{}, vectorIssued), Colour: Green, Level: 1,
			Issued: vectorIssued, Expires: vectorIssued + 60, AsOf: vectorIssued - 1, Flags: NegativeFlags(23 * time.Hour)}
		change(&c)
		text, err := Sign(s, c)
		if err != nil {
			t.Fatal(err)
		}
		return text
	}
	signed := func(change func(*Claims)) string { return signedBy(signer, change) }
	edited := func(text string, edit func([]byte) []byte) string {
		raw, _ := decodeBase45(text[len(Prefix):])
		return string(appendBase45([]byte(Prefix), edit(raw)))
	}
	add := func(result Reason, name string, secondsLater int64, text string) {
		vectors = append(vectors, vector{Name: name, Token: text, Now: vectorIssued + secondsLater, Result: result})
	}
	green := signed(func(*Claims) {})
	red := signed(func(c *Claims) { c.Colour, c.Level, c.Flags = Red, 4, NoNegative })
	offline := signed(func(c *Claims) {
		c.Kind, c.Expires, c.Holder = Offline, vectorIssued+86400, HolderOf(vectorDocument, vectorIssued)
	})
	otherKey := NewEdSigner(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)))

	add("valid", "green, negative within 24 hours", 0, green)
	add("valid", "red: authentic, but the gate must stop the person", 0, red)
	add("valid", "green under management, from stale data", 0, signed(func(c *Claims) { c.Level, c.Flags = 2, Stale|Managed }))
	add("valid", "offline with a holder, after its key has stopped signing", 80000, offline)
	add("valid", "last second", 59, green)
	add("valid", "gate's clock 30 seconds slow", -30, green)
	add(Expired, "at its expiry", 60, green)
	add(Expired, "offline, a day old", 86400, offline)
	add(NotYetValid, "gate's clock 31 seconds slow", -31, green)
	add(UnknownKey, "key is not in the set", 0, signedBy(otherKey, func(*Claims) {}))
	add(UnknownKey, "key belongs to the other carrier", 0, signed(func(c *Claims) { c.Issuer = "mobile" }))
	add(UnknownKey, "issued before not_before", 0, signed(func(c *Claims) { c.Issued-- }))
	add(UnknownKey, "issued at not_after", 3600, signed(func(c *Claims) { c.Issued, c.Expires = c.Issued+3600, c.Expires+3600 }))
	add(BadSignature, "red changed to green", 0, edited(red, func(b []byte) []byte { return bytes.Replace(b, []byte{4, 4, 0x1a}, []byte{1, 1, 0x1a}, 1) }))
	add(BadSignature, "one bit of the signature flipped", 0, edited(green, func(b []byte) []byte { b[len(b)-1] ^= 1; return b }))
	add(Malformed, "unknown prefix", 0, "QM9:"+green[len(Prefix):])
	add(Malformed, "QM2 with nine claims", 0, PrefixHolder+green[len(Prefix):])
	add(Malformed, "lower case", 0, Prefix+strings.ToLower(green[len(Prefix):]))
	add(Malformed, "truncated", 0, green[:100])
	add(Malformed, "trailing byte", 0, edited(green, func(b []byte) []byte { return append(b, 0) }))
	add(Malformed, "CBOR tag not in its shortest form", 0, edited(green, func(b []byte) []byte { return append([]byte{0xd8, tagSign1}, b[1:]...) }))
	add(Malformed, "unknown colour", 0, signed(func(c *Claims) { c.Colour = 5 }))
	stamped := makeStamps(offline)[0].Text
	add("valid", "offline behind a stamp: authentic, but only the province can tell it from a screenshot", 0, stamped)
	add(Malformed, "stamp one digit short", 0, PrefixStamped+stamped[len(PrefixStamped)+1:])
	return vectors
}
