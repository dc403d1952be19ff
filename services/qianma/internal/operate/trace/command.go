// Package trace answers "where is my result?". It follows a swab from its registration to the
// code, at both carriers, and says where it stopped and who must act.
//
// No server can answer this alone, because display never calls nucleic. The command reads the
// tube, the person's record and the code with an officer's pass, and each server audits its read.
package trace

import (
	"context"
	"errors"
	"strings"
	"time"

	"qianma/cluster/access"
	"qianma/services/qianma/internal/cli/document"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
)

const requestMax = 5 * time.Second

// Command is `qianma trace`.
type Command struct {
	province.Flags
	Who  string `arg:"" optional:"" help:"A person's document number or pseudonym (p_…). Their newest swab is traced."`
	Tube string `help:"Trace this tube, for that person or else for its last member." placeholder:"BARCODE"`
	document.KindFlag
	Country string `help:"Three letters of the country that issued a passport." placeholder:"ABC"`
	Output  string `short:"o" help:"text or json." enum:"text,json" default:"text"`
}

// Validate requires a person or a tube.
func (c *Command) Validate() error {
	if c.Who == "" && c.Tube == "" {
		return errors.New("name a person by document number or pseudonym, or a tube with --tube")
	}
	return nil
}

// stopped is the exit status of a trace whose result has not reached the code.
type stopped struct{}

func (stopped) Error() string { return "the result has not reached the code at every carrier" }
func (stopped) ExitCode() int { return 3 }

func (c *Command) Run(ctx context.Context, out *term.Output) error {
	p, err := c.Find(ctx)
	if err != nil {
		return err
	}
	e := &evidence{barcode: c.Tube}
	for _, name := range p.Names() {
		e.carriers = append(e.carriers, &carrier{name: name, api: p.API(name, requestMax, access.Officer)})
	}
	if c.Who != "" {
		if e.person, err = resolve(ctx, p.API("", requestMax, access.Officer), c.Document(c.Who, c.Country)); err != nil {
			return err
		}
	}
	if err := e.collect(ctx); err != nil {
		return err
	}
	t := e.trace()
	if c.Output == "json" {
		err = out.JSON(t)
	} else {
		show(out, t)
	}
	if err == nil && t.Stop != nil {
		return stopped{}
	}
	return err
}

func show(out *term.Output, t Trace) {
	line := func(tone term.Tone, mark, stage, detail string) {
		out.Printf("%s  %-12s  %s\n", out.Paint(tone, mark), strings.ReplaceAll(stage, "_", " "), term.Line(detail))
	}
	for _, s := range t.Passed {
		line(term.Good, "ok  ", s.Stage, s.Detail)
	}
	if s := t.Stop; s != nil {
		line(term.Bad, "STOP", s.Stage, s.Detail)
		out.Printf("\nwho must act: %s\nwhat to do:   %s\n", term.Line(s.Who), s.Fix)
	}
}
