// Package console formats the terminal output of drills, load runs and the tour: events that
// scroll, a live block below them, and a table of objectives at the end.
//
// Where the output is not a terminal, it writes plain lines without escape sequences.
package console

import (
	"fmt"
	"io"
	"os"
	"strings"
	"sync"

	"golang.org/x/term"
)

// Screen prints events above a block that is redrawn. It is safe for concurrent use.
type Screen struct {
	w        io.Writer
	terminal bool

	mu    sync.Mutex
	block []string // on the screen now
}

// New returns the screen that writes to w.
func New(w io.Writer) *Screen { return &Screen{w: w, terminal: IsTerminal(w)} }

// IsTerminal reports whether a stream is a terminal that can move its cursor.
func IsTerminal(stream any) bool {
	f, ok := stream.(*os.File)
	return ok && term.IsTerminal(int(f.Fd())) && os.Getenv("TERM") != "dumb"
}

// usualWidth is assumed of a pipe, and of a terminal that does not know its size.
const usualWidth = 100

// Width is how many columns fit in a line of w.
func Width(w io.Writer) int {
	if f, ok := w.(*os.File); ok {
		if columns, _, err := term.GetSize(int(f.Fd())); err == nil && columns > 0 {
			return columns
		}
	}
	return usualWidth
}

// Live reports whether Show draws anything.
func (s *Screen) Live() bool { return s.terminal }

// Say prints text that stays, above the block.
func (s *Screen) Say(text string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.draw(text+"\n", s.block)
}

// Show replaces the block. Without lines it removes the block.
func (s *Screen) Show(lines ...string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.terminal {
		s.draw("", lines)
	}
}

// draw writes once, so that nothing flickers. A line of the block is clipped: if it
// wrapped, the cursor would not find the block's start again.
func (s *Screen) draw(text string, block []string) {
	var b strings.Builder
	if len(s.block) > 0 {
		fmt.Fprintf(&b, "\r\x1b[%dA\x1b[J", len(s.block))
	}
	b.WriteString(text)
	for _, line := range block {
		b.WriteString(Clip(line, Width(s.w)-1) + "\n")
	}
	s.block = block
	fmt.Fprint(s.w, b.String())
}
