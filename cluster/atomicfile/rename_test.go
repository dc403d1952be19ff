package atomicfile

import (
	"errors"
	"io/fs"
	"testing"
	"time"
)

func TestARenameIsRepeatedWhileItsFileIsBusy(t *testing.T) {
	busy := errors.New("another program has the file open")
	for name, c := range map[string]struct {
		failure, want   error
		failures, tries int
	}{
		"a scanner lets go":     {busy, nil, 3, 4},
		"the file stays open":   {busy, busy, 1000, 12},
		"the file is not there": {fs.ErrNotExist, fs.ErrNotExist, 1000, 1},
	} {
		tries := 0
		err := retry(func() error {
			if tries++; tries <= c.failures {
				return c.failure
			}
			return nil
		}, func(err error) bool { return errors.Is(err, busy) }, func(time.Duration) {})
		if !errors.Is(err, c.want) || tries != c.tries {
			t.Errorf("%s: %v after %d tries", name, err, tries)
		}
	}
}
