package audit

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"golang.org/x/mod/sumdb/tlog"
)

// Cut is where the log begins.
func (l *Log) Cut() Cut {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.tree.cut
}

// Rotate closes the open segment if it has an entry from before a time. Segments expire whole,
// and a quiet process would take years to fill one.
func (l *Log) Rotate(before time.Time) error {
	return l.rotateIf(func(s span) bool { return s.from < before.UnixNano() })
}

func (l *Log) rotateIf(has func(span) bool) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.file == nil {
		return os.ErrClosed
	}
	if !slices.ContainsFunc(l.index.spans, has) {
		return nil
	}
	return l.rotate()
}

// Expire removes the oldest segments, as far as all their entries are from before a time.
func (l *Log) Expire(before time.Time) error {
	l.expiring.Lock()
	defer l.expiring.Unlock()
	if err := l.Rotate(before); err != nil {
		return err
	}
	n, err := l.expired(before)
	if err != nil || n == l.Cut().Size {
		return err
	}
	if err := l.cutAt(n, before); err != nil {
		return err
	}
	return errors.Join(l.shortenTree(), l.tidy())
}

// expired is the first entry of the first segment that stays. Entries that are missing have no
// known age, so a log is not cut past them.
func (l *Log) expired(before time.Time) (int64, error) {
	l.mu.Lock()
	n, open := l.tree.cut.Size, l.first
	l.mu.Unlock()
	for n < open {
		x, _, err := l.look(n, nil)
		if err != nil || len(x.within(&Query{From: before})) > 0 {
			return n, err
		}
		raw, err := os.ReadFile(segment(l.dir, n))
		if err != nil {
			return n, err
		}
		next := n + int64(bytes.Count(raw, newline))
		if next == n || next > open {
			return n, ErrDamaged
		}
		n = next
	}
	return n, nil
}

// cutAt is the commit point of an expiry: after a crash, Open removes the files before the cut.
func (l *Log) cutAt(n int64, before time.Time) (err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	c := Cut{Size: n, Before: before.UTC()}
	if l.tree.cut.Before.After(before) {
		c.Before = l.tree.cut.Before
	}
	if c.ID, err = ID(l.dir); err != nil {
		return err
	}
	if c.First, err = firstOf(l.tree); err != nil {
		return err
	}
	if c.Edge, err = l.tree.ReadHashes(edgeIndexes(n)); err != nil {
		return err
	}
	if err = c.Write(l.dir); err == nil {
		l.tree.cut = c
	}
	return err
}

// shortenTree writes the stored hashes anew once a sixteenth of them are of expired entries.
// Appends wait only while the hashes that were added meanwhile are copied.
func (l *Log) shortenTree() (err error) {
	l.mu.Lock()
	old, n := l.tree, l.n
	l.mu.Unlock()
	if (old.cut.Size-old.base)*16 < n-old.base {
		return nil
	}
	f, err := os.OpenFile(filepath.Join(l.dir, hashFile+".part"), os.O_CREATE|os.O_TRUNC|os.O_RDWR, 0o600)
	if err != nil {
		return err
	}
	unused := f
	defer func() { err = errors.Join(err, unused.Close()) }()
	add := func(from, to int64) error {
		_, err := io.Copy(f, io.NewSectionReader(old.f, old.offset(from), old.offset(to)-old.offset(from)))
		return errors.Join(err, f.Sync())
	}
	if err := add(old.cut.Size, n); err != nil {
		return err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if err := add(n, l.n); err != nil {
		return err
	}
	if err := os.Rename(f.Name(), treePath(l.dir, old.cut.Size)); err != nil {
		return err
	}
	l.tree.f, l.tree.base, unused = f, old.cut.Size, old.f
	dir, err := os.Open(l.dir)
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}

// tidy removes the files that lie before the cut. Nothing else may be cutting the log.
func (l *Log) tidy() (err error) {
	for ext, keep := range map[string]int64{".log": l.tree.cut.Size, ".index": l.tree.cut.Size, treeExt: l.tree.base} {
		all, failed := numbered(l.dir, ext)
		err = errors.Join(err, failed)
		for _, n := range all {
			if n < keep {
				err = errors.Join(err, os.RemoveAll(numberedPath(l.dir, n, ext)))
			}
		}
	}
	if l.tree.base > 0 {
		err = errors.Join(err, os.RemoveAll(treePath(l.dir, 0)))
	}
	return err
}

// Kept is the first entry of a log that has not expired. The zero value is none.
type Kept struct {
	Entry int64     `json:"entry"`
	At    time.Time `json:"at"`
}

func (l *Log) kept(before time.Time) (Kept, error) {
	all, err := segments(l.dir)
	for _, first := range all {
		x, _, err := l.look(first, nil)
		if err != nil {
			return Kept{}, err
		}
		for _, i := range x.within(&Query{From: before}) {
			n := first + int64(i)*perSpan
			lines, _, err := l.linesAfter(n)
			if err != nil {
				return Kept{}, err
			}
			for line := range bytes.Lines(lines) {
				if at := LastTime(line); !at.Before(before) {
					return Kept{n, at}, nil
				}
				n++
			}
		}
	}
	return Kept{}, err
}

// LastTime is the time of the last entry of a segment; zero if that cannot be read.
func LastTime(raw []byte) time.Time {
	raw = raw[:max(bytes.LastIndexByte(raw, '\n'), 0)]
	var e Entry
	if json.Unmarshal(raw[bytes.LastIndexByte(raw, '\n')+1:], &e) != nil {
		return time.Time{}
	}
	return e.At
}

// Expire is Log.Expire of each copy. The holder's witness first records the horizon, and from
// which entry on each log has to stay.
func (c *Copies) Expire(before time.Time, w *Witness) (err error) {
	var logs []*Log
	held := map[begun]Mark{}
	c.mu.Lock()
	for _, one := range slices.Concat(slices.Collect(maps.Values(c.byLog))...) {
		if one.log == nil {
			err = errors.Join(err, one.expireDamaged(before))
			continue
		}
		if !one.Ended.IsZero() && one.Ended.Before(before) { // the lost entries would have expired
			one.Ended = time.Time{}
			err = errors.Join(err, one.save())
		}
		if one.dropHeld(func(h Held) bool { return h.Before.Before(before) }) {
			err = errors.Join(err, one.save())
		}
		m, failed := one.log.Mark(one.Log)
		if failed == nil {
			m.Kept, failed = one.log.kept(before)
		}
		if m.At = one.Until; m.Size > 0 && failed == nil && held[m.begun()].Kept.At.IsZero() {
			held[m.begun()] = m
		}
		logs, err = append(logs, one.log), errors.Join(err, failed)
	}
	c.mu.Unlock()
	if err := w.allow(before, held); err != nil {
		return err
	}
	for _, l := range logs {
		err = errors.Join(err, l.Expire(before))
	}
	return err
}

// expireDamaged empties a copy that cannot be opened, once its last entry has expired.
func (c *logCopy) expireDamaged(before time.Time) error {
	all, err := segments(c.dir)
	for i := len(all) - 1; i >= 0 && c.Until.IsZero() && err == nil; i-- {
		var raw []byte
		raw, err = os.ReadFile(segment(c.dir, all[i]))
		c.Until = LastTime(raw)
	}
	if err != nil || c.Until.IsZero() || !c.Until.Before(before) {
		return err
	}
	files, err := os.ReadDir(c.dir) // which stays: copies are numbered without a gap
	for _, f := range files {
		err = errors.Join(err, os.Remove(filepath.Join(c.dir, f.Name())))
	}
	if err == nil {
		c.log, err = Open(c.dir)
	}
	return err
}

// allow records a horizon with every log that was seen, or of which a copy is held.
func (w *Witness) allow(before time.Time, held map[begun]Mark) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	all := maps.Clone(held)
	maps.Copy(all, w.last)
	for log, m := range all {
		kept := held[log].Kept
		if before.Before(m.Horizon) || before.Equal(m.Horizon) && kept.At.Equal(m.Kept.At) {
			continue
		}
		m.Horizon, m.Kept = before.UTC(), kept
		if err := w.keep(m); err != nil {
			return err
		}
	}
	return nil
}

// Horizon is the latest that was recorded with a log, and so how far that may be cut.
func (w *Witness) Horizon(log string, first tlog.Hash) time.Time {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.last[begun{log, first}].Horizon
}
