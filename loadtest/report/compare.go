package report

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"qianma/loadtest/drive"
)

// Comparison is two results, or two groups of results, side by side.
type Comparison struct {
	A     string   `json:"a"`
	B     string   `json:"b"`
	Rows  []Row    `json:"rows"`
	Notes []string `json:"notes"`
	// Unbelieved lists the runs that were invalid, or whose ledger was broken. If there is any, no row has a ratio or a p.
	Unbelieved []string `json:"unbelieved"`
}

// Row is one figure for both sides.
type Row struct {
	What  string  `json:"what"`
	A     float64 `json:"a"` // -1: not measured, here and in B
	B     float64 `json:"b"`
	Ratio float64 `json:"ratio"` // B over A; -1: there is none
	// Note names the differing settings that change this figure regardless of the system's performance.
	Note string `json:"note,omitempty"`
	// P is the p-value of the difference. It is computed over the runs if each side has several,
	// and otherwise over the seconds of the two runs. -1: too few samples.
	P float64 `json:"p"`
}

// figure defines how to compute a row.
type figure struct {
	what      string
	of        func(*Result) float64
	seconds   func(*Result) []float64 // nil: it has no per-second values
	dependsOn []string                // settings that change it regardless of the system
}

// cpuSettings lists the settings that change how often a process is woken for one operation.
var cpuSettings = []string{"rate", "plan", "displays_per_s", "quantum_ms", "gather_ms"}

// diskSettings lists the settings that change how much data is compacted, and how often, before a run ends.
var diskSettings = []string{"rate", "plan", "duration_s"}

// figures returns the rows for two groups. Each percentile row covers one kind of operation,
// because the headline uses the slowest kind, which may differ between runs.
func figures(a, b []*Result) []figure {
	out := []figure{
		{what: "offered per s", of: func(r *Result) float64 { return r.OfferedPerS }},
		{what: "achieved per s", of: func(r *Result) float64 { return r.AchievedPerS },
			seconds: func(r *Result) []float64 {
				return perSecond(r.Main(), func(s drive.Second) float64 { return s.Done })
			}},
	}
	for _, k := range commonKinds(a, b) {
		out = append(out, k.figures()...)
	}
	return append(out,
		figure{what: "visible p50 ms", of: func(r *Result) float64 { return p50.of(r.VisibleMS) }},
		figure{what: "visible p99 ms", of: func(r *Result) float64 { return p99.of(r.VisibleMS) }},
		figure{what: "CPU µs per op", of: func(r *Result) float64 { return r.CPUPerOp }, dependsOn: cpuSettings},
		figure{what: "bytes written per op", of: func(r *Result) float64 { return r.DiskPerOp }, dependsOn: diskSettings},
		figure{what: "failed, unknown, dropped", of: func(r *Result) float64 { return float64(r.Failed + r.Unknown + r.Dropped) }},
		figure{what: "lost, wrong, repeated", of: ledgerErrors})
}

// Compare puts the medians of two groups side by side.
func Compare(nameA string, a []*Result, nameB string, b []*Result) Comparison {
	c := Comparison{A: nameA, B: nameB, Unbelieved: untrustedRuns(slices.Concat(a, b))}
	for _, f := range figures(a, b) {
		c.Rows = append(c.Rows, f.row(a, b, len(c.Unbelieved) == 0))
	}
	c.Notes = slices.Concat(differences(a, b), oneSidedNotes(a, b), pValueNotes(a, b))
	return c
}

// row computes a figure for two groups. It has no ratio if a run cannot be trusted, or if a group has no value.
func (f figure) row(a, b []*Result, trusted bool) Row {
	va, vb := values(a, f.of), values(b, f.of)
	row := Row{What: f.what, A: orNone(Median(va)), B: orNone(Median(vb)), Ratio: -1, P: -1}
	if !trusted || len(va) == 0 || len(vb) == 0 {
		return row
	}
	if row.A != 0 {
		row.Ratio = row.B / row.A
	}
	if moved := differingSettings(a, b, f.dependsOn); len(moved) > 0 {
		row.Note = "not alike: " + strings.Join(moved, ", ")
	}
	switch {
	case len(a) >= minSamples && len(b) >= minSamples:
		row.P = mannWhitneyP(va, vb)
	case len(a) == 1 && len(b) == 1 && f.seconds != nil:
		row.P = mannWhitneyP(f.seconds(a[0]), f.seconds(b[0]))
	}
	return row
}

// differingSettings returns the named settings that differ, or may differ, between the groups.
func differingSettings(a, b []*Result, names []string) []string {
	var out []string
	for _, name := range names {
		switch p, q := settings(a, name), settings(b, name); {
		case p == q:
		case p == unrecorded, q == unrecorded:
			out = append(out, name+" (perhaps)")
		default:
			out = append(out, name)
		}
	}
	return out
}

// minSamples is how many values each side needs for a significance test.
const minSamples = 4

// orNone maps NaN, which means not measured, to -1.
func orNone(v float64) float64 {
	if math.IsNaN(v) {
		return -1
	}
	return v
}

// values returns a figure for each result in which it was measured.
func values(rs []*Result, of func(*Result) float64) []float64 {
	var out []float64
	for _, r := range rs {
		if v := of(r); v >= 0 {
			out = append(out, v)
		}
	}
	return out
}

// ledgerErrors returns the number of lost, wrong and repeated tests, or -1 if the ledger was not read back.
func ledgerErrors(r *Result) float64 {
	if r.Ledger == nil {
		return -1
	}
	return float64(r.Lost + r.Wrong + r.Repeated)
}

// untrustedRuns names the runs whose figures say nothing of the system.
func untrustedRuns(rs []*Result) []string {
	out := []string{}
	for _, r := range rs {
		if r.Code() >= LedgerBroke {
			out = append(out, fmt.Sprintf("the run of %s: %s", r.Start.UTC().Format("2006-01-02 15:04:05 UTC"), r.Why()))
		}
	}
	return out
}

// pValueNotes returns a note on how reliable the p-values are, or on why there are none.
func pValueNotes(a, b []*Result) []string {
	usableSeconds := func(r *Result) int { return len(perSecond(r.Main(), func(drive.Second) float64 { return 0 })) }
	switch {
	case len(a) >= minSamples && len(b) >= minSamples:
		return nil
	case len(a) > 1 || len(b) > 1:
		return []string{fmt.Sprintf("there is no p: it needs %d runs on each side, or one on each, and here are %d and %d", minSamples, len(a), len(b))}
	case usableSeconds(a[0]) < minSamples || usableSeconds(b[0]) < minSamples:
		return []string{fmt.Sprintf("there is no p: of one run on each side it is told from their seconds, which needs runs of %d s; give longer runs, or %d on each side, separated by commas", minSamples+4, minSamples)}
	}
	return []string{fmt.Sprintf("one run on each side: p is of their seconds, which are not independent, and rows without it have no figure for each second; give %d runs on each side, separated by commas, to be sure", minSamples)}
}

// perSecond returns a figure for each second, except the first and the last few, in which the run starts and stops.
func perSecond(stream *Stream, of func(drive.Second) float64) []float64 {
	var out []float64
	s := stream.Series
	for _, sec := range s[min(2, len(s)):max(min(2, len(s)), len(s)-2)] {
		out = append(out, of(sec))
	}
	return out
}

// Median returns the median of the values, or NaN if there are none.
func Median(v []float64) float64 {
	if len(v) == 0 {
		return math.NaN()
	}
	v = slices.Sorted(slices.Values(v))
	return (v[(len(v)-1)/2] + v[len(v)/2]) / 2
}

// mannWhitneyP returns the two-sided p of the Mann-Whitney test, by its normal approximation with
// ties. The test uses only ranks, and assumes no distribution.
func mannWhitneyP(a, b []float64) float64 {
	if len(a) < minSamples || len(b) < minSamples {
		return -1
	}
	type value struct {
		v   float64
		inA bool
	}
	var all []value
	for _, v := range a {
		all = append(all, value{v, true})
	}
	for _, v := range b {
		all = append(all, value{v, false})
	}
	slices.SortFunc(all, func(x, y value) int {
		switch {
		case x.v < y.v:
			return -1
		case x.v > y.v:
			return 1
		}
		return 0
	})
	var ranks, ties float64
	for i := 0; i < len(all); {
		j := i
		for j < len(all) && all[j].v == all[i].v {
			j++
		}
		same := float64(j - i)
		ties += same*same*same - same
		for k := i; k < j; k++ {
			if all[k].inA {
				ranks += float64(i+j+1) / 2
			}
		}
		i = j
	}
	n, m := float64(len(a)), float64(len(b))
	u := ranks - n*(n+1)/2
	variance := n * m / 12 * (n + m + 1 - ties/((n+m)*(n+m-1)))
	if variance <= 0 {
		return 1
	}
	z := max(0, math.Abs(u-n*m/2)-.5) / math.Sqrt(variance)
	return math.Erfc(z / math.Sqrt2)
}

// Text is the comparison as a table.
func (c *Comparison) Text() string {
	var b strings.Builder
	if len(c.Unbelieved) > 0 {
		fmt.Fprintf(&b, "NOT A COMPARISON: not to be believed is %s\n", strings.Join(c.Unbelieved, ", "))
	}
	fmt.Fprintf(&b, "A = %s\nB = %s\n%-26s %12s %12s %8s %8s\n", c.A, c.B, "", "A", "B", "B/A", "p")
	for _, r := range c.Rows {
		ratio, p := "n/a", "n/a"
		if r.Ratio >= 0 {
			ratio = fmt.Sprintf("%.2f", r.Ratio)
		}
		if r.P >= 0 {
			p = fmt.Sprintf("%.3f", r.P)
		}
		fmt.Fprintf(&b, "%-26s %12s %12s %8s %8s%s\n", r.What, number(r.A), number(r.B), ratio, p, formatNote(r.Note))
	}
	for _, n := range c.Notes {
		fmt.Fprintf(&b, "note: %s\n", n)
	}
	return b.String()
}

// formatNote formats a row's note, if it has one.
func formatNote(note string) string {
	if note == "" {
		return ""
	}
	return "  " + note
}
