//go:build !race

package modeltest

import (
	"flag"
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"
	"testing"
	"testing/synctest"

	"qianma/chaos/internal/history"
)

var (
	seeds  = flag.Uint64("seeds", 4, "how many seeds to play")
	from   = flag.Uint64("from", 1, "the first seed")
	steps  = flag.Int("steps", 200, "the steps of each history")
	story  = flag.String("story", "", "a file with a story to play in place of seeds")
	record = flag.Bool("record", false, "write the actual results into the scenarios")
	stop   = flag.Int("failures", 1, "after how many failing seeds to stop")
	shrunk = flag.Int("stories", 10, "how many failing seeds to shrink to a story")
)

const differs = "differs from the model"

// inMemory runs a test with a function that plays a history against a new province.
func inMemory(t *testing.T, player func(history.Province, uint64, []history.Step) *history.Failure, test func(t *testing.T, play func([]history.Step) *history.Failure)) {
	keys := newSecrets(t)
	defer debug.SetGCPercent(debug.SetGCPercent(800)) // little is live, and much is garbage
	synctest.Test(t, func(t *testing.T) {
		test(t, func(steps []history.Step) *history.Failure {
			p := newMemory(keys)
			defer p.Close()
			return player(p, 0, steps)
		})
	})
}

func playStory(t *testing.T, file string, play func([]history.Step) *history.Failure) {
	steps, err := history.Parse(string(must(os.ReadFile(file))))
	if err != nil {
		t.Fatalf("%s: %v", file, err)
	}
	if f := play(steps); f != nil {
		t.Errorf("%s:\n%v", file, f)
	}
}

// TestStories plays the scenarios. Product and model must both give the results that each file states.
func TestStories(t *testing.T) {
	keys := newSecrets(t)
	defer debug.SetGCPercent(debug.SetGCPercent(800))
	for _, file := range must(filepath.Glob("testdata/*.txt")) {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".txt"), func(t *testing.T) {
			// Each scenario has a clock of its own, because some terms end at midnight.
			synctest.Test(t, func(t *testing.T) {
				p := newMemory(keys)
				defer p.Close()
				checkScenario(t, p, file)
			})
		})
	}
}

func checkScenario(t *testing.T, p history.Province, file string) {
	want := string(must(os.ReadFile(file)))
	got, err := history.Transcribe(p, want)
	switch {
	case err != nil:
		t.Errorf("%s:\n%v", file, err)
	case *record:
		if err := os.WriteFile(file, []byte(got), 0o644); err != nil {
			t.Error(err)
		}
	case got != want:
		t.Errorf("%s expects:\n%s\nThe province gave:\n%s", file, want, got)
	}
}

// TestProductAgreesWithTheModel plays seeded histories in this process.
func TestProductAgreesWithTheModel(t *testing.T) {
	inMemory(t, history.Play, func(t *testing.T, play func([]history.Step) *history.Failure) {
		if *story != "" {
			playStory(t, *story, play)
			return
		}
		before := openingsFromTable.Load()
		playSeeds(t, *seeds, history.Draw, play)
		served := openingsFromTable.Load() - before
		if t.Logf("the table of sessions has served %d openings", served); served == 0 && *steps >= 50 {
			t.Error("the histories do not test the table of sessions")
		}
	})
}

func playSeeds(t *testing.T, seeds uint64, draw func(uint64, int) []history.Step, play func([]history.Step) *history.Failure) {
	for seed, failures := *from, 0; seed < *from+seeds && failures < *stop; seed++ {
		if f := play(draw(seed, *steps)); f != nil {
			if failures++; failures > *shrunk {
				t.Errorf("seed %d %s at step %d", seed, differs, len(f.Steps))
				continue
			}
			t.Errorf("seed %d %s at step %d; make model STORY=FILE plays this again:\n%v", seed, differs, len(f.Steps), history.Shrink(f, play))
		}
	}
}
