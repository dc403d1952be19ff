package raftlog

import (
	"bytes"
	"encoding/binary"

	"github.com/hashicorp/raft"
)

// EntryOf returns the command in a key and value of a store's files, if they are of an entry.
func EntryOf(key, value []byte) (data []byte, ok bool) {
	var l raft.Log
	ok = len(key) == 3+8 && key[2] == spaceLog && decodeLog(0, value, &l) == nil && l.Type == raft.LogCommand
	return l.Data, ok
}

// Batches reads a write-ahead log for all that it holds: also behind damage, and behind its end,
// where a reused file has batches of its earlier lives. Remnants are the bytes of no whole batch.
func Batches(file []byte) (batches, remnants [][]byte) {
	const full, first, last = walEncoding, walEncoding + 1, walEncoding + 3
	var batch []byte
	var of uint32 // the log in which batch began; 0: its beginning is lost
	leave := func(p []byte) {
		if len(bytes.Trim(p, "\x00")) > walHead { // more than padding and the mark of the end
			remnants = append(remnants, p)
		}
	}
	read := 0
	for at := 0; at+walHead <= len(file); {
		number := binary.LittleEndian.Uint32(file[at+7:])
		size, _, ok := chunk(file[at:], number)
		if !ok {
			at++
			continue
		}
		leave(file[read:at])
		kind := file[at+6]
		if begins := kind == full || kind == first; begins || at-read > walHead || of != 0 && of != number {
			leave(batch)
			if batch, of = nil, 0; begins {
				of = number
			}
		}
		batch = append(batch, file[at+walHead:at+size]...)
		if of != 0 && (kind == full || kind == last) {
			batches, batch, of = append(batches, batch), nil, 0
		}
		at, read = at+size, at+size
	}
	leave(batch)
	leave(file[read:])
	return batches, remnants
}
