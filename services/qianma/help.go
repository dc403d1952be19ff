package main

import (
	"fmt"
	"io"
	"runtime"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/host/up"
)

var helpOptions = kong.HelpOptions{Compact: true, FlagsLast: true, ValueFormatter: kong.DefaultHelpValueFormatter}

var groups = []kong.Group{
	{Key: "start", Title: "Get started"},
	{Key: "oncall", Title: "On call"},
	{Key: "processes", Title: "Processes"},
	{Key: "deploy", Title: "Deploy"},
	{Key: "backup", Title: "Backups"},
	{Key: "security", Title: "Security"},
	{Key: "sites", Title: "Sites, labs"},
	{Key: "office", Title: "Office"},
	{Key: "outbreaks", Title: "Outbreaks"},
	{Key: "travel", Title: "Travel"},
	{Key: "privacy", Title: "Privacy"},
	{Key: "test", Title: "Test"},
}

// examples has the example arguments that each everyday command's help shows.
var examples = map[string][]string{
	"up":                   {"-d", "--with places --data /tmp/trial"},
	"status":               {"--watch", "--detail", "--check -o json"},
	"alerts":               {"-o json"},
	"logs":                 {"--level warn --since 10m", "--subsystem nucleic --grep leader", "unicom-display-1 -f"},
	"trace":                {"529801199001010018", "--tube SYN-01010000001"},
	"probe":                {"--direct"},
	"verify":               {"--wait 60s"},
	"restart":              {"unicom-display-1", "--subsystem display"},
	"plan":                 {"--population 38000000", "--example", "province.yaml"},
	"apply":                {"province.yaml"},
	"backup":               {"/srv/backups --keep 48", "s3://backups/guizhou --verify"},
	"restore":              {"/srv/backups --data restored --key backup.key"},
	"sample-day":           {"--people 2000 --format xlsx --out day"},
	"upload registrations": {"day/registrations.xlsx --check", "day/registrations.xlsx"},
	"upload results":       {"day/results.xlsx --endpoints endpoints.json --pass lab/pass"},
	"code show":            {"529801199001010018"},
	"figures":              {"--division 520100 -o csv"},
	"drill plan":           {"carrier-lost"},
	"drill run":            {"kill-one-nucleic-node --watch"},
}

func addExamples(k *kong.Kong) error {
	for _, command := range k.Model.Leaves(true) {
		if lines := examples[command.Path()]; lines != nil {
			start := "\n    " + command.FullPath() + " "
			command.Detail = strings.TrimSpace(command.Detail + "\n\nExamples:\n" + start + strings.Join(lines, start))
		}
	}
	return nil
}

func printHelp(options kong.HelpOptions, ctx *kong.Context) error {
	if ctx.Selected() != nil {
		return kong.DefaultHelpPrinter(options, ctx)
	}
	printOverview(ctx.Stdout, ctx.Model)
	return nil
}

// firstCommands are the commands that a newcomer needs, in the order in which they are needed.
var firstCommands = []struct{ name, purpose string }{
	{"tour", "See the whole design in three minutes: load, failures, recovery"},
	{"demo", "Start a province with sample data, and a link for each kind of user"},
	{"up", "Start an empty province on this machine"},
	{"down", "Stop a province"},
	{"status", "See whether people are served, and what is wrong"},
	{"upload", "Upload a file of swabs, results, doses or restrictions"},
	{"code", "Show a person's health code"},
	{"drill", "Run a chaos drill: inject faults, and check that nothing is lost"},
	{"load", "Run a load test, and read back every acknowledged write"},
	{"apply", "Deploy a province to several hosts, or change it"},
}

// printOverview describes the first commands and names all others, on one screen.
func printOverview(w io.Writer, app *kong.Application) {
	fmt.Fprintf(w, "Usage: qianma <command> [flags]\n\n%s\n\n", app.Help)
	described := map[string]bool{}
	for _, command := range firstCommands {
		fmt.Fprintf(w, "  %-8s%s\n", command.name, command.purpose)
		described[command.name] = true
	}
	var others []string
	for _, command := range app.Children {
		if !command.Hidden && !described[command.Name] {
			others = append(others, command.Name)
		}
	}
	slices.Sort(others)
	line := "More:"
	fmt.Fprintln(w)
	for _, name := range others {
		if len(line)+1+len(name) > screenWidth {
			fmt.Fprintln(w, line)
			line = " "
		}
		line += " " + name
	}
	fmt.Fprintf(w, "%s\n\n'qianma help COMMAND' shows flags and examples; '--help-all' describes all.\n", line)
}

const screenWidth = 80

// withHelpFlag turns `help COMMAND` into `COMMAND --help`. It drops all flags.
func withHelpFlag(args []string) []string {
	if len(args) == 0 || args[0] != "help" {
		return args
	}
	var command []string
	for _, word := range args[1:] {
		if strings.HasPrefix(word, "-") {
			break
		}
		if word != "help" {
			command = append(command, word)
		}
	}
	return append(command, "--help")
}

type helpAllFlag bool

// BeforeReset is kong's hook for a flag that replaces the command.
func (helpAllFlag) BeforeReset(ctx *kong.Context) error {
	defer ctx.Exit(0)
	return kong.DefaultHelpPrinter(helpOptions, ctx)
}

type versionCommand struct{}

func (versionCommand) Run(out *term.Output, v up.Version) error {
	out.Printf("qianma %s %s/%s %s\n", v, runtime.GOOS, runtime.GOARCH, runtime.Version())
	return nil
}
