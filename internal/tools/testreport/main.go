// Command testreport reads the output of `go test -json`. It prints each failure as soon as it
// happens, a line for each package, and at the end the slowest tests, and the failed tests with their errors.
//
// It does not decide whether the tests passed: the exit status of `go test` does.
package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
)

// Limits of the summary.
const (
	slowestShown    = 15
	errorLinesShown = 6   // of each failed test
	errorWidth      = 300 // characters
)

// event is a line of `go test -json`; see `go doc cmd/test2json`.
type event struct {
	Action, Package, Test, Output, OutputType string
	Elapsed                                   float64 // seconds
}

type testID struct{ pkg, name string }

type report struct {
	out      io.Writer
	eachTest bool

	output     map[string]map[string][]string // of unfinished tests, by package and test
	finished   []event
	failed     []event
	errorLines map[testID][]string
}

func main() {
	eachTest := flag.Bool("each", false, "print a line for each test that ends")
	flag.Parse()
	if err := run(os.Stdin, os.Stdout, *eachTest); err != nil {
		fmt.Fprintln(os.Stderr, "testreport:", err)
		os.Exit(1)
	}
}

func run(in io.Reader, out io.Writer, eachTest bool) error {
	r := report{out: out, eachTest: eachTest, output: map[string]map[string][]string{}, errorLines: map[testID][]string{}}
	defer r.summarize()
	for events := json.NewDecoder(in); ; {
		var e event
		if err := events.Decode(&e); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		r.add(e)
	}
}

func (r *report) add(e event) {
	switch e.Action {
	case "build-output":
		fmt.Fprint(r.out, e.Output)
	case "output":
		r.keepError(e)
		if r.output[e.Package] == nil {
			r.output[e.Package] = map[string][]string{}
		}
		if !strings.HasPrefix(e.Output, "=== ") {
			r.output[e.Package][e.Test] = append(r.output[e.Package][e.Test], e.Output)
		}
	case "pass", "fail", "skip":
		if e.Action == "fail" {
			r.failed = append(r.failed, e)
		}
		if e.Test == "" {
			r.endPackage(e)
		} else {
			r.endTest(e)
		}
	}
}

// keepError keeps the first lines of t.Error, t.Fatal and panics for the summary.
func (r *report) keepError(e event) {
	id := testID{e.Package, e.Test}
	if strings.HasPrefix(e.Output, "panic: ") {
		id.name = "" // the test may never end, but its package fails
	} else if e.OutputType != "error" && e.OutputType != "error-continue" {
		return
	}
	if len(r.errorLines[id]) < errorLinesShown {
		r.errorLines[id] = append(r.errorLines[id], strings.TrimSpace(e.Output))
	}
}

func (r *report) endTest(e event) {
	if e.Action == "fail" {
		fmt.Fprint(r.out, strings.Join(r.output[e.Package][e.Test], ""))
	} else if r.eachTest {
		fmt.Fprintf(r.out, "%s %6.1fs  %s\n", e.Action, e.Elapsed, e.Test)
	}
	delete(r.output[e.Package], e.Test)
	if e.Elapsed >= 1 && !strings.Contains(e.Test, "/") {
		r.finished = append(r.finished, e)
	}
}

func (r *report) endPackage(e event) {
	output := r.output[e.Package]
	delete(r.output, e.Package)
	switch e.Action {
	case "pass":
		fmt.Fprintf(r.out, "ok   %6.1fs  %s\n", e.Elapsed, e.Package)
	case "fail":
		// A panic or a timeout is in the output of a test that never ended.
		for _, test := range slices.Backward(slices.Sorted(maps.Keys(output))) {
			fmt.Fprint(r.out, strings.Join(output[test], ""))
		}
	}
}

func (r *report) summarize() {
	slices.SortStableFunc(r.finished, func(a, b event) int { return cmp.Compare(b.Elapsed, a.Elapsed) })
	for _, e := range r.finished[:min(slowestShown, len(r.finished))] {
		fmt.Fprintf(r.out, "slow %6.1fs  %s %s\n", e.Elapsed, e.Package, e.Test)
	}
	for _, e := range r.failed {
		fmt.Fprintln(r.out, "FAILED", e.Package, e.Test)
		for _, line := range r.errorLines[testID{e.Package, e.Test}] {
			fmt.Fprintf(r.out, "FAILED     %.*s\n", errorWidth, line)
		}
	}
}
