package chaos

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"time"

	"github.com/alecthomas/kong"

	"qianma/chaos/check"
	"qianma/chaos/drill"
	"qianma/chaos/report"
)

// runRepeatedly runs a drill with consecutive seeds. It continues after a run that is refused, is aborted or fails, because
// its purpose is to measure how often that happens.
func (c *Run) runRepeatedly(ctx context.Context, k *kong.Context, d *drill.Drill) error {
	first := cmp.Or(c.Seed, rand.Uint64N(1<<32)+1)
	dir := c.Report
	if dir == "" {
		dir = filepath.Join(c.home().Reports(), time.Now().UTC().Format("20060102-150405")+"-"+d.Name+"-runs")
	}
	var all []*report.Report
	for n := range c.Runs {
		seed := first + uint64(n)
		rep, err := runDrill(ctx, d, c.Data, seed, filepath.Join(dir, fmt.Sprintf("seed-%d", seed)), newView(k.Stderr, c.Watch))
		if err != nil {
			return err
		}
		all = append(all, rep)
		if c.Output == "text" {
			printSummary(k.Stdout, rep)
		}
		if ctx.Err() != nil {
			break
		}
	}
	if err := writeTable(dir); err != nil {
		return err
	}
	t := summariseRuns(all)
	if c.Output == "json" {
		if err := json.NewEncoder(k.Stdout).Encode(t); err != nil {
			return err
		}
	} else {
		t.print(k.Stdout)
		fmt.Fprintf(k.Stdout, "  %s\n", filepath.Join(dir, "index.html"))
	}
	if t.Verdict != report.Held {
		return verdictError{t.Verdict, fmt.Sprintf("%s: %d of %d runs passed", d.Name, t.Held, t.Runs)}
	}
	return nil
}

// Total summarises the runs of one drill. The figures cover only the runs that were neither refused nor aborted. With
// fewer than a hundred such runs, the 99th percentile is the worst value.
type Total struct {
	Name    string         `json:"name"`
	Verdict report.Verdict `json:"verdict"` // the worst
	Runs    int            `json:"runs"`
	Held    int            `json:"held"`
	Judged  int            `json:"judged"`

	WriteGapP50    float64 `json:"longest_write_gap_p50_ms"`
	WriteGapP99    float64 `json:"longest_write_gap_p99_ms"`
	UploadSuccess  float64 `json:"upload_success_least"`
	DisplaySuccess float64 `json:"display_success_least"`
	Lost           int64   `json:"lost"`
	Repeated       int64   `json:"repeated"`
	StaleGreen     int     `json:"stale_green"`

	People *check.People `json:"people,omitempty"` // of all towns
}

func summariseRuns(all []*report.Report) Total {
	t := Total{Verdict: report.Held, Runs: len(all), UploadSuccess: 100, DisplaySuccess: 100}
	var gaps []float64
	for _, r := range all {
		t.Name = r.Name
		t.Verdict = report.Worse(t.Verdict, r.Verdict)
		if r.Verdict == report.Refused || r.Verdict == report.Aborted {
			continue
		}
		if r.Verdict == report.Held {
			t.Held++
		}
		t.Judged++
		if r.People != nil {
			t.People = cmp.Or(t.People, new(check.People))
			t.People.Add(r.People)
		}
		gaps = append(gaps, r.LongestWriteGap)
		t.UploadSuccess, t.DisplaySuccess = min(t.UploadSuccess, r.UploadSuccess), min(t.DisplaySuccess, r.DisplaySuccess)
		t.Lost, t.Repeated, t.StaleGreen = t.Lost+r.Lost, t.Repeated+r.Repeated, t.StaleGreen+r.StaleGreen
	}
	slices.Sort(gaps)
	t.WriteGapP50, t.WriteGapP99 = quantile(gaps, .5), quantile(gaps, .99)
	return t
}

// quantile returns a quantile of a sorted list by the nearest-rank method. share must be above 0.
func quantile(sorted []float64, share float64) float64 {
	if len(sorted) == 0 {
		return 0
	}
	return sorted[int(math.Ceil(share*float64(len(sorted))))-1]
}

func (t *Total) print(out io.Writer) {
	fmt.Fprintf(out, "\n%s: %d of %d runs passed\n", t.Name, t.Held, t.Runs)
	if t.People != nil {
		printPeople(out, t.People)
		return
	}
	fmt.Fprintf(out, "  longest pause in uploads: median %.0f ms, p99 %.0f ms; uploads at least %.3f%%, codes at least %.3f%%\n",
		t.WriteGapP50, t.WriteGapP99, t.UploadSuccess, t.DisplaySuccess)
	fmt.Fprintf(out, "  lost %d, repeated %d, silently stale %d\n", t.Lost, t.Repeated, t.StaleGreen)
}
