// Package services_test holds the house to its plan: which folder may import
// which, and what each binary may link.
package services_test

import (
	"bytes"
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
)

const module = "qianma/"

// The rows of the layout. A package imports only lower rows, and its own folder.
const (
	rowLeaves     = iota // contracts, the domain's words and errors
	rowCluster           // replication, feed, RPC, HTTP serving, access
	rowShared            // the rest of internal
	rowSubsystems        // never import one another
	rowLoadtest
	rowChaos
	rowServices
)

var rows = map[string]int{"cluster": rowCluster, "internal": rowShared, "loadtest": rowLoadtest, "chaos": rowChaos, "services": rowServices}

// subsystem is a folder that shares no process with another subsystem.
type subsystem struct {
	daemons []string // the programs that link it
	reads   []string // the other subsystems' contracts that it imports
}

var subsystems = map[string]subsystem{
	"nucleic":         {daemons: []string{"services/nucleicd"}},
	"vaccine":         {daemons: []string{"services/vaccined"}},
	"middle-store":    {daemons: []string{"services/middlestored"}, reads: []string{"nucleic/nucleicpb", "vaccine/vaccinepb"}},
	"display":         {daemons: []string{"services/displayd", "services/codeserverd"}, reads: []string{"middle-store/middlestorepb", "vaccine/schedule"}},
	"internal/places": {daemons: []string{"services/placesd"}},
}

// contracts import nothing of ours. A package whose name ends in pb is a contract too.
var contracts = []string{"cluster/problem", "display/token", "services/client", "vaccine/schedule"}

// sharedWithSubsystems are the parts of rowShared that a subsystem may import.
var sharedWithSubsystems = []string{"internal/contract", "internal/jsondiff"}

// wholeProvinceTests run several subsystems in one process. No program links them.
var wholeProvinceTests = []string{"chaos/internal/modeltest", "chaos/internal/privacytest"}

// exercisers are the only packages of services that import chaos or loadtest.
var exercisers = []string{"services/qianma", "services/qianma/internal/demo"}

const (
	domain  = "internal/domain"
	dayKeys = "internal/places/daykeys" // the command writes the keys that places reads
)

// inside reports whether pkg is the folder or stands in it.
func inside(pkg, dir string) bool { return pkg == dir || strings.HasPrefix(pkg, dir+"/") }

func insideAny(pkg string, dirs []string) bool {
	return slices.ContainsFunc(dirs, func(dir string) bool { return inside(pkg, dir) })
}

// isContract reports whether a package is a contract, or an internal part of a contract.
func isContract(pkg string) bool {
	if owner, _, ok := strings.Cut(pkg, "/internal/"); ok && isContract(owner) {
		return true
	}
	return strings.HasSuffix(pkg, "pb") || slices.Contains(contracts, pkg)
}

// subsystemOf returns the subsystem whose folder holds pkg, or "".
func subsystemOf(pkg string) string {
	for dir := range subsystems {
		if inside(pkg, dir) {
			return dir
		}
	}
	return ""
}

// row returns the row of a package. A folder that the layout lacks is in the lowest row.
func row(pkg string) int {
	switch {
	case isContract(pkg), inside(pkg, domain):
		return rowLeaves
	case subsystemOf(pkg) != "":
		return rowSubsystems
	}
	top, _, _ := strings.Cut(pkg, "/")
	return rows[top]
}

// mayImport applies the layout to two paths within the module.
func mayImport(from, to string) bool {
	if from == to { // a test from outside the package
		return true
	}
	switch row(from) {
	case rowLeaves:
		if inside(from, domain) {
			return inside(to, domain) || to == "cluster/problem"
		}
		return inside(to, from+"/internal")
	case rowCluster:
		return inside(to, "cluster") || inside(to, domain)
	case rowSubsystems:
		home := subsystemOf(from)
		return insideAny(to, slices.Concat([]string{home, "cluster", domain}, sharedWithSubsystems, subsystems[home].reads))
	}
	switch row(to) {
	case rowSubsystems:
		return slices.Contains(wholeProvinceTests, from) || mayLink(from, to)
	case rowLoadtest, rowChaos:
		if row(from) == rowServices {
			return slices.Contains(exercisers, from)
		}
	}
	return row(to) <= row(from)
}

// mayLink reports whether a part of services may link a package of a subsystem.
func mayLink(from, to string) bool {
	if to == dayKeys && inside(from, "services/qianma") {
		return true
	}
	return insideAny(from, subsystems[subsystemOf(to)].daemons)
}

// TestArrowsGoOneWay reads every Go file, tests and any build tag included.
func TestArrowsGoOneWay(t *testing.T) {
	root := root(t)
	files := goFiles(t, root)
	if len(files) < 50 {
		t.Fatalf("only %d files were read: this test looks at the wrong place", len(files))
	}
	for _, why := range crossings(t, root, files) {
		t.Error(why)
	}
}

// TestCrossingsAreSeen plants files where only a careless reader would miss
// them, in a tree of its own.
func TestCrossingsAreSeen(t *testing.T) {
	root := t.TempDir()
	for file, src := range map[string]string{
		"nucleic/rules/a.go":           "package rules\n\nimport _ \"qianma/cluster/fact\"\n",
		"nucleic/rules/tagged.go":      "//go:build never && windows\n\npackage rules\n\nimport _ \"qianma/vaccine/rules\"\n",
		"nucleic/rules/a_test.go":      "package rules_test\n\nimport x \"qianma/display\"\n\nvar _ = x.Y\n",
		"display/deep/er/b_windows.go": "package er\n\nimport (\n\t\"fmt\"\n\n\t. \"qianma/nucleic/nucleicpb\"\n)\n",
		"cluster/testdata/skipped.go":  "package skipped\n\nimport _ \"qianma/nucleic\"\n",
	} {
		file = filepath.Join(root, filepath.FromSlash(file))
		if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(src), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	got := crossings(t, root, goFiles(t, root))
	if len(got) != 3 {
		t.Fatalf("%d of 3 planted crossings were seen: %q", len(got), got)
	}
}

// goFiles are the Go files under root, by their paths within it.
func goFiles(t *testing.T, root string) (files []string) {
	t.Helper()
	err := filepath.WalkDir(root, func(file string, d os.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() && file != root && (strings.HasPrefix(d.Name(), ".") || slices.Contains([]string{"testdata", "data", "bin", "dist"}, d.Name())) {
			return filepath.SkipDir
		}
		if !d.IsDir() && strings.HasSuffix(file, ".go") {
			rel, err := filepath.Rel(root, file)
			files = append(files, rel)
			return err
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

// crossings says which files import what they may not.
func crossings(t *testing.T, root string, files []string) (out []string) {
	t.Helper()
	for _, file := range files {
		for _, to := range imports(t, filepath.Join(root, file)) {
			if !mayImport(filepath.ToSlash(filepath.Dir(file)), to) {
				out = append(out, file+" must not import "+to+": see docs/internals/architecture.md")
			}
		}
	}
	return out
}

// imports are the packages of ours that a file imports, within the module.
func imports(t *testing.T, file string) []string {
	t.Helper()
	f, err := parser.ParseFile(token.NewFileSet(), file, nil, parser.ImportsOnly)
	if err != nil {
		t.Errorf("%v", err)
		return nil
	}
	var out []string
	for _, i := range f.Imports {
		if p, err := strconv.Unquote(i.Path.Value); err == nil && strings.HasPrefix(p, module) {
			out = append(out, strings.TrimPrefix(p, module))
		}
	}
	return out
}

// TestNoBinaryLinksStrangers asks the linker's own list.
func TestNoBinaryLinksStrangers(t *testing.T) {
	mains, err := filepath.Glob("*/main.go")
	if err != nil || len(mains) == 0 {
		t.Fatalf("no binaries found: %v", err)
	}
	for _, file := range mains {
		main := filepath.Dir(file)
		cmd := exec.Command("go", "list", "-deps", "./services/"+main)
		cmd.Dir = root(t)
		var stderr bytes.Buffer
		cmd.Stderr = &stderr
		raw, err := cmd.Output()
		if err != nil {
			t.Errorf("go list of %s: %v\n%s", main, err, &stderr)
			continue
		}
		if foreign := foreignPackages("services/"+main, strings.Fields(string(raw))); len(foreign) > 0 {
			t.Errorf("%s links %s", main, strings.Join(foreign, " and "))
		}
	}
}

// foreignPackages returns the subsystems' packages among deps that a program may not link.
func foreignPackages(program string, deps []string) (foreign []string) {
	for _, dep := range deps {
		pkg, ours := strings.CutPrefix(dep, module)
		if ours && row(pkg) == rowSubsystems && !mayLink(program, pkg) {
			foreign = append(foreign, pkg)
		}
	}
	return foreign
}

// TestThePlanIsEnforced plants a violation of every rule.
func TestThePlanIsEnforced(t *testing.T) {
	for _, bad := range [][2]string{
		{"cluster/feed", "nucleic/nucleicpb"},
		{"nucleic/api", "vaccine/vaccinepb"},
		{"nucleic", "display/token"},
		{"vaccine/rules", "nucleic/rules"},
		{"display/api", "middle-store/fold"},
		{"display", "nucleic/nucleicpb"},
		{"middle-store/fold", "nucleic/rules"},
		{"middle-store", "display/token"},
		{"nucleic/nucleicpb", "cluster/fact"},
		{"nucleic/nucleicpb", "nucleic/internal/findings"},
		{"nucleic/nucleicpb/internal/tubeuse", "internal/domain/moment"},
		{"display/token", "cluster/clock"},
		{"services/nucleicd", "vaccine"},
		{"services/middlestored", "nucleic/rules"},
		{"services/qianma/internal/operate/backup", "chaos/fault"},
		{"services/nucleicd", "loadtest"},
		{"internal/admin", "chaos/fault"},
		{"internal/sheet", "nucleic/rules"},
		{"internal/domain/geo", "cluster/clock"},
		{"internal/places/api", "display/api"},
		{"display/api", "internal/sheet"},
		{"cluster/web", "internal/contract/reminder"},
		{"services/qianma/internal/upload", "nucleic/api"},
		{"chaos/drills", "services/qianma/internal/host/supervise"},
		{"chaos/internal/history", "display/api"},
		{"loadtest", "chaos/fault"},
		{"tools/new", "cluster/fact"},
	} {
		if mayImport(bad[0], bad[1]) {
			t.Errorf("%s may import %s", bad[0], bad[1])
		}
	}
	for _, good := range [][2]string{
		{"middle-store/fold", "vaccine/vaccinepb"},
		{"display/api", "middle-store/middlestorepb"},
		{"services/qianma/internal/office/code", "display/token"},
		{"services/displayd", "display"},
		{"chaos/traffic", "loadtest/ledger"},
		{"nucleic/api", "nucleic/rules"},
	} {
		if !mayImport(good[0], good[1]) {
			t.Errorf("%s may not import %s", good[0], good[1])
		}
	}
	deps := []string{"qianma/nucleic/rules", "qianma/vaccine/vaccinepb", "qianma/display/token", "qianma/display/api"}
	if got := foreignPackages("services/nucleicd", deps); !slices.Equal(got, []string{"display/api"}) {
		t.Errorf("nucleicd may not link %v, want display/api", got)
	}
}

// root is the folder of go.mod.
func root(t *testing.T) string {
	t.Helper()
	dir, err := filepath.Abs("..")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(filepath.Join(dir, "go.mod")); err != nil {
		t.Fatal(err)
	}
	return dir
}
