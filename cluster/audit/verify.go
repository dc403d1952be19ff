package audit

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"os"
	"slices"

	"golang.org/x/mod/sumdb/tlog"
)

// Verify checks the log in a directory against its tree, against its witnesses' marks, and against
// the indexes that searches use. It returns the entry at which it ended, and the first fault; "":
// none. The log may be written to meanwhile. It reads one segment at a time.
func Verify(dir string, marks []Mark) (n int64, fault string, err error) {
	was, _ := ReadCut(dir) // verify says why there is none
	n, fault, err = verify(dir, marks)
	if is, _ := ReadCut(dir); is.Size != was.Size {
		return verify(dir, marks) // segments expired while they were read
	}
	return n, fault, err
}

const faultCut = "the file " + cutFile + " is damaged or gone, which says where the log begins"

func verify(dir string, marks []Mark) (n int64, fault string, err error) {
	tree, err := openTree(dir, os.O_RDONLY)
	if errors.Is(err, ErrDamaged) {
		return 0, faultCut, nil
	}
	if errors.Is(err, fs.ErrNotExist) {
		if all, _ := segments(dir); len(all) == 0 {
			return 0, "the log is gone", nil
		}
		return 0, "the file " + hashFile + " is gone, which proves the entries", nil
	}
	if err != nil {
		return 0, "", err
	}
	defer tree.f.Close()
	total, err := tree.entries()
	if err != nil {
		return 0, "", err
	}
	if total < tree.cut.Size {
		return 0, faultCut, nil
	}
	stored := io.NewSectionReader(tree.f, tree.offset(tree.cut.Size), tree.offset(total))
	c := check{total: total, n: tree.cut.Size, edge: tree.cut.edge(), stored: bufio.NewReaderSize(stored, 1<<20)}
	all, err := segments(dir)
	if err != nil {
		return 0, "", err
	}
	for i, first := range all {
		if first < tree.cut.Size {
			continue
		}
		if first != c.n {
			return c.n, fmt.Sprintf("entries %d to %d are missing", c.n, first-1), nil
		}
		raw, err := os.ReadFile(segment(dir, first))
		if err != nil {
			return c.n, "", err
		}
		if same, err := c.entries(raw); err != nil || !same {
			return c.n, fmt.Sprintf("entry %d is not the one that was written there: it was changed, moved, or one is missing", c.n), err
		}
		if i == len(all)-1 {
			break // it has no index yet
		}
		if same, err := indexed(segment(dir, first), raw); err != nil || !same {
			return c.n, fmt.Sprintf("the index of entries %d to %d is not theirs, and searches may miss some; delete it, and it is made anew", first, c.n-1), err
		}
	}
	if c.n < c.total {
		return c.n, fmt.Sprintf("entries %d to %d are missing at the end", c.n, c.total-1), nil
	}
	first, _ := firstOf(tree) // an empty log has none
	return c.n, against(marks, &tree.cut, c.n, first, func(n int64) tlog.Hash {
		h, _ := tlog.TreeHash(n, tree) // an unreadable hash does not match the mark
		return h
	}), nil
}

// VerifyEntries is Verify for a log on another machine that begins at the cut. Only the entries are read:
// segments are the log's files in order. It returns the log's own mark.
func (c *Cut) VerifyEntries(segments iter.Seq2[[]byte, error], marks []Mark) (m Mark, fault string, err error) {
	if !c.valid() {
		return m, faultCut, nil
	}
	roots := map[int64]tlog.Hash{}
	for _, seen := range marks {
		roots[seen.Size] = tlog.Hash{}
	}
	e := c.edge()
	m, roots[c.Size] = Mark{Size: c.Size, From: c.Size, First: c.First}, e.root(c.Size)
	var scratch []byte
	for raw, err := range segments {
		if err != nil {
			return m, "", err
		}
		for line := range bytes.Lines(raw) {
			scratch = e.add(scratch[:0], m.Size, bytes.TrimSuffix(line, newline))
			if m.Size++; m.Size == 1 {
				m.First = e[0]
			}
			if _, wanted := roots[m.Size]; wanted {
				roots[m.Size] = e.root(m.Size)
			}
		}
	}
	m.Hash = e.root(m.Size)
	return m, against(marks, c, m.Size, m.First, func(n int64) tlog.Hash { return roots[n] }), nil
}

// MarkOf reads the mark of the log in a directory from its tree, and changes nothing.
func MarkOf(dir string) (m Mark, err error) {
	tree, err := openTree(dir, os.O_RDONLY)
	if err != nil {
		return m, err
	}
	defer tree.f.Close()
	total, err := tree.entries()
	if err != nil {
		return m, err
	}
	return markOf(total, tree)
}

// check goes through entries and the stored hashes side by side.
type check struct {
	total, n int64
	edge     edge
	stored   *bufio.Reader
	want     []byte
	got      []byte
}

// entries reports whether the lines are the entries that follow; n is the first that is not.
func (c *check) entries(raw []byte) (bool, error) {
	for line := range bytes.Lines(raw) {
		if c.n == c.total {
			return true, nil
		}
		c.want = c.edge.add(c.want[:0], c.n, bytes.TrimSuffix(line, []byte("\n")))
		c.got = append(c.got[:0], c.want...)
		if _, err := io.ReadFull(c.stored, c.got); err != nil {
			return false, err
		}
		if !bytes.Equal(c.want, c.got) {
			return false, nil
		}
		c.n++
	}
	return true, nil
}

// indexed reports whether a segment's index matches its entries. A missing index is rebuilt by the
// next search.
func indexed(path string, raw []byte) (bool, error) {
	got, err := os.ReadFile(indexOf(path))
	if errors.Is(err, fs.ErrNotExist) || err == nil && !bytes.HasPrefix(got, []byte(magic)) {
		return true, nil
	}
	var x index
	x.read(0, raw)
	return bytes.Equal(got, x.bytes()), err
}

// against compares a tree with its witnesses' marks.
func against(marks []Mark, cut *Cut, n int64, first tlog.Hash, root func(n int64) tlog.Hash) string {
	for _, m := range slices.Backward(marks) {
		switch {
		case m.First != (tlog.Hash{}) && m.First != first:
			return fmt.Sprintf("the other carrier saw another log here, with %d entries until %s: it is missing, or was written anew", m.Size, m.At.UTC().Format("2006-01-02 15:04 UTC"))
		case m.Size > n:
			return fmt.Sprintf("the other carrier saw %d entries, and here are %d: some are missing at the end", m.Size, n)
		case m.Size >= cut.Size && root(m.Size) != m.Hash:
			return fmt.Sprintf("the first %d entries are not those that the other carrier saw: the log was written anew", m.Size)
		}
	}
	return cut.against(marks)
}
