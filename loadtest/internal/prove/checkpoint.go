package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"qianma/cluster/atomicfile"
	"qianma/loadtest/population"
)

// checkpoint records how far a kept province has been loaded. It lies beside the data
// directory, and is saved after each part.
type checkpoint struct {
	path string

	Begun    time.Time
	NextTube uint64
	Done     map[string]int           // parts, by stage
	Took     map[string]time.Duration // for those parts
	Calm     calmDay
}

const (
	// keptMax is well within the 14 days for which tests and lists colour codes.
	keptMax = 10 * 24 * time.Hour
	// tubesAhead puts the loaded tubes where no run of the generator takes its own meanwhile.
	tubesAhead = 100 * 24 * time.Hour
)

var errTooOld = errors.New("its tests are too old")

func openCheckpoint(dir string, now time.Time) (*checkpoint, error) {
	k := &checkpoint{
		path: filepath.Join(dir, "checkpoint.json"), Begun: now, NextTube: population.TubeBase(now.Add(tubesAhead)),
		Done: map[string]int{}, Took: map[string]time.Duration{},
	}
	if _, err := os.Stat(filepath.Join(dir, "data")); errors.Is(err, fs.ErrNotExist) {
		return k, errors.Join(os.MkdirAll(dir, 0o755), k.save())
	}
	raw, err := os.ReadFile(k.path)
	if err == nil {
		err = json.Unmarshal(raw, k)
	}
	if err == nil && now.Sub(k.Begun) > keptMax {
		err = errTooOld
	}
	if err != nil {
		return nil, fmt.Errorf("cannot resume the province: %w; delete %s to load it again", err, dir)
	}
	return k, nil
}

func (k *checkpoint) save() error {
	raw, err := json.MarshalIndent(k, "", "  ")
	if err != nil {
		return err
	}
	return atomicfile.Replace(k.path, raw, 0o644)
}

// reserveTubes returns the first of n tube numbers that no other attempt gets.
func (k *checkpoint) reserveTubes(n int) (first uint64, err error) {
	first = k.NextTube
	k.NextTube += uint64(n)
	return first, k.save()
}

// resume does the parts of a stage that are not done yet, and reports each.
func (k *checkpoint) resume(stage string, parts int, say func(string, ...any), do func(part int) error) error {
	for part := k.Done[stage]; part < parts; part++ {
		estimate := ""
		if part > 0 {
			left := k.Took[stage] / time.Duration(part) * time.Duration(parts-part)
			estimate = fmt.Sprintf(", about %s left", left.Round(time.Second))
		}
		say("  %s: part %d of %d%s", stage, part+1, parts, estimate)
		start := time.Now()
		if err := do(part); err != nil {
			return fmt.Errorf("%s: %w", stage, err)
		}
		k.Done[stage]++
		k.Took[stage] += time.Since(start)
		if err := k.save(); err != nil {
			return err
		}
	}
	return nil
}
