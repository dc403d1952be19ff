package gossip

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"qianma/cluster/atomicfile"
)

// sweepEvery is how often lines that have ended are dropped.
const sweepEvery = time.Hour

// entry is a line that is held.
type entry struct {
	text     string
	until    time.Time
	position uint64 // from 1; it stays when lines before it are dropped
}

func join(lines []entry) (out []byte) {
	for _, l := range lines {
		out = append(append(out, l.text...), '\n')
	}
	return out
}

// hold notes a line that is in the file. The caller holds mu, as for all that touches the file.
func (s *Set) hold(l entry) {
	s.last++
	l.position = s.last
	s.lines, s.held[l.text] = append(s.lines, l), true
}

// load reads the file's lines, and rewrites it without the expired lines.
func (s *Set) load() error {
	raw, err := os.ReadFile(s.cfg.File)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	for line := range bytes.Lines(raw) {
		text, whole := strings.CutSuffix(string(line), "\n")
		if !whole {
			break // a crash cut the line short, so it was never acknowledged
		}
		if until, err := s.cfg.Take(text); err == nil && !s.held[text] {
			s.hold(entry{text: text, until: until})
		}
	}
	s.loadHorizon()
	s.dropEnded(s.horizon())
	if raw == nil || !bytes.Equal(join(s.lines), raw) {
		return s.rewrite()
	}
	s.file, err = os.OpenFile(s.cfg.File, os.O_APPEND|os.O_WRONLY, 0o600)
	return err
}

// store appends lines to the file, and holds them once they are on disk.
func (s *Set) store(lines []entry) error {
	if s.damaged {
		if err := s.rewrite(); err != nil {
			return err
		}
	}
	_, err := s.file.Write(join(lines))
	if err = errors.Join(err, s.file.Sync()); err != nil {
		s.damaged = true // half a line would spoil the next
		return err
	}
	for _, l := range lines {
		s.hold(l)
	}
	return nil
}

// rewrite replaces the file by the lines that are held.
func (s *Set) rewrite() error {
	if err := atomicfile.Replace(s.cfg.File, join(s.lines), 0o600); err != nil {
		return err
	}
	s.damaged = true // appended lines are lost unless the new file is open, and its name is on disk
	dir, err := os.Open(filepath.Dir(s.cfg.File))
	if err != nil {
		return err
	}
	if err := errors.Join(dir.Sync(), dir.Close()); err != nil {
		return err
	}
	file, err := os.OpenFile(s.cfg.File, os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	if s.file != nil {
		_ = s.file.Close() // it has no name any more
	}
	s.file, s.damaged, s.dropped = file, false, false
	return nil
}

// OnSweep registers forget, which is called each hour, never concurrently with Take, with the time
// up to which lines are dropped.
func (s *Set) OnSweep(forget func(horizon time.Time)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.forget = forget
}

// sweep drops the lines that have ended, if that is due.
func (s *Set) sweep() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.cfg.Clock.Elapsed()-s.swept < sweepEvery {
		return
	}
	s.swept = s.cfg.Clock.Elapsed()
	horizon := s.horizon()
	s.saveHorizon()
	s.dropEnded(horizon)
	if s.forget != nil {
		s.forget(horizon)
	}
	s.compact()
}

func (s *Set) dropEnded(horizon time.Time) {
	var needed map[string]bool
	if s.cfg.Needed != nil {
		needed = setOf(s.cfg.Needed(horizon))
	}
	s.drop(func(l entry) bool { return !l.until.After(horizon) && !needed[l.text] })
	s.dropVoid()
}

// dropVoid reports whether there were such lines.
func (s *Set) dropVoid() bool {
	if s.cfg.Void == nil {
		return false
	}
	void := setOf(s.cfg.Void())
	if len(void) > 0 {
		s.drop(func(l entry) bool { return void[l.text] })
	}
	return len(void) > 0
}

func setOf(lines []string) map[string]bool {
	set := make(map[string]bool, len(lines))
	for _, line := range lines {
		set[line] = true
	}
	return set
}

func (s *Set) drop(goes func(entry) bool) {
	s.lines = slices.DeleteFunc(s.lines, func(l entry) bool {
		if !goes(l) {
			return false
		}
		delete(s.held, l.text)
		s.dropped = true
		return true
	})
}

// compact takes the lines that were dropped out of the file.
func (s *Set) compact() {
	if !s.dropped {
		return
	}
	if err := s.rewrite(); err != nil {
		s.cfg.Log.Warn("lines that have ended stay on disk for another hour; check the disk", "set", s.cfg.Name, "error", err)
	}
}
