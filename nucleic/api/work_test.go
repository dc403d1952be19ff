//go:build !race

package api_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"runtime"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/mux"
	"qianma/cluster/replica"
	"qianma/cluster/web"
	"qianma/nucleic/api"
	"qianma/nucleic/nucleicpb"
	"qianma/nucleic/rules"
)

// boothBudgets is the work that a booth's test costs the process that takes it and leads its shard. A count that
// exceeds its budget by a tenth fails. If the new work is needed, change the budget together with its reason.
var boothBudgets = []struct {
	name   string
	budget float64
	reason string
}{
	{"allocations", 19, "decoding the row and encrypting its document take most; a tenth of an entry takes the rest"},
	{"allocated bytes", 3100, "the body, the command, the entry, and their copies in the log and the state"},
	{"rows", 1.4, "a swab's document has a row, and ten swabs share their tube's rows; all six replicas write them"},
	{"bytes of rows", 134, "they decide the size of memtables, flushes and compactions"},
	{"bytes of facts", 137, "the other carrier, NATS, the middle stores and backups each get a copy"},
	{"bytes written", 100, "the raft log, which holds the fact and its outcome, compressed"},
	{"syncs", 0.1, "a tube is one entry, and its key needs no claim"},
}

// Method: a booth sends full tubes as its page does, with documents and an access token, to a real replica with a
// deployment's shards. Each tube is sent alone, so the number of entries does not depend on the machine's speed.
func TestTheWorkOfABoothsTest(t *testing.T) {
	const tubes, warmTubes, pool = 500, 100, 10
	disk := &countingDisk{FS: vfs.Default}
	r := openLoneReplica(t, disk)
	c := newSealing(t, access.Enforce, func(c *api.Config) { c.Proposer, c.Rules = r, r.Rules })

	var requests []*http.Request
	var answers []*httptest.ResponseRecorder
	for n := range warmTubes + tubes {
		tube := fmt.Sprintf("5201%08d", n*7919)
		var rows []m
		for i := range pool {
			card := m{"kind": "resident", "number": residentNumber(n*pool + i)}
			rows = append(rows, c.registration(tube, 0, "site", siteB, "person", nil, "document", card))
		}
		body, _ := json.Marshal(m{"rows": rows})
		request := httptest.NewRequest("POST", "https://localhost/v1/registrations/batch?listed=true", bytes.NewReader(body))
		request.Header.Set("Content-Type", web.JSON)
		request.Header.Set("Authorization", "Bearer "+c.booth.pass)
		request.Header.Set("Idempotency-Key", fmt.Sprintf("0190e2b5-7f53-7a9c-8b1a-%08x%04x", n, machine.ShardOfName([]byte(tube), 1<<16)))
		requests, answers = append(requests, request), append(answers, httptest.NewRecorder())
	}
	send := func(from, to int) map[string]float64 {
		counts := storedBy(t, r)
		var before, after runtime.MemStats
		written, syncs := disk.written.Load(), disk.syncs.Load()
		runtime.ReadMemStats(&before)
		for n := from; n < to; n++ {
			if c.server.ServeHTTP(answers[n], requests[n]); answers[n].Code != http.StatusOK {
				t.Fatalf("status %d: %s", answers[n].Code, answers[n].Body)
			}
		}
		runtime.ReadMemStats(&after)
		for name, now := range storedBy(t, r) {
			counts[name] = now - counts[name]
		}
		counts["allocations"], counts["allocated bytes"] = float64(after.Mallocs-before.Mallocs), float64(after.TotalAlloc-before.TotalAlloc)
		counts["bytes written"], counts["syncs"] = float64(disk.written.Load()-written), float64(disk.syncs.Load()-syncs)
		return counts
	}
	send(0, warmTubes)
	counts := send(warmTubes, warmTubes+tubes)

	if counts["facts"] != tubes*pool {
		t.Fatalf("%v of %d tests were accepted: %s", counts["facts"], tubes*pool, answers[warmTubes].Body)
	}
	for _, b := range boothBudgets {
		got := counts[b.name] / (tubes * pool)
		if t.Logf("%s: %.2f", b.name, got); got == 0 || got >= 1.1*b.budget {
			t.Errorf("a test takes %.2f %s; the budget is %v: %s", got, b.name, b.budget, b.reason)
		}
	}
}

// residentNumber is an invented ID number with a valid check digit.
func residentNumber(n int) string {
	number := fmt.Sprintf("520102%04d0115%03d", 1950+n/1000, n%1000)
	sum := 0
	for _, digit := range number {
		sum = (sum + int(digit-'0')) * 2 % 11
	}
	return number + string("10X98765432"[sum])
}

// openLoneReplica opens groups of one member, whose calls wait for no round.
func openLoneReplica(t *testing.T, disk vfs.FS) *replica.Replica {
	port, err := mux.Listen("127.0.0.1:0", nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { port.Close() })
	r, err := replica.Open(replica.Config{
		Name: "a", Carrier: "unicom", Subsystem: "nucleic", Peers: []string{"a"}, Shards: 4, Dir: t.TempDir(), FS: disk,
		Machine: func(int) machine.Machine { return rules.NewKeyed(16<<20, newHasher(t)) },
		Mux:     port, Dialer: &mux.Dialer{Resolve: func(string) (string, error) { return port.Addr().String(), nil }},
		Logger: slog.New(slog.DiscardHandler), Tuning: replica.Tuning{Gather: time.Nanosecond},
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { r.Close() })
	for shard := range r.Shards() {
		if _, err := r.Propose(t.Context(), shard, machine.Proposal{Key: [16]byte{1}}); err != nil {
			t.Fatal(err)
		}
	}
	return r
}

// storedBy counts the rows and facts of all shards.
func storedBy(t *testing.T, r *replica.Replica) map[string]float64 {
	counts := map[string]float64{}
	for shard := range r.Shards() {
		view, err := r.View(t.Context(), shard, true)
		if err != nil {
			t.Fatal(err)
		}
		view.Scan(nil, nil, func(key, value []byte) bool {
			counts["rows"]++
			counts["bytes of rows"] += float64(len(key) + len(value))
			return true
		})
		view.Close()
		origin, _ := r.Own(shard)
		blocks, err := r.Blocks(shard, origin, 0, 64<<20)
		if err != nil {
			t.Fatal(err)
		}
		for _, b := range blocks {
			counts["facts"] += float64(b.Count)
			counts["bytes of facts"] += float64(len(b.Body))
		}
	}
	return counts
}

// countingDisk counts what is done to the files that are written on it. It skips the syncs that it counts.
type countingDisk struct {
	vfs.FS
	written, syncs atomic.Int64
}

func (d *countingDisk) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	return d.count(d.FS.Create(name, category))
}

func (d *countingDisk) ReuseForWrite(old, name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	return d.count(d.FS.ReuseForWrite(old, name, category))
}

func (d *countingDisk) count(f vfs.File, err error) (vfs.File, error) {
	if err != nil {
		return nil, err
	}
	return countingFile{f, d}, nil
}

type countingFile struct {
	vfs.File
	disk *countingDisk
}

func (f countingFile) Write(p []byte) (int, error) {
	f.disk.written.Add(int64(len(p)))
	return f.File.Write(p)
}

func (f countingFile) SyncData() error {
	f.disk.syncs.Add(1)
	return nil
}

// Goal: a test costs no more allocations than it does today, from the request's body to its rows.
// Method: new tubes go through the server and the real rules; the store is in memory.
func TestAllocationsOfATest(t *testing.T) {
	const requests = 100
	for _, c := range []struct {
		name, path, media  string
		tests              int
		most, mostNoInline float64
	}{
		{"a single test", "/v1/registrations?ack=committed", web.JSON, 1, 32, 37},
		{"a single test that waits for the other carrier", "/v1/registrations", web.JSON, 1, 32, 37},
		{"a booth's tube", "/v1/registrations/batch?listed=true&ack=committed&confirm=unicom/nucleic/0/1f:3", web.JSON, 10, 15, 18},
		{"a machine's batch", "/v1/registrations/batch", web.Facts, 50, 5, 8},
	} {
		d := newDoor(t, 1)
		if c.tests == 1 { // it reads whose tube it joins, from the row that a replica has
			d = newDoorOf(t, 1, newPackingRules)
		}
		var unsent []*http.Request
		for i := range requests + 1 { // AllocsPerRun warms up with one
			r, _ := http.NewRequest("POST", c.path, bytes.NewReader(d.swabs(c.media, i*c.tests, c.tests)))
			r.Header.Set("Content-Type", c.media)
			r.Header.Set("Idempotency-Key", fmt.Sprintf("0190e2b5-7f53-7a9c-8b1a-%012d", i))
			unsent = append(unsent, r)
		}
		w := sink{http.Header{}}
		each := testing.AllocsPerRun(requests, func() {
			d.server.ServeHTTP(w, unsent[0])
			unsent = unsent[1:]
		}) / float64(c.tests)
		if blocks := d.proposer.Blocks(0); len(blocks) != requests+1 || int(blocks[requests].Count) != c.tests {
			t.Fatalf("%s: not all tests were accepted", c.name)
		}
		if !inlines() {
			c.most = c.mostNoInline
		}
		if each > c.most {
			t.Errorf("%s: %.1f allocations a test, want at most %v", c.name, each, c.most)
		}
	}
}

// newPackingRules keep a tube's members in one row, as a replica does.
func newPackingRules(shard int) machine.Machine {
	m := newRules(shard)
	m.(machine.Packer).UsePacked(true)
	return m
}

// inlines reports whether this build inlines functions. With -gcflags=-l more values escape to the heap.
func inlines() bool { return testing.AllocsPerRun(1, func() { *newInt() = 1 }) == 0 }

func newInt() *int { return new(int) }

// swabs is the body of a request for people in pools of ten, from a number on.
func (d *door) swabs(media string, first, count int) (body []byte) {
	var rows []m
	for n := first; n < first+count; n++ {
		tube := fmt.Sprintf("TUBE%06d", n/10)
		rows = append(rows, d.registration(tube, n%10+1, "pool", "10"))
		swab := nucleicpb.Registered{Tube: []byte(tube), Person: fmt.Appendf(nil, "%016d", n), Pool: 10, Site: []byte("GY-0001"), SampledAt: noon.UnixMilli()}
		body = appendFact(body, swab.AppendFact(nil))
	}
	switch {
	case media == web.Facts:
	case count == 1:
		body, _ = json.Marshal(rows[0])
	default:
		body, _ = json.Marshal(m{"rows": rows})
	}
	return body
}
