package main

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"
)

var (
	codeSpan = regexp.MustCompile("(?s)```.*?```|`[^`\n]+`")
	typed    = regexp.MustCompile(`(?:^|[\s(` + "`" + `])(?:bin/)?qianma((?: +[^\s|;&)#` + "`" + `]+)+)`)
	flagName = regexp.MustCompile(`^--([a-z][a-z0-9-]*)`)
	daemons  = []string{"config"} // flags that are not qianma's own
)

// TestPagesNameCommandsThatExist reads every command and flag in the README and
// in docs/, and looks it up in the command line's own model.
func TestPagesNameCommandsThatExist(t *testing.T) {
	root := model(t)
	var pages []string
	for _, pattern := range []string{"README*.md", "docs/*.md", "docs/*/*.md", "docs/zh/*/*.md"} {
		found, err := filepath.Glob("../../" + pattern)
		if err != nil || len(found) == 0 {
			t.Fatalf("no pages %s: %v", pattern, err)
		}
		pages = append(pages, found...)
	}
	seen := 0
	for _, page := range pages {
		raw, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		for _, code := range codeSpan.FindAllString(string(raw), -1) {
			seen += len(typed.FindAllString(code, -1))
			for _, why := range unknown(root, code) {
				t.Errorf("%s: %s", strings.TrimPrefix(page, "../../"), why)
			}
		}
	}
	if seen < 20 {
		t.Errorf("only %d commands were found: this test looks at the wrong place", seen)
	}
}

func TestUnknownCommandsAreSeen(t *testing.T) {
	root := model(t)
	for code, want := range map[string]int{
		"`qianma up -d`":              0,
		"`qianma load scan --rate 5`": 0,
		"```sh\nbin/qianma drill run x --data /tmp  # note --no\n```": 0,
		"`qianma COMMAND --help`":                                     0,
		"`--booths`, `nucleicd --config FILE`":                        0,
		"`qianma fly`":                                                1,
		"`qianma drill fly`":                                          1,
		"`qianma up --fly`":                                           1,
		"`--fly`":                                                     1,
	} {
		if got := unknown(root, code); len(got) != want {
			t.Errorf("%s: %q, want %d", code, got, want)
		}
	}
}

func model(t *testing.T) *kong.Node {
	t.Helper()
	parser, err := kong.New(new(commands), kong.Name("qianma"), kong.Vars{"version": version})
	if err != nil {
		t.Fatal(err)
	}
	return parser.Model.Node
}

// unknown is what a piece of code names and the command line does not have.
func unknown(root *kong.Node, code string) (out []string) {
	for _, m := range typed.FindAllStringSubmatch(code, -1) {
		if why := wrong(root, withHelpFlag(strings.Fields(m[1]))); why != "" {
			out = append(out, "qianma"+m[1]+": "+why)
		}
	}
	if strings.HasPrefix(code, "`--") { // a flag by itself
		name := flagName.FindStringSubmatch(code[1:])
		if name == nil || !slices.Contains(daemons, name[1]) && !anywhere(root, name[1]) {
			out = append(out, "no command has "+code)
		}
	}
	return out
}

// wrong says which word of a command line is not known.
func wrong(at *kong.Node, words []string) string {
	for _, word := range words {
		name := flagName.FindStringSubmatch(word)
		switch next := child(at, word); {
		case name != nil && !has(at, name[1]):
			return "there is no flag --" + name[1]
		case next != nil:
			at = next
		case !strings.HasPrefix(word, "-") && strings.ToLower(word) == word && takesCommand(at):
			return "there is no command " + word
		case strings.ToUpper(word) == word && at.Parent == nil:
			return "" // COMMAND stands for any
		}
	}
	return ""
}

func child(n *kong.Node, name string) *kong.Node {
	for _, c := range n.Children {
		if c.Name == name || slices.Contains(c.Aliases, name) {
			return c
		}
	}
	return nil
}

// takesCommand reports whether the next word must be a command.
func takesCommand(n *kong.Node) bool { return len(n.Children) > 0 && n.DefaultCmd == nil }

// has reports whether a command, one above it or its default takes the flag.
func has(n *kong.Node, flag string) bool {
	for at := n; at != nil; at = at.Parent {
		if own(at, flag) {
			return true
		}
	}
	return n.DefaultCmd != nil && own(n.DefaultCmd, flag)
}

func own(n *kong.Node, flag string) bool {
	return slices.ContainsFunc(n.Flags, func(f *kong.Flag) bool { return f.Name == flag })
}

func anywhere(n *kong.Node, flag string) bool {
	return own(n, flag) || slices.ContainsFunc(n.Children, func(c *kong.Node) bool { return anywhere(c, flag) })
}
