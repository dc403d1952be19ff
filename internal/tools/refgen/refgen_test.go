package main

import (
	"path/filepath"
	"reflect"
	"testing"
	"testing/fstest"
)

// sample declares codes and metrics in each of the ways that the product does.
func sample(t *testing.T) *source {
	t.Helper()
	s, err := loadSource(fstest.MapFS{
		"cluster/problem/problem.go": {Data: []byte(`package problem
			const Invalid Code = "invalid"
			func New(code Code, message, fix string) {}
			func (s *Summary) Note(code, format string) {}`)},
		"nucleic/api_test.go": {Data: []byte(`package api; const codeOfTest = "of_test"`)},
		"nucleic/api.go": {Data: []byte(`package api
			import "qianma/cluster/problem"
			const codeFull, sealed = "tube_full", "tube_sealed"
			const codeLate = "late" // the swab is old
			func desc(name, help string) { prometheus.NewDesc("qianma_tubes_"+name, help) }
			var _ = []any{
				problem.New(problem.Invalid, fmt.Sprintf("%d rows, %d%% of all", n, share), "send "+limit),
				Refusal{Code: codeFull, Message: "full", Fix: "open a tube"},
				map[string][2]string{sealed: {"it is sealed", "use another tube"}},
				summary.Note("merged", "cells are merged"),
				Division{Code: "yunyan"},
				desc("open", "Open tubes."),
				prometheus.NewDesc("qianma_sites", "Open sites."),
				prometheus.CounterOpts{Name: "qianma_swabs_total", Help: "Swabs taken."},
				rate("qianma_only_read", "label"),
			}`)},
	})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestCodesAreFoundWithTheirMessages(t *testing.T) {
	want := map[string]codeEntry{
		"invalid":     {explanations: []explanation{{"… rows, …% of all", "send …"}}},
		"tube_full":   {explanations: []explanation{{"full", "open a tube"}}},
		"tube_sealed": {explanations: []explanation{{"it is sealed", "use another tube"}}},
		"merged":      {explanations: []explanation{{"cells are merged", ""}}},
		"late":        {comment: "the swab is old\n"},
	}
	if got := findCodes(sample(t)); !reflect.DeepEqual(got, want) {
		t.Errorf("got %q\nwant %q", got, want)
	}
}

func TestProblemsOfStatusAreCodes(t *testing.T) {
	codes := map[string]codeEntry{}
	addStatusProblems(codes)
	want := []explanation{{"A carrier is down", "see the alert QianmaCarrierDown"}}
	if got := codes["carrier_down"].explanations; !reflect.DeepEqual(got, want) {
		t.Errorf("got %q", got)
	}
}

func TestACauseNeedsItsCode(t *testing.T) {
	codes := findCodes(sample(t))
	if got, err := parseCauses([]byte("late: Over a day old."), codes); err != nil || got["late"] != "Over a day old." {
		t.Errorf("got %q, %v", got, err)
	}
	if _, err := parseCauses([]byte("renamed: Over a day old."), codes); err == nil {
		t.Error("the cause of an unknown code was accepted")
	}
}

func TestMetricsAreFoundWithTheirHelp(t *testing.T) {
	want := map[string]string{"qianma_tubes_open": "Open tubes.", "qianma_sites": "Open sites.", "qianma_swabs_total": "Swabs taken."}
	if got := findMetrics(sample(t)); !reflect.DeepEqual(got, want) {
		t.Errorf("got %q\nwant %q", got, want)
	}
}

func TestCheckReportsAStalePageAndLeavesIt(t *testing.T) {
	file := filepath.Join(t.TempDir(), "page.md")
	if err := store(file, []byte("old"), false); err != nil {
		t.Fatal(err)
	}
	if store(file, []byte("new"), true) == nil {
		t.Error("a stale page passed the check")
	}
	if err := store(file, []byte("old"), true); err != nil {
		t.Error(err)
	}
}
