package doctor

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"qianma/cluster/topology"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/province"
)

var noon = time.Date(2022, 9, 5, 12, 0, 0, 0, time.UTC)

func TestWhenTheDiskIsFull(t *testing.T) {
	ago := func(d time.Duration, gib int64) sample { return sample{noon.Add(-d), gib << 30, 500 << 30} }
	for name, c := range map[string]struct {
		was         []sample
		level, says string
	}{
		"steady":         {[]sample{ago(2*day, 100)}, control.Fine, "full in 18 days, about 2022-09-23, at the 5120.0 MiB a day of the last 48 h"},
		"fast":           {[]sample{ago(2*day, 180)}, control.Bad, "full in 2 days"},
		"emptying":       {[]sample{ago(2*day, 89)}, control.Fine, "cannot tell when"},
		"never measured": {nil, control.Note, "cannot tell yet"},
		"a minute":       {[]sample{ago(time.Minute, 400)}, control.Note, "cannot tell yet"},
		"one night":      {[]sample{ago(8*time.Hour, 91)}, control.Fine, "rough"},
		"nearly idle":    {[]sample{{At: noon.Add(-day), Free: 90<<30 + 4096}}, control.Fine, "not full within ten years"},
		"an outbreak":    {[]sample{ago(7*day, 100), ago(day, 100)}, control.Bad, "full in 9 days"},
		"a day of rest":  {[]sample{ago(90*day, 160), ago(7*day, 160), ago(day, 90)}, control.Bad, "full in 9 days"},
		"a clean-up":     {[]sample{ago(7*day, 80), ago(day, 70), ago(12*time.Hour, 95)}, control.Bad, "full in 9 days"},
		"a long stop":    {[]sample{ago(200*day, 110), ago(20*time.Hour, 110)}, control.Bad, "full in 3 days"},
		"enlarged":       {[]sample{{noon.Add(-day), 20 << 30, 420 << 30}}, control.Bad, "full in 9 days"},
	} {
		if got := trend(c.was, ago(0, 90)); got.Level != c.level || !strings.Contains(got.What, c.says) {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

// The notes have a sample of release 0.2, one of 0.3, and one of a clock that was ahead.
func TestNotesAreRead(t *testing.T) {
	path := filepath.Join(t.TempDir(), "doctor.json")
	const notes = `[{"at":"2022-09-01T00:00:00Z","free":9},{"at":"2022-09-02T00:00:00Z","free":8,"size":20},{"at":"2040-01-01T00:00:00Z","free":1}]`
	if err := os.WriteFile(path, []byte(notes), 0o600); err != nil {
		t.Fatal(err)
	}
	recordSample(path, sample{noon, 7, 20})
	if got := recordSample(path, sample{At: noon}); len(got) != 3 || got[0].Free != 9 || got[1].Size != 20 || got[2].Free != 7 {
		t.Errorf("%+v", got)
	}
}

// Two processes share a disk of their own, which came after the data directory's was watched.
func TestEachDiskHasItsOwnTrend(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := province.Layout(t.TempDir())
		ctx, cancel := context.WithTimeout(t.Context(), 3*time.Hour)
		defer cancel()
		steady := func(dir string) usage {
			return usage{exists: true, device: uint64(len(dir)), free: 90 << 30, size: 500 << 30}
		}
		watch(ctx, l, nil, steady)
		all := []topology.Process{{Name: "a", Carrier: "unicom"}, {Name: "b", Carrier: "unicom"}}
		if err := os.MkdirAll(l.Process(all[0]), 0o700); err != nil {
			t.Fatal(err)
		}
		got := checkDisks(l, all, time.Now(), steady)
		if len(got) != 4 || !strings.Contains(got[1].What, "the last 2 h") || !strings.HasPrefix(got[3].What, "that of a: cannot tell yet") {
			t.Errorf("%+v", got)
		}
	})
}
