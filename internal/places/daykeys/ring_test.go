package daykeys

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"qianma/cluster/clock/clocktest"
	"qianma/internal/domain/moment"
)

const day = 24 * time.Hour

var noon = time.Date(2022, 9, 5, 12, 0, 0, 0, moment.Zone)

// holder opens a folder as a process that starts at a time, with a peer or none.
func holder(t *testing.T, dir string, at time.Time, peer *Ring) (*Ring, *clocktest.Manual) {
	c := clocktest.NewManual(at)
	r, err := Open(Config{Dir: dir, Clock: c, Peers: func(ctx context.Context, message []byte) [][]byte {
		if peer == nil {
			return nil
		}
		answer, _ := peer.Hear(ctx, message)
		return [][]byte{answer}
	}})
	if err != nil || r.Provide(t.Context(), 0) != nil {
		t.Fatal(err)
	}
	return r, c
}

// has checks how many keys of the first day are on a disk after a Tend.
func has(t *testing.T, r *Ring, want int) {
	t.Helper()
	_, err := r.Tend(t.Context())
	keys, _, _ := Load(r.dir)
	if got := len(slices.DeleteFunc(keys, func(k *Key) bool { return k.ID.Day().String() != "2022-09-05" })); got != want || err != nil {
		t.Fatalf("%d keys, want %d: %v", got, want, err)
	}
}

func TestAKeyEndsWithItsFourteenthDay(t *testing.T) {
	a, c := holder(t, t.TempDir(), noon, nil)
	away, _ := holder(t, t.TempDir(), noon, a)
	has(t, away, 1)
	c.Advance(13*day + 11*time.Hour)
	has(t, a, 1)
	a, c = holder(t, a.dir, c.Now(), nil) // the count outlasts a restart
	c.Advance(time.Hour)
	has(t, a, 0)
	back, _ := holder(t, away.dir, c.Now(), a)
	has(t, back, 0)
	has(t, a, 0)
}

func TestNoClockDestroysAKeyEarly(t *testing.T) {
	a, _ := holder(t, t.TempDir(), noon, nil)
	a, c := holder(t, a.dir, noon.Add(400*day), nil)
	c.Advance(2 * day)
	if has(t, a, 1); a.For(DayOf(noon.UnixMilli())) != nil || a.Overdue() == 0 {
		t.Error("a key is used after its date, or nobody is told")
	}
	if c.Set(noon.Add(2 * day)); a.For(DayOf(noon.UnixMilli())) == nil {
		t.Error("the key is not back with the clock")
	}
	c.Set(noon.Add(14 * day))
	a.Confirm(a.today())
	has(t, a, 0)
}

func TestTimeInWhichAllWereDownCountsOnceTheyAgreeOnTheDate(t *testing.T) {
	a, _ := holder(t, t.TempDir(), noon, nil)
	b, _ := holder(t, t.TempDir(), noon, a)
	a, _ = holder(t, a.dir, noon.Add(14*day), b) // its clock alone says so
	has(t, a, 1)
	b, _ = holder(t, b.dir, noon.Add(14*day), nil)
	has(t, b, 1)
	a, _ = holder(t, a.dir, noon.Add(14*day), b)
	has(t, a, 0)
	has(t, a, 0)
	has(t, b, 0)
}

func TestALostCountIsLoggedAndTakenFromAPeer(t *testing.T) {
	a, c := holder(t, t.TempDir(), noon, nil)
	b, _ := holder(t, t.TempDir(), noon, a)
	if err := os.WriteFile(filepath.Join(b.dir, countFile), []byte(`{"le`), 0o600); err != nil {
		t.Fatal(err)
	}
	var log bytes.Buffer
	b, err := Open(Config{Dir: b.dir, Clock: c, Peers: b.peers, Log: slog.New(slog.NewTextHandler(&log, nil))})
	if err != nil || !bytes.Contains(log.Bytes(), []byte(countFile)) {
		t.Fatalf("the log is %q: %v", &log, err)
	}
	c.Advance(13*day + 12*time.Hour)
	has(t, b, 0)
}

func TestCountsOfRelease03KeepTheirMeaning(t *testing.T) {
	const id = "4b4b33140ff5a25a"
	for sample, down := range map[string]time.Duration{
		`{"left":{"4b4b33140ff5a25a":3600000000000},"gone":["4b00000000000000"]}`:                                      0,
		`{"left":{"4b4b33140ff5a25a":3600000000000},"gone":["4b00000000000000"],"at":1662350340000,"down":1000000000}`: 61 * time.Second,
	} {
		dir, c := t.TempDir(), clocktest.NewManual(noon)
		written := errors.Join(os.WriteFile(filepath.Join(dir, id+".key"), bytes.Repeat([]byte("K"), 34), 0o600), os.WriteFile(filepath.Join(dir, "left.json"), []byte(sample), 0o600))
		r, err := Open(Config{Dir: dir, Clock: c})
		if err = errors.Join(written, err); err != nil || r.due[id] != c.Elapsed()+time.Hour || r.down != down || len(r.gone) != 1 {
			t.Errorf("%s is read as %+v: %v", sample, r, err)
		}
	}
}
