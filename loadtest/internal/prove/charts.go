package main

import (
	"cmp"
	"slices"

	"qianma/loadtest/drive"
	"qianma/loadtest/report"
)

// bySecond adds a line of a run's main stream.
func bySecond(p *report.Plot, name string, l load, of func(drive.Second) float64) {
	series := l.Main().Series
	p.Line(name, len(series), func(i int) (x, y float64) { return float64(series[i].At), of(series[i]) })
}

func done(s drive.Second) float64 { return s.Done }

// runFigures are a run's rates, beside the plain server's, and its response times.
func runFigures(l load, plain float64, remark string) []report.Figure {
	rates := &report.Plot{Title: l.Unit + " a second", Note: remark, Unit: "s"}
	bySecond(rates, "asked", l, func(s drive.Second) float64 { return s.Asked })
	bySecond(rates, "done", l, done)
	bySecond(rates, "requests refused or failed", l, func(s drive.Second) float64 { return s.Failed })
	bySecond(rates, "the plain server, just before", l, func(drive.Second) float64 { return plain })
	times := &report.Plot{Title: "response time in ms", Note: ", of what was done in each second; logarithmic", Unit: "s", Log: true}
	bySecond(times, "p50", l, func(s drive.Second) float64 { return s.P50 })
	bySecond(times, "p99", l, func(s drive.Second) float64 { return s.P99 })
	return []report.Figure{rates.Figure(), times.Figure()}
}

// searchFigures is the p99 of every try against its rate.
func searchFigures(system string, s search) []report.Figure {
	tries := slices.SortedStableFunc(slices.Values(s.tries), func(a, b load) int { return cmp.Compare(a.OfferedPerS, b.OfferedPerS) })
	p := &report.Plot{Title: "p99 in ms against the tests offered", Note: ", of every try; logarithmic", Unit: "/s", Log: true}
	p.Line(system, len(tries), func(i int) (x, y float64) { return tries[i].OfferedPerS, tries[i].ResponseMS.P99 })
	p.Line("objective", len(tries), func(i int) (x, y float64) {
		return tries[i].OfferedPerS, report.Usual(tries[i].Profile).Response["tests"]
	})
	return []report.Figure{p.Figure()}
}

func peerFigures(ours, theirs load) []report.Figure {
	p := &report.Plot{Title: "tests a second", Unit: "s"}
	bySecond(p, "Qianma", ours, done)
	bySecond(p, "PostgreSQL", theirs, done)
	return []report.Figure{p.Figure()}
}
