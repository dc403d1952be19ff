package console

import (
	"fmt"
	"io"
	"math"
	"os"
	"strings"
	"time"

	"github.com/charmbracelet/x/ansi"

	"qianma/loadtest/internal/digits"
)

// Count writes a number without decimals, and groups its thousands.
func Count[N int | int64 | float64](n N) string { return digits.Grouped(int64(math.Round(float64(n)))) }

// Millis writes milliseconds as people say them: 180 ms, 2.4 s. Below 0 is never.
func Millis(ms float64) string {
	switch {
	case ms < 0:
		return "never"
	case ms < 999.5:
		return fmt.Sprintf("%.0f ms", ms)
	}
	return strings.TrimSuffix(fmt.Sprintf("%.1f", ms/1000), ".0") + " s"
}

// Percent writes a value from 0 to 100. It rounds down, so that nearly all is never 100%.
func Percent(v float64) string { return fmt.Sprintf("%g%%", math.Floor(v*100+1e-9)/100) }

// Clock writes how long a run has lasted: 1:05.
func Clock(d time.Duration) string {
	seconds := int(d.Seconds())
	return fmt.Sprintf("%d:%02d", seconds/60, seconds%60)
}

// Bar draws a share from 0 to 1 as a progress bar with its percentage.
func Bar(share float64) string {
	const cells = 20
	share = min(max(share, 0), 1)
	full := int(share * cells)
	return fmt.Sprintf("[%s%s] %3d%%", strings.Repeat("=", full), strings.Repeat("-", cells-full), int(100*share))
}

// Spark draws the last values of a series in so many cells, where top fills a cell. Zero is a dot.
func Spark(series []float64, top float64, cells int) string {
	levels := []rune("·▁▂▃▄▅▆▇█")
	series = series[max(0, len(series)-cells):]
	line := []rune(strings.Repeat(" ", cells-len(series)))
	for _, v := range series {
		level := 0
		if v > 0 {
			level = min(max(int(math.Round(8*v/max(top, 1))), 1), 8)
		}
		line = append(line, levels[level])
	}
	return string(line)
}

// Clip shortens a line to a width.
func Clip(line string, width int) string { return ansi.Truncate(line, width, "…") }

// Wrap breaks text between words, so that it fits a width with indent before each line but the first.
func Wrap(text, indent string, width int) string {
	var b strings.Builder
	column := len(indent)
	for i, word := range strings.Fields(text) {
		letters := ansi.StringWidth(word)
		switch {
		case i == 0:
		case column+1+letters > width:
			b.WriteString("\n" + indent)
			column = len(indent)
		default:
			b.WriteByte(' ')
			column++
		}
		b.WriteString(word)
		column += letters
	}
	return b.String()
}

// Verdict is how an objective went.
type Verdict string

// The verdicts.
const (
	Passed  Verdict = "passed"
	Failed  Verdict = "FAILED"
	Skipped Verdict = "skipped" // it was not measured
)

// PassedIf is Passed or Failed.
func PassedIf(ok bool) Verdict {
	if ok {
		return Passed
	}
	return Failed
}

var colours = map[Verdict]string{Passed: "32", Failed: "1;31", Skipped: "33"}

// Paint returns a verdict in its colour, if w shows colours.
func Paint(w io.Writer, v Verdict) string {
	if !IsTerminal(w) || os.Getenv("NO_COLOR") != "" {
		return string(v)
	}
	return "\x1b[" + colours[v] + "m" + string(v) + "\x1b[0m"
}

// Objective is a row of the final table.
type Objective struct {
	Verdict Verdict
	What    string
	Value   string
	Limit   string // such as "at most 250 ms"
}

// PrintObjectives prints each objective beside its verdict, value and limit.
func PrintObjectives(w io.Writer, rows []Objective) {
	const alignMax = 56 // a longer cell does not move the other rows
	var verdict, what, value int
	for _, r := range rows {
		verdict = max(verdict, len(r.Verdict))
		if len(r.What) <= alignMax && r.Value != "" {
			what, value = max(what, len(r.What)), max(value, len(r.Value))
		}
	}
	for _, r := range rows {
		line := fmt.Sprintf("  %s%*s  %-*s  %*s  %s", Paint(w, r.Verdict), verdict-len(r.Verdict), "", what, r.What, value, r.Value, r.Limit)
		fmt.Fprintln(w, strings.TrimRight(line, " "))
	}
}
