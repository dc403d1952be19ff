package report

import (
	"cmp"

	loads "qianma/loadtest/report"
)

// Shades returns the shaded ranges of a chart: while the fault is active, and while it is being undone.
func (f *Fault) Shades(label string) []loads.Shade {
	undoing := cmp.Or(f.Undoing, f.To)
	return []loads.Shade{
		{From: f.From / 1000, To: undoing / 1000, Label: label},
		{From: undoing / 1000, To: max(f.To, f.CaughtUp) / 1000, Label: "recovering", Light: true},
	}
}

// Words returns the name of the stream's unit for users.
func (s *Stream) Words() string {
	if s.Name == "displays" {
		return "codes"
	}
	return s.Name
}

// RatePlots are the tests and the codes that each carrier answered in each second.
func (r *Report) RatePlots() (plots []*loads.Plot) {
	for _, s := range r.Streams {
		title := map[string]string{"tests": "Tests registered a second", "codes": "Codes served a second"}[s.Words()]
		p := loads.CarrierPlot(title, r.Carriers, s.Series, s.ByCarrier)
		p.Until = float64(len(s.Series))
		plots = append(plots, p)
	}
	return plots
}

func (r *Report) charts() (figures []loads.Figure) {
	times := &loads.Plot{Title: "Response time, p99 in ms", Note: "Logarithmic. A gap is a second without any answer.", Unit: "s", Log: true}
	failures := &loads.Plot{Title: "Requests that failed, a second", Note: "After all their tries.", Unit: "s", Whole: true}
	var seconds int
	for _, s := range r.Streams {
		seconds = max(seconds, len(s.Series))
		times.Line(s.Words(), len(s.Series), func(i int) (x, y float64) { return float64(i) + .5, s.Series[i].P99 })
		failures.Line(s.Words(), len(s.Series), func(i int) (x, y float64) { return float64(i) + .5, s.Series[i].Failed })
	}
	var shades []loads.Shade
	for _, f := range r.Faults {
		shades = append(shades, f.Shades(f.Words())...)
	}
	for _, p := range append(r.RatePlots(), times, failures, loads.BacklogPlot(r.Carriers, r.Moments), loads.BreakerPlot(r.Moments)) {
		p.Shades, p.Until = shades, float64(seconds)
		if len(figures) == 0 {
			p.Note = "Dark shading: the fault is active. Light shading: it is being undone."
		}
		if f := p.Figure(); f.SVG != "" {
			figures = append(figures, f)
		}
	}
	return figures
}
