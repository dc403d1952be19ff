package pages

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

func each(t *testing.T, fn func(name string, raw []byte)) {
	t.Helper()
	n := 0
	err := fs.WalkDir(files, "site", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		raw, err := fs.ReadFile(files, name)
		if err != nil {
			return err
		}
		n++
		fn(strings.TrimPrefix(name, "site/"), raw)
		return nil
	})
	if err != nil || n < 10 {
		t.Fatalf("%d files were read: %v", n, err)
	}
}

// A view without its element stays empty, in silence.
func TestEachViewOfTheOfficeHasItsPlace(t *testing.T) {
	page, err := files.ReadFile("site/office.html")
	if err != nil {
		t.Fatal(err)
	}
	view, n := regexp.MustCompile(`(?m)^views\.(\w+) =`), 0
	each(t, func(name string, raw []byte) {
		for _, m := range view.FindAllStringSubmatch(string(raw), -1) {
			if n++; !bytes.Contains(page, []byte(`data-view="`+m[1]+`"`)) || !bytes.Contains(page, []byte(`id="`+m[1]+`View"`)) {
				t.Errorf("office.html has no place for the view %s of %s", m[1], name)
			}
		}
	})
	if n == 0 {
		t.Error("no view was found")
	}
}

// Every prefecture and county has its name on the pages, in both languages.
func TestPlacesAreThoseOfTheProvince(t *testing.T) {
	raw, err := files.ReadFile("site/places.js")
	if err != nil {
		t.Fatal(err)
	}
	names := map[string]string{}
	for _, m := range regexp.MustCompile(`(\d{2,6})(\p{Han}+)[A-Z][a-z']+`).FindAllStringSubmatch(string(raw), -1) {
		names[m[1]] = m[2]
	}
	divisions, err := os.ReadFile("../domain/divisions/guizhou.csv")
	if err != nil {
		t.Fatal(err)
	}
	n := 0
	for line := range strings.Lines(string(divisions)) {
		cells := strings.Split(line, ",")
		if len(cells[0]) > 6 || cells[0] == "code" {
			continue
		}
		n++
		if first := string([]rune(cells[1])[:2]); !strings.HasPrefix(names[cells[0]], first) {
			t.Errorf("%s is %s, and the pages say %q", cells[0], cells[1], names[cells[0]])
		}
	}
	if n != len(names) {
		t.Errorf("the pages name %d divisions, and there are %d", len(names), n)
	}
}

// Every note of the reader of files has its Chinese, but for how it took a column without a header.
func TestNotesAreWorded(t *testing.T) {
	worded, err := files.ReadFile("site/faults.js")
	sources, _ := filepath.Glob("../sheet/*.go")
	layers, _ := filepath.Glob("../sheet/internal/*/*.go")
	sources = append(sources, layers...)
	if err != nil || len(sources) == 0 {
		t.Fatal("there is nothing to compare", err)
	}
	note := regexp.MustCompile(`(?:\.Note|\.Warn|\.NoteOpened|\.NoteName|NewNote)\("(\w+)"`)
	for _, name := range sources {
		raw, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range note.FindAllSubmatch(raw, -1) {
			if code := string(m[1]); code != "layout" && !bytes.Contains(worded, []byte("\n  "+code+": ")) {
				t.Errorf("faults.js lacks the note %s of %s", code, name)
			}
		}
	}
}

// Every refusal of a grant, a confirmation or a revocation names its cause, and the office's page
// has Chinese for it that says what to do. Its code alone would be worded as that of a decision.
func TestRefusalsOfGrantsAreWorded(t *testing.T) {
	worded, err := files.ReadFile("site/office-texts.js")
	if err != nil {
		t.Fatal(err)
	}
	cause := regexp.MustCompile(`(?:With\("cause", |\binvalid\(|\brefuse\()"([^"]+)"`)
	for name, notOfThePage := range map[string]int{"grants.go": 0, "desk/grants.go": 0, "policy.go": 1} { // that of the setting
		raw, err := os.ReadFile("../../cluster/access/" + name)
		if err != nil {
			t.Fatal(err)
		}
		made := bytes.Count(raw, []byte("problem.New(")) + bytes.Count(raw, []byte("refusals[wrong"))
		if bare := made - notOfThePage - bytes.Count(raw, []byte(`With("cause", `)); bare != 0 {
			t.Errorf("%d refusals of %s name no cause", bare, name)
		}
		for _, m := range cause.FindAllSubmatch(raw, -1) {
			if !regexp.MustCompile(`\n    ` + regexp.QuoteMeta(string(m[1])) + `: "\p{Han}[^"]*：请`).Match(worded) {
				t.Errorf("office-texts.js does not say in Chinese what to do about %q of %s", m[1], name)
			}
		}
	}
}
