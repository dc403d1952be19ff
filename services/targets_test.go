package services_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// TestEveryTestHasATarget finds the tests that `make unit` and `make system` leave out. The commands
// of `make release-check` or of CI must select each of those tests by its name.
func TestEveryTestHasATarget(t *testing.T) {
	selectors := testSelectors(t)
	omitted := 0
	for dir, functions := range testFunctions(t) {
		for name, f := range functions {
			if !strings.HasPrefix(name, "Test") || name == "TestMain" {
				continue
			}
			outsideSystemSuite := f.system && dir != "services/systemtest"
			if !outsideSystemSuite && !optsOut(functions, name, map[string]bool{}) {
				continue
			}
			omitted++
			if !slices.ContainsFunc(selectors, func(s *regexp.Regexp) bool { return s.MatchString(name) }) {
				t.Errorf("no target runs %s of %s: select it in a row of .ci/suites whose use is release", name, dir)
			}
		}
	}
	if omitted == 0 {
		t.Error("no omitted test was found, although the upgrades are omitted")
	}
}

// testSelectors returns the names and patterns of tests in the suites' commands.
func testSelectors(t *testing.T) (selectors []*regexp.Regexp) {
	t.Helper()
	suites, err := exec.Command(filepath.Join(root(t), ".ci/suite"), "commands", "ci", "background", "release").Output()
	if err != nil {
		t.Fatalf(".ci/suite commands: %v", err)
	}
	compareScript, err := os.ReadFile(filepath.Join(root(t), "chaos/compare"))
	if err != nil {
		t.Fatal(err)
	}
	commands := string(suites) + string(compareScript)
	for _, pattern := range regexp.MustCompile(`\bTest[A-Z]\w*\$?`).FindAllString(commands, -1) {
		selectors = append(selectors, regexp.MustCompile("^"+pattern))
	}
	return selectors
}

// testFunction is a function in a test file.
type testFunction struct {
	system bool     // its file needs the build tag system
	skips  bool     // it skips the test unless a special target runs it
	calls  []string // functions of its package
}

// optsOut reports whether a function, or any function that it calls, skips the test.
func optsOut(functions map[string]testFunction, name string, seen map[string]bool) bool {
	if seen[name] {
		return false
	}
	seen[name] = true
	f := functions[name]
	return f.skips || slices.ContainsFunc(f.calls, func(callee string) bool { return optsOut(functions, callee, seen) })
}

var (
	systemTag = regexp.MustCompile(`^//go:build .*\bsystem\b`)
	// `make system` passes -short.
	skipIfShort = regexp.MustCompile(`if testing\.Short\(\).*\s+\w+\.Skip`)
	// A skip that waits for a variable or a flag, or that names its target.
	skipUnlessAsked = regexp.MustCompile(`if (os\.Getenv\("QIANMA_|!?\*).*\s+\w+\.Skip|\.Skipf?\(.*\bmake [a-z]`)
)

// testFunctions returns the functions of all test files, by folder and name.
func testFunctions(t *testing.T) map[string]map[string]testFunction {
	t.Helper()
	byDir := map[string]map[string]testFunction{}
	for _, name := range goFiles(t, root(t)) {
		if !strings.HasSuffix(name, "_test.go") {
			continue
		}
		source, err := os.ReadFile(filepath.Join(root(t), name))
		if err != nil {
			t.Fatal(err)
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, source, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		dir, system := path.Dir(name), systemTag.Match(source)
		if byDir[dir] == nil {
			byDir[dir] = map[string]testFunction{}
		}
		for _, declaration := range file.Decls {
			if f, ok := declaration.(*ast.FuncDecl); ok && f.Recv == nil {
				text := source[f.Pos()-file.FileStart : f.End()-file.FileStart]
				skipsInSystemSuite := system && skipIfShort.Match(text)
				byDir[dir][f.Name.Name] = testFunction{system, skipsInSystemSuite || skipUnlessAsked.Match(text), calledFunctions(f)}
			}
		}
	}
	return byDir
}

func calledFunctions(f *ast.FuncDecl) (names []string) {
	for node := range ast.Preorder(f) {
		if call, ok := node.(*ast.CallExpr); ok {
			if callee, ok := call.Fun.(*ast.Ident); ok {
				names = append(names, callee.Name)
			}
		}
	}
	return names
}
