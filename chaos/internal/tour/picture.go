package tour

import (
	"bytes"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"html/template"
	"os"
	"path/filepath"
	"strings"

	loads "qianma/loadtest/report"
)

// The names in a tour's directory.
const (
	PageFile    = "tour.html"
	PictureFile = "tour.svg"
	ResultFile  = "tour.json"
	DrillDir    = "drill"
)

//go:embed page.html
var pageText string

var page = template.Must(template.New("page").Parse(pageText))

// faultLabels name the faults in the picture.
var faultLabels = map[string]string{killedCarrier: "unicom killed", testServers: "testing killed", middleStores: "middle stores killed"}

// Picture draws the tests and codes a second at each carrier as SVG, with the faults shaded and the promises below.
func (r *Result) Picture() []byte {
	d := r.Drill
	var shades []loads.Shade
	for _, f := range d.Faults {
		if label, announced := faultLabels[f.Spec.Target]; announced {
			shades = append(shades, f.Shades(label)...)
		}
	}
	p := loads.Picture{
		Title:    "Qianma tour: " + r.Headline(),
		Subtitle: "Dark shading: every process of that part is dead. Light shading: the part restarts and catches up.",
		Plots:    d.RatePlots(), Objectives: r.Rows(),
		Footer: []string{fmt.Sprintf("Both carriers and the load shared %d cores (%s). Access control, TLS, %d shards.",
			d.Machine.Cores, strings.TrimSpace(d.Machine.CPU), r.Shards)},
	}
	for _, plot := range p.Plots {
		plot.Shades = shades
	}
	if s, back := (Script{Rate: r.Rate}), faultAt(d, killedCarrier).CaughtUp; s.offPeakRate() < s.Rate && back > 0 {
		p.Plots[0].Remarks = []loads.Remark{{At: back / 1000, Text: "peak ends"}}
	}
	p.Footer = append(p.Footer, r.Notes()...)
	return p.SVG()
}

// Notes say why the figures may differ from those of another tour.
func (r *Result) Notes() (notes []string) {
	if r.Plant != "" {
		notes = append(notes, fmt.Sprintf("The fault %s was planted, so this tour must fail.", r.Plant))
	}
	if r.Baseline > 0 && r.Rate < RateGoal {
		notes = append(notes, "This machine was too slow or too busy for 10,000 tests a second, so the rate was lowered.")
	}
	if note := loads.BusyNote(r.Drill.OthersShare); note != "" {
		notes = append(notes, note)
	}
	return notes
}

// Save writes the page, the picture and the JSON into a directory.
func (r *Result) Save(dir string) error {
	picture := r.Picture()
	var html bytes.Buffer
	errPage := page.Execute(&html, map[string]any{"Headline": r.Headline(), "Picture": template.HTML(picture)})
	raw, errJSON := json.MarshalIndent(r, "", " ")
	if err := errors.Join(errPage, errJSON, os.MkdirAll(dir, 0o755)); err != nil {
		return err
	}
	return errors.Join(
		os.WriteFile(filepath.Join(dir, PageFile), html.Bytes(), 0o644),
		os.WriteFile(filepath.Join(dir, PictureFile), picture, 0o644),
		os.WriteFile(filepath.Join(dir, ResultFile), append(raw, '\n'), 0o644))
}
