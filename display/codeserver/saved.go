package codeserver

import (
	"encoding/json"
	"os"
	"time"

	"qianma/cluster/clock"
	"qianma/display/internal/codepath"
)

// checkpointFile is where a code server saves its own checkpoint, so that it can serve after a
// restart while no display runs.
const checkpointFile = "checkpoint.json"

type savedCheckpoint struct {
	codepath.Checkpoint
	SavedAt time.Time `json:"saved_at"`
}

// saveCheckpoint writes the file without fsync. After a power cut the file is older or unreadable, and neither
// makes the data look newer than it is.
func saveCheckpoint(path string, c codepath.Checkpoint, now time.Time) error {
	raw, err := json.Marshal(savedCheckpoint{c, now})
	if err != nil {
		return err
	}
	if err := os.WriteFile(path+".new", raw, 0o600); err != nil {
		return err
	}
	return os.Rename(path+".new", path)
}

// loadCheckpoint returns nil if there is no readable file. The code server then waits for another
// process's checkpoint, as a new one does.
func loadCheckpoint(path string, c clock.Clock) *report {
	var saved savedCheckpoint
	raw, err := os.ReadFile(path)
	if err != nil || json.Unmarshal(raw, &saved) != nil || !saved.Known {
		return nil
	}
	return &report{Checkpoint: saved.Checkpoint, asked: c.Elapsed() - c.Now().Sub(saved.SavedAt).Abs()}
}
