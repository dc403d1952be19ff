package raftlog

import (
	"bytes"
	"encoding/binary"

	"github.com/hashicorp/raft"
)

// EntryOf returns the command in a key and value from a store's files. ok is false if they are not a log entry's command.
func EntryOf(key, value []byte) (data []byte, ok bool) {
	var l raft.Log
	ok = len(key) == 3+8 && key[2] == spaceLog && decodeLog(0, value, &l) == nil && l.Type == raft.LogCommand
	return l.Data, ok
}

// Batches returns every batch in a write-ahead log file, also after damage and after the log's end, where a reused file
// still has batches of earlier logs. remnants are the bytes that belong to no complete batch.
func Batches(file []byte) (batches, remnants [][]byte) {
	const full, first, last = walEncoding, walEncoding + 1, walEncoding + 3
	var batch []byte
	var batchLog uint32 // the log in which batch began; 0: its beginning is lost
	addRemnant := func(p []byte) {
		if len(bytes.Trim(p, "\x00")) > walHead { // more than padding and the mark of the end
			remnants = append(remnants, p)
		}
	}
	consumed := 0
	for at := 0; at+walHead <= len(file); {
		number := binary.LittleEndian.Uint32(file[at+7:])
		size, _, ok := parseChunk(file[at:], number)
		if !ok {
			at++
			continue
		}
		addRemnant(file[consumed:at])
		kind := file[at+6]
		if begins := kind == full || kind == first; begins || at-consumed > walHead || batchLog != 0 && batchLog != number {
			addRemnant(batch)
			if batch, batchLog = nil, 0; begins {
				batchLog = number
			}
		}
		batch = append(batch, file[at+walHead:at+size]...)
		if batchLog != 0 && (kind == full || kind == last) {
			batches, batch, batchLog = append(batches, batch), nil, 0
		}
		at, consumed = at+size, at+size
	}
	addRemnant(batch)
	addRemnant(file[consumed:])
	return batches, remnants
}
