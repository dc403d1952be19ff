package services_test

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode"
)

// schedulesPage is named by the built-in vaccine schedules, whose bytes cannot change within a version.
// The page must therefore keep its path.
const schedulesPage = "docs/schedules.md"

// TestPagesAreTrue reads every page. Goal: what a page names exists, each page
// is two clicks from the README, and no page becomes a diary. The commands and
// flags that pages name are checked beside the commands (services/qianma).
func TestPagesAreTrue(t *testing.T) {
	tree := open(t, root(t))
	for _, file := range tree.pages {
		raw, err := os.ReadFile(filepath.Join(tree.root, file))
		if err != nil {
			t.Fatal(err)
		}
		for _, why := range tree.faults(file, string(raw)) {
			t.Error(why)
		}
	}
	for _, why := range tree.unlisted(t) {
		t.Error(why)
	}
	if !tree.leads("README.md", schedulesPage) {
		t.Errorf("%s is missing, and the built-in schedules name it", schedulesPage)
	}
	for _, file := range tree.strays(t) {
		t.Errorf("%s: what explains the project stands in README.md and docs/", file)
	}
}

// strays are the pages in other folders.
func (w *tree) strays(t *testing.T) (out []string) {
	t.Helper()
	err := filepath.WalkDir(w.root, func(file string, d os.DirEntry, err error) error {
		rel, _ := filepath.Rel(w.root, file)
		switch {
		case err != nil:
			return err
		case d.IsDir() && rel != "." && (strings.HasPrefix(d.Name(), ".") || w.outputs[rel] || slices.Contains([]string{"testdata", "docs", "node_modules"}, d.Name())):
			return filepath.SkipDir
		case !d.IsDir() && strings.HasSuffix(rel, ".md") && strings.ContainsRune(rel, filepath.Separator):
			out = append(out, rel)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// tree is what pages may name.
type tree struct {
	root    string
	pages   []string // Markdown files, by their paths within root
	tests   map[string]bool
	targets map[string]bool // of make
	outputs map[string]bool // top-level folders that git ignores, because builds and runs write them
}

var (
	testName   = regexp.MustCompile(`(?m)^func ((?:Test|Benchmark|Fuzz)\w+)\(`)
	target     = regexp.MustCompile(`(?m)^([a-z][a-z-]*):`)
	suiteRow   = regexp.MustCompile(`(?m)^row ([a-z0-9-]+) `)
	ignoredTop = regexp.MustCompile(`(?m)^/([^/]+)/$`)
	fence      = regexp.MustCompile("^ *```")
	span       = regexp.MustCompile("`[^`]+`")
	link       = regexp.MustCompile(`\]\(([^)\s]+)\)`)
	makes      = regexp.MustCompile(`\bmake ([a-z][a-z-]*)`)
	namesTest  = regexp.MustCompile(`^(?:Test|Benchmark|Fuzz)[A-Z]\w+$`)
	commitHash = regexp.MustCompile(`\b[0-9a-f]{7,40}\b`)
	date       = regexp.MustCompile(`\b20\d\d-\d\d-\d\d\b|\b\d{1,2} [A-Z][a-z]+ 20\d\d\b|\b[A-Z][a-z]+ \d{1,2}, 20\d\d\b`)
	address    = regexp.MustCompile(`https?://\S+`)
)

func open(t *testing.T, root string) *tree {
	t.Helper()
	w := &tree{root: root, tests: map[string]bool{}, targets: map[string]bool{}, outputs: map[string]bool{}}
	files := os.DirFS(root)
	w.pages, _ = fs.Glob(files, "*.md") // the pattern is valid
	err := fs.WalkDir(files, "docs", func(file string, _ fs.DirEntry, err error) error {
		if path.Ext(file) == ".md" {
			w.pages = append(w.pages, file)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range goFiles(t, root) {
		if strings.HasSuffix(file, "_test.go") {
			collect(t, filepath.Join(root, file), testName, w.tests)
		}
	}
	collect(t, filepath.Join(root, "Makefile"), target, w.targets)
	collect(t, filepath.Join(root, ".ci/suites"), suiteRow, w.targets)
	collect(t, filepath.Join(root, ".gitignore"), ignoredTop, w.outputs)
	return w
}

// collect notes the first group of every match in a file.
func collect(t *testing.T, file string, what *regexp.Regexp, into map[string]bool) {
	t.Helper()
	raw, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range what.FindAllSubmatch(raw, -1) {
		into[string(m[1])] = true
	}
}

// unlisted reports the pages that neither the README nor one of its indexes links to.
func (w *tree) unlisted(t *testing.T) (out []string) {
	t.Helper()
	listed := []string{"docs/README.md"}
	for _, page := range w.links(t, "README.md") {
		listed = append(listed, page)
		if path.Base(page) == "README.md" {
			listed = append(listed, w.links(t, page)...)
		}
	}
	for _, file := range w.pages {
		if strings.HasPrefix(file, "docs/") && !slices.Contains(listed, file) {
			out = append(out, file+" is in no index: add it to the README.md of its section")
		}
	}
	return out
}

// links returns the files that a page links to, by their paths within root.
func (w *tree) links(t *testing.T, page string) (out []string) {
	t.Helper()
	targets := map[string]bool{}
	collect(t, filepath.Join(w.root, page), link, targets)
	for to := range targets {
		name, _, _ := strings.Cut(to, "#")
		out = append(out, path.Join(path.Dir(page), name))
	}
	return out
}

// faults is what is wrong with a page.
func (w *tree) faults(file, text string) (out []string) {
	code := false
	for i, line := range strings.Split(text, "\n") {
		at := func(format string, args ...any) {
			out = append(out, fmt.Sprintf("%s:%d: ", file, i+1)+fmt.Sprintf(format, args...))
		}
		if fence.MatchString(line) {
			code = !code
			continue
		}
		quoted := []string{line}
		if !code {
			quoted = span.FindAllString(line, -1)
			w.prose(file, line, at)
		}
		for _, q := range quoted {
			w.named(strings.Trim(q, "`"), at)
		}
	}
	return out
}

// prose judges a line outside code.
func (w *tree) prose(file, line string, at func(string, ...any)) {
	bare := address.ReplaceAllString(span.ReplaceAllString(line, ""), "") // examples may hold dates and digests
	for _, hash := range commitHash.FindAllString(bare, -1) {
		if strings.ContainsAny(hash, "0123456789") && strings.ContainsAny(hash, "abcdef") {
			at("%s looks like a commit: say what is so now, git has the history", hash)
		}
	}
	if d := date.FindString(bare); d != "" {
		at("%s is a date: say what is so now, git has the history", d)
	}
	for _, m := range link.FindAllStringSubmatch(line, -1) {
		if !strings.Contains(m[1], "://") && !w.leads(file, m[1]) {
			at("the link %s leads nowhere", m[1])
		}
		if strings.HasSuffix(m[1], "/doc.go") && !strings.HasPrefix(file, "docs/internals/") {
			at("the link %s sends a user to Go source: state the rule in the page, or in the entry of its error", m[1])
		}
	}
}

// named looks at a piece of code: the files, targets and tests in it exist.
func (w *tree) named(code string, at func(string, ...any)) {
	for _, m := range makes.FindAllStringSubmatch(code, -1) {
		if !w.targets[m[1]] {
			at("make has no target %s", m[1])
		}
	}
	for _, word := range strings.FieldsFunc(code, func(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(`"'(),;|<>=`, r) }) {
		if namesTest.MatchString(word) && !w.tests[word] {
			at("there is no test %s", word)
		}
		if !w.has(word) {
			at("there is no %s", word)
		}
	}
}

// has reports whether a word names no file of this tree, or one that is there.
func (w *tree) has(word string) bool {
	word = strings.TrimSuffix(strings.TrimPrefix(word, "./"), "/...")
	top, _, deeper := strings.Cut(word, "/")
	if !deeper || top == "" || strings.ContainsAny(word, "…{$:") {
		return true
	}
	if info, err := os.Stat(filepath.Join(w.root, top)); err != nil || !info.IsDir() || w.outputs[top] {
		return true
	}
	if strings.Contains(word, ".md#") { // as commands print their runbooks
		return w.leads("README.md", word)
	}
	found, err := filepath.Glob(filepath.Join(w.root, word))
	return err == nil && len(found) > 0
}

// leads reports whether a link of a page reaches a file, and a heading in it.
func (w *tree) leads(from, to string) bool {
	name, anchor, _ := strings.Cut(to, "#")
	file := filepath.Join(w.root, from)
	if name != "" {
		file = filepath.Join(filepath.Dir(file), name)
	}
	raw, err := os.ReadFile(file)
	if err != nil {
		info, err := os.Stat(file)
		return err == nil && info.IsDir()
	}
	return anchor == "" || slices.ContainsFunc(strings.Split(string(raw), "\n"), func(line string) bool {
		return strings.HasPrefix(line, "#") && slug(strings.TrimLeft(line, "# ")) == anchor
	})
}

// slug is the anchor of a heading, as GitHub makes it.
func slug(heading string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case unicode.IsLetter(r) || unicode.IsDigit(r) || r == '-' || r == '_':
			return unicode.ToLower(r)
		case r == ' ':
			return '-'
		}
		return -1
	}, heading)
}

// TestUntruePagesAreSeen plants each fault once.
func TestUntruePagesAreSeen(t *testing.T) {
	w := open(t, root(t))
	for text, want := range map[string]int{
		"Plain words, `cluster/fact/fact.go`, `make up`, `go test ./cluster/...` and [a page](../README.md#limits).": 0,
		"`TestPagesAreTrue`, `data/none`, `bin/none`, `cluster/*/fact.go`, `http://127.0.0.1/x`, effaced.":           0,
		"`cluster/fact/none.go`":                       1,
		"```\ngo test ./nowhere/x ./cluster/none\n```": 1,
		"[rules](../cluster/audit/doc.go)":             1,
		"`make nothing`":                               1,
		"`TestOfNothing`":                              1,
		"[a page](none.md)":                            1,
		"[a page](../README.md#no-heading)":            1,
		"Since 0123abc it holds.":                      1,
		"Measured on 2026-01-02.":                      1,
		"Measured on 2 January 2026.":                  1,
		"For example `2026-01-02`.":                    0,
	} {
		if got := w.faults("docs/page.md", text); len(got) != want {
			t.Errorf("%q: %d faults, want %d: %q", text, len(got), want, got)
		}
	}
	w.pages = append(w.pages, "docs/none.md")
	if got := w.unlisted(t); len(got) != 1 {
		t.Errorf("one page is not listed: %q", got)
	}
}
