//go:build system

package systemtest

import (
	"encoding/json"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"text/tabwriter"
)

var (
	yearsDays   = flag.Int("days", 120, "of BenchmarkYears")
	yearsPeople = flag.Int("people", 2000, "of BenchmarkYears; half of them are tested each day")

	expiringTests = flag.Int("expiring", 300_000, "tests that BenchmarkExpiry deletes")
)

// meteredDays are those before a reading over which CPU is counted.
const meteredDays = 15

// reading is one figure of both provinces.
type reading struct {
	what           string
	forgets, keeps float64
	judged         bool
	noise          float64 // allowed besides a tenth
}

// BenchmarkYears wants a province that keeps tests for 30 days to cost at its end what it cost halfway.
func BenchmarkYears(b *testing.B) {
	half := *yearsDays / 2
	if half < goneDays+5 || *yearsPeople < 40 {
		b.Fatalf("a plateau takes at least %d days and 40 people", 2*(goneDays+5))
	}
	e := newEpidemic(b, *yearsPeople, 0, half+1)
	before, after := e.measure(half), e.measure(*yearsDays)
	table := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintf(table, "\n%d people\tday %d\tday %d\tratio\tforgetting nothing, day %[3]d\n", e.people, half, e.day)
	for i, r := range after {
		was, control := before[i].forgets, ""
		if r.keeps > 0 {
			control = fmt.Sprintf("%.1f", r.keeps)
		}
		fmt.Fprintf(table, "%s\t%.1f\t%.1f\t%.2f\t%s\n", r.what, was, r.forgets, r.forgets/was, control)
		if was == 0 || r.judged && r.forgets > 1.1*was+r.noise {
			b.Errorf("%s: %.1f, after %.1f halfway", r.what, r.forgets, was)
		}
	}
	table.Flush()
}

// BenchmarkExpiry measures the CPU that one carrier spends on deleting an expired test, until its bytes have left the stores.
// The second province lacks those tests, and shows what everything else costs.
func BenchmarkExpiry(b *testing.B) {
	const carriers, residents, oldDay, policyDelayDays = 2, 40, -goneDays - 2, 3
	e := newEpidemic(b, residents, -goneDays, -1)
	e.people, e.tests = *expiringTests*2, 0 // half of the people are tested each day
	e.writeDays(oldDay, oldDay)(e.forgets, "unicom")
	expiring := float64(e.tests)
	e.people = residents
	e.liveUntil(1)
	stores := []string{"/*/*-nucleic-*/*/shard-*", "/*/*-middlestore-*/store"}
	full := []float64{megabytes(e.forgets.data + stores[0]), megabytes(e.forgets.data + stores[1])}

	spent := e.keeps.cpuSeconds() - e.forgets.cpuSeconds()
	e.liveUntil(policyDelayDays + purgeDays + 1)
	e.await("", e.day, e.day-purgeDays)
	e.both(func(w *world) { w.must("verify", "--deep", "--wait", patience.String()) }) // it hastens the sweep of a middle store
	for i, glob := range stores {
		eventually(b, glob+" have shrunk by half", func() bool { return megabytes(e.forgets.data+glob) < full[i]/2 })
	}
	spent += e.forgets.cpuSeconds() - e.keeps.cpuSeconds()
	b.ReportMetric(1e6*spent/carriers/expiring, "cpu-µs/test")
}

func (e *epidemic) measure(day int) []reading {
	e.liveUntil(day - meteredDays)
	tests, forgets, keeps := e.tests, e.forgets.cpuSeconds(), e.keeps.cpuSeconds()
	e.liveUntil(day)
	perTest := 1e6 / float64(e.tests-tests)
	all := []reading{{what: "CPU a test, µs", forgets: (e.forgets.cpuSeconds() - forgets) * perTest, keeps: (e.keeps.cpuSeconds() - keeps) * perTest, judged: true}}
	e.check()
	for _, s := range []struct {
		what, glob string
		judged     bool
	}{
		{"nucleic, six states", "/*/*-nucleic-*/*/shard-*", true},
		{"nucleic, six raft logs", "/*/*-nucleic-*/*/log", false},
		{"four middle stores", "/*/*-middlestore-*/store", true},
		{"the data directory", "", false},
		{"the folder of backups", "-backups", false},
	} {
		all = append(all, reading{what: s.what + ", MB", forgets: megabytes(e.forgets.data + s.glob), keeps: megabytes(e.keeps.data + s.glob), judged: s.judged})
	}
	restore, refill := e.recover()
	return append(all,
		reading{what: "backups of tests, MB", forgets: e.forgets.backedUpTests(), keeps: e.keeps.backedUpTests(), judged: true},
		// Elections, and the pace at which followers ask, make these vary by so much.
		reading{what: "a restore, s", forgets: restore.Seconds(), judged: true, noise: 1},
		reading{what: "an emptied carrier, s", forgets: refill.Seconds(), judged: true, noise: 3})
}

// cpuSeconds is what the running daemons have used.
func (w *world) cpuSeconds() (sum float64) {
	var status struct {
		Processes []struct {
			Name     string
			Restarts int
			Seconds  float64 `json:"cpu_s"`
		}
	}
	if err := json.Unmarshal([]byte(w.must("processes", "-o", "json")), &status); err != nil {
		w.t.Fatal(err)
	}
	for _, p := range status.Processes {
		if sum += p.Seconds; p.Restarts > 0 {
			w.t.Fatalf("%s has died", p.Name)
		}
	}
	return sum
}

// megabytes passes over files that go meanwhile.
func megabytes(glob string) (sum float64) {
	roots, _ := filepath.Glob(glob)
	for _, root := range roots {
		_ = filepath.Walk(root, func(_ string, info fs.FileInfo, err error) error {
			if err == nil && info.Mode().IsRegular() {
				sum += float64(info.Size()) / 1e6
			}
			return nil
		})
	}
	return sum
}

// backedUpTests is the megabytes of the pieces of nucleic that any backup names.
func (w *world) backedUpTests() (sum float64) {
	lists, _ := filepath.Glob(w.backups() + "/*Z.json")
	counted := map[string]bool{}
	for _, path := range lists {
		var list struct {
			Backup struct {
				Origins map[string]struct{ Pieces []struct{ File string } }
			}
		}
		if raw, err := os.ReadFile(path); err != nil || json.Unmarshal(raw, &list) != nil {
			w.t.Fatalf("%s cannot be read: %v", path, err)
		}
		for origin, chain := range list.Backup.Origins {
			for _, p := range chain.Pieces {
				if strings.Contains(origin, "/nucleic/") && !counted[p.File] {
					sum, counted[p.File] = sum+megabytes(w.backups()+"/pieces/"+p.File), true
				}
			}
		}
	}
	return sum
}
