package audit

import (
	"errors"
	"io/fs"
	"math/bits"
	"os"
	"path/filepath"
	"slices"

	"golang.org/x/mod/sumdb/tlog"
)

// edge is the right edge of a tree: at each level the last hash that has no partner yet.
// The hashes that the next entry adds are made from it alone.
type edge [64]tlog.Hash

// edgeIndexes are the stored hashes that make the edge of a tree of n entries, the lowest first.
func edgeIndexes(n int64) (indexes []int64) {
	for level := range 63 {
		if n>>level&1 == 1 {
			indexes = append(indexes, tlog.StoredHashIndex(level, n>>level-1))
		}
	}
	return indexes
}

// edgeOf reads the edge of a tree of n entries.
func edgeOf(n int64, tree reader) (edge, error) {
	hashes, err := tree.ReadHashes(edgeIndexes(n))
	return (&Cut{Size: n, Edge: hashes}).edge(), err
}

// add appends to out the stored hashes that entry n adds.
func (e *edge) add(out []byte, n int64, line []byte) []byte {
	h, level := tlog.RecordHash(line), 0
	for out = append(out, h[:]...); n>>level&1 == 1; level++ {
		h = tlog.NodeHash(e[level], h)
		out = append(out, h[:]...)
	}
	e[level] = h
	return out
}

// root is the hash of the tree of n entries whose edge this is.
func (e *edge) root(n int64) tlog.Hash {
	lowest := bits.TrailingZeros64(uint64(n)) % len(e)
	h := e[lowest]
	for level := lowest + 1; n>>level > 0; level++ {
		if n>>level&1 == 1 {
			h = tlog.NodeHash(e[level], h)
		}
	}
	return h
}

// entriesOf is how many entries a tree of that many bytes has; the incomplete hashes that a crash
// left are not counted.
func entriesOf(size int64) int64 {
	have := size / tlog.HashSize
	lo, hi := int64(0), have
	for lo < hi { // the most entries whose hashes are all there
		mid := (lo + hi + 1) / 2
		if tlog.StoredHashCount(mid) <= have {
			lo = mid
		} else {
			hi = mid - 1
		}
	}
	return lo
}

// reader is the tree of a log: its cut, and the file with the stored hashes from entry base on.
type reader struct {
	f    *os.File
	base int64 // not after the cut
	cut  Cut
}

const treeExt = "." + hashFile

func treePath(dir string, base int64) string {
	if base == 0 {
		return filepath.Join(dir, hashFile)
	}
	return numberedPath(dir, base, treeExt)
}

// openTree opens the newest file of stored hashes. A new file begins at the cut.
func openTree(dir string, flag int) (r reader, err error) {
	bases, err := numbered(dir, treeExt)
	if err != nil {
		return r, err
	}
	if r.cut, err = ReadCut(dir); err != nil {
		return r, err
	}
	if len(bases) > 0 {
		r.base = bases[len(bases)-1]
	} else if _, err := os.Stat(treePath(dir, 0)); errors.Is(err, fs.ErrNotExist) {
		r.base = r.cut.Size
	}
	if r.base > r.cut.Size {
		return r, ErrDamaged
	}
	r.f, err = os.OpenFile(treePath(dir, r.base), flag, 0o600)
	return r, err
}

// offset is where the hashes of entry n begin in the file.
func (r reader) offset(n int64) int64 {
	return (tlog.StoredHashCount(n) - tlog.StoredHashCount(r.base)) * tlog.HashSize
}

// entries returns the number of entries in the tree, including expired entries.
func (r reader) entries() (int64, error) {
	st, err := r.f.Stat()
	if err != nil {
		return 0, err
	}
	return entriesOf(st.Size() - r.offset(0)), nil
}

var errExpired = errors.New("these entries of the audit log have expired")

// ReadHashes implements tlog.HashReader.
func (r reader) ReadHashes(indexes []int64) ([]tlog.Hash, error) {
	out := make([]tlog.Hash, len(indexes))
	for i, at := range indexes {
		if at < tlog.StoredHashCount(r.cut.Size) {
			kept := slices.Index(edgeIndexes(r.cut.Size), at)
			if kept < 0 {
				return nil, errExpired
			}
			out[i] = r.cut.Edge[kept]
		} else if _, err := r.f.ReadAt(out[i][:], r.offset(0)+at*tlog.HashSize); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// firstOf is the hash of a tree's first entry.
func firstOf(tree reader) (tlog.Hash, error) {
	if tree.cut.Size > 0 {
		return tree.cut.First, nil
	}
	h, err := tree.ReadHashes([]int64{0})
	if err != nil {
		return tlog.Hash{}, err
	}
	return h[0], nil
}

// markOf is the mark of a tree of n entries, without a name.
func markOf(n int64, tree reader) (m Mark, err error) {
	if m.Size, m.From = n, tree.cut.Size; n > 0 {
		m.First, err = firstOf(tree)
	}
	if err == nil {
		m.Hash, err = tlog.TreeHash(n, tree)
	}
	return m, err
}
