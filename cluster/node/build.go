package node

import (
	"crypto/sha256"
	"io"
	"os"
	"sync"
)

// buildHead is how much of the executable is hashed. Go's linker puts the build id within the first
// 32 KiB, where Go's own tools look for it.
const buildHead = 32 << 10

// buildOf returns an id of this process's executable, or zero if it cannot be read. Equal ids mean
// the same build.
var buildOf = sync.OnceValue(func() (id [16]byte) {
	path, err := os.Executable()
	if err != nil {
		return id
	}
	f, err := os.Open(path)
	if err != nil {
		return id
	}
	defer f.Close()
	head, err := io.ReadAll(io.LimitReader(f, buildHead))
	if err != nil || len(head) == 0 {
		return id
	}
	sum := sha256.Sum256(head)
	copy(id[:], sum[:])
	return id
})
