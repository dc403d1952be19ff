package demo

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"time"

	"qianma/cluster/problem"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/host/control"
)

// provinceName is the name of every demo's province. Pages recognise the name, and mark their data as invented.
const provinceName = "demo"

// Command is `qianma demo`.
type Command struct {
	Data      string        `help:"Data directory of the demo: a new one, or that of an earlier demo." default:"./data-demo" placeholder:"DIR" type:"path"`
	Access    string        `hidden:"" help:"Release 0.6 needed it." enum:"enforce" default:"enforce"`
	Neighbour string        `help:"Start a second province in this directory, as a peer with two travellers." placeholder:"DIR" type:"path"`
	Links     bool          `help:"Print what the demo holds and every link, as when the output is not a terminal."`
	Wait      time.Duration `help:"How long starting and filling the province may take." default:"5m"`
}

func (c *Command) Run(ctx context.Context, out *term.Output) error {
	st, err := openState(c.Data, time.Now())
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, c.Wait)
	defer cancel()
	out.Printf("%s: every person, test and decision in it is invented.\n\n", out.Paint(term.Bold, "A demo of Qianma"))
	if err := c.start(ctx, out, guizhou); err != nil {
		return err
	}
	s, err := newSession(c.Data, newWeek(st.End))
	if err != nil {
		return err
	}
	all := slices.Clone(parts)
	if c.Neighbour != "" {
		defer out.Printf("the neighbour stops with %s down --data %s\n", os.Args[0], c.Neighbour)
		peer, err := c.neighbour(ctx, out)
		if err != nil {
			return err
		}
		all = append(all, peer)
	}
	details := out
	if out.TTY && !c.Links { // the links are hundreds of characters long, and the front page has them all
		details = term.New(io.Discard, out.Err)
		out.Println("sending a week of an outbreak: 3,000 people, their tests, and the office's decisions")
	}
	if err := fill(ctx, details, s, st, all); err != nil {
		return err
	}
	return c.printGuide(ctx, out, details, s, all)
}

// printGuide writes the demo's front page. It prints the links to details, and the way on to out.
func (c *Command) printGuide(ctx context.Context, out, details *term.Output, s *session, all []part) error {
	front := &frontPage{GuestTube: guestTube, Program: program(), Data: c.Data}
	if err := printLinks(ctx, details, s, all, front); err != nil {
		return err
	}
	printNotes(ctx, details, s, all)
	out.Println("links   sign in for an hour; run the demo again to renew them, with --links to print them")
	out.Printf("look    %[1]s status --data %[2]s\nstop    %[1]s down --data %[2]s\nanew    stop it, remove that directory, and run the demo again\n", os.Args[0], c.Data)
	front.Poster, _ = s.innPosterLink(ctx) // noteVisits has already reported any error
	address, err := front.write()
	if err != nil {
		return fmt.Errorf("the demo's front page: %w", err)
	}
	out.Printf("\n%s %s\n", out.Paint(term.Bold, "Start here:"), address)
	return nil
}

// printNotes prints each part's note. A note that fails is reported, and does not fail the demo.
func printNotes(ctx context.Context, out *term.Output, s *session, all []part) {
	for _, p := range all {
		if p.note == nil {
			continue
		}
		text, err := p.note(ctx, s)
		out.Printf("%s", text)
		if err != nil {
			out.Printf("%s: %v\n", p.name, err)
		}
	}
}

// start brings the province up unless it runs.
func (c *Command) start(ctx context.Context, out *term.Output, division string) error {
	_, err := control.NewClient(c.Data).Processes(ctx, control.Selector{})
	if problem.Is(err, control.NotRunning) {
		out.Println("starting both carriers in " + c.Data)
		return c.up(ctx, out, division)
	}
	return err
}

// up runs `qianma up` in a child process, because that command detaches by repeating its own command line.
func (c *Command) up(ctx context.Context, out *term.Output, division string) error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	cmd := exec.CommandContext(ctx, self, "up", "--detach", "--data="+c.Data, "--name="+provinceName, "--division="+division, "--wait="+c.Wait.String())
	if division == guizhou {
		cmd.Args = append(cmd.Args, "--with=places")
	}
	cmd.Stderr = out.Err
	if err := cmd.Run(); err != nil {
		return problem.Wrap(err, problem.Unavailable, "the demo's province is not ready", "run the demo again, or stop what has started: qianma down --data "+c.Data)
	}
	return nil
}

// fill sends the parts that the province lacks. A part is done once both carriers show the colours that it promises.
// Later runs do not resend it, so the changes of the demo's user stay.
func fill(ctx context.Context, out *term.Output, s *session, st *state, parts []part) error {
	var promised []promise
	for _, p := range parts {
		if !slices.Contains(st.Done, p.name) {
			if err := p.send(ctx, s); err != nil {
				return problem.Wrap(err, problem.From(err).Code, fmt.Sprintf("the demo's %s could not be sent: %v", p.name, err), "run the demo again, which doubles nothing; on a slow machine with a longer --wait")
			}
			if p.promises != nil {
				promised = append(promised, p.promises(s.week)...)
			}
			st.Done = append(st.Done, p.name)
		}
		out.Printf("  %-9s %s\n", p.name, p.summary)
	}
	if err := s.await(ctx, promised); err != nil {
		return err
	}
	return st.save()
}
