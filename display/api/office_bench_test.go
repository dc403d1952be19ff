package api_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"qianma/display/api"
	"qianma/display/displaypb"
	. "qianma/display/internal/displaytest"
	"qianma/display/rules"
)

var officeMeasures = flag.Int("measures", 7000, "how many people BenchmarkOffice restricts")

// restrictedProvince has so many people restricted in 90 counties, each of whom has missed a test.
func restrictedProvince(b *testing.B, people int) *Display {
	db, err := pebble.Open(b.TempDir(), &pebble.Options{DisableWAL: true, MemTableSize: 64 << 20})
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { _ = db.Close() })
	disk, m, rng := OnDisk{Db: db}, rules.NewWith(Static.Kinds, api.NewCache(0, 0)), rand.NewChaCha8([32]byte{})
	m.UseRules(m.RulesNewest())
	for i := range people {
		from, county := Now.Add(-72*time.Hour).UnixMilli()-int64(i%86400)*1000, fmt.Sprintf("520%d%02d", 1+i%9, 1+i/9%10)
		f := &displaypb.Restricted{
			Level: displaypb.Red, Cause: displaypb.CloseContact, Evidence: "case 17", Operator: "n17", Approver: "n18", Source: county, Scope: "520000",
			From: from, At: from, Until: Now.Add(240 * time.Hour).UnixMilli(), Negatives: 2, HoursApart: 24,
		}
		_, _ = rng.Read(f.Person[:])
		if err := m.Fold(disk, displaypb.Append(nil, f)); err != nil {
			b.Fatal(err)
		}
	}
	if err := db.Flush(); err != nil {
		b.Fatal(err)
	}
	h := NewDisplay(b, 1, func(c *api.Config) { disk.Proposer = c.Proposer; c.Proposer = disk })
	h.MustPass("roster")
	h.MustPass("survey")
	return h
}

// BenchmarkOffice is what the office's page asks for the whole province, one request after another:
// to open on Today, and to turn the pages of its two long tables.
func BenchmarkOffice(b *testing.B) {
	h := restrictedProvince(b, *officeMeasures)
	type page struct {
		Open          int
		Next          string
		Tasks, People []struct{}
	}
	get := func(b *testing.B, path string) (out page) {
		res, err := h.Client.Get(h.Base + path)
		if err != nil {
			b.Fatal(err)
		}
		defer res.Body.Close()
		if raw, err := io.ReadAll(res.Body); err != nil || res.StatusCode != http.StatusOK || json.Unmarshal(raw, &out) != nil {
			b.Fatalf("%s: %d %v %s", path, res.StatusCode, err, raw)
		}
		return out
	}
	const tasks = "/v1/tasks?division=520000&names=true"
	if open := get(b, tasks).Open; open != *officeMeasures {
		b.Fatalf("%d tasks for %d people", open, *officeMeasures)
	}
	b.Run("open", func(b *testing.B) {
		for b.Loop() {
			for _, path := range []string{
				"/v1/today?division=520000&limit=1", "/v1/appeals?division=520000&counts=true",
				tasks + "&kind=positive&limit=200", tasks + "&kind=pool&limit=200", tasks + "&limit=50",
			} {
				get(b, path)
			}
		}
	})
	for name, path := range map[string]string{"tasks": tasks, "restricted": "/v1/restricted?division=520000"} {
		b.Run(name, func(b *testing.B) {
			var last page
			for b.Loop() {
				if last = get(b, path+"&limit=50&after="+last.Next); last.Next != "" && len(last.Tasks)+len(last.People) != 50 {
					b.Fatalf("a page has %+v", last)
				}
			}
		})
	}
}
