// Package guard stops drills and load runs: when an operator says so, and when the codes
// of a deployed province fail or become slow.
//
// The thresholds count real and synthetic requests together. A process whose metrics time out counts as serving
// nothing. A code server's 503 counts as a failure only while no display is reachable to take over the request.
package guard

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"qianma/cluster/clock"
)

// Controls is the directory of the files by which an operator stops runs.
type Controls string

// At returns the controls of a data directory.
func At(data string) Controls { return Controls(filepath.Join(data, "drills")) }

// Lever is the kill switch: a file whose presence stops all runs and refuses new ones.
func (c Controls) Lever() string { return filepath.Join(string(c), "lever") }

// Abort is the file that stops the runs that are under way when it is written.
func (c Controls) Abort() string { return filepath.Join(string(c), "abort") }

// Pulled returns an error if the lever is pulled.
func (c Controls) Pulled() error {
	if _, err := os.Stat(c.Lever()); err != nil {
		return nil
	}
	by, _ := os.ReadFile(c.Lever())
	return fmt.Errorf("the lever is pulled (%s): no drill or load may run until: qianma drill lever release", strings.TrimSpace(string(by)))
}

const pollEvery = 300 * time.Millisecond

// Watch returns a function that waits until an operator stops the runs, and says how.
// That function returns nil when its context ends. An abort from before Watch does not count.
func (c Controls) Watch() func(context.Context) error {
	before := c.abortedAt()
	return func(ctx context.Context) error {
		for clock.Wait(ctx, clock.Real, pollEvery) {
			if err := c.Pulled(); err != nil {
				return err
			}
			if at := c.abortedAt(); !at.IsZero() && !at.Equal(before) {
				return errors.New("stopped by qianma drill abort")
			}
		}
		return nil
	}
}

func (c Controls) abortedAt() time.Time {
	info, err := os.Stat(c.Abort())
	if err != nil {
		return time.Time{}
	}
	return info.ModTime()
}
