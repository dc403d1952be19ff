package machine

import (
	"crypto/sha256"

	"github.com/google/uuid"
)

// KeyOf returns the stored form of an idempotency key. A version 7 UUID (RFC 9562) is stored
// unchanged: it begins with its time, so recent keys are adjacent in the store, whereas hashes
// would be scattered among all stored keys. Every other key is hashed. Like every UUID, a version 7
// UUID is case-insensitive.
func KeyOf(key string) (k [16]byte) {
	if u, err := uuid.Parse(key); err == nil && len(key) == len(u.String()) && u.Version() == 7 && u.Variant() == uuid.RFC4122 {
		return u
	}
	sum := sha256.Sum256([]byte(key))
	copy(k[:], sum[:])
	return k
}

// ShardOfRequest returns the shard that stores an idempotency key. It uses the key's last bytes,
// because the first may be a timestamp that concurrent requests share.
func ShardOfRequest(key [16]byte, shards int) int { return ShardOfKey(key[14:], shards) }
