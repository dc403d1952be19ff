package locale

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"qianma/internal/sheet"
)

// Every message that the uploader passes to this package has a translation that takes the same arguments.
func TestEveryMessageIsTranslated(t *testing.T) {
	call, verb := regexp.MustCompile(`locale\.(?:Text|Sprintf)\(("(?:[^"\\]|\\.)*")`), regexp.MustCompile(`%[a-z]`)
	for _, dir := range []string{"../reading", "../../upload", "../../../qianma-upload"} {
		files, _ := filepath.Glob(filepath.Join(dir, "*.go"))
		if len(files) == 0 {
			t.Fatal(dir, "has no sources")
		}
		for _, file := range files {
			source, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			for _, found := range call.FindAllStringSubmatch(string(source), -1) {
				english, _ := strconv.Unquote(found[1])
				if translation := zh().Texts[english]; translation == "" || !slices.Equal(verb.FindAllString(english, -1), verb.FindAllString(translation, -1)) {
					t.Errorf("%s: zh.json has %q for %q", file, translation, english)
				}
			}
		}
	}
}

func TestFaultsAndNotesReadAsOnThePages(t *testing.T) {
	SetChinese(true)
	defer SetChinese(false)
	var s sheet.Summary
	s.Note("remark", "line %d is a total", 7)
	if got := Notes(&s)[0] + Fault("tube_full", ""); !strings.Contains(got, "第 7 行") || !strings.Contains(got, "试管已满") {
		t.Error(got)
	}
}

func TestAnOrdinaryReportHasNoEnglish(t *testing.T) {
	SetChinese(true)
	defer SetChinese(false)
	var s sheet.Summary
	s.Note("profile", "read with the profile %s", "1, pool=10, tested_at=reported_at")
	report := Notes(&s)[0]
	for _, code := range []string{"check_digit", "birth_date", "other_kind"} {
		report += Fault(code, code)
	}
	if regexp.MustCompile(`[a-z]`).MatchString(report) {
		t.Error(report)
	}
}
