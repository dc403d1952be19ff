package services_test

import (
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// displayFiles are the Go files of display that are no tests, by package.
func displayFiles(t *testing.T) map[string][]string {
	t.Helper()
	packages := map[string][]string{}
	for _, file := range goFiles(t, root(t)) {
		if pkg := filepath.ToSlash(filepath.Dir(file)); inside(pkg, "display") && !strings.HasSuffix(file, "_test.go") {
			packages[pkg] = append(packages[pkg], filepath.Join(root(t), file))
		}
	}
	if len(packages["display/internal/healthcode/code"]) == 0 {
		t.Fatal("display/internal/healthcode/code is not there: this test looks at the wrong place")
	}
	return packages
}

// displayLayers are the domains in display/internal, lowest layer first. A package may import
// the packages of its own layer and of lower layers.
var displayLayers = [][]string{
	{"disease", "jobs", "store"},
	{"service"},
	{"healthcode"},
	{"approval"},
	{"exchange", "immunisation", "outbreak", "person", "restriction", "task"},
	{"privacy", "report"},
	{"codepath"},
	{"displaytest"},
}

// upwardImports are the exceptions to displayLayers, by importing package.
var upwardImports = map[string]string{
	// A gate also verifies the QR tokens of other provinces, with their keys.
	"display/internal/healthcode/gates": "display/internal/exchange/peers",
}

// layerOf returns the layer of a package in display/internal, or -1 if its domain has no layer.
func layerOf(pkg string) int {
	domain, _, _ := strings.Cut(strings.TrimPrefix(pkg, "display/internal/"), "/")
	return slices.IndexFunc(displayLayers, func(layer []string) bool { return slices.Contains(layer, domain) })
}

func TestDisplayImportsGoDownward(t *testing.T) {
	for pkg, files := range displayFiles(t) {
		if !inside(pkg, "display/internal") {
			continue
		}
		if layerOf(pkg) < 0 {
			t.Errorf("%s is in no domain: move it into one, or add its folder to displayLayers", pkg)
			continue
		}
		for _, file := range files {
			for _, to := range imports(t, file) {
				if layerOf(to) > layerOf(pkg) && upwardImports[pkg] != to {
					t.Errorf("%s imports %s, which is in a higher layer", file, to)
				}
			}
		}
	}
}

// The hot path depends on no other part, also not through a package that it imports.
func TestCodeImportsNoOtherPart(t *testing.T) {
	shared := []string{"code", "core", "rest", "jobs", "kinds", "decisions", "event", "keyspace", "readahead", "readguard", "territory", "signer", "rowset", "references", "stored", "listindex", "casework", "rulemerge", "keyring", "jsonout", "steps", "locator", "signedin", "residence"}
	packages := displayFiles(t)
	by := map[string]string{"display/internal/healthcode/code": ""}
	for next := slices.Collect(maps.Keys(by)); len(next) > 0; next = next[1:] {
		for _, file := range packages[next[0]] {
			for _, to := range imports(t, file) {
				if _, seen := by[to]; !seen {
					by[to], next = next[0], append(next, to)
				}
			}
		}
	}
	for pkg, from := range by {
		if pkg == "display/api" || inside(pkg, "display/internal") && !slices.Contains(shared, path.Base(pkg)) {
			t.Errorf("%s imports %s: codes would depend on it", from, pkg)
		}
	}
	if by["display/colour"] == "" {
		t.Error("no import was followed")
	}
}
