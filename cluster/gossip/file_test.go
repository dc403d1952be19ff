package gossip

import (
	"log/slog"
	"os"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/cluster/clock"
	"qianma/cluster/clock/clocktest"
)

func newTown(t *testing.T) *town {
	return &town{T: t, dir: t.TempDir(), sets: map[string]*Set{}, took: map[string][]string{}}
}

func (w *town) wantFile(s *Set, want string) {
	w.Helper()
	if raw, err := os.ReadFile(s.cfg.File); err != nil || string(raw) != want {
		w.Errorf("the file has %q, want %q: %v", raw, want, err)
	}
}

func TestAFullSetRefusesItsOwnLinesAlone(t *testing.T) {
	w := newTown(t)
	a, b := w.open("a"), w.open("b", "a")
	a.lines = slices.Grow(a.lines, maxLines+1)[:maxLines]
	if _, err := a.Add(t.Context(), "own"); err == nil || len(w.took["a"]) > 0 {
		t.Errorf("took %q: %v", w.took["a"], err)
	}
	w.add(b, "acknowledged")
	if _, err := a.AddUrgent(t.Context(), "revoked"); err != nil {
		t.Error(err)
	}
	w.wantFile(a, "acknowledged\nrevoked\n")
}

func TestALineIsStoredAfterAWriteFailed(t *testing.T) {
	w := newTown(t)
	a := w.open("a")
	w.add(a, "one")
	_, _ = a.file.WriteString("tw")
	_ = a.file.Close()
	if _, err := a.Add(t.Context(), "two"); err == nil {
		t.Fatal("a write that failed is acknowledged")
	}
	w.add(a, "two")
	w.wantFile(a, "one\ntwo\n")
}

// A peer that had read up to the dropped lines misses none that came after.
func TestEndedLinesGoWithoutARestart(t *testing.T) {
	w := newTown(t)
	a, b := w.open("a"), w.open("b", "a")
	w.add(a, "one")
	b.pull(t.Context(), "a")
	w.add(a, "long 1")
	var forgotten time.Time
	a.OnSweep(func(horizon time.Time) { forgotten = horizon })
	manual := a.cfg.Clock.(*clocktest.Manual)
	manual.Advance(sweepEvery)
	for a.Run(); manual.Waiting() == 0; {
		runtime.Gosched()
	}
	w.add(a, "long 2")
	w.wantFile(a, "long 1\nlong 2\n")
	if a.Lines() != 2 || a.holds("one") || !forgotten.Equal(noon.Add(sweepEvery)) {
		t.Errorf("%d lines, forgotten up to %v", a.Lines(), forgotten)
	}
	b.pull(t.Context(), "a")
	w.wantFile(b, "one\nlong 1\nlong 2\n")
}

type clockAhead struct{ clock.Clock }

func (c clockAhead) Now() time.Time { return c.Clock.Now().AddDate(200, 0, 0) }

func TestAClockThatJumpsAheadDropsNothing(t *testing.T) {
	w := newTown(t)
	a := w.open("a")
	w.add(a, "long 1")
	a.cfg.Clock.(*clocktest.Manual).Advance(sweepEvery)
	a.cfg.Clock = clockAhead{a.cfg.Clock}
	a.sweep()
	w.add(a, "long 2")
	w.wantFile(a, "long 1\nlong 2\n")
}

func TestAStartWithTheClockAheadDropsNothing(t *testing.T) {
	w := newTown(t)
	a := w.open("a")
	w.add(a, "one")
	w.add(a, "long 1")
	cfg, manual := a.cfg, clocktest.NewManual(noon.AddDate(200, 0, 0))
	cfg.Clock = manual
	for _, want := range []struct{ lines, swept string }{{"one\nlong 1\n", "2022-09-05T14:00:00Z"}, {"long 1\n", "2022-09-05T16:00:00Z"}} {
		_ = a.Close()
		var err error
		if a, err = Open(cfg); err != nil {
			t.Fatal(err)
		}
		w.wantFile(a, want.lines)
		manual.Advance(sweepEvery)
		a.sweep()
		if raw, err := os.ReadFile(cfg.File + ".swept"); string(raw) != want.swept {
			t.Errorf("swept up to %s, want %s: %v", raw, want.swept, err)
		}
	}
	_ = a.Close()
}

func TestADamagedSweepTimeIsReportedOnce(t *testing.T) {
	a := newTown(t).open("a")
	if err := os.WriteFile(a.horizonFile(), []byte("2022-09"), 0o600); err != nil {
		t.Fatal(err)
	}
	var log strings.Builder
	cfg := a.cfg
	cfg.Log = slog.New(slog.NewTextHandler(&log, nil))
	_ = a.Close()
	for range 2 {
		again, err := Open(cfg)
		if err != nil {
			t.Fatal(err)
		}
		_ = again.Close()
	}
	if strings.Count(log.String(), "cannot be read") != 1 {
		t.Errorf("the log is %q", log.String())
	}
}
