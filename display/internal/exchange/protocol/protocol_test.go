package protocol

import (
	"bytes"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"filippo.io/age"
)

// examples are those of the manual: a card, a message, a receipt, a question and a statement.
func examples(t *testing.T) (all []string) {
	page, err := os.ReadFile("../../../../docs/reference/exchange-protocol.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, found := range regexp.MustCompile("(?s)```json\n(.*?)```").FindAllSubmatch(page, -1) {
		all = append(all, string(found[1]))
	}
	return all
}

func newKey(t *testing.T) Key {
	secret, err := NewSecret()
	k, bad := ParseKey(secret)
	if err != nil || bad != nil {
		t.Fatal(err, bad)
	}
	return k
}

func TestTheManualsRowsAreTaken(t *testing.T) {
	var q Question
	var s Statement
	for i, into := range []any{new(Message), new(Message), &q, &s} {
		dec := json.NewDecoder(strings.NewReader(examples(t)[1+i]))
		if dec.DisallowUnknownFields(); dec.Decode(into) != nil {
			t.Errorf("example %d is no %T", 1+i, into)
		}
	}
	if refused := q.Check(q.At) + s.Check(q.At); refused != "" {
		t.Error(refused)
	}
}

// The envelope is made by the manual's five steps, without a library for COSE.
func TestAnEnvelopeOpensAndNoByteOfItCanChange(t *testing.T) {
	from, to := newKey(t), Self{"120000", []Key{newKey(t)}}
	var sealed bytes.Buffer
	w, err := age.Encrypt(&sealed, to.Keys[0].decrypt.Recipient())
	if err != nil {
		t.Fatal(err)
	}
	if _, err := w.Write([]byte(examples(t)[1])); errors.Join(err, w.Close()) != nil {
		t.Fatal(err)
	}
	sum := sha256.Sum256(from.Public().Sign)
	protected := append([]byte{0x4d, 0xa2, 0x01, 0x27, 0x04, 0x48}, sum[:8]...)
	payload := append(binary.BigEndian.AppendUint16([]byte{0x59}, uint16(sealed.Len())), sealed.Bytes()...)
	signature := ed25519.Sign(from.sign, slices.Concat([]byte("\x84\x6aSignature1"), protected, []byte{0x40}, payload))
	envelope := slices.Concat([]byte{0xd2, 0x84}, protected, []byte{0xa0}, payload, []byte{0x58, 64}, signature)

	card := &Card{Province: "520000", Keys: []PublicKey{from.Public()}}
	if m, err := to.Open(envelope, card); err != nil || m.Type != Ends {
		t.Fatal(m, err)
	}
	if ours, err := (Self{card.Province, []Key{from}}).Seal(Message{}, card); !bytes.HasPrefix(ours, envelope[:17]) {
		t.Errorf("ours is %x: %v", ours, err)
	}
	for i := range envelope {
		envelope[i] ^= 1
		if _, err := to.Open(envelope, card); err == nil {
			t.Errorf("byte %d can be changed", i)
		}
		envelope[i] ^= 1
	}
}

func TestABadCardIsRefused(t *testing.T) {
	key, _ := json.Marshal(newKey(t).Public())
	good := strings.Replace(examples(t)[0], `{"sign": "…", "encrypt": "age1…"}`, string(key), 1)
	if _, err := ParseCard([]byte(good)); err != nil {
		t.Fatal(err)
	}
	for old, bad := range map[string]string{
		`"version": 1`: `"version": 2`, "120000": "120100", "天津": `\n`, "022-12345": "", "https://a": "http://a", "https://b": "https://me@b",
		string(key): "", `"age1`: `"age2`, `"urls"`: `"authorities": "none", "urls"`, `"name"`: `"token_keys": 7, "name"`,
	} {
		if _, err := ParseCard([]byte(strings.Replace(good, old, bad, 1))); err == nil {
			t.Errorf("%q is taken for %q", bad, old)
		}
	}
}

// Taken as a set without keys, null would have gates refuse all of the peer's codes.
func TestNullTokenKeysAreAbsent(t *testing.T) {
	self := Self{"120000", []Key{newKey(t)}}
	card := &Card{Province: self.Province, Keys: []PublicKey{self.Keys[0].Public()}}
	for sent, want := range map[string]string{"null": "", "{}": "", `{"keys":[]}`: `{"keys":[]}`} {
		envelope, err := self.Seal(Message{Type: Hello, ID: "h", SentAt: 1, TokenKeys: json.RawMessage(sent)}, card)
		if m, bad := self.Open(envelope, card); err != nil || bad != nil || string(m.TokenKeys) != want {
			t.Error(sent, m, err, bad)
		}
	}
}
