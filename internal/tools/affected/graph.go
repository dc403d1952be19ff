package main

import (
	"maps"
	"path"
	"slices"
	"strings"
)

const modulePath = "qianma"

// sourceReaders are the packages whose tests read the manual or the source of packages that they
// do not import. Every change affects them.
var sourceReaders = []string{
	"qianma/cluster/release", "qianma/services", "qianma/services/qianma",
	"qianma/internal/pages", "qianma/internal/pages/bundle", "qianma/internal/tools/pbgen",
}

// goPackage has the fields of `go list`. Deps is transitive; the imports of tests are direct.
type goPackage struct {
	ImportPath                      string
	Deps, TestImports, XTestImports []string
	Dir                             string
	TestGoFiles, XTestGoFiles       []string

	testSource string // the text of all test files
}

// testsMention reports whether the package's tests probably read a file: they quote its name, alone or
// at the end of a path. It ignores Go files, which the import graph covers.
func (p goPackage) testsMention(file string) bool {
	if file == "" || path.Ext(file) == ".go" {
		return false
	}
	name := path.Base(file) + `"`
	return strings.Contains(p.testSource, `"`+name) || strings.Contains(p.testSource, "/"+name)
}

// graph holds the module's packages by import path.
type graph map[string]goPackage

// affectedBy returns the sorted import paths of the packages whose tests depend on any of the files.
func (g graph) affectedBy(files []string) []string {
	if slices.Contains(files, "go.mod") {
		return slices.Sorted(maps.Keys(g))
	}
	affected := slices.Clone(sourceReaders)
	changed := map[string]bool{}
	for _, file := range files {
		owner, found := g.owner(file)
		if !found {
			continue
		}
		if onlyForTests(file) {
			affected = append(affected, owner)
		} else {
			changed[owner] = true
		}
	}
	isChanged := func(importPath string) bool { return changed[importPath] }
	isRebuilt := func(importPath string) bool {
		return changed[importPath] || slices.ContainsFunc(g[importPath].Deps, isChanged)
	}
	for importPath, p := range g {
		testsAreRebuilt := slices.ContainsFunc(slices.Concat(p.TestImports, p.XTestImports), isRebuilt)
		if isRebuilt(importPath) || testsAreRebuilt || slices.ContainsFunc(files, p.testsMention) {
			affected = append(affected, importPath)
		}
	}
	slices.Sort(affected)
	return slices.Compact(affected)
}

// owner returns the package in the nearest folder above a file, which is the package that can embed the file.
func (g graph) owner(file string) (importPath string, found bool) {
	for dir := path.Dir(path.Join(modulePath, file)); dir != "."; dir = path.Dir(dir) {
		if _, found := g[dir]; found {
			return dir, true
		}
	}
	return "", false
}

func onlyForTests(file string) bool {
	return strings.HasSuffix(file, "_test.go") || strings.Contains(file, "/testdata/")
}
