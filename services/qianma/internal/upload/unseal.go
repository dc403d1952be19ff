package upload

import (
	"bytes"
	"cmp"
	"encoding/json"
	"path/filepath"
	"strings"

	"github.com/klauspost/compress/s2"

	"qianma/cluster/seal"
)

// IsSpooled reports whether path has the name of a spool file that Unseal can read.
func IsSpooled(path string) bool {
	name := strings.TrimSuffix(filepath.Base(path), ".tmp")
	return name == blocksFile || name == plainBlocksFile || name == "meta.json"
}

// Unseal decrypts a spool file for `qianma scan`, and calls show with each readable part. It returns the first error.
// It writes nothing, and does not create a missing key.
func Unseal(path string, raw []byte, show func([]byte)) (fault error) {
	entry, name := filepath.Dir(path), filepath.Base(path)
	spool := filepath.Dir(entry)
	ring, keyErr := seal.Load(filepath.Join(filepath.Dir(spool), "secrets", KeyFile))
	if keyErr != nil {
		ring, keyErr = seal.Load(filepath.Join(spool, ".key"))
	}
	open := func(key string, sealed, associatedData []byte) ([]byte, error) {
		if keyErr != nil {
			return nil, errSealed(keyErr)
		}
		return ring.Open(key, sealed, associatedData)
	}
	if strings.HasPrefix(name, "meta.json") {
		show(raw)
		var m meta
		if json.Unmarshal(raw, &m) != nil || m.Sealed == nil {
			return nil
		}
		plain, err := open(m.Key, m.Sealed, m.associatedData())
		show(plain)
		return err
	}
	size, file := blockHead, bytes.NewReader(raw)
	if name == plainBlocksFile {
		size = plainBlockHead
	}
	starts, fault := blockOffsets(file, int64(size))
	for n, at := range starts {
		head, body, err := readBlock(file, at, size)
		if err == nil && size == blockHead {
			body, err = open(string(head[8:]), body, associatedData(filepath.Base(entry), n))
		}
		if err == nil {
			body, err = s2.Decode(nil, body)
			show(body)
		}
		fault = cmp.Or(fault, err)
	}
	return fault
}
