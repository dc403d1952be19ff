package looks

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"qianma/cluster/retention"
	"qianma/display/internal/jobs"
	"qianma/internal/domain/identity"
)

// Sweep returns the steps of a pass that removes erased people's looks from the files.
func (s *Service) Sweep(t *retention.Terms) jobs.Step {
	var files []string
	if s.cfg.Dir != "" && t.ErasedSum != 0 {
		files, _ = fs.Glob(os.DirFS(s.cfg.Dir), "*/*.jsonl") // the pattern is well-formed
	}
	return func(context.Context) (bool, error) {
		if len(files) == 0 {
			return true, nil
		}
		err := s.log.erase(filepath.Join(s.cfg.Dir, files[0]), t)
		if err == nil || errors.Is(err, fs.ErrNotExist) { // a missing file has expired meanwhile
			files, err = files[1:], nil
		}
		return false, err
	}
}

// erase rewrites a file without erased people, and without lines that a crash cut short.
func (l *log) erase(path string, t *retention.Terms) error {
	l.files.Lock()
	defer l.files.Unlock()
	raw, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	remaining := bytes.Join(slices.DeleteFunc(bytes.Split(raw, []byte{'\n'}), func(line []byte) bool {
		var entry look
		if json.Unmarshal(line, &entry) != nil {
			return len(line) > 0
		}
		p, err := identity.ParsePerson(entry.Person)
		return err == nil && entry.At.UnixMilli() <= t.ErasedUntil(p)
	}), []byte{'\n'})
	if len(remaining) == len(raw) {
		return nil
	}
	if err := os.WriteFile(path+".new", remaining, 0o600); err != nil {
		return err
	}
	if err := os.RemoveAll(path + indexSuffix); err != nil {
		return err
	}
	return os.Rename(path+".new", path)
}
