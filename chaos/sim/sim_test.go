package main

import (
	"math/rand/v2"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/cluster/simulated/contract"
)

// Goal: every schedule can be read, is short, and names a plant that still fits the
// floor's code, so that a change which moves one is told at once.
func TestSchedulesFitTheCode(t *testing.T) {
	names, err := filepath.Glob("schedules/*.json")
	if err != nil || len(names) == 0 {
		t.Fatalf("no schedules: %v", err)
	}
	t.Chdir("../..")
	list, err := writeOverlay(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	if said, err := exec.Command("go", "build", "-overlay="+list, "./cluster/replica").CombinedOutput(); err != nil {
		t.Errorf("the floor does not build with its plants: %v\n%s", err, said)
	}
	for _, name := range names {
		s, err := readSchedule(filepath.Join("chaos/sim", name))
		if err != nil {
			t.Error(err)
			continue
		}
		if len(s.Faults) > 5 || s.Why == "" {
			t.Errorf("%s has %d faults and says %q", name, len(s.Faults), s.Why)
		}
	}
	for _, name := range plantNames() {
		if moved[name] != nil {
			t.Errorf("plant %s: %v", name, moved[name])
		}
	}
}

// Goal: one seed is one schedule, and its faults end before the calm.
func TestASeedIsOneSchedule(t *testing.T) {
	for seed := range uint64(300) {
		s, again := randomSchedule("nucleic", seed, time.Minute), randomSchedule("nucleic", seed, time.Minute)
		if !slices.EqualFunc(s.Faults, again.Faults, func(a, b Fault) bool { return a.String() == b.String() && a.At == b.At }) {
			t.Fatalf("seed %d has two schedules", seed)
		}
		if s.calmAt() != time.Minute-recoveryMax {
			t.Errorf("seed %d: calm begins at %v", seed, s.calmAt())
		}
		lost := 0
		for _, f := range s.Faults {
			if slices.Contains(losses, f.Do) {
				lost++
			}
		}
		if lost > 1 {
			t.Errorf("seed %d takes %d disks", seed, lost)
		}
	}
}

// Goal: what is left are the faults without which the failure does not come.
func TestShrinkLeavesWhatIsNeeded(t *testing.T) {
	s := randomSchedule("nucleic", 4, 10*time.Minute)
	first, last := s.Faults[3].At, s.Faults[len(s.Faults)-2].At
	least := shrink(s, func(s *Schedule) bool {
		has := func(at Span) bool { return slices.ContainsFunc(s.Faults, func(f Fault) bool { return f.At == at }) }
		return has(first) && has(last)
	})
	if len(least.Faults) != 2 {
		t.Errorf("%d of %d faults are left, want 2", len(least.Faults), len(s.Faults))
	}
}

// Goal: a power cut leaves all that was synced, names and bytes, and of the rest some
// runs lose some. Method: many cuts of one disk.
func TestAPowerCutLeavesWhatWasSynced(t *testing.T) {
	shorter, nameless := 0, 0
	for seed := range uint64(100) {
		rng := rand.New(rand.NewPCG(seed, 0))
		w := &world{schedule: &Schedule{Seed: seed}}
		in := &instance{h: &host{w: w, disk: newDisk(rng)}, jitter: rng, files: map[int64]*node{}}
		d := in.h.disk
		write := func(name, text string, sync bool) {
			f := in.files[in.open(contract.OpenCreate, name)]
			in.write(f, 0, []byte(text))
			if sync {
				in.sync(f)
			}
		}
		in.change(contract.MakeDirs, "dir", "")
		write("dir/kept", "kept", true)
		in.sync(d.root)
		in.sync(in.files[in.open(contract.OpenDir, "dir")])
		f := in.files[in.open(contract.OpenWrite, "dir/kept")]
		in.write(f, 4, []byte(strings.Repeat("x", 2000)))
		write("dir/new", "new", false)
		d.cut(rng)
		_, kept := d.find("dir/kept")
		if kept == nil || !strings.HasPrefix(string(kept.data), "kept") {
			t.Fatalf("seed %d: what was synced is gone", seed)
		}
		if len(kept.data) < 2004 {
			shorter++
		}
		if _, at := d.find("dir/new"); at == nil {
			nameless++
		}
	}
	if shorter == 0 || nameless == 0 || nameless == 100 {
		t.Errorf("of 100 cuts %d took bytes and %d took a name", shorter, nameless)
	}
}
