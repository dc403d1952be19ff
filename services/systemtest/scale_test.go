//go:build system

package systemtest

import (
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"text/tabwriter"
	"time"
)

var (
	scaleTests = flag.Int("scale-tests", 1300, "a second, in BenchmarkScale")
	scaleCodes = flag.Int("scale-codes", 3000, "a second, in BenchmarkScale")
	scaleTime  = flag.Duration("scale-time", 10*time.Second, "of each load in BenchmarkScale")
)

const scalePeople = "100000"

// settling lies between the preload and the warm-up. For half a minute displays read its positive
// tubes again and stores write it out, which is neither rest nor the cost of a code.
const settling = 25 * time.Second

// farm is a province of many hosts at unicom and one at mobile: folders and loopback addresses.
type farm struct {
	*world
	hosts map[string]bool // folders
}

func newFarm(t testing.TB) *farm {
	f := &farm{&world{t: t, data: filepath.Join(t.TempDir(), "data"), enforced: true}, map[string]bool{}}
	t.Cleanup(f.down)
	return f
}

// apply gives unicom so many hosts with nucleic and a display, of which three vote, and so many middle stores.
func (f *farm) apply(shards string, hosts, stores int) string {
	text := "province: guizhou\ndivision: \"520000\"\nssh: me\nshards: " + shards + "\nhosts:\n"
	host := func(carrier string, n int, more string) {
		folder := fmt.Sprint(f.data, "-", n)
		text += fmt.Sprintf("  h%02d: {carrier: %s, address: 127.47.%d.%d, folder: %s%s}\n", n, carrier, os.Getpid()%250, n+1, folder, more)
		f.hosts[folder] = true
	}
	for n := range hosts {
		runs, votes := "nucleic, display", ", votes: false"
		if n < 3 {
			runs, votes = runs+", vaccine", ""
		}
		if n < stores {
			runs += ", middlestore"
		}
		if n == 0 {
			runs += ", backbone"
		}
		host("unicom", n, ", runs: ["+runs+"]"+votes)
	}
	host("mobile", 99, "")
	login, file := f.data+"-login", f.data+".yaml"
	for path, raw := range map[string]string{login: "#!/bin/sh\nshift\nexec sh -c \"$1\"\n", file: text} {
		if err := os.WriteFile(path, []byte(raw), 0o755); err != nil {
			f.t.Fatal(err)
		}
	}
	return f.must("apply", file, "--yes", "--ssh", login, "--wait", patience.String())
}

func (f *farm) down() {
	var all sync.WaitGroup
	for folder := range f.hosts {
		all.Go(func() {
			if out, err := (&world{t: f.t, data: folder}).try("down", "--wait", patience.String()); err != nil {
				f.t.Errorf("down of %s: %v\n%s", folder, err, out)
			}
		})
	}
	all.Wait()
	clear(f.hosts)
}

// perProcess is one figure of each process, by its name.
type perProcess map[string]float64

// pids are those of one host's processes, by name.
func (f *farm) pids(folder string) map[string]int {
	var host struct {
		Processes []struct {
			Name string
			PID  int
		}
	}
	if err := json.Unmarshal([]byte((&world{t: f.t, data: folder}).must("processes", "-o", "json")), &host); err != nil || len(host.Processes) == 0 {
		f.t.Fatalf("no processes in %s: %v", folder, err)
	}
	pids := map[string]int{}
	for _, p := range host.Processes {
		pids[p.Name] = p.PID
	}
	return pids
}

// meter reads from /proc how many seconds of CPU each process uses during some work.
func (f *farm) meter(work func()) (used perProcess, seconds float64) {
	pids, used := map[string]int{}, perProcess{}
	for folder := range f.hosts {
		maps.Copy(pids, f.pids(folder))
	}
	add := func(sign float64) {
		for name, pid := range pids {
			raw, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
			var user, system float64 // hundredths of a second
			if err == nil {
				_, err = fmt.Sscan(strings.Join(strings.Fields(string(raw))[13:15], " "), &user, &system)
			}
			if err != nil {
				f.t.Fatalf("%s does not run: %v", name, err)
			}
			used[name] += sign * (user + system) / 100
		}
	}
	add(-1)
	began := time.Now()
	work()
	add(1)
	return used, time.Since(began).Seconds()
}

// offer runs a load at unicom, and returns how much was done. Response times are not judged.
func (f *farm) offer(args ...string) float64 {
	out, err := f.try(append([]string{"load"}, append(args, "--people", scalePeople, "--carriers", "unicom", "--shared", "--harm-users", "--read-back=200", "--watch=-1", "-q", "-o", "json")...)...)
	var r struct {
		Sent, Acked, Lost, Wrong, Repeated float64
		Stale                              float64 `json:"stale_share"`
	}
	if json.Unmarshal([]byte(out), &r) != nil || r.Acked == 0 {
		f.t.Fatalf("load %s: %v\n%s", args[0], err, tail([]byte(out), 2000))
	}
	if r.Acked < 0.99*r.Sent || r.Lost+r.Wrong+r.Repeated > 0 || r.Stale > 0.01 {
		f.t.Errorf("load %s was not carried: %+v", args[0], r)
	}
	return r.Acked
}

// scaleRow is one figure of a subsystem's processes at unicom.
type scaleRow struct {
	what         string
	busiest, sum float64
	falls, level bool // what is judged: the busiest, the sum
}

func (p perProcess) row(what string, falls, level bool, subsystems ...string) scaleRow {
	r := scaleRow{what: what, falls: falls, level: level}
	for name, v := range p {
		if slices.ContainsFunc(subsystems, func(s string) bool { return strings.HasPrefix(name, "unicom-"+s+"-") }) {
			r.busiest, r.sum = max(r.busiest, v), r.sum+v
		}
	}
	return r
}

func measureScale(b *testing.B, hosts int) []scaleRow {
	f := newFarm(b)
	f.apply("{nucleic: 12, vaccine: 1}", hosts, hosts*2/3)
	tests := f.offer("preload")
	f.equal()
	<-time.After(settling)
	// Not measured: connections are made, and the stores cache what was loaded.
	_, _ = f.try("load", "display", "--rate", "1000", "--duration", scaleTime.String(), "--cold", "1", "--draw", "2", "--people", scalePeople, "--carriers", "unicom", "--shared", "--harm-users", "--watch=-1", "-q")
	idle, rested := f.meter(func() { <-time.After(*scaleTime) })
	for name := range idle {
		idle[name] *= 1000 / rested
	}
	each := func(profile string, rate int, more ...string) (micros perProcess, done float64) {
		micros, seconds := f.meter(func() {
			done = f.offer(append([]string{profile, "--rate", fmt.Sprint(rate), "--duration", scaleTime.String()}, more...)...)
		})
		for name, used := range micros {
			micros[name] = (used*1e6 - idle[name]*1000*seconds) / done
		}
		return micros, done
	}
	code, _ := each("display", *scaleCodes, "--cold", "1", "--draw", "1")
	test, scanned := each("scan", *scaleTests, "--spread")
	f.equal()
	disk, folders := perProcess{}, slices.Collect(maps.Keys(f.hosts))
	f.down() // which writes out what the states have in memory
	for _, folder := range folders {
		processes, _ := filepath.Glob(folder + "/*/*-nucleic-*")
		for _, dir := range processes {
			disk[filepath.Base(dir)] += megabytes(dir+"/*/shard-*") * 1e6 / (tests + scanned)
		}
	}
	return []scaleRow{
		test.row("nucleic, µs a test", true, true, "nucleic"),
		disk.row("nucleic, bytes a test", true, true, "nucleic"),
		code.row("code servers, µs a code", true, false, "codeserver"),
		code.row("middle stores, µs a code", true, false, "middlestore"),
		code.row("both, µs a code", false, true, "codeserver", "middlestore"),
		test.row("middle stores, µs a test", false, false, "middlestore"),
		idle.row("nucleic at rest, ms a second", false, false, "nucleic"),
		idle.row("displays at rest, ms a second", false, false, "display"),
		idle.row("code servers at rest, ms a second", false, false, "codeserver"),
		idle.row("middle stores at rest, ms a second", false, false, "middlestore"),
	}
}

// BenchmarkScale gives 3, 6 and 12 hosts of a carrier the same tests and codes. It wants the
// busiest process's cost to fall, and the sum of all to rise by a quarter at most.
func BenchmarkScale(b *testing.B) {
	var sizes [][]scaleRow
	for _, hosts := range []int{3, 6, 12} {
		b.Run(fmt.Sprint(hosts), func(b *testing.B) {
			sizes = append(sizes, measureScale(b, hosts))
			for _, r := range sizes[len(sizes)-1] {
				b.Logf("%s: busiest %.1f, sum %.1f", r.what, r.busiest, r.sum)
			}
		})
	}
	if len(sizes) == 3 {
		judgeScale(b, sizes[0], sizes[1:])
	}
}

func judgeScale(b *testing.B, three []scaleRow, more [][]scaleRow) {
	table := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', 0)
	cell := func(is, was, limit float64, judged bool) {
		fmt.Fprintf(table, "\t%.1f (%.2f)", is, is/was)
		if judged && (is <= 0 || is > limit*was) {
			fmt.Fprintf(table, " MISSES %.2f", limit)
			b.Fail()
		}
	}
	fmt.Fprint(table, "\n\tbusiest of 3 hosts\t6\t12\tsum of 3 hosts\t6\t12\n")
	for i, was := range three {
		fmt.Fprintf(table, "%s\t%.1f", was.what, was.busiest)
		for size, limit := range []float64{0.6, 0.35} {
			cell(more[size][i].busiest, was.busiest, limit, was.falls)
		}
		fmt.Fprintf(table, "\t%.1f", was.sum)
		for _, rows := range more {
			cell(rows[i].sum, was.sum, 1.25, was.level)
		}
		fmt.Fprintln(table)
	}
	table.Flush()
}
