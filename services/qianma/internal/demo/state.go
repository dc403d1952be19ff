package demo

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"time"

	"qianma/cluster/problem"
	"qianma/services/qianma/internal/province"
)

// stateFile marks a data directory as a demo's.
const stateFile = "demo.json"

// state is what a demo remembers between runs.
type state struct {
	End  time.Time `json:"end"`  // the end of the invented week: the time of the first run
	Done []string  `json:"done"` // names of the parts that were sent and checked

	path string
}

// openState reads the state of a demo, or begins one in a directory that is missing or empty.
// Any other directory is refused and left as it is.
func openState(dir string, now time.Time) (*state, error) {
	foreign := problem.New(problem.Conflict, dir+" holds something that is not a demo; nothing was changed", "name a new directory with --data")
	if plan, err := province.Layout(dir).ReadPlan(); err == nil && plan.Name != provinceName {
		return nil, foreign
	}
	s := &state{path: filepath.Join(dir, stateFile)}
	raw, err := os.ReadFile(s.path)
	if err == nil {
		if err := json.Unmarshal(raw, s); err != nil || s.End.IsZero() {
			return nil, problem.Wrap(err, problem.Malformed, s.path+" cannot be read", "stop the demo, remove its directory, and run it again")
		}
		return s, nil
	}
	if !errors.Is(err, os.ErrNotExist) {
		return nil, err
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, err
	}
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	if len(entries) > 0 {
		return nil, foreign
	}
	s.End = now.UTC().Truncate(time.Minute)
	return s, s.save()
}

func (s *state) save() error {
	raw, err := json.Marshal(s)
	if err != nil {
		return err
	}
	return province.Replace(s.path, raw, 0o644)
}
