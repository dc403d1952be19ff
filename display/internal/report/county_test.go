package report_test

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"sync/atomic"
	"testing"

	"qianma/cluster/clock"
	"qianma/cluster/machine"
	"qianma/display/api"
	"qianma/display/displaypb"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/report/figures"
	"qianma/display/internal/store/countyindex"
	"qianma/display/rules"
	"qianma/display/source"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// meteredStores counts the people that the middle stores read.
type meteredStores struct {
	*Stores
	people atomic.Int64
}

func (s *meteredStores) Call(ctx context.Context, peer, method string, request []byte) ([]byte, error) {
	raw, err := s.Stores.Call(ctx, peer, method, request)
	if err == nil && (method == pb.MethodLookup || method == pb.MethodPeople) {
		var answer pb.LookupResponse
		err = answer.Decode(raw)
		s.people.Add(int64(len(answer.Persons)))
	}
	return raw, err
}

func TestACountysFiguresReadOnlyItsPeople(t *testing.T) {
	middle := new(meteredStores)
	src, err := source.Open(source.Config{Caller: middle, Own: []string{"own"}, Clock: Patient{Clock: clock.Real}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = src.Close() })
	h := NewDisplay(t, 4, func(c *api.Config) { c.Source = src })
	middle.Stores = h.Stores
	population(h)
	h.API.Internals().Codes.PerLookup = 7 // so that the walk has to continue
	read := func(query string, people int64) []figures.Figure {
		middle.people.Store(0)
		var page struct{ Figures []figures.Figure }
		if err := json.Unmarshal(h.Get("/v1/figures"+query).Raw, &page); err != nil {
			t.Fatal(err)
		}
		if got := middle.people.Load(); got != people {
			t.Errorf("%q read %d people, want %d", query, got, people)
		}
		return page.Figures
	}
	for _, county := range []string{"520103", "520115"} {
		want := slices.DeleteFunc(read("", 240), func(f figures.Figure) bool { return f.Division != county })
		if got := read("?division="+county, 60); len(want) == 0 || !slices.Equal(got, want) {
			t.Errorf("%s has %+v, and in the province's figures %+v", county, got, want)
		}
	}
}

// The index learns of people from stored rows after a start, and from facts afterwards.
func TestASmallCountyIsReadThroughItsIndex(t *testing.T) {
	const county, others = "520115", 200
	h := NewDisplay(t, 2)
	codes, list := h.API.Internals().Codes, h.OpenedList("G1")
	want := func(when string, entries, people int) {
		t.Helper()
		read := 0
		s := code.Selection{County: county, Selects: func(who *rules.Entry) bool { read++; return who.Division[:6] == county }}
		for !s.Done() {
			if err := codes.EvaluateSelected(t.Context(), &s, codes.Now(), func(*rules.Entry, *code.Evaluation) {}); err != nil {
				t.Fatal(err)
			}
		}
		if read != entries || s.Evaluated != people {
			t.Errorf("%s: %d entries were read for %d people, want %d for %d", when, read, s.Evaluated, entries, people)
		}
	}
	var elsewhere []identity.Person
	for n := range others {
		elsewhere = append(elsewhere, identity.Person{byte(n), 1})
	}
	h.MustPass("counties")
	h.Post("/v1/lists/rows/batch", "", RowsJSON(list, `,"division":"520103"`, elsewhere...))
	h.Post("/v1/lists/rows/batch", "", RowsJSON(list, `,"division":"520115001"`, identity.Person{7, 2}))
	h.Accept("/v1/lists/"+list+"/approval", `{"approver":"n18","rows":201}`)
	h.Accept("/v1/citizens", `{"document":{"kind":"passport","number":"R0000001","country":"KOR"},"name":"Kim","division":"520115"}`)
	h.Wait()
	want("from facts", 2, 2)

	index := new(countyindex.Index)
	codes.Counties = index
	want("after a start", others+2, 2)
	if err := index.Job(codes.Proposer).Begin().Finish(t.Context()); err != nil {
		t.Fatal(err)
	}
	want("from stored rows", 2, 2)
	index.Replaced()
	want("after a snapshot", others+2, 2)

	links := map[string]int{}
	for shard := range codes.Proposer.Shards() {
		err := codes.ReadLocal(shard, func(r machine.Reader) {
			for next, more := []byte(nil), true; more; more = next != nil {
				next = rules.ScanDivisions(r, next, 7, func(_ displaypb.Person, division string) { links[division]++ })
			}
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	// A row of a list links its person twice to their home, and once to the list's office.
	if want := map[string]int{"520103": 3*others + 1, "520115001": 2, county: 1}; !maps.Equal(links, want) {
		t.Errorf("a scan in steps found %v, want %v", links, want)
	}
}
