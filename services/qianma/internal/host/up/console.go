package up

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/province"
)

// console shows the progress of a start or shutdown. On a terminal it repaints a status block in place. Otherwise it
// prints one line for each event.
type console struct {
	out    *term.Output
	events <-chan string
	began  time.Time
	ready  map[string]bool // processes already reported as ready
	block  []string

	logged bool // the output goes to a file that everybody may read, so it must have no access token
}

func newConsole(out *term.Output, events <-chan string, began time.Time) *console {
	return &console{out: out, events: events, began: began, ready: map[string]bool{}}
}

// printEvent prints a permanent line above the status block.
func (s *console) printEvent(line string) {
	line = s.out.Paint(term.Faint, time.Now().Format("15:04:05Z07:00")) + "  " + line
	if !s.out.TTY || len(s.block) == 0 {
		s.out.Println(line)
		return
	}
	s.out.Repaint([]string{line})
	s.out.Keep()
	s.out.Repaint(s.block)
}

// refreshInterval is how often the status block is repainted.
const refreshInterval = 200 * time.Millisecond

// untilReady shows progress until every wanted process is ready, the wait is
// over, or ctx ends.
func (s *console) untilReady(ctx context.Context, report func() control.Report, changed func() <-chan struct{}, wait time.Duration, home province.Layout) {
	timeout := time.After(wait)
	for {
		change := changed()
		r := report()
		s.progress(r)
		if allReady(r) {
			s.clear()
			s.printEndpoints(r, home)
			return
		}
		select {
		case <-change:
		case line := <-s.events:
			s.printEvent(line)
		case <-time.After(refreshInterval):
		case <-timeout:
			s.clear()
			s.printEvent(notReady(report()).Error())
			s.printEvent("it is kept running, and whatever becomes ready counts: qianma status looks at it")
			return
		case <-ctx.Done():
			s.clear()
			return
		}
	}
}

// untilEnd prints events until ctx ends.
func (s *console) untilEnd(ctx context.Context) {
	for {
		select {
		case line := <-s.events:
			s.printEvent(line)
		case <-ctx.Done():
			return
		}
	}
}

// untilClosed prints events until done yields the result of the shutdown.
func (s *console) untilClosed(done <-chan error) error {
	for {
		select {
		case line := <-s.events:
			s.printEvent(line)
		case err := <-done:
			for len(s.events) > 0 {
				s.printEvent(<-s.events)
			}
			return err
		}
	}
}

func (s *console) clear() {
	if len(s.block) > 0 {
		s.out.Repaint(nil)
		s.block = nil
	}
}

// progress repaints the status block or, without a terminal, prints the processes that have become ready.
func (s *console) progress(r control.Report) {
	for _, p := range r.Processes {
		if p.State == control.Ready && !s.ready[p.Name] {
			s.ready[p.Name] = true
			if !s.out.TTY {
				s.out.Printf("%6.1fs  %s ready\n", time.Since(s.began).Seconds(), p.Name)
			}
		}
	}
	if s.out.TTY {
		s.block = s.statusBlock(r)
		s.out.Repaint(s.block)
	}
}

// statusBlock returns one line for each carrier, and a line with the first unready process.
func (s *console) statusBlock(r control.Report) []string {
	var rows [][]string
	for _, carrier := range province.Carriers {
		row := []string{s.out.Paint(term.Bold, carrier)}
		for _, subsystem := range province.Subsystems {
			row = append(row, s.gauge(r.Processes, carrier, subsystem))
		}
		rows = append(rows, row)
	}
	lines := s.out.Lines(make([]string, len(province.Subsystems)+1), rows)[1:]
	waits := ""
	for _, p := range r.Processes {
		if p.State != control.Ready && p.State != control.Stopped && p.State != control.Pending {
			waits = "waiting for " + p.Name + ": " + p.Reason
			break
		}
	}
	return append(lines, s.out.Paint(term.Faint, fmt.Sprintf("%5.1fs  %s", time.Since(s.began).Seconds(), waits)))
}

// gauge returns a text such as "nucleic ●●○", with one dot for each process. It is readable without colour.
func (s *console) gauge(ps []control.Process, carrier, subsystem string) string {
	var dots strings.Builder
	ready, all := 0, 0
	for _, p := range ps {
		if p.Carrier != carrier || p.Subsystem != subsystem {
			continue
		}
		all++
		switch {
		case p.State == control.Ready:
			ready++
			dots.WriteString("●")
		case p.State.Running():
			dots.WriteString("◐")
		default:
			dots.WriteString("○")
		}
	}
	if all == 0 {
		return ""
	}
	tone := term.Warn
	if ready == all {
		tone = term.Good
	}
	return subsystem + " " + s.out.Paint(tone, dots.String())
}

func allReady(r control.Report) bool {
	return !slices.ContainsFunc(r.Processes, func(p control.Process) bool {
		return p.State != control.Ready && p.State != control.Stopped
	})
}

// printEndpoints prints the endpoints, the pages and the next commands.
func (s *console) printEndpoints(r control.Report, home province.Layout) {
	n := 0
	for _, p := range r.Processes {
		if p.State == control.Ready {
			n++
		}
	}
	s.out.Printf("\n%s: %d processes in %.1f s\n\n", s.out.Paint(term.Good, "ready"), n, time.Since(s.began).Seconds())
	var rows [][]string
	for _, carrier := range province.Carriers {
		for _, subsystem := range province.Subsystems {
			var urls []string
			for _, p := range r.Processes {
				if p.Carrier == carrier && p.Subsystem == subsystem && p.State == control.Ready {
					urls = append(urls, "http://"+p.HTTP)
				}
			}
			if len(urls) > 0 {
				rows = append(rows, []string{carrier, subsystem, strings.Join(urls, "  ")})
			}
		}
	}
	s.out.Table([]string{"CARRIER", "SUBSYSTEM", "HTTP"}, rows)
	if !s.logged && !isJournal(os.Stdout) {
		printPages(s.out, r, home)
	}
	stop := commandLine("down", home)
	if s.events != nil { // the supervisor runs in the foreground
		stop = "Ctrl-C, or " + stop
	}
	s.out.Printf("\nendpoints  %s\nlogs       %s\nlook       %s\nstop       %s\n\n", home.Endpoints(), home.Logs(), commandLine("status", home), stop)
}

// commandLine returns a command for this province that works in the current directory.
func commandLine(verb string, home province.Layout) string {
	command := os.Args[0] + " " + verb
	if usual, err := filepath.Abs("data"); err != nil || string(home) != usual {
		command += " --data " + string(home)
	}
	return command
}
