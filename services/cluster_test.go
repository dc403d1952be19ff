package services_test

import (
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"qianma/cluster/catalog"
)

// healthWords are those that the code of cluster does not know, beside the names of subsystems.
var healthWords = []string{"booth", "citizen", "colour", "dose", "lab", "laboratory", "officer", "restriction", "specimen", "swab", "tube", "vaccination"}

// healthTables are the files of cluster that may have them: the catalogue, the table of
// roles, and names that were released where they no longer belong.
var healthTables = []string{"cluster/catalog/catalog.go", "cluster/access/roles.go", "cluster/mishap/aliases.go"}

var word = regexp.MustCompile(`[A-Z]?[a-z]+|[A-Z]+`)

// healthWordsIn finds them in the identifiers and string literals of a file.
func healthWordsIn(t *testing.T, name string, src []byte) (found []string) {
	t.Helper()
	files := token.NewFileSet()
	f, err := parser.ParseFile(files, name, src, 0)
	if err != nil {
		t.Fatal(err)
	}
	subsystems := catalog.OfKind(catalog.Raft, catalog.ReadModel)
	ast.Inspect(f, func(n ast.Node) bool {
		text := ""
		switch n := n.(type) {
		case *ast.Ident:
			text = n.Name
		case *ast.BasicLit:
			text = n.Value
		}
		// A later subsystem may be called by a common word: only its bare name counts.
		named := slices.ContainsFunc(subsystems, func(s string) bool { return text == `"`+s+`"` })
		if named || slices.ContainsFunc(word.FindAllString(text, -1), isHealthWord) || text == "MiddleStore" {
			found = append(found, fmt.Sprintf("%s: %s", files.Position(n.Pos()), text))
		}
		return true
	})
	return found
}

func isHealthWord(w string) bool {
	w = strings.TrimSuffix(strings.ToLower(w), "s")
	return slices.Contains(healthWords, w) || slices.Contains([]string{catalog.Nucleic, catalog.Vaccine, catalog.Display, catalog.MiddleStore}, w)
}

// clusterFiles are the Go files of cluster that are no tests.
func clusterFiles(t *testing.T) []string {
	return slices.DeleteFunc(goFiles(t, root(t)), func(file string) bool {
		return !inside(file, "cluster") || strings.HasSuffix(file, "_test.go")
	})
}

func read(t *testing.T, file string) []byte {
	t.Helper()
	raw, err := os.ReadFile(filepath.Join(root(t), file))
	if err != nil {
		t.Fatal(err)
	}
	return raw
}

func TestClusterHasNoHealthWords(t *testing.T) {
	for _, file := range clusterFiles(t) {
		if slices.Contains(healthTables, file) {
			continue
		}
		for _, at := range healthWordsIn(t, file, read(t, file)) {
			t.Errorf("%s belongs in a subsystem, the catalogue or the table of roles", at)
		}
	}
}

func TestHealthWordsAreSeen(t *testing.T) {
	for code, want := range map[string]int{
		`var label, available = "labels", "/v1/status" // of a tube`: 0,
		`var maxTubes int`:               1,
		`var _ = "/v1/doses"`:            1,
		`var _ = "middlestore"`:          1,
		`var _ = catalog.MiddleStore`:    1,
		`var _ = catalog.Display`:        1,
		`func f() { use(access.Lab) }`:   1,
		"type T struct{ A int `booth` }": 1,
	} {
		if got := healthWordsIn(t, "planted.go", []byte("package p\n"+code)); len(got) != want {
			t.Errorf("%s: found %q, want %d", code, got, want)
		}
	}
}

func TestTheMapNamesEveryPackageOfCluster(t *testing.T) {
	rows := map[string]int{}
	for _, m := range regexp.MustCompile("(?m)^\\| `([a-z0-9/]+)` \\|").FindAllSubmatch(read(t, "docs/reference/cluster.md"), -1) {
		rows["cluster/"+string(m[1])]++
	}
	packages := map[string]bool{}
	for _, file := range clusterFiles(t) {
		packages[filepath.Dir(file)] = true
	}
	for pkg := range packages {
		if rows[pkg] != 1 {
			t.Errorf("docs/reference/cluster.md has %d rows for %s, and needs one", rows[pkg], pkg)
		}
	}
	for pkg := range rows {
		if !packages[pkg] {
			t.Errorf("docs/reference/cluster.md names %s, which is no package", pkg)
		}
	}
}

// TestEverySubsystemHasItsDaemon compares the catalogue with the folders that make builds.
func TestEverySubsystemHasItsDaemon(t *testing.T) {
	have, err := filepath.Glob("*d/main.go")
	if err != nil {
		t.Fatal(err)
	}
	var want []string
	for _, s := range catalog.All {
		want = append(want, s.Program()+"/main.go")
	}
	slices.Sort(want)
	if !slices.Equal(have, want) {
		t.Errorf("services has the daemons %q, the catalogue %q", have, want)
	}
}

// TestTheOperatorsPageKnowsWhoFollows holds the one part of the catalogue that a browser needs.
func TestTheOperatorsPageKnowsWhoFollows(t *testing.T) {
	want := map[string][]string{}
	for _, s := range catalog.OfKind(catalog.ReadModel, catalog.Transport) {
		want[s] = catalog.Of(s).Holds()
	}
	var have map[string][]string
	m := regexp.MustCompile(`const FOLLOWS = (\{.*\});`).FindSubmatch(read(t, "services/internal/pages/site/observe.js"))
	if m == nil || json.Unmarshal(m[1], &have) != nil || !maps.EqualFunc(have, want, slices.Equal) {
		t.Errorf("FOLLOWS of observe.js is %v, and the catalogue says %v", have, want)
	}
}
