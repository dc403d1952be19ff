package services_test

import (
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"qianma/cluster/catalog"
)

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
	m := regexp.MustCompile(`const FOLLOWS = (\{.*\});`).FindSubmatch(read(t, "internal/pages/site/observe.js"))
	if m == nil || json.Unmarshal(m[1], &have) != nil || !maps.EqualFunc(have, want, slices.Equal) {
		t.Errorf("FOLLOWS of observe.js is %v, and the catalogue says %v", have, want)
	}
}
