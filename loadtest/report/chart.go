package report

import (
	"cmp"
	"fmt"
	"html"
	"math"
	"strings"

	"qianma/loadtest/hist"
)

type point struct{ x, y float64 }

type line struct {
	name   string
	points []point // a y that is NaN was not measured
	class  string  // CSS class; "": a colour by the line's index
}

func (l line) classAt(i int) string { return cmp.Or(l.class, fmt.Sprintf("s%d", i%8)) }

// Shade marks a stretch of x, such as a fault.
type Shade struct {
	From, To float64
	Label    string
	Light    bool // the fault is being undone
}

// Remark is a word above the plot, which begins at an x.
type Remark struct {
	At   float64
	Text string
}

// chart is a line chart as inline SVG. Colours come from the page, so that it
// can be read in the dark too.
type chart struct {
	lines []line
	unit  string // of x, where it has one
	whole bool   // y is a count, so its ticks are integers
	log   bool   // y is logarithmic
	tail  bool   // x is 1/(1-q), logarithmic: 90%, 99%, 99.9% stand equally apart

	shades  []Shade
	remarks []Remark
	until   float64 // above 0: x runs from 0 to here at least
}

// known reports whether a point was measured. An unknown value is a gap, never zero.
func (c *chart) known(p point) bool { return !math.IsNaN(p.y) && (!c.log || p.y > 0) }

const (
	width, height         = 720.0, 220.0
	left, right           = 64.0, 12.0
	top, bottom           = 20.0, 28.0
	plotWidth, plotHeight = width - left - right, height - top - bottom
)

// tail turns a histogram into the line of its upper percentiles.
func tail(name string, h *hist.Hist) line {
	l := line{name: name}
	n, below := float64(h.Count()), 0.0
	for _, p := range h.Points() {
		// Plot each bucket at its start: the share of the values in earlier buckets.
		l.points = append(l.points, point{1 / (1 - min(below/n, 1-1/n+1e-12)), hist.Millis(p.To)})
		below += float64(p.Count)
	}
	return downsample(l)
}

// downsample reduces a line to the number of points that a chart can show.
func downsample(l line) line {
	const most = 600
	if len(l.points) <= most {
		return l
	}
	out := line{name: l.name}
	for i := range most {
		out.points = append(out.points, l.points[i*(len(l.points)-1)/(most-1)])
	}
	return out
}

type span struct{ from, to float64 }

func (c *chart) spans() (x, y span, ok bool) {
	x, y = span{math.Inf(1), math.Inf(-1)}, span{math.Inf(1), math.Inf(-1)}
	for _, l := range c.lines {
		for _, p := range l.points {
			if !c.known(p) {
				continue
			}
			x.from, x.to = min(x.from, p.x), max(x.to, p.x)
			y.from, y.to = min(y.from, p.y), max(y.to, p.y)
			ok = true
		}
	}
	if !ok {
		return x, y, false
	}
	if c.log {
		y.from, y.to = math.Pow(10, math.Floor(math.Log10(y.from))), math.Pow(10, math.Ceil(math.Log10(y.to)))
	} else {
		y.from, y.to = 0, y.to*1.05 // the highest line stays clear of the edge
	}
	if c.until > 0 {
		x = span{0, max(x.to, c.until)}
	}
	if y.to <= y.from {
		y.to = y.from + 1
	}
	if x.to <= x.from {
		x.to = x.from + 1
	}
	return x, y, true
}

// position returns a value's position in a span, from 0 to 1.
func position(v float64, s span, log bool) float64 {
	if log {
		return math.Log(v/s.from) / math.Log(s.to/s.from)
	}
	return (v - s.from) / (s.to - s.from)
}

// svg is the chart with its key, for a page; "" if no point is known.
func (c *chart) svg() string {
	body := c.body()
	if body == "" {
		return ""
	}
	var b strings.Builder
	fmt.Fprintf(&b, `<svg viewBox="0 0 %v %v" role="img" aria-label="chart">%s</svg><p class="key">`, width, height, body)
	for i, l := range c.lines {
		fmt.Fprintf(&b, `<span class="%s">%s</span> `, l.classAt(i), html.EscapeString(l.name))
	}
	b.WriteString(`</p>`)
	return b.String()
}

// body is the shades, the axes and the lines.
func (c *chart) body() string {
	x, y, ok := c.spans()
	if !ok {
		return ""
	}
	var b strings.Builder
	c.drawShades(&b, x)
	c.drawYAxis(&b, y)
	c.drawXAxis(&b, x)
	for i, l := range c.lines {
		fmt.Fprintf(&b, `<path class="%s" d="`, l.classAt(i))
		drawing := false
		for _, p := range l.points {
			if !c.known(p) {
				drawing = false
				continue
			}
			at := fmt.Sprintf("%.1f,%.1f", left+plotWidth*position(p.x, x, c.tail), top+plotHeight*(1-position(p.y, y, c.log)))
			if !drawing {
				b.WriteString("M" + at) // with the line to itself, a point between two gaps is a dot
			}
			b.WriteString("L" + at)
			drawing = true
		}
		fmt.Fprintf(&b, `"><title>%s</title></path>`, html.EscapeString(l.name))
	}
	return b.String()
}

// drawShades draws the shades and the remarks. A shade has no label if an earlier label is in the way.
func (c *chart) drawShades(b *strings.Builder, x span) {
	at := func(v float64) float64 { return left + plotWidth*min(max(position(v, x, false), 0), 1) }
	var labels strings.Builder
	free := 0.0
	for _, s := range c.shades {
		class, label := "fault", html.EscapeString(s.Label)
		if s.Light {
			class = "undo"
		}
		fmt.Fprintf(b, `<rect x="%.1f" y="0" width="%.1f" height="%v" class="%s"><title>%s</title></rect>`, at(s.From), max(1, at(s.To)-at(s.From)), top+plotHeight, class, label)
		wide := labelCharWidth * float64(len(s.Label))
		if from := min(at(s.From)+4, width-wide); !s.Light && from >= free {
			fmt.Fprintf(&labels, `<text x="%.1f" y="13" class="label">%s</text>`, from, label)
			free = from + wide
		}
	}
	for _, r := range c.remarks {
		fmt.Fprintf(&labels, `<line class="grid" x1="%.1f" x2="%.1[1]f" y1="0" y2="%v"/><text x="%.1f" y="13">%s</text>`, at(r.At), top+plotHeight, at(r.At)+4, html.EscapeString(r.Text))
	}
	b.WriteString(labels.String())
}

// labelCharWidth is the approximate width of a character in a shade's label.
const labelCharWidth = 6.0

// drawYAxis draws the horizontal grid lines, each with its value.
func (c *chart) drawYAxis(b *strings.Builder, y span) {
	marks := ticks(y, c.log, c.whole)
	for i, name := range labels(marks, c.log) {
		at := top + plotHeight*(1-position(marks[i], y, c.log))
		fmt.Fprintf(b, `<line class="grid" x1="%v" x2="%v" y1="%.1f" y2="%.1f"/><text x="%v" y="%.1f" text-anchor="end">%s</text>`,
			left, width-right, at, at, left-6, at+4, name)
	}
}

func (c *chart) drawXAxis(b *strings.Builder, x span) {
	marks := ticks(x, c.tail, c.unit == "s") // ticks for seconds are integers
	for i, name := range labels(marks, c.tail) {
		switch {
		case c.tail:
			name = percentile(marks[i])
		case c.unit != "":
			name += " " + c.unit
		}
		drawXLabel(b, position(marks[i], x, c.tail), name)
	}
}

// drawXLabel writes a label under the chart; at is 0 at its left end and 1 at its right. A label
// that would overflow the picture is aligned with its edge.
func drawXLabel(b *strings.Builder, at float64, text string) {
	x, anchor := left+plotWidth*at, "middle"
	if half := digitWidth * float64(len(text)) / 2; x+half > width {
		x, anchor = width, "end"
	}
	fmt.Fprintf(b, `<text x="%.1f" y="%v" text-anchor="%s">%s</text>`, x, height-8, anchor, text)
}

// digitWidth is the approximate width of a digit in an axis label.
const digitWidth = 7.0

// percentile formats 1/(1-q) as a percentage: 100 gives 99%.
func percentile(v float64) string {
	return fmt.Sprintf("%.10g%%", math.Round((100-100/v)*1e6)/1e6)
}

// minTicks is the fewest ticks that make an axis readable.
const minTicks = 3

// ticks are the round values inside a span.
func ticks(s span, log, whole bool) []float64 {
	if log {
		return logTicks(s)
	}
	var out []float64
	step := math.Pow(10, math.Floor(math.Log10((s.to-s.from)/4)))
	if whole {
		step = max(step, 1)
	}
	for (s.to-s.from)/step > 6 {
		step *= 2
		if (s.to-s.from)/step > 6 {
			step *= 2.5
		}
	}
	for v := math.Ceil(s.from/step) * step; v <= s.to*1.0001; v += step {
		out = append(out, v)
	}
	return out
}

// logTicks returns the powers of ten in a span. If they are too few, it adds their
// multiples, or else uses the span's ends.
func logTicks(s span) []float64 {
	for _, steps := range [][]float64{{1}, {1, 2, 5}, {1, 2, 3, 4, 5, 6, 7, 8, 9}} {
		var out []float64
		for power := math.Floor(math.Log10(s.from) + 1e-9); power <= math.Log10(s.to)+1e-9; power++ {
			for _, step := range steps {
				if v := step * math.Pow(10, power); v >= s.from*.9999 && v <= s.to*1.0001 {
					out = append(out, v)
				}
			}
		}
		if len(out) >= minTicks {
			return out
		}
	}
	return []float64{s.from, s.to}
}

// labels formats the values of one axis uniformly: on a linear axis with as many decimals as
// any of them needs, on a logarithmic axis to three digits.
func labels(marks []float64, log bool) []string {
	decimals := 0
	if !log {
		decimals = decimalsOf(marks)
	}
	var out []string
	for _, v := range marks {
		n := decimals
		if log {
			n = max(0, 2-int(math.Floor(math.Log10(v)+1e-9)))
		}
		text := grouped(v, n)
		if log && strings.Contains(text, ".") {
			text = strings.TrimRight(strings.TrimRight(text, "0"), ".")
		}
		out = append(out, text)
	}
	return out
}

// decimalsOf returns how many decimals are needed to write all the values.
func decimalsOf(values []float64) int {
	const most = 9
	for n := range most {
		by := math.Pow(10, float64(n))
		whole := true
		for _, v := range values {
			whole = whole && math.Abs(v*by-math.Round(v*by)) < 1e-6
		}
		if whole {
			return n
		}
	}
	return most
}
