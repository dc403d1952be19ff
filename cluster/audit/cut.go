package audit

import (
	"bufio"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math/bits"
	"os"
	"path/filepath"
	"slices"
	"time"

	"golang.org/x/mod/sumdb/tlog"

	"qianma/cluster/atomicfile"
)

// Cut summarises the expired entries: it keeps enough of the tree to prove all later entries. The
// zero value means that no entry has expired.
type Cut struct {
	Size   int64       `json:"size"`   // entries that are gone
	Before time.Time   `json:"before"` // the horizon, which all of them were older than
	Edge   []tlog.Hash `json:"edge"`   // of their tree: a hash for each bit of Size, the lowest first
	First  tlog.Hash   `json:"first"`  // as in Mark
	ID     string      `json:"id"`     // see ID
}

const cutFile = "cut"

func (c *Cut) valid() bool { return c.Size >= 0 && len(c.Edge) == bits.OnesCount64(uint64(c.Size)) }

func (c *Cut) edge() (e edge) {
	rest := uint64(c.Size)
	for _, h := range c.Edge {
		e[bits.TrailingZeros64(rest)] = h
		rest &= rest - 1
	}
	return e
}

// Drops reports whether the segment with a file name lies before the cut.
func (c *Cut) Drops(name string) bool { return name < segment("", c.Size) }

// ReadCut reads the cut of the log in a directory.
func ReadCut(dir string) (c Cut, err error) {
	raw, err := os.ReadFile(filepath.Join(dir, cutFile))
	if errors.Is(err, fs.ErrNotExist) {
		return c, nil
	}
	if err == nil && (json.Unmarshal(raw, &c) != nil || !c.valid()) {
		return Cut{}, ErrDamaged
	}
	return c, err
}

// Write makes the log in a directory begin at the cut.
func (c *Cut) Write(dir string) error {
	if err := os.MkdirAll(dir, 0o700); err != nil || c.Size == 0 {
		return err
	}
	raw, err := json.Marshal(c)
	if err != nil {
		return err
	}
	return atomicfile.Replace(filepath.Join(dir, cutFile), raw, 0o600)
}

// ID is a digest of the first entry that the log in a directory ever had, by which backups tell
// the logs of a process apart; "": there is none.
func ID(dir string) (string, error) {
	if c, _ := ReadCut(dir); c.Size > 0 { // a damaged log is named by its first remaining entry
		return c.ID, nil
	}
	all, err := segments(dir)
	for _, first := range all {
		f, err := os.Open(segment(dir, first))
		if err != nil {
			return "", err
		}
		line, err := bufio.NewReader(f).ReadBytes('\n')
		if err = errors.Join(err, f.Close()); !errors.Is(err, io.EOF) {
			sum := sha256.Sum256(line)
			return hex.EncodeToString(sum[:16]), err
		}
	}
	return "", err
}

// against returns the witnesses' evidence that the cut was not allowed, or "". A witness that first
// saw the log after the cut has none.
func (c *Cut) against(marks []Mark) string {
	for _, m := range marks {
		if k := m.Kept; k.Entry < c.Size && !k.At.IsZero() && !k.At.Before(c.Before) {
			return fmt.Sprintf("the first %d entries were removed, and the other carrier knows that entry %d had not expired", c.Size, k.Entry)
		}
	}
	knew := slices.ContainsFunc(marks, func(m Mark) bool { return m.From < c.Size })
	allowed := slices.ContainsFunc(marks, func(m Mark) bool { return !m.Horizon.IsZero() && !m.Horizon.Before(c.Before) })
	if knew && !allowed {
		return fmt.Sprintf("the first %d entries were removed, and the other carrier knows no retention policy that allowed it", c.Size)
	}
	return ""
}
