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

// IsSpooled reports whether a file has the name of one that Unseal reads.
func IsSpooled(path string) bool {
	name := strings.TrimSuffix(filepath.Base(path), ".tmp")
	return name == blocksFile || name == openBlocksFile || name == "meta.json"
}

// Unseal shows a scan all that can be read of a file of a spool, and returns the first fault.
// It writes nothing, not even a missing key.
func Unseal(path string, raw []byte, show func([]byte)) (fault error) {
	entry, name := filepath.Dir(path), filepath.Base(path)
	spool := filepath.Dir(entry)
	ring, keyless := seal.Load(filepath.Join(filepath.Dir(spool), "secrets", KeyFile))
	if keyless != nil {
		ring, keyless = seal.Load(filepath.Join(spool, ".key"))
	}
	open := func(key string, sealed, associatedData []byte) ([]byte, error) {
		if keyless != nil {
			return nil, errSealed(keyless)
		}
		return ring.Open(key, sealed, associatedData)
	}
	if strings.HasPrefix(name, "meta.json") {
		show(raw)
		var m meta
		if json.Unmarshal(raw, &m) != nil || m.Sealed == nil {
			return nil
		}
		texts, err := open(m.Key, m.Sealed, m.associatedData())
		show(texts)
		return err
	}
	size, file := blockHead, bytes.NewReader(raw)
	if name == openBlocksFile {
		size = openBlockHead
	}
	starts, fault := places(file, int64(size))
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
