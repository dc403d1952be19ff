package machine

import "encoding/binary"

// ShardOfKey is the shard that owns a hashed entity: its first two bytes, big-endian, modulo the
// number of shards. Every caller uses this one rule, so an entity is always looked up in the shard
// that stored it.
func ShardOfKey(key []byte, shards int) int {
	if shards <= 1 || len(key) < 2 {
		return 0
	}
	return int(binary.BigEndian.Uint16(key)) % shards
}

// ShardOfName is the shard of a key that is not a hash: FNV-1a with its bits mixed once more,
// because names are numbered one after the other and FNV's upper bytes hardly notice the last
// digit.
func ShardOfName(id []byte, shards int) int {
	if shards <= 1 {
		return 0
	}
	h := uint64(14695981039346656037)
	for _, b := range id {
		h = (h ^ uint64(b)) * 1099511628211
	}
	h = (h ^ h>>33) * 0xff51afd7ed558ccd
	h ^= h >> 33
	var sum [8]byte
	binary.BigEndian.PutUint64(sum[:], h)
	return ShardOfKey(sum[:], shards)
}
