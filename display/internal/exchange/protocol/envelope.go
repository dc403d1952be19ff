package protocol

import (
	"bytes"
	"crypto/ed25519"
	"crypto/rand"
	"encoding/json"
	"errors"
	"io"

	"filippo.io/age"
	"github.com/veraison/go-cose"

	"qianma/cluster/problem"
)

// The errors with which Open refuses an envelope.
var (
	ErrTooLarge  = problem.New(problem.TooLarge, "the message has over 512 KiB or 200 rows; nothing was taken", "send it in parts")
	ErrMalformed = problem.New(problem.Malformed, "this is no message of the exchange's version 1; nothing was taken", "see docs/reference/exchange-protocol.md")
	ErrKey       = problem.New("unknown_key", "no peer that is trusted here has the key that signed; nothing was taken", "have two operators of the receiver trust the sender's newest card")
	ErrSignature = problem.New("bad_signature", "the message is not what its sender signed; nothing was taken", "send or copy it again")
	ErrReceiver  = problem.New("wrong_receiver", "the message is for another province, or for a key that is retired; nothing was taken", "have the sender trust the receiver's newest card, and address it to that")
)

// Key is a province's private keys for signing and decrypting.
type Key struct {
	sign    ed25519.PrivateKey
	decrypt *age.X25519Identity
}

// NewSecret generates a Key, in the encoding that ParseKey reads.
func NewSecret() ([]byte, error) {
	decrypt, err := age.GenerateX25519Identity() //lint:ignore SA1019 the protocol's keys are X25519
	if err != nil {
		return nil, err
	}
	_, sign, err := ed25519.GenerateKey(nil)
	return append(sign.Seed(), decrypt.String()...), err
}

// ParseKey decodes an Ed25519 seed followed by an age X25519 identity.
func ParseKey(secret []byte) (Key, error) {
	decrypt, err := age.ParseX25519Identity(string(secret[min(len(secret), ed25519.SeedSize):]))
	if err != nil {
		return Key{}, errors.New("a key of the exchange is damaged")
	}
	return Key{ed25519.NewKeyFromSeed(secret[:ed25519.SeedSize]), decrypt}, nil
}

// Public returns the public keys, for the province's card.
func (k Key) Public() PublicKey {
	return PublicKey{k.sign.Public().(ed25519.PublicKey), k.decrypt.Recipient().String()}
}

// Self is the local province with its keys, oldest first. The oldest key signs, because during a rotation some
// peers do not know the newer key yet.
type Self struct {
	Province string
	Keys     []Key
}

// Seal addresses a message, encrypts it for every key of the receiver, and signs the ciphertext.
func (s Self) Seal(m Message, to *Card) ([]byte, error) {
	m.Version, m.From, m.To = Version, s.Province, to.Province
	var recipients []age.Recipient
	for _, k := range to.Keys {
		r, err := age.ParseX25519Recipient(k.Encrypt) //lint:ignore SA1019 the protocol's keys are X25519
		if err != nil {
			return nil, err
		}
		recipients = append(recipients, r)
	}
	var payload bytes.Buffer
	w, err := age.Encrypt(&payload, recipients...)
	if err != nil {
		return nil, err
	}
	if err := errors.Join(json.NewEncoder(w).Encode(m), w.Close()); err != nil {
		return nil, err
	}
	signer, err := cose.NewSigner(cose.AlgorithmEdDSA, s.Keys[0].sign)
	if err != nil {
		return nil, err
	}
	header := cose.ProtectedHeader{cose.HeaderLabelAlgorithm: cose.AlgorithmEdDSA, cose.HeaderLabelKeyID: s.Keys[0].Public().id()}
	return cose.Sign1(rand.Reader, signer, cose.Headers{Protected: header}, payload.Bytes(), nil)
}

// Open verifies that one of the senders signed the envelope, and returns the decrypted message.
func (s Self) Open(envelope []byte, senders ...*Card) (*Message, error) {
	if len(envelope) > MaxEnvelope {
		return nil, ErrTooLarge
	}
	var signed cose.Sign1Message
	if signed.UnmarshalCBOR(envelope) != nil {
		return nil, ErrMalformed
	}
	id, _ := signed.Headers.Protected[cose.HeaderLabelKeyID].([]byte)
	for _, from := range senders {
		if key := from.Key(id); key != nil {
			if v, err := cose.NewVerifier(cose.AlgorithmEdDSA, key); err != nil || signed.Verify(nil, v) != nil {
				return nil, ErrSignature
			}
			return s.decrypt(signed.Payload, from)
		}
	}
	return nil, ErrKey
}

// decrypt decrypts a payload that from has signed, and validates the message's header.
func (s Self) decrypt(payload []byte, from *Card) (*Message, error) {
	var identities []age.Identity
	for _, k := range s.Keys {
		identities = append(identities, k.decrypt)
	}
	r, err := age.Decrypt(bytes.NewReader(payload), identities...)
	if _, forOtherKey := errors.AsType[*age.NoIdentityMatchError](err); forOtherKey {
		return nil, ErrReceiver
	} else if err != nil {
		return nil, ErrMalformed
	}
	var m Message
	plain, err := io.ReadAll(r)
	if err != nil || json.Unmarshal(plain, &m) != nil {
		return nil, ErrMalformed
	}
	switch {
	case m.Version != Version || !IsName(m.ID) || m.SentAt <= 0:
		return nil, ErrMalformed
	case m.From != from.Province: // one peer has signed what another encrypted
		return nil, ErrSignature
	case m.To != s.Province:
		return nil, ErrReceiver
	case len(m.Rows) > MaxRows:
		return nil, ErrTooLarge
	}
	m.TokenKeys = nilIfEmpty(m.TokenKeys)
	return &m, nil
}
