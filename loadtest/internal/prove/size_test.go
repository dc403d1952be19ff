package main

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestLoadingResumesAtThePartThatFailed(t *testing.T) {
	dir, now := t.TempDir(), time.Now()
	var parts []int
	tubes := map[uint64]bool{}
	run := func(failAt int) error {
		k, err := openCheckpoint(dir, now)
		if err = errors.Join(err, os.MkdirAll(filepath.Join(dir, "data"), 0o700)); err != nil {
			return err
		}
		return k.resume(stageTests, 3, t.Logf, func(part int) error {
			first, err := k.reserveTubes(10)
			if parts, tubes[first] = append(parts, part), true; part == failAt {
				return errInterrupted
			}
			return err
		})
	}
	if err := run(1); !errors.Is(err, errInterrupted) {
		t.Fatal(err)
	}
	if err := errors.Join(run(-1), run(-1)); err != nil || !slices.Equal(parts, []int{0, 1, 1, 2}) || len(tubes) != 4 {
		t.Errorf("loaded parts %v with %d ranges of tubes: %v", parts, len(tubes), err)
	}
	now = now.Add(keptMax + time.Hour)
	if err := run(-1); err == nil || !strings.Contains(err.Error(), "too old") {
		t.Errorf("an old province: %v", err)
	}
	parts = nil
	if err := errors.Join(os.Remove(filepath.Join(dir, "data")), run(-1)); err != nil || len(parts) != 3 {
		t.Errorf("after the province was deleted, loaded parts %v: %v", parts, err)
	}
}

func TestAProvinceThatDoesNotFitIsRefusedAtOnce(t *testing.T) {
	p := newProof(t, sizeSteps, "-scale", "province")
	var said strings.Builder
	p.log, p.testsEach = &said, 1e6
	if code := p.run(t.Context(), &said); code == 0 || !strings.Contains(said.String(), "are free") || len(p.measured) > 0 {
		t.Errorf("exit code %d:\n%s", code, &said)
	}
}

func TestDecembersVerdicts(t *testing.T) {
	small := process{Subsystem: "display", RSS: 300 << 20}
	for name, c := range map[string]struct {
		got  measurement
		want verdict
	}{
		"within the setting": {judgeMemory([]process{small}), held},
		"above the setting":  {judgeMemory([]process{{Subsystem: "display", RSS: 900 << 20}, small}), missed},
		"small after dying":  {judgeMemory([]process{{Subsystem: "display", Restarts: 1}}), missed},
		"one wrong colour":   {judgeColours(1, 5000), missed},
		"no colour checked":  {judgeColours(0, 0), notMeasured},
		"tasks back late":    {judgeTime(waveTasks, 61*time.Second, ""), missed},
	} {
		if c.got.verdict != c.want {
			t.Errorf("%s: %s, %s", name, c.got.verdict, c.got.text)
		}
	}
}

func TestGrowthIsJudgedOnlyIfBothBoundsAgree(t *testing.T) {
	for cpu, want := range map[growth]verdict{
		{small: 100, least: 90, most: 140}:  held,
		{small: 100, least: 160, most: 200}: missed,
		{small: 100, least: 120, most: 200}: notMeasured,
		{small: 0, least: 120, most: 140}:   notMeasured,
	} {
		if got := sizes["province"].judgeGrowth(codeAtSize, cpu); got.verdict != want {
			t.Errorf("%+v: %v, want %v: %s", cpu, got.verdict, want, got.text)
		}
	}
}

// slowOffice adds a task a minute at each display, up to the display's limit.
type slowOffice struct {
	start  time.Time
	limits map[string]int
}

func (slowOffice) Positives() int { return 10 }

func (o slowOffice) Tasks(_ context.Context, display string) (int, bool, error) {
	return min(int(time.Since(o.start).Minutes()), o.limits[display]), true, nil
}

func TestTasksAreAwaitedOnlyWhileTheyGrow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := &stepRun{proof: &proof{log: io.Discard}}
		for limit, want := range map[int]error{10: nil, 9: errStalled} {
			office := slowOffice{time.Now(), map[string]int{"first": 10, "second": limit}}
			if err := r.awaitTasks(t.Context(), office, "first", "second"); !errors.Is(err, want) {
				t.Errorf("a display stops at %d tasks: got %v, want %v", limit, err, want)
			}
		}
	})
}
