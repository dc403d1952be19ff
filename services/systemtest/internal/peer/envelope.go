package peer

import (
	"bytes"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"slices"
	"time"
)

// MaxEnvelope is in bytes.
const MaxEnvelope = 524288

// byteString is CBOR's, with the length in its shortest form.
func byteString(b []byte) []byte {
	switch n := len(b); {
	case n < 24:
		return append([]byte{0x40 | byte(n)}, b...)
	case n < 1<<8:
		return append([]byte{0x58, byte(n)}, b...)
	case n < 1<<16:
		return append(binary.BigEndian.AppendUint16([]byte{0x59}, uint16(n)), b...)
	default:
		return append(binary.BigEndian.AppendUint32([]byte{0x5a}, uint32(n)), b...)
	}
}

func protectedBy(key []byte) []byte {
	id := sha256.Sum256(key)
	return append([]byte{0xa2, 0x01, 0x27, 0x04, 0x48}, id[:8]...)
}

func toBeSigned(protected, payload []byte) []byte {
	return slices.Concat([]byte("\x84\x6aSignature1"), byteString(protected), byteString(nil), byteString(payload))
}

func join(protected, payload, signature []byte) []byte {
	return slices.Concat([]byte{0xd2, 0x84}, byteString(protected), []byte{0xa0}, byteString(payload), byteString(signature))
}

// split undoes join. Only the payload's length varies, which is written in one of four widths.
func split(envelope []byte) (protected, payload, signature []byte, ok bool) {
	const before, after = 17, 2 + ed25519.SignatureSize
	end := len(envelope) - after
	for _, width := range []int{1, 2, 3, 5} {
		if !ok && before+width <= end {
			protected, payload, signature = envelope[3:before-1], envelope[before+width:end], envelope[end+2:]
			ok = bytes.Equal(envelope, join(protected, payload, signature))
		}
	}
	return protected, payload, signature, ok
}

// Seal encrypts a message for the trusted province, and signs it.
func (p *Peer) Seal(m Message) []byte {
	protected, payload := protectedBy(p.Card.Keys[0].Sign), encrypt(must(json.Marshal(m)), p.recipients)
	return join(protected, payload, ed25519.Sign(p.sign, toBeSigned(protected, payload)))
}

// open takes a message of the trusted province that is at most maxAge old.
func (p *Peer) open(envelope []byte, maxAge time.Duration) (m Message, refused *Refusal) {
	protected, payload, signature, ok := split(envelope)
	key := slices.IndexFunc(p.Trusted.Keys, func(k Key) bool { return bytes.Equal(protected, protectedBy(k.Sign)) })
	switch {
	case len(envelope) > MaxEnvelope:
		return m, refuse(413, "too_large")
	case !ok:
		return m, refuse(400, "malformed")
	case key < 0:
		return m, refuse(422, "unknown_key")
	case !ed25519.Verify(p.Trusted.Keys[key].Sign, toBeSigned(protected, payload), signature):
		return m, refuse(422, "bad_signature")
	}
	plain, err := decrypt(payload, p.decrypt)
	switch {
	case err != nil:
		return m, refuse(422, "wrong_receiver")
	case decode(plain, &m) != nil || m.Version != 1 || !isName(m.ID):
		return m, refuse(400, "malformed")
	case m.From != p.Trusted.Province:
		return m, refuse(422, "bad_signature")
	case m.To != p.Card.Province:
		return m, refuse(422, "wrong_receiver")
	case m.SentAt > In(skew) || m.SentAt < In(-maxAge):
		return m, refuse(422, "clock_differs")
	case len(m.Rows) > maxRows:
		return m, refuse(413, "too_large")
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.decrypted = append(p.decrypted, plain...)
	return m, nil
}
