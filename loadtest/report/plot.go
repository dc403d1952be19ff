package report

import (
	"fmt"
	"html/template"
	"math"
	"slices"

	"qianma/loadtest/drive"
)

// Plot is a line chart for another page that has this package's Style.
type Plot struct {
	Title, Note string
	Unit        string // of x
	Log         bool   // y is logarithmic, and values of 0 or less leave a gap
	Whole       bool   // y is a count, so its axis has no fractions
	Shades      []Shade
	Remarks     []Remark
	Until       float64 // above 0: x runs from 0 to here at least, so that plots line up

	lines []line
}

// Line adds a line of n points, in the order of x. A y that is NaN is unknown, and leaves a gap.
func (p *Plot) Line(name string, n int, at func(i int) (x, y float64)) {
	l := line{name: name}
	for i := range n {
		x, y := at(i)
		l.points = append(l.points, point{x, y})
	}
	p.lines = append(p.lines, l)
}

// Figure draws the plot. Its SVG is empty when there is no point to show.
func (p *Plot) Figure() Figure {
	return Figure{p.Title, p.Note, template.HTML(p.chart().svg())}
}

func (p *Plot) chart() *chart {
	return &chart{lines: p.lines, unit: p.Unit, log: p.Log, whole: p.Whole, shades: p.Shades, remarks: p.Remarks, until: p.Until}
}

// CarrierPlot shows what each carrier answered in each second, their sum, and what was offered.
func CarrierPlot(title string, carriers []string, offered []drive.Second, answered []drive.CarrierSeries) *Plot {
	p := &Plot{Title: title, Unit: "s", Whole: true}
	add := func(name, class string, values []float64) {
		p.Line(name, len(values), func(i int) (x, y float64) { return float64(i) + .5, values[i] })
		p.lines[len(p.lines)-1].class = class
	}
	var asked, all, old []float64
	for _, s := range offered {
		asked = append(asked, s.Asked)
	}
	for _, c := range answered {
		all, old = addSeries(all, c.Answered), addSeries(old, c.Old)
	}
	if len(answered) > 1 {
		add("both", "sum", all) // first, so that it lies below a carrier that serves alone
	}
	for i, c := range answered[:min(len(answered), len(carriers))] {
		add(carriers[i], fmt.Sprintf("s%d", i%8), c.Answered)
	}
	add("offered", "offered", asked)
	if slices.ContainsFunc(old, func(n float64) bool { return n > 0 }) {
		add("stating their age", "old", withoutIdle(old))
	}
	return p
}

// withoutIdle hides the zeros that are not next to another value.
func withoutIdle(values []float64) []float64 {
	out := slices.Clone(values)
	for i := range values {
		if slices.Max(values[max(0, i-1):min(len(values), i+2)]) == 0 {
			out[i] = math.NaN()
		}
	}
	return out
}

// BacklogPlot shows how many facts of each carrier the other does not have yet.
func BacklogPlot(carriers []string, moments []Moment) *Plot {
	p := &Plot{Title: "Facts that one carrier has and the other has not yet", Note: "A gap means unknown: a carrier did not answer.", Unit: "s", Whole: true}
	for _, carrier := range carriers {
		p.sampled("of "+carrier, moments, func(m Moment) (float64, bool) {
			n, known := m.Lag[carrier]
			return float64(n), known
		})
	}
	return p
}

// BreakerPlot shows how many of the displays' circuit breakers are not closed.
func BreakerPlot(moments []Moment) *Plot {
	p := &Plot{Title: "Open circuit breakers", Note: "Of one display at each carrier that answered.", Unit: "s", Whole: true}
	p.sampled("open or half open", moments, func(m Moment) (float64, bool) { return float64(m.Breakers), m.BreakersKnown })
	return p
}

// sampleEvery is the number of seconds between two samples of the backlog and the breakers.
const sampleEvery = 2

// sampled adds a line through the known samples, with a gap wherever a sample is missing.
func (p *Plot) sampled(name string, moments []Moment, of func(Moment) (v float64, known bool)) {
	l := line{name: name}
	for _, m := range moments {
		v, known := of(m)
		if !known {
			continue
		}
		if n := len(l.points); n > 0 && float64(m.At)-l.points[n-1].x >= 2*sampleEvery {
			l.points = append(l.points, point{float64(m.At), math.NaN()})
		}
		l.points = append(l.points, point{float64(m.At), v})
	}
	p.lines = append(p.lines, l)
}
