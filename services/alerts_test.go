package services_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"qianma/internal/alerts"
)

var (
	metric  = regexp.MustCompile(`\bqianma_[a-z_]+`)
	literal = regexp.MustCompile(`"([a-z_]+)"`)
)

// TestAlertsAreAboutWhatThereIs holds every metric that the alerts and the board name to
// those that the code has, and every alert to its runbook. Whether an
// alert fires when it should is tested by make alerts.
func TestAlertsAreAboutWhatThereIs(t *testing.T) {
	tree := open(t, root(t))
	known := metrics(t, tree.root)
	for _, file := range []string{"alerts.yaml", "alerts_test.yaml", "board.json"} {
		raw, err := os.ReadFile(filepath.Join("package", "watch", file))
		if err != nil {
			t.Fatal(err)
		}
		for _, name := range metric.FindAllString(string(raw), -1) {
			if name = strings.TrimSuffix(name, "_bucket"); !known(name) {
				t.Errorf("%s: there is no metric %s", file, name)
			}
		}
	}
	for _, c := range alerts.Conditions() {
		if !tree.leads("README.md", c.Runbook()) {
			t.Errorf("%s: %s leads nowhere", c.Name, c.Runbook())
		}
	}
	if known("qianma_nothing_of_the_kind") {
		t.Error("a metric that there is not was found")
	}
}

// metrics says whether the code has a metric: its name stands there whole, or as a
// beginning that ends in _ with the rest in the same file.
func metrics(t *testing.T, root string) func(string) bool {
	t.Helper()
	words := map[string]map[string]bool{} // by file
	for _, file := range goFiles(t, root) {
		if strings.HasSuffix(file, "_test.go") {
			continue
		}
		raw, err := os.ReadFile(filepath.Join(root, file))
		if err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(string(raw), `"qianma_`) {
			continue
		}
		words[file] = map[string]bool{}
		for _, m := range literal.FindAllStringSubmatch(string(raw), -1) {
			words[file][m[1]] = true
		}
	}
	return func(name string) bool {
		for _, w := range words {
			if w[name] {
				return true
			}
			for begin := range w {
				if rest, ok := strings.CutPrefix(name, begin); ok && strings.HasPrefix(begin, "qianma_") && strings.HasSuffix(begin, "_") && w[rest] {
					return true
				}
			}
		}
		return false
	}
}
