package main

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"qianma/loadtest/report"
)

// copyOfManual returns a directory with the manual's pages.
func copyOfManual(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("../../../docs")); err != nil {
		t.Fatal(err)
	}
	return dir
}

// TestARunIsPublishedNowOrLater measures one goal and fails to measure another, whose row must stay.
func TestARunIsPublishedNowOrLater(t *testing.T) {
	now, later := copyOfManual(t), copyOfManual(t)
	p := newProof(t, []step{
		{name: "tubes", goals: []*goal{tubes}, run: holdsTubes},
		{name: "ten", goals: []*goal{ten}, run: func(*stepRun, context.Context) error { return errors.New("no disk left") }},
	}, "-only", "tubes ten", "-rounds", "1", "-publish", now)
	p.run(t.Context(), io.Discard)
	if err := publishFrom(p.out, later, io.Discard); err != nil {
		t.Fatal(err)
	}
	for _, manual := range []string{now, later} {
		page := contains(t, filepath.Join(manual, "reference/results.md"), "| "+p.measured[tubes][0].text+" | held |", "`make prove ONLY=tubes,ten` at ", "baseline 30,000/s")
		if strings.Contains(page, "no disk left") {
			t.Error("a goal that was not measured replaced its row")
		}
	}
}

func TestATrialIsNeverPublished(t *testing.T) {
	if _, err := parse([]string{"-scale", "small", "-publish", "docs"}); err == nil {
		t.Error("a trial may be published at once")
	}
	p := newProof(t, []step{{name: "tubes", goals: []*goal{tubes}, run: holdsTubes}}, "-scale", "small")
	p.run(t.Context(), io.Discard)
	if err := publishFrom(p.out, copyOfManual(t), io.Discard); err == nil {
		t.Error("a trial was published later")
	}
}

func TestTheCommandRepeatsTheRun(t *testing.T) {
	for args, want := range map[string]string{
		"-rounds 1 -peers=0 -scale full -people 0 -only= -out here": "make prove",
		"-rounds 3 -peers=1 -publish docs":                          "make prove PEERS=1 ROUNDS=3",
		"-only aged -days 97":                                       "bin/prove -days=97 -only=aged",
	} {
		if p, err := parse(strings.Fields(args)); err != nil || p.command != want {
			t.Errorf("%s: %+v, %v, want %q", args, p, err, want)
		}
	}
}

// TestTheManualHasARowForEveryGoal publishes all goals, and looks for rows that stayed without a result.
func TestTheManualHasARowForEveryGoal(t *testing.T) {
	manual := copyOfManual(t)
	table := report.RunTable{Command: "make prove", Rows: map[string]map[string]string{}}
	for _, g := range slices.Concat(goals, sizeGoals, profileGoals) {
		if table.Rows[g.name] != nil {
			t.Errorf("two goals are named %q", g.name)
		}
		table.Rows[g.name] = row{Wanted: g.wanted, Measured: "a new figure"}.cells()
		contains(t, filepath.Join(manual, "reference/results.md"), "| "+g.name+" | "+g.wanted+" |")
	}
	pages, err := table.Publish(manual)
	if err != nil {
		t.Fatal(err)
	}
	for _, page := range pages {
		for line := range strings.Lines(contains(t, page)) {
			if strings.Contains(line, "--> | ") && !strings.Contains(line, "a new figure") {
				t.Errorf("%s: no goal has the name in the comment of %s", filepath.Base(page), line)
			}
		}
	}
}

// The verdict belongs to the worst overload, so the summary must show that overload too.
func TestASummaryHasEveryOverload(t *testing.T) {
	both := worstOf([]measurement{{text: "0.87 served; p99 180 ms"}, {text: "0.78 served; p99 201 ms"}})
	const want = "0.87 served; then 0.78 served"
	if got := (row{Measured: both.text}).cells()["summary"]; got != want {
		t.Errorf("the summary is %q, want %q", got, want)
	}
}
