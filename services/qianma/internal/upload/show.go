package upload

import (
	"fmt"
	"io"
	"os"
	"sync"
	"time"

	"github.com/vbauerster/mpb/v8"
	"github.com/vbauerster/mpb/v8/decor"

	"qianma/services/qianma/internal/cli/locale"
	"qianma/services/qianma/internal/cli/term"
)

// show displays progress: as a bar on a terminal, and otherwise as periodic lines. It runs on a timer, so that
// a stalled upload is visible too.
type show struct {
	name string
	stop func()

	mu          sync.Mutex
	latest      Progress
	lastTrouble string // Progress.Trouble at the previous snapshot
	updated     bool
}

// The delay before the first line, which a short upload never prints, and the interval between lines.
const (
	firstLine = time.Second
	nextLine  = 5 * time.Second
)

func newProgressDisplay(name string) *show {
	s := &show{name: name}
	end := make(chan struct{})
	var wg sync.WaitGroup
	display := s.printLines
	if term.IsTerminal(os.Stderr) {
		display = s.drawBar
	}
	wg.Go(func() { display(end) })
	s.stop = sync.OnceFunc(func() { close(end); wg.Wait() })
	return s
}

func (s *show) progress(p Progress) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.latest, s.updated = p, true
}

// snapshot returns the latest progress, and whether a failure has begun or ended since the previous call.
func (s *show) snapshot() (p Progress, troubleChanged bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	troubleChanged = (s.latest.Trouble == "") != (s.lastTrouble == "")
	s.lastTrouble = s.latest.Trouble
	return s.latest, troubleChanged
}

// printLines prints the progress every nextLine, and sooner when a failure begins or ends.
func (s *show) printLines(end <-chan struct{}) {
	tick := time.NewTicker(firstLine)
	defer tick.Stop()
	for next := time.Now(); ; {
		select {
		case <-tick.C:
		case <-end:
			return
		}
		p, troubleChanged := s.snapshot()
		if !troubleChanged && time.Now().Before(next) {
			continue
		}
		next = time.Now().Add(nextLine)
		fmt.Fprintln(os.Stderr, term.Line(s.name+": "+p.line()))
	}
}

func (p *Progress) line() string {
	switch {
	case p.Reading || p.Rows == 0:
		return locale.Sprintf("%d rows read", p.Rows)
	case p.Trouble != "":
		return locale.Sprintf("%d of %d rows decided, %d at both carriers; %s", p.Decided(), p.Totals.Rows, p.Replicated, p.Trouble)
	}
	line := locale.Sprintf("%d of %d rows decided, %d at both carriers", p.Decided(), p.Totals.Rows, p.Replicated)
	if p.Writing {
		line += locale.Text("; writing down the rows to see to")
	}
	return line
}

// drawBar redraws a progress bar until end is closed.
func (s *show) drawBar(end <-chan struct{}) {
	bars := mpb.New(mpb.WithOutput(os.Stderr), mpb.WithWidth(50))
	bar := bars.AddBar(0,
		mpb.PrependDecorators(decor.Name(term.Line(s.name)+" ")),
		mpb.AppendDecorators(decor.Any(func(decor.Statistics) string {
			p, _ := s.snapshot()
			return " " + term.Line(p.line())
		})))
	tick := time.NewTicker(100 * time.Millisecond)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
			if p, _ := s.snapshot(); !p.Reading && p.Rows > 0 {
				bar.SetTotal(int64(p.Rows)+1, false) // +1 keeps the bar open while replication is awaited
				bar.SetCurrent(int64(p.Decided()))
			}
		case <-end:
			bar.Abort(false)
			bars.Wait()
			return
		}
	}
}

// printTrouble returns a Config.Progress that prints why an upload is stalled, at most once in logEvery.
func printTrouble(to io.Writer) func(Progress) {
	var printed time.Time
	return func(p Progress) {
		if p.Trouble != "" && time.Since(printed) >= logEvery {
			printed = time.Now()
			fmt.Fprintln(to, term.Time(printed), term.Line(p.Trouble))
		}
	}
}
