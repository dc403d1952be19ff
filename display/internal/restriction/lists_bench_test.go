package restriction_test

import (
	"io"
	"net/http"
	"strconv"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"qianma/display/api"
	"qianma/display/displaypb"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/service/core"
	"qianma/display/rules"
)

// oldLists is a shard with approved lists of 20 people each, whose measures have ended.
func oldLists(b *testing.B, lists int) (disk OnDisk, last displaypb.ID) {
	db, err := pebble.Open(b.TempDir(), &pebble.Options{DisableWAL: true, MemTableSize: 64 << 20})
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { _ = db.Close() })
	disk, m := OnDisk{Db: db}, rules.NewWith(Static.Kinds, api.NewCache(0, 0))
	m.UseRules(m.RulesNewest())
	fold := func(f displaypb.Body) displaypb.ID {
		raw := displaypb.Append(nil, f)
		if err := m.Fold(disk, raw); err != nil {
			b.Fatal(err)
		}
		return displaypb.IDOf(raw)
	}
	for i := range lists {
		at := Now.Add(-time.Duration(720+i) * time.Hour).UnixMilli()
		last = fold(&displaypb.ListOpened{Source: "520103", Reference: strconv.Itoa(i), Cause: displaypb.CloseContact, Operator: "n17", At: at})
		for _, p := range People(1, 21) {
			p[4], p[5] = byte(i>>8), byte(i)
			f := displaypb.Restricted{Person: displaypb.Person(p), Level: displaypb.Red, Cause: displaypb.CloseContact, Source: "520103", From: at, At: at, Until: at + 86400_000}
			fold(&displaypb.Proposed{Person: f.Person, List: last, At: at, Restriction: displaypb.Append(nil, &f)})
		}
		fold(&displaypb.ListApproved{List: last, Rows: 20, Approver: "n18", At: at})
	}
	if err := db.Flush(); err != nil {
		b.Fatal(err)
	}
	return disk, last
}

// BenchmarkOldLists is what history adds to a start and to requests. The house's clock stands
// still during a start, so all lists are counted, however long that takes.
func BenchmarkOldLists(b *testing.B) {
	for _, lists := range []int{100, 10_000} {
		disk, last := oldLists(b, lists)
		start := func(b *testing.B) *Display {
			b.StopTimer()
			h := NewDisplay(b, 1, func(c *api.Config) { disk.Proposer = c.Proposer; c.Proposer = disk })
			b.StartTimer()
			if err := h.API.Internals().Core.Ready(); err != nil {
				b.Fatal(err)
			}
			return h
		}
		b.Run(strconv.Itoa(lists)+"/start", func(b *testing.B) {
			for b.Loop() {
				start(b)
			}
		})
		h := start(b)
		if l := h.List(last.String()); l.State != core.ListInForce || len(h.Restrictions(Somebody(1))) != 1 {
			b.Fatalf("%+v", l)
		}
		for name, path := range map[string]string{
			"code": "/v1/code?lang=en&person=" + Somebody(1).String(), "page": "/v1/lists?limit=50", "list": "/v1/lists/" + last.String(),
		} {
			b.Run(strconv.Itoa(lists)+"/"+name, func(b *testing.B) {
				for b.Loop() {
					h.Wait()
					res, err := h.Client.Get(h.Base + path)
					if err != nil || res.StatusCode != http.StatusOK {
						b.Fatal(res, err)
					}
					_, _ = io.Copy(io.Discard, res.Body)
					_ = res.Body.Close()
				}
			})
		}
	}
}
