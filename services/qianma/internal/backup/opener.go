package backup

import (
	"os"
	"path/filepath"

	"qianma/services/qianma/internal/province"
)

// IsFolder reports whether dir is a backup folder, or was one before a closing.
func IsFolder(dir string) bool {
	_, piecesErr := os.Stat(filepath.Join(dir, pieces))
	_, tombstoneErr := os.Stat(filepath.Join(dir, tombstoneFile))
	return piecesErr == nil || tombstoneErr == nil
}

// Opener decrypts the chunks of a folder for `qianma scan`, including chunks that no manifest lists.
type Opener struct {
	keys  keyring
	audit map[string]bool
}

// NewOpener reads the named key, or else the data directory's key. After a closing has destroyed that key, NewOpener
// still succeeds, but Open fails for every chunk.
func NewOpener(dir string, l province.Layout, key string) (*Opener, error) {
	keys, err := readKeys(l, key)
	if err != nil && (key != "" || !l.IsClosed()) {
		return nil, err
	}
	o, f := &Opener{keys, map[string]bool{}}, folder{directory(dir)}
	names, err := f.names()
	for _, name := range names {
		b, err := f.load(name)
		if err != nil {
			continue // the chunks of an unreadable manifest are not recognised as audit logs
		}
		for _, log := range b.Audit {
			for _, blob := range log.blobs() {
				o.audit[blob.File] = true
			}
		}
	}
	return o, err
}

// Open decrypts a chunk, and reports whether it is part of an audit log.
func (o *Opener) Open(piece []byte) (plain []byte, audit bool, err error) {
	plain, err = unseal(piece, o.keys)
	return plain, o.audit[sum(piece)], err
}
