package report_test

import (
	"flag"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"
	"github.com/cockroachdb/pebble/v2/sstable"

	"qianma/display/api"
	"qianma/display/displaypb"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/healthcode/roster"
	"qianma/display/internal/store/forget"
	"qianma/display/vault"
	"qianma/internal/domain/identity"
)

var sealedPeople = flag.Int("sealed", 100_000, "people in the county of BenchmarkSealedCounty")

func passportOf(person int) string { return fmt.Sprintf("E%08d", person) }

// sealedCounty returns a display that has just started, with so many people on approved lists of 520103.
func sealedCounty(tb testing.TB, people int) *Display {
	const listRows, requestRows = 25_000, 1000
	options := &pebble.Options{DisableWAL: true, MemTableSize: 16 << 20, CacheSize: 80 << 20} // as in a replica
	options.Levels[0].FilterPolicy = bloom.FilterPolicy(10)
	options.Levels[0].Compression = func() *sstable.CompressionProfile { return sstable.NoCompression }
	db, err := pebble.Open(tb.TempDir(), options)
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() { _ = db.Close() })
	disk, m := OnDisk{Db: db}, forget.New(Static.Kinds, nil)
	h := NewDisplay(tb, 1, func(c *api.Config) { disk.Proposer = c.Proposer; c.Proposer = disk })
	m.UseRules(m.RulesNewest())
	fold := func(f displaypb.Body) displaypb.ID {
		raw := displaypb.Append(nil, f)
		if err := m.Fold(disk, raw); err != nil {
			tb.Fatal(err)
		}
		return displaypb.IDOf(raw)
	}
	opened := Now.Add(-time.Hour).UnixMilli()
	for first := 0; first < people; first += listRows {
		reference, rows := strconv.Itoa(first), min(listRows, people-first)
		list := fold(&displaypb.ListOpened{Source: "520103", Reference: reference, Cause: displaypb.SealedZone, Operator: "n17", At: opened})
		for i := first; i < first+rows; i++ {
			p, at := displaypb.Person(displaypb.IDOf([]byte(passportOf(i)))), opened+int64(i/requestRows)
			f := displaypb.Restricted{
				Person: p, Level: displaypb.Red, Cause: displaypb.SealedZone, Source: "520103", Reference: reference, Evidence: "December",
				Operator: "n17", From: at, At: at, Until: at + 14*WholeDay.Milliseconds(),
			}
			fold(&displaypb.Proposed{Person: p, List: list, At: at, Division: "520103", Restriction: displaypb.Append(nil, &f)})
			key, sealed, err := h.API.Vault.Seal(p, vault.Citizen{Number: passportOf(i)})
			if err != nil {
				tb.Fatal(err)
			}
			fold(&displaypb.Documented{Person: p, At: at, DocumentKind: string(identity.Passport), KeyID: key, Sealed: sealed})
		}
		fold(&displaypb.ListApproved{List: list, Rows: uint32(rows), Approver: "n18", At: Now.UnixMilli()})
	}
	if err := db.Flush(); err != nil {
		tb.Fatal(err)
	}
	h.API.Internals().Figures.GateListInline = 0 // a request would rest on a clock that stands still
	return h
}

// Goal: a display that cannot yet tell who was restricted since its survey gives gates no list.
func TestALongListWaitsForTheIndex(t *testing.T) {
	const people = roster.Page + 1
	h := sealedCounty(t, people)
	refused := func(why string) {
		t.Helper()
		r := h.Get("/v1/gate-list?division=520103")
		if r.Status != http.StatusServiceUnavailable || r.Header.Get("Retry-After") == "" || !strings.Contains(string(r.Raw), why) {
			t.Fatalf("got %d %.200s, want a refusal that says %q", r.Status, r.Raw, why)
		}
	}
	h.Surveyed(time.Minute)
	refused("still indexing")
	h.MustPass("roster")
	refused("is being made")
	h.MustPass("gate-lists")
	l := h.GateList("520103")
	if l.People != people || l.Missing != 0 {
		t.Errorf("the list has %d people and lacks %d, want all %d", l.People, l.Missing, people)
	}
	for i := 0; i < people; i += 1000 {
		if !l.Has("passport:" + passportOf(i)) {
			t.Errorf("person %d is not listed", i)
		}
	}
}

// BenchmarkSealedCounty times, without their rests, the jobs that lie between a start and the gates' list.
func BenchmarkSealedCounty(b *testing.B) {
	for b.Loop() {
		h := sealedCounty(b, *sealedPeople)
		for _, job := range []string{"survey", "roster", "gate-lists"} {
			began := time.Now()
			if job == "gate-lists" {
				h.Get("/v1/gate-list?division=520103") // queues the list
			}
			h.MustPass(job)
			b.ReportMetric(float64(time.Since(began).Microseconds())/float64(*sealedPeople), job+"-µs/person")
		}
		if l := h.GateList("520103"); l.People != *sealedPeople {
			b.Fatalf("%d people are listed", l.People)
		}
	}
}
