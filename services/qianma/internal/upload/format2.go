package upload

import (
	"bufio"
	"errors"
	"os"
	"path/filepath"

	"qianma/cluster/atomicfile"
)

// Format 2 stored its blocks unencrypted in the file `blocks`, each with the header length(4) checksum(4).

const (
	plainBlocksFile = "blocks"
	plainBlockHead  = 8
)

// encryptPlainBlocks replaces the blocks of format 2 with encrypted blocks. A damaged block stays damaged.
func (e *entry) encryptPlainBlocks() (err error) {
	old := filepath.Join(e.dir, plainBlocksFile)
	in, err := os.Open(old)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	defer in.Close()
	offsets, err := blockOffsets(in, plainBlockHead)
	if err != nil {
		return err
	}
	ring, err := openRing(filepath.Dir(e.dir))
	if err != nil {
		return err
	}
	path := filepath.Join(e.dir, blocksFile)
	out, err := os.OpenFile(path+".tmp", os.O_CREATE|os.O_WRONLY|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	w := blockWriter{out: bufio.NewWriterSize(out, 1<<18), ring: ring, entry: e.id}
	for n := range offsets {
		_, packed, _ := readBlock(in, offsets[n], plainBlockHead) // nil for a damaged block
		err = errors.Join(err, w.write(packed))
	}
	if err = errors.Join(err, w.out.Flush(), out.Sync(), out.Close()); err != nil {
		return err
	}
	if err := atomicfile.Rename(path+".tmp", path); err != nil {
		return err
	}
	e.meta.Format = format
	if err := e.saveMeta(); err != nil {
		return err
	}
	return os.Remove(old)
}
