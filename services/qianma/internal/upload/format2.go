package upload

import (
	"bufio"
	"errors"
	"os"
	"path/filepath"

	"qianma/cluster/atomicfile"
)

// Builds of format 2 kept the blocks unsealed, in the file `blocks`, behind a head of
// length(4) checksum(4).

const (
	openBlocksFile = "blocks"
	openBlockHead  = 8
)

// sealOpenBlocks puts sealed blocks in the place of those that a build of format 2 left.
// One that is damaged stays so.
func (e *entry) sealOpenBlocks() (err error) {
	old := filepath.Join(e.dir, openBlocksFile)
	in, err := os.Open(old)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	defer in.Close()
	at, err := places(in, openBlockHead)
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
	for n := range at {
		_, packed, _ := readBlock(in, at[n], openBlockHead) // nothing, of a damaged one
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
