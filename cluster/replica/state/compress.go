package state

import (
	"fmt"
	"slices"
	"sync"

	"github.com/klauspost/compress/s2"
)

// Compressed marks the kind of an entry whose payload is compressed.
const Compressed Kind = 0x80

const (
	compressMin = 512      // payloads below this are not worth it
	compressMax = 32 << 20 // largest payload that is compressed; larger payloads are written unchanged
)

var compressors = sync.Pool{New: func() any { return new([]byte) }}

// Compress shrinks the payload of an entry, where that makes it smaller. The caller owns the
// result, which may be the given entry.
func Compress(entry []byte) []byte {
	payload := entry[HeaderSize:]
	if len(payload) < compressMin || len(payload) > compressMax {
		return entry
	}
	scratch := compressors.Get().(*[]byte)
	defer compressors.Put(scratch)
	*scratch = appendCompressed((*scratch)[:0], payload)
	small := *scratch
	if len(small) >= len(payload) {
		return entry
	}
	out := make([]byte, 0, HeaderSize+len(small)) // raft retains the slice, so allocate no spare capacity
	out = append(append(out, entry[:HeaderSize]...), small...)
	out[0] |= byte(Compressed)
	return out
}

func appendCompressed(dst, p []byte) []byte {
	dst = slices.Grow(dst, s2.MaxEncodedLen(len(p)))
	return dst[:len(dst)+len(s2.Encode(dst[len(dst):cap(dst)], p))] //lint:ignore SA1019 S2 is the stored format
}

// DecodeEntry reads an entry, compressed or not.
func DecodeEntry(p []byte) (h Header, payload []byte, err error) {
	h, payload, err = decodeHeader(p)
	if err == nil && h.Kind&Compressed != 0 {
		h.Kind &^= Compressed
		payload, err = decompress(payload)
	}
	return h, payload, err
}

// decompress returns a payload as it was before compress, in memory of its own.
func decompress(payload []byte) ([]byte, error) {
	size, err := s2.DecodedLen(payload)
	if err != nil || size > compressMax {
		return nil, fmt.Errorf("%w: a compressed payload of %d bytes: %v", errEntry, size, err)
	}
	out, err := s2.Decode(make([]byte, size), payload)
	if err != nil {
		return nil, fmt.Errorf("%w: %v", errEntry, err)
	}
	return out, nil
}
