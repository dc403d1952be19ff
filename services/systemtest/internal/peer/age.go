package peer

import (
	"bytes"
	"crypto/cipher"
	"crypto/ecdh"
	"crypto/hkdf"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"slices"
	"strings"

	"golang.org/x/crypto/chacha20poly1305"
)

// This is age, format v1, for X25519 recipients alone.
const (
	ageVersion = "age-encryption.org/v1"
	ageChunk   = 64 << 10
	bech32     = "qpzry9x8gf2tvdw0s3jn54khce6mua7l"
)

var unpadded = base64.RawStdEncoding

// must is for calls that fail only by a mistake in this package.
func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// regroup cuts groups of bits into groups of another size, and pads the last with zeros.
func regroup(in []byte, from, to int) []byte {
	out := make([]byte, (len(in)*from+to-1)/to)
	for i := range len(in) * from {
		out[i/to] |= in[i/from] >> (from - 1 - i%from) & 1 << (to - 1 - i%to)
	}
	return out
}

// recipient spells a public key in Bech32.
func recipient(key []byte) string {
	data, sum := regroup(key, 8, 5), uint32(1)
	for _, v := range slices.Concat([]byte{'a' >> 5, 'g' >> 5, 'e' >> 5, 0, 'a' & 31, 'g' & 31, 'e' & 31}, data, make([]byte, 6)) {
		top := sum >> 25
		sum = sum&0x1ffffff<<5 ^ uint32(v)
		for i, g := range []uint32{0x3b6a57b2, 0x26508e6d, 0x1ea119fa, 0x3d4233dd, 0x2a1462b3} {
			sum ^= g * (top >> i & 1)
		}
	}
	for i := range 6 {
		data = append(data, byte((sum^1)>>(25-5*i))&31)
	}
	return "age1" + string(bytes.Map(func(v rune) rune { return rune(bech32[v]) }, data))
}

func parseRecipient(s string) (*ecdh.PublicKey, error) {
	key := regroup(bytes.Map(func(c rune) rune { return rune(strings.IndexRune(bech32, c)) }, []byte(strings.TrimPrefix(s, "age1"))), 5, 8)
	if len(key) < 32 || recipient(key[:32]) != s {
		return nil, errors.New("the card's encrypt key is no X25519 recipient of age")
	}
	return ecdh.X25519().NewPublicKey(key[:32])
}

func derive(secret, salt []byte, label string) cipher.AEAD {
	return must(chacha20poly1305.New(must(hkdf.Key(sha256.New, secret, salt, label, 32))))
}

func headerMAC(fileKey []byte, stanzas string) string {
	mac := hmac.New(sha256.New, must(hkdf.Key(sha256.New, fileKey, nil, "header", 32)))
	mac.Write([]byte(stanzas + "\n---"))
	return unpadded.EncodeToString(mac.Sum(nil))
}

func chunkNonce(i int, last bool) []byte {
	nonce := make([]byte, 12)
	binary.BigEndian.PutUint64(nonce[3:], uint64(i))
	if last {
		nonce[11] = 1
	}
	return nonce
}

func encrypt(plain []byte, to []*ecdh.PublicKey) []byte {
	fileKey, salt, header := make([]byte, 16), make([]byte, 16), ageVersion
	rand.Read(fileKey)
	rand.Read(salt)
	for _, key := range to {
		ephemeral := must(ecdh.X25519().GenerateKey(rand.Reader))
		share := ephemeral.PublicKey().Bytes()
		wrapped := derive(must(ephemeral.ECDH(key)), slices.Concat(share, key.Bytes()), ageVersion+"/X25519").Seal(nil, make([]byte, 12), fileKey, nil)
		header += "\n-> X25519 " + unpadded.EncodeToString(share) + "\n" + unpadded.EncodeToString(wrapped)
	}
	out, stream := append([]byte(header+"\n--- "+headerMAC(fileKey, header)+"\n"), salt...), derive(fileKey, salt, "payload")
	chunks := slices.Collect(slices.Chunk(plain, ageChunk))
	for i, chunk := range chunks {
		out = stream.Seal(out, chunkNonce(i, i == len(chunks)-1), chunk, nil)
	}
	return out
}

// unwrap returns the file key of the stanza that is for this key, or nil.
func unwrap(header string, key *ecdh.PrivateKey) []byte {
	for _, stanza := range strings.Split(header, "\n-> ") {
		words := strings.Fields(stanza)
		if len(words) != 3 || words[0] != "X25519" {
			continue
		}
		share, badShare := unpadded.DecodeString(words[1])
		wrapped, badBody := unpadded.DecodeString(words[2])
		public, err := ecdh.X25519().NewPublicKey(share)
		if errors.Join(badShare, badBody, err) != nil {
			return nil
		}
		secret, err := key.ECDH(public)
		if err != nil {
			return nil
		}
		if fileKey, err := derive(secret, slices.Concat(share, key.PublicKey().Bytes()), ageVersion+"/X25519").Open(nil, make([]byte, 12), wrapped, nil); err == nil {
			return fileKey
		}
	}
	return nil
}

func decrypt(file []byte, key *ecdh.PrivateKey) (plain []byte, err error) {
	header, rest, _ := bytes.Cut(file, []byte("\n--- "))
	mac, body, _ := bytes.Cut(rest, []byte("\n"))
	fileKey := unwrap(string(header), key)
	if fileKey == nil || len(body) < 32 || !bytes.HasPrefix(header, []byte(ageVersion+"\n")) || !hmac.Equal(mac, []byte(headerMAC(fileKey, string(header)))) {
		return nil, errors.New("not encrypted to this key")
	}
	stream := derive(fileKey, body[:16], "payload")
	chunks := slices.Collect(slices.Chunk(body[16:], ageChunk+stream.Overhead()))
	for i, chunk := range chunks {
		if plain, err = stream.Open(plain, chunkNonce(i, i == len(chunks)-1), chunk, nil); err != nil {
			return nil, err
		}
	}
	return plain, nil
}
