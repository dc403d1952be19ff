// Package manual generates the man page, the Markdown reference and shell completions. All are derived from
// kong's model of the command line, so they cannot go out of date.
package manual

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"qianma/services/qianma/internal/cli/term"
)

// Command is `qianma manual`.
type Command struct {
	Kind string `arg:"" enum:"man,markdown,bash,zsh,fish" help:"man or markdown for the command reference; bash, zsh or fish for that shell's completion."`
}

// shells ask `qianma complete` for the words that may come next.
var shells = map[string]string{
	"bash": "_qianma() { mapfile -t COMPREPLY < <(qianma complete -- \"${COMP_WORDS[@]:1:COMP_CWORD}\" 2>/dev/null); }\ncomplete -o default -F _qianma qianma\n",
	"zsh":  "#compdef qianma\nlocal -a found\nfound=(${(f)\"$(qianma complete -- ${words[2,CURRENT]} 2>/dev/null)\"})\nif (( $#found )); then compadd -- $found; else _files; fi\n",
	"fish": "complete -c qianma -a '(qianma complete -- (commandline -opc)[2..] (commandline -ct) 2>/dev/null)'\n",
}

// Run prints the requested reference or completion script.
func (c *Command) Run(out *term.Output, k *kong.Kong) error {
	switch c.Kind {
	case "man":
		page(out.Out, k.Model.Node)
	case "markdown":
		markdown(out.Out, k.Model.Node)
	default:
		out.Printf("%s", shells[c.Kind])
	}
	return nil
}

// Complete is `qianma complete`, which the completion scripts call.
type Complete struct {
	Words []string `arg:"" optional:"" passthrough:""`
}

// Run prints the completions of the last word.
func (c *Complete) Run(out *term.Output, k *kong.Kong) error {
	words := c.Words
	if len(words) > 0 && words[0] == "--" {
		words = words[1:]
	}
	for _, w := range candidates(k.Model.Node, words) {
		out.Println(w)
	}
	return nil
}

// candidates returns the completions of the last word: the values of an enum flag, flags, or subcommands.
func candidates(command *kong.Node, words []string) (out []string) {
	last := ""
	if len(words) > 0 {
		last, words = words[len(words)-1], words[:len(words)-1]
	}
	command = findCommand(command, words)
	flags := flagsInScope(command)
	if len(words) > 0 { // the previous word may be an enum flag
		for _, f := range flags {
			if "--"+f.Name == words[len(words)-1] && f.Enum != "" {
				return withPrefix(strings.Split(f.Enum, ","), last)
			}
		}
	}
	for _, c := range command.Children {
		if !c.Hidden && !strings.HasPrefix(last, "-") {
			out = append(out, c.Name)
		}
	}
	for _, f := range flags {
		if !f.Hidden && strings.HasPrefix(last, "-") {
			out = append(out, "--"+f.Name)
		}
	}
	return withPrefix(out, last)
}

// findCommand descends from command through the words that name subcommands.
func findCommand(command *kong.Node, words []string) *kong.Node {
	for _, w := range append([]string{""}, words...) {
		for _, c := range command.Children {
			if c.Name == w {
				command = c
			}
		}
	}
	return command
}

// flagsInScope returns the flags of a command, of its ancestors and of its default subcommand.
func flagsInScope(command *kong.Node) (flags []*kong.Flag) {
	for n := command; n != nil; n = n.Parent {
		flags = append(flags, n.Flags...)
	}
	if command.DefaultCmd != nil {
		flags = append(flags, command.DefaultCmd.Flags...)
	}
	return flags
}

func withPrefix(words []string, prefix string) []string {
	words = slices.DeleteFunc(words, func(w string) bool { return w == "" || !strings.HasPrefix(w, prefix) })
	slices.Sort(words)
	return slices.Compact(words)
}

// page writes a page of the manual (man(7)).
func page(w io.Writer, root *kong.Node) {
	fmt.Fprintf(w, ".TH QIANMA 1\n.SH NAME\nqianma \\- %s\n.SH SYNOPSIS\n.B qianma\n.I command\n[flags]\n.SH COMMANDS\n", escapeTroff(strings.ToLower(root.Help[:1])+strings.TrimSuffix(root.Help[1:], ".")))
	for _, c := range root.Leaves(true) {
		fmt.Fprintf(w, ".SS %s\n%s\n", escapeTroff(strings.TrimPrefix(c.Summary(), "qianma ")), escapeTroff(c.Help))
		for _, p := range c.Positional {
			fmt.Fprintf(w, ".TP\n.I %s\n%s\n", escapeTroff(p.Name), escapeTroff(p.Help))
		}
		for _, f := range c.Flags {
			if !f.Hidden {
				fmt.Fprintf(w, ".TP\n.B %s\n%s\n", escapeTroff(f.String()), escapeTroff(f.Help))
			}
		}
	}
	fmt.Fprint(w, ".SH FILES\n.TP\n.I /var/lib/qianma\ndata of a host\n")
}

// escapeTroff returns s as one line that troff prints literally.
func escapeTroff(s string) string {
	s = strings.NewReplacer(`\`, `\e`, "-", `\-`, "\n", " ").Replace(s)
	if strings.HasPrefix(s, ".") || strings.HasPrefix(s, "'") {
		return `\&` + s
	}
	return s
}
