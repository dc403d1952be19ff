package signer

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"testing"
	"unicode"
)

// Goal: every build judges alike whether two operators are one person, whatever
// Unicode its Go has. Method: the digest of what becomes of each character is
// the one that builds have computed since Unicode 15.0.0.
func TestSamePersonKeepsItsTables(t *testing.T) {
	h := sha256.New()
	for r := rune(0); r <= unicode.MaxRune; r++ {
		h.Write(binary.BigEndian.AppendUint32(nil, uint32(normaliseRune(r))))
	}
	if got, want := hex.EncodeToString(h.Sum(nil)), "390dfcffe931f227164187e3e8c776f987116eba656c105ab80b56abf7d82423"; got != want {
		t.Errorf("characters fold to %s, want %s: replicas of two builds would judge differently", got, want)
	}
}
