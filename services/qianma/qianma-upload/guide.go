package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"qianma/services/qianma/internal/cli/locale"
	"qianma/services/qianma/internal/cli/reading"
	"qianma/services/qianma/internal/upload"
	"qianma/services/qianma/internal/upload/enrolment"
)

// guide leads a clerk who has started the program with a double click: first the enrolment, then file after file.
func (p *program) guide(ctx context.Context) {
	for {
		prompt := locale.Text("Type your one-time code (q: quit)")
		if isEnrolled() {
			prompt = locale.Text("Drag a file here and press Enter, or type another one-time code (q: quit)")
		}
		switch line := strings.Trim(p.ask(ctx, prompt), `"'`); {
		case line == "":
		case strings.EqualFold(line, "q"):
			return
		case isFile(line):
			p.report(p.uploadFiles(ctx, []string{line}))
		default:
			p.report(p.command(ctx, "enrol", line))
		}
	}
}

func isEnrolled() bool {
	home, _ := enrolment.FindHome(os.Getenv("QIANMA_PASS"), "", "") // the upload reports the error
	return home.IsEnrolled()
}

// ask returns the typed line, or "q" when the input or the program ends.
func (p *program) ask(ctx context.Context, prompt string) string {
	fmt.Fprintf(p.out.Err, "\n%s > ", prompt)
	line, err := reading.ReadLine(ctx, p.keyboard)
	if err != nil {
		return "q"
	}
	return line
}

// uploadFiles runs the command files, and asks for the kind if the headers do not show it.
func (p *program) uploadFiles(ctx context.Context, args []string) error {
	err := p.command(ctx, slices.Concat([]string{"files"}, args)...)
	if p.keyboard == nil || !errors.Is(err, upload.ErrKindUnknown) {
		return err
	}
	kinds := map[string][]string{"1": {"registrations"}, "2": {"results"}, "3": {"files", "--both"}, "4": {"doses"}, "5": {"residents"}}
	command, chosen := kinds[p.ask(ctx, locale.Text("What does the file hold? 1: swabs; 2: results; 3: both; 4: doses; 5: a household register"))]
	if !chosen {
		return err
	}
	return p.command(ctx, slices.Concat(command, args)...)
}
