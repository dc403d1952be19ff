package minutes

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

var noon = time.Date(2022, 3, 1, 12, 0, 0, 0, time.UTC)

// told is what Each tells, a row a line.
func told(t *testing.T, l *Log, from, until time.Time, step time.Duration) string {
	t.Helper()
	var out strings.Builder
	err := l.Each(from, until, step, func(r Row) bool {
		fmt.Fprint(&out, r.At.Format("02 15:04"))
		for _, name := range r.Counts.Names() {
			fmt.Fprintf(&out, " %s=%d", name, r.Counts[name])
		}
		fmt.Fprintln(&out)
		return true
	})
	if err != nil {
		t.Fatal(err)
	}
	return out.String()
}

func add(t *testing.T, l *Log, at time.Time, c Counts) {
	t.Helper()
	if err := l.Add(at, at, c); err != nil {
		t.Fatal(err)
	}
}

// TestAKilledProcessGoesOn: half a line is no minute, and what was counted before the pause
// does not reach into it.
func TestAKilledProcessGoesOn(t *testing.T) {
	dir := t.TempDir()
	l := Open(dir)
	add(t, l, noon, Counts{"a": 10, "b": 20})
	add(t, l, noon.Add(time.Minute), Counts{"a": 11, "b": 20})
	add(t, l, noon.Add(2*time.Minute), Counts{"b": 20})
	// It is killed while it writes; Close is never called.
	f, err := os.OpenFile(filepath.Join(dir, "2022-03-01.jsonl"), os.O_APPEND|os.O_WRONLY, 0)
	if err == nil {
		_, err = f.WriteString(`{"at":27435603,"se`)
	}
	if err = errors.Join(err, f.Close()); err != nil {
		t.Fatal(err)
	}
	again := Open(dir)
	defer again.Close()
	add(t, again, noon.Add(5*time.Minute), Counts{"c": 30})
	want := "01 12:00 a=10 b=20\n01 12:01 a=11 b=20\n01 12:02 b=20\n01 12:05 c=30\n"
	if got := told(t, again, noon, noon.Add(time.Hour), time.Minute); got != want {
		t.Errorf("%s", got)
	}
	if got := told(t, again, noon.Add(time.Minute), noon.Add(5*time.Minute), 2*time.Minute); got != "01 12:01 a=11 b=20\n" {
		t.Errorf("in steps: %s", got)
	}
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
}

// TestAMonthIsKept, and no more: each day has its file.
func TestAMonthIsKept(t *testing.T) {
	dir := t.TempDir()
	l := Open(dir)
	defer l.Close()
	for day := range 40 {
		add(t, l, noon.Add(time.Duration(day)*oneDay), Counts{"a": 100 + day})
	}
	files, err := os.ReadDir(dir)
	if err != nil || len(files) != daysKept {
		t.Fatalf("%d files, %v", len(files), err)
	}
	got := told(t, l, noon, noon.Add(40*oneDay), oneDay)
	if n := strings.Count(got, "\n"); n != daysKept || !strings.HasSuffix(got, "a=139\n") {
		t.Errorf("%d days: %s", n, got)
	}
}

// TestADayIsSmall: a province of 88 counties that is counted anew every ten minutes.
func TestADayIsSmall(t *testing.T) {
	dir := t.TempDir()
	l := Open(dir)
	defer l.Close()
	counts := Counts{}
	for minute := range 24 * 60 {
		for i := range 88 * 15 {
			if minute%10 == 0 && (i+minute/10)%4 == 0 {
				counts[fmt.Sprintf("52%04d|green|reason_%d", 100+i/15, i%15)] = 1000 + minute + i
			}
		}
		add(t, l, noon.Add(time.Duration(minute-720)*time.Minute), counts)
	}
	info, err := os.Stat(filepath.Join(dir, "2022-03-01.jsonl"))
	if err != nil || info.Size() > maxDayBytes {
		t.Fatalf("%v, %v", info, err)
	}
	t.Logf("%d bytes", info.Size())
}

// TestFormats: a sample of each format is read for ever, and a later one is left alone.
func TestFormats(t *testing.T) {
	raw, err := os.ReadFile("testdata/format-1.jsonl")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	file := filepath.Join(dir, "2022-03-01.jsonl")
	if err := os.WriteFile(file, raw, 0o600); err != nil {
		t.Fatal(err)
	}
	l := Open(dir)
	defer l.Close()
	if got := told(t, l, noon, noon.Add(time.Hour), time.Minute); got != "01 12:00 520103|red|close_contact=12\n01 12:01\n" {
		t.Errorf("%s", got)
	}
	later := `{"format":2}` + "\nsomething\n"
	if err := os.WriteFile(file, []byte(later), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := l.Add(noon, noon, Counts{"a": 1}); !errors.Is(err, ErrLater) {
		t.Errorf("%v", err)
	}
	if got, err := os.ReadFile(file); err != nil || string(got) != later || told(t, l, noon, noon.Add(time.Hour), time.Minute) != "" {
		t.Errorf("%q, %v", got, err)
	}
}
