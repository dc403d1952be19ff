// Package term formats output for terminals: aligned tables, colours, and blocks of lines that are redrawn in
// place.
//
// Colour is used only on terminals, honours NO_COLOR, and never carries information alone. Widths are measured
// in terminal cells, so that Chinese text stays aligned. Control sequences in printed text are neutralized
// (text.go).
package term

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"runtime"
	"slices"
	"strings"

	"github.com/charmbracelet/x/ansi"
	xterm "golang.org/x/term"
)

// Output is where a command writes: results to Out, and progress and warnings to Err. It is not safe for
// concurrent use.
type Output struct {
	Out, Err io.Writer
	// TTY is set if Out is a terminal, so that lines can be repainted.
	TTY bool
	// Colour is set if Out shows colours.
	Colour  bool
	painted int // the number of lines of the last Repaint
}

// New returns an Output over the two writers, each with a Filter.
func New(out, err io.Writer) *Output {
	tty := IsTerminal(out)
	plain := os.Getenv("NO_COLOR") != "" || os.Getenv("TERM") == "dumb" || runtime.GOOS == "windows"
	return &Output{Out: Filter(out), Err: Filter(err), TTY: tty, Colour: tty && !plain}
}

// IsTerminal reports whether w is a terminal.
func IsTerminal(w io.Writer) bool {
	f, ok := unfiltered(w).(*os.File)
	if !ok {
		return false
	}
	return xterm.IsTerminal(int(f.Fd()))
}

// Confirm asks a question, and reports whether the answer is yes. Without a terminal it asks nothing, and the answer is no.
func (o *Output) Confirm(question string) bool {
	if !o.TTY || !IsTerminal(os.Stdin) {
		return false
	}
	o.Printf("%s [y/N] ", question)
	answer, _ := bufio.NewReader(os.Stdin).ReadString('\n')
	return strings.HasPrefix(strings.ToLower(strings.TrimSpace(answer)), "y")
}

// Width returns the terminal's width in cells, or 120 if it is unknown.
func (o *Output) Width() int {
	if f, ok := unfiltered(o.Out).(*os.File); ok && o.TTY {
		if width, _, err := xterm.GetSize(int(f.Fd())); err == nil && width > 0 {
			return width
		}
	}
	return 120
}

// Println writes a line to Out.
func (o *Output) Println(a ...any) { fmt.Fprintln(o.Out, a...) }

// Printf writes to Out. String arguments pass through Line, so that only the format can start a new line. As
// an exception, the format "%s" prints a whole document.
func (o *Output) Printf(format string, a ...any) {
	values := slices.Clone(a)
	for i, v := range values {
		if text, ok := v.(string); ok && format != "%s" {
			values[i] = Line(text)
		}
	}
	fmt.Fprintf(o.Out, format, values...)
}

// JSON writes a value to Out, for programs.
func (o *Output) JSON(v any) error {
	enc := json.NewEncoder(o.Out)
	enc.SetIndent("", "  ")
	return enc.Encode(v)
}

// Tone is the meaning of a colour.
type Tone int

const (
	Plain Tone = iota
	Good
	Warn
	Bad
	Faint
	Bold
)

var codes = [...]string{Plain: "", Good: "32m", Warn: "33m", Bad: "31m", Faint: "2m", Bold: "1m"}

// Paint returns s in the tone's colour, or unchanged if colours are off. The result must be written through a Filter.
func (o *Output) Paint(t Tone, s string) string {
	if !o.Colour || t == Plain || s == "" {
		return s
	}
	return paintPrefix + codes[t] + s + paintPrefix + "0m"
}

// Repaint overwrites the lines of the previous call. It writes nothing unless Out is a terminal.
func (o *Output) Repaint(lines []string) {
	if !o.TTY {
		return
	}
	var b strings.Builder
	if o.painted > 0 {
		fmt.Fprintf(&b, "\x1b[%dA", o.painted)
	}
	width := o.Width()
	for _, line := range lines {
		b.WriteString("\r\x1b[2K" + string(escapeControls([]byte(Clip(Line(line), width-1)))) + "\n")
	}
	// Erase the rest of the screen, in case the block has shrunk.
	b.WriteString("\x1b[J")
	o.painted = len(lines)
	_, _ = io.WriteString(unfiltered(o.Out), b.String())
}

// Keep leaves the painted lines on the screen. The next Repaint starts below them.
func (o *Output) Keep() { o.painted = 0 }

// Table writes rows in columns. A column whose header begins with '>' is right-aligned.
func (o *Output) Table(head []string, rows [][]string) {
	for _, line := range o.Lines(head, rows) {
		fmt.Fprintln(o.Out, line)
	}
}

// Lines is like Table, but returns the lines instead of printing them.
func (o *Output) Lines(head []string, rows [][]string) []string {
	width := make([]int, len(head))
	right := make([]bool, len(head))
	title := make([]string, len(head))
	for i, h := range head {
		title[i], right[i] = strings.CutPrefix(h, ">")
		title[i] = o.Paint(Faint, title[i])
	}
	all := append([][]string{title}, rows...)
	for n, row := range all {
		all[n] = make([]string, len(row))
		for i, cell := range row {
			all[n][i] = Line(cell)
			width[i] = max(width[i], Cells(all[n][i]))
		}
	}
	lines := make([]string, len(all))
	for n, row := range all {
		var b strings.Builder
		for i, cell := range row {
			pad := strings.Repeat(" ", width[i]-Cells(cell))
			if right[i] {
				cell = pad + cell
			} else {
				cell += pad
			}
			b.WriteString(cell)
			b.WriteString("  ")
		}
		lines[n] = strings.TrimRight(b.String(), " ")
	}
	return lines
}

// Cells returns the width of s in terminal cells. Escape sequences take none, and East Asian wide characters
// two.
func Cells(s string) int { return ansi.StringWidth(s) }

// Clip cuts the text to at most n cells; escape sequences stay whole.
func Clip(s string, n int) string { return ansi.Truncate(s, n, "…") }
