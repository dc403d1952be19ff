package main

import (
	"bytes"
	_ "embed"
	"errors"
	"fmt"
	"html/template"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"qianma/cluster/atomicfile"
	"qianma/loadtest"
	"qianma/loadtest/report"
)

// summary is what the page and the Markdown say.
type summary struct {
	Headline string
	Setting  string // machine, build and rounds
	When     string
	Rows     []row
	Bars     []bar
	Notes    []string
	worst    verdict
	results  *report.RunTable // for the manual; nil in a trial
}

// row is a goal with its median round.
type row struct {
	Name, Wanted, Measured, Plain string
	Verdict, Class                string
	Link                          string // to the report of the run
	Figures                       []report.Figure
	Rounds                        []string // each of several
}

// bar is a rate as a share of the plain server's; Target is 0 where the goal is no such share.
type bar struct {
	Name, Class   string
	Share, Target float64
}

func (v verdict) class() string {
	return [...]string{"held", "missed", "unjudged", "unjudged", "broken"}[v]
}

// plainSpread is how far the plain server's rates differ at most on a quiet machine.
const plainSpread = 1.5

// goalCores is how many cores the plain server and its client fill.
const goalCores = 2

func (p *proof) summary() summary {
	s := summary{Bars: []bar{{"the plain server", "unjudged", 1, 0}}, Notes: p.notes, When: p.start.UTC().Format(time.RFC1123)}
	counts := map[verdict]int{}
	var plains []float64
	measured := map[string]map[string]string{}
	for _, g := range slices.Concat(goals, sizeGoals, profileGoals) {
		if !slices.ContainsFunc(p.steps, func(s step) bool { return slices.Contains(s.goals, g) }) {
			continue
		}
		rounds := slices.Clone(p.measured[g])
		for len(rounds) < p.rounds {
			rounds = append(rounds, measurement{verdict: notMeasured, text: "its step has not run"})
		}
		m := g.median(rounds)
		for _, each := range rounds {
			if each.plain > 0 {
				plains = append(plains, each.plain)
			}
		}
		counts[m.verdict]++
		s.worst = max(s.worst, m.verdict)
		r := p.row(g, m, rounds)
		s.Rows = append(s.Rows, r)
		if m.verdict != notMeasured {
			measured[g.name] = r.cells()
		}
		if g.ofPlain && m.value > 0 {
			s.Bars = append(s.Bars, bar{g.name, m.verdict.class(), m.value, g.target})
		}
	}
	if !p.trial {
		s.results = &report.RunTable{Command: p.command, Commit: report.Commit(), Start: p.start, Machine: p.machine, Baselines: plains, Rows: measured}
	}
	if len(plains) > 0 && slices.Max(plains) > plainSpread*slices.Min(plains) {
		s.Notes = append(slices.Clone(s.Notes), fmt.Sprintf("the plain server: it answered from %s to %s requests/s, so the machine did other work. "+
			"A share of a low rate is too high.", whole(slices.Min(plains)), whole(slices.Max(plains))))
	}
	if len(plains) > 0 && p.machine.Cores > goalCores {
		s.Notes = append(slices.Clone(s.Notes), fmt.Sprintf("the plain server: one thread asks it, which may not fill %d cores, so shares of its rate are too high. "+
			"The goals are set for %d cores: taskset -c 0,1 make prove keeps to those.", p.machine.Cores, goalCores))
	}
	s.Headline = fmt.Sprintf("This machine held %d of %s", counts[held], report.Several(int64(len(s.Rows)), "goal"))
	for v := missed; v <= broken; v++ {
		if counts[v] > 0 {
			s.Headline += fmt.Sprintf("; %s: %d", v, counts[v])
		}
	}
	if p.interrupted { // also where an earlier round has measured everything
		s.Headline, s.worst = s.Headline+"; interrupted", max(s.worst, invalid)
	}
	if p.trial {
		s.Headline = "A trial at small scale, which proves nothing. " + s.Headline
	}
	if p.residents > 0 {
		s.Headline += ". The population is " + whole(float64(p.residents))
	}
	if p.brief {
		s.Headline = "A brief run, for comparing builds. " + s.Headline
	}
	rounds := "One round"
	if p.rounds > 1 {
		rounds = fmt.Sprintf("Medians of %d rounds", p.rounds)
	}
	m := p.machine
	build := "commit " + report.Commit()
	if p.generator != "" {
		build = p.qianma
	}
	s.Setting = fmt.Sprintf("%s of %s. Both carriers and the load generator share %s (%s), %d GiB and a disk that syncs in %s µs.",
		rounds, build, report.Several(int64(m.Cores), "core"), m.CPU, (m.MemoryMiB+512)/1024, whole(m.FsyncUS))
	return s
}

func (p *proof) row(g *goal, m measurement, rounds []measurement) row {
	r := row{Name: g.name, Wanted: g.wanted, Measured: m.text, Verdict: m.verdict.String(), Class: m.verdict.class(), Figures: m.figures}
	if m.plain > 0 {
		r.Plain = whole(m.plain) + "/s"
	}
	if rel, err := filepath.Rel(p.out, m.run); err == nil && m.run != "" {
		r.Link = filepath.Join(rel, "report.html")
	}
	if p.rounds == 1 {
		return r
	}
	alike := 0
	for _, each := range rounds {
		r.Rounds = append(r.Rounds, fmt.Sprintf("%s: %s", each.verdict, each.text))
		if each.verdict == m.verdict {
			alike++
		}
	}
	r.Verdict += fmt.Sprintf(" in %d of %d", alike, p.rounds)
	return r
}

// exitCode has the meaning that it has for `qianma load`.
func (s summary) exitCode() int {
	return [...]int{report.Held, report.Missed, report.InvalidRun, loadtest.CouldNotRun, report.LedgerBroke}[s.worst]
}

// markedVerdict is the verdict in Markdown: bold unless the goal was held.
func (r row) markedVerdict() string {
	if r.Class == held.class() {
		return r.Verdict
	}
	return "**" + r.Verdict + "**"
}

// markdown is the table that the command prints.
func (s summary) markdown() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s.\n%s\n\n| goal | wanted | measured | plain server | verdict |\n|---|---|---|---|---|\n", s.Headline, s.Setting)
	cell := strings.NewReplacer("|", `\|`, "<", `\<`)
	for _, r := range s.Rows {
		fmt.Fprintf(&b, "| %s | %s | %s | %s | %s |\n", r.Name, r.Wanted, cell.Replace(r.Measured), r.Plain, r.markedVerdict())
	}
	for _, n := range s.Notes {
		fmt.Fprintf(&b, "\nNote on %s\n", n)
	}
	return b.String()
}

//go:embed page.html
var pageText string

// The bars' chart, in the units of its viewBox.
const (
	barsWidth = 720.0
	barHeight = 44
)

var page = template.Must(template.New("page").Funcs(template.FuncMap{
	"style": func() template.CSS { return report.Style },
	"top":   func(i int) int { return i * barHeight },
}).Parse(pageText))

// Length is how long the bar of a share is.
func (s summary) Length(share float64) string {
	var longest float64
	for _, b := range s.Bars {
		longest = max(longest, b.Share)
	}
	return fmt.Sprintf("%.1f", barsWidth*share/longest)
}

const (
	pageFile  = "index.html"
	tableFile = "table.txt"
)

// save writes the page, which needs neither a network nor a script, the Markdown, and the results for the manual.
func (s summary) save(dir string) error {
	var b bytes.Buffer
	if err := page.Execute(&b, s); err != nil {
		return err
	}
	if s.results != nil {
		if err := s.results.Save(dir); err != nil {
			return err
		}
	}
	return errors.Join(atomicfile.Replace(filepath.Join(dir, pageFile), b.Bytes(), 0o644),
		atomicfile.Replace(filepath.Join(dir, tableFile), []byte(s.markdown()), 0o644))
}
