// Command qianma-upload is the uploader for the computers of sites, labs and clinics, on Windows and Linux.
// It runs the code of `qianma upload`. The build tag standalone leaves out all that needs a province's own machines.
package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"

	"github.com/alecthomas/kong"

	"qianma/cluster/release"
	"qianma/services/qianma/internal/cli/locale"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/upload"
)

// version is the commit, set by the build.
var version = "development"

type commands struct {
	upload.SenderCommands
	Version kong.VersionFlag `help:"Print the version."`
}

func main() {
	locale.SetChinese(locale.SystemIsChinese())
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(ctx, stop) // a second signal ends the process at once
	p := &program{out: term.New(os.Stdout, os.Stderr)}
	if p.out.TTY && term.IsTerminal(os.Stdin) {
		p.keyboard = bufio.NewScanner(os.Stdin)
	}
	os.Exit(p.run(ctx, os.Args[1:]))
}

type program struct {
	out      *term.Output
	keyboard *bufio.Scanner // nil: nobody can be asked
}

// run returns the exit status. Files without a command are uploaded, as when they are dropped on the program's icon.
func (p *program) run(ctx context.Context, args []string) int {
	switch {
	case len(args) == 0 && p.keyboard != nil:
		p.guide(ctx)
		return 0
	case len(args) == 0:
		return p.report(p.command(ctx, "--help"))
	case isFile(args[0]):
		status := p.report(p.uploadFiles(ctx, args))
		if p.keyboard != nil && ownsWindow() {
			p.ask(ctx, locale.Text("Press Enter to close"))
		}
		return status
	}
	return p.report(p.command(ctx, args...))
}

// isFile reports whether an argument is a path. No command has a dot or a slash in its name.
func isFile(arg string) bool { return !strings.HasPrefix(arg, "-") && strings.ContainsAny(arg, `./\`) }

func (p *program) command(ctx context.Context, args ...string) error {
	var grammar commands
	grammar.SetKinds()
	printedHelp := false
	parser, err := kong.New(&grammar,
		kong.Name("qianma-upload"),
		kong.Description(locale.Text("Uploads swabs, results, doses and household registers. Run it without arguments to be guided.")),
		kong.ConfigureHelp(kong.HelpOptions{Compact: true}),
		kong.PostBuild(translateHelp),
		kong.Vars{"version": release.Of(version)},
		kong.Writers(p.out.Out, p.out.Err),
		kong.Exit(func(int) { printedHelp = true }),
		kong.BindTo(ctx, (*context.Context)(nil)),
		kong.Bind(p.out),
	)
	if err != nil {
		return err
	}
	parsed, err := parser.Parse(args)
	switch {
	case printedHelp:
		return nil
	case err != nil:
		return usageError{err}
	}
	return parsed.Run()
}

func translateHelp(k *kong.Kong) error {
	for _, command := range append(slices.Clone(k.Model.Children), k.Model.Node) {
		command.Help = locale.Help(command.Name, command.Help)
		for _, flag := range command.Flags {
			flag.Help = locale.Help("--"+flag.Name, flag.Help)
		}
		for _, argument := range command.Positional {
			argument.Help = locale.Help("<"+argument.Name+">", argument.Help)
		}
	}
	return nil
}

// usageError is a command line that cannot be read.
type usageError struct{ cause error }

func (e usageError) Error() string { return locale.Sprintf("%v; see qianma-upload --help", e.cause) }
func (e usageError) Unwrap() error { return e.cause }
func (usageError) ExitCode() int   { return 2 }

// report prints an error, and returns its exit status.
func (p *program) report(err error) int {
	if err == nil {
		return 0
	}
	fmt.Fprintln(p.out.Err, upload.Explain(err))
	var coded interface{ ExitCode() int }
	if errors.As(err, &coded) {
		return coded.ExitCode()
	}
	return 1
}
