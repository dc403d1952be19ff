package report

import (
	"fmt"
	"html"
	"strings"

	"qianma/loadtest/console"
)

// Picture is plots and a table of objectives in one SVG file, for a README or a slide.
type Picture struct {
	Title      string
	Subtitle   string
	Plots      []*Plot
	Objectives []console.Objective
	Footer     []string
}

// pictureStyle repeats the light colours of Style, because not every viewer of SVG knows CSS variables.
const pictureStyle = `text{font:11px system-ui,"Segoe UI",Helvetica,Arial,sans-serif;fill:#5b6470}
.title{font-size:19px;font-weight:600;fill:#1a1d21}.heading{font-size:13px;font-weight:600;fill:#1a1d21}.ink{fill:#1a1d21}
.passed{fill:#146c43;font-weight:600}.FAILED{fill:#b02a37;font-weight:700}.label{fill:#b02a37;font-size:10.5px}
.paper{fill:#fff}.fault{fill:#b02a37;opacity:.13}.undo{fill:#b02a37;opacity:.05}.grid{stroke:#d9dee4}
path{fill:none;stroke-width:1.8;stroke-linecap:round;stroke-linejoin:round}.s0{stroke:#2563a8}.s1{stroke:#d9701a}
.sum{stroke:#1a1d21;opacity:.25;stroke-width:5.5}.offered{stroke:#5b6470;stroke-width:1;stroke-dasharray:2 4}.old{stroke:#b04ac8;stroke-width:2.4;stroke-dasharray:5 5}`

// SVG draws the picture.
func (p *Picture) SVG() []byte {
	const margin, row = 20.0, 20.0
	var b strings.Builder
	text := func(x, y float64, class, anchor, s string) {
		fmt.Fprintf(&b, "<text x=\"%.1f\" y=\"%.1f\" class=\"%s\" text-anchor=\"%s\">%s</text>\n", x, y, class, anchor, html.EscapeString(s))
	}
	text(margin, 34, "title", "start", p.Title)
	text(margin, 54, "", "start", p.Subtitle)
	y := 64.0
	for _, plot := range p.Plots {
		y += row
		text(margin, y, "heading", "start", plot.Title)
		x := width - right
		for i := len(plot.lines) - 1; i >= 0; i-- { // the key ends at the right edge
			l := plot.lines[i]
			x -= labelCharWidth * float64(len(l.name))
			text(x, y, "", "start", l.name)
			fmt.Fprintf(&b, "<path class=\"%s\" d=\"M%.1f,%.1fh16\"/>\n", l.classAt(i), x-21, y-4)
			x -= 32
		}
		fmt.Fprintf(&b, "<g transform=\"translate(0 %.0f)\">%s</g>\n", y+10, plot.chart().body())
		y += 10 + height
	}
	y += 4
	for _, o := range p.Objectives {
		fmt.Fprintf(&b, "<line class=\"grid\" x1=\"%v\" x2=\"%v\" y1=\"%.1f\" y2=\"%.1f\"/>\n", margin, width-right, y+6, y+6)
		y += row
		text(margin, y, string(o.Verdict), "start", string(o.Verdict))
		text(margin+56, y, "ink", "start", o.What)
		text(350, y, "ink", "start", o.Value)
		text(width-right, y, "", "end", o.Limit)
	}
	y += 12
	for _, line := range p.Footer {
		y += 16
		text(margin, y, "", "start", line)
	}
	wide, high := width+margin-right, y+margin
	return fmt.Appendf(nil, `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %v %v" width="%.0f" height="%.0f" role="img">
<title>%s</title>
<style>%s</style>
<rect class="paper" width="%[1]v" height="%[2]v" rx="6"/>
%[7]s</svg>
`, wide, high, 1.2*wide, 1.2*high, html.EscapeString(p.Title), pictureStyle, b.String())
}
