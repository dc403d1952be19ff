package state

import "qianma/cluster/raftlog"

// Unpack returns a value from the files of a state or a raft log without its compression.
func Unpack(key, value []byte) ([]byte, error) {
	if len(key) == blockKeySize && key[0] == spaceBlock && len(value) > 0 && value[0] == compressedBlock {
		return decompress(value[1:])
	}
	if entry, ok := raftlog.EntryOf(key, value); ok && len(entry) > HeaderSize && Kind(entry[0])&Compressed != 0 {
		return decompress(entry[HeaderSize:])
	}
	return value, nil
}
