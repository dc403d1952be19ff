package main

import (
	"slices"
	"strings"
	"testing"
)

func TestAffectedBy(t *testing.T) {
	packages := graph{
		"qianma/base":    {},
		"qianma/fixture": {Deps: []string{"qianma/base"}},
		"qianma/tested":  {XTestImports: []string{"qianma/fixture"}},
		"qianma/top":     {Deps: []string{"qianma/tested"}},
		"qianma/reader":  {testSource: `read("../docs/columns.md"); read(dir, "alerts.yaml"); create("base.go")`},
	}
	for file, want := range map[string]string{
		"base/base.go":        "base fixture tested",
		"base/embedded/a.csv": "base fixture tested",
		"base/base_test.go":   "base",
		"base/testdata/a.txt": "base",
		"tested/tested.go":    "tested top",
		"go.mod":              "base fixture reader tested top",
		"docs/README.md":      "",
		"docs/columns.md":     "reader",
		"top/alerts.yaml":     "reader top",
		"docs/mns.md":         "",
		"":                    "",
	} {
		var got []string
		for _, importPath := range packages.affectedBy([]string{file}) {
			if !slices.Contains(sourceReaders, importPath) {
				got = append(got, strings.TrimPrefix(importPath, "qianma/"))
			}
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%q affects %q, want %q", file, got, want)
		}
	}
	if got := packages.affectedBy([]string{"docs/README.md"}); !slices.Contains(got, "qianma/services") {
		t.Errorf("a changed page affects %q, and not the tests of the manual", got)
	}
}
