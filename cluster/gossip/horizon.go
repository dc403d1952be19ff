package gossip

import (
	"errors"
	"io/fs"
	"os"
	"time"

	"qianma/cluster/atomicfile"
)

// maxStop is the longest time between two runs for which the clock is believed.
const maxStop = 7 * 24 * time.Hour

// start is the reference point from which a run computes its horizon.
type start struct {
	elapsed time.Duration
	clock   time.Time
	saved   time.Time // the horizon of the run before; zero: not known
}

func (s start) doubtful() bool { return !s.saved.IsZero() && s.clock.Sub(s.saved) > maxStop }

// horizon is the time up to which lines have ended. A clock that jumps ahead does not move it.
// After a doubtful start it gains a day each day.
func (s *Set) horizon() time.Time {
	run := s.cfg.Clock.Elapsed() - s.start.elapsed
	horizon := earlier(s.cfg.Clock.Now().Round(0), s.start.clock.Add(run))
	if s.start.doubtful() {
		return earlier(horizon, s.start.saved.Add(2*run))
	}
	return horizon
}

func earlier(a, b time.Time) time.Time {
	if b.Before(a) {
		return b
	}
	return a
}

func (s *Set) horizonFile() string { return s.cfg.File + ".swept" }

// loadHorizon begins a run, once the stored lines are taken.
func (s *Set) loadHorizon() {
	s.start = start{elapsed: s.cfg.Clock.Elapsed(), clock: s.cfg.Clock.Now().Round(0)}
	raw, err := os.ReadFile(s.horizonFile())
	if err == nil {
		s.start.saved, err = time.Parse(time.RFC3339, string(raw))
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		s.cfg.Log.Warn("the time of the last sweep cannot be read; check the disk", "set", s.cfg.Name, "error", err)
	}
	if s.start.saved.IsZero() && s.cfg.Newest != nil {
		s.start.saved = s.cfg.Newest()
	}
	if s.start.doubtful() {
		s.cfg.Log.Warn("the clock is over a week after the last sweep, so ended records are kept longer; check the clock", "set", s.cfg.Name, "swept", s.start.saved)
	}
	s.saveHorizon()
}

// saveHorizon keeps the horizon for the next run, unless the clock has gone back.
func (s *Set) saveHorizon() {
	horizon := s.horizon()
	unchecked := s.cfg.Newest != nil && s.start.saved.IsZero() && s.last == 0 // no line bears the clock out
	if unchecked || !horizon.After(s.start.saved) {
		return
	}
	if err := atomicfile.Replace(s.horizonFile(), horizon.UTC().AppendFormat(nil, time.RFC3339), 0o600); err != nil {
		s.cfg.Log.Warn("the time of the sweep was not saved; check the disk", "set", s.cfg.Name, "error", err)
	}
}
