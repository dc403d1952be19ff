package sheet_test

import (
	"go/build"
	"go/scanner"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestLayersImportDownwards(t *testing.T) {
	layers := []string{"celltext", "grid hl7", "reject", "parse", "schema", "lexicon", "mapping", "record", "hints", "table", "lab doses lists"}
	height := func(name string) int {
		return slices.IndexFunc(layers, func(names string) bool { return slices.Contains(strings.Fields(names), name) })
	}
	for name := range strings.FieldsSeq(strings.Join(layers, " ")) {
		pkg, err := build.ImportDir("internal/"+name, 0)
		if err != nil {
			t.Fatal(err)
		}
		for _, path := range pkg.Imports {
			other, isLayer := strings.CutPrefix(path, "qianma/internal/sheet/internal/")
			if isLayer && height(other) >= height(name) {
				t.Errorf("%s imports %s", name, other)
			}
		}
	}
}

// More words never closed the gap, and each refused somebody's ordinary file.
func TestTheVocabularyOfFreeTextDoesNotGrow(t *testing.T) {
	const frozenAt = 4367 // Chinese characters in the strings of package hints
	pkg, err := build.ImportDir("internal/hints", 0)
	if err != nil {
		t.Fatal(err)
	}
	count, han := 0, regexp.MustCompile(`\p{Han}`)
	for _, name := range pkg.GoFiles {
		source, err := os.ReadFile(filepath.Join(pkg.Dir, name))
		if err != nil {
			t.Fatal(err)
		}
		var s scanner.Scanner
		s.Init(token.NewFileSet().AddFile(name, -1, len(source)), source, nil, 0)
		for _, kind, text := s.Scan(); kind != token.EOF; _, kind, text = s.Scan() {
			count += len(han.FindAllString(text, -1))
		}
	}
	if count > frozenAt {
		t.Errorf("%d characters, and %d when it was frozen: leave new words to senders' profiles", count, frozenAt)
	}
}
