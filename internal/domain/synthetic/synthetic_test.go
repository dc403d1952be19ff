package synthetic

import (
	"encoding/hex"
	"testing"
)

// Logs and backups hold reserved pseudonyms, so their bytes must never change.
func TestAStoredReservedPseudonymStaysReserved(t *testing.T) {
	const stored = "0123456789abcdef0c93a7b79aedbd4d"
	person := Person(0x0123456789abcdef)
	if got := hex.EncodeToString(person[:]); got != stored || !IsPerson(person) {
		t.Errorf("got %s (reserved: %t), want %s", got, IsPerson(person), stored)
	}
	for i := range person {
		other := person
		other[i] ^= 1
		if IsPerson(other) {
			t.Errorf("%x counts as reserved", other)
		}
	}
}
