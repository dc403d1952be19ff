package provincefiles

import (
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"qianma/cluster/problem"
	"qianma/internal/domain/divisions"
)

func TestRead(t *testing.T) {
	for _, c := range []struct {
		name, content string
		want          Files
		refusal       problem.Code
	}{
		{name: "other.txt"},
		{name: noticeFile, content: "\ufeff告知\r\n", want: Files{PrivacyNotice: "告知"}},
		{name: noticeFile, content: "\xb8\xe6", want: Files{PrivacyNotice: "告"}},
		{name: noticeFile, content: "\xb8", refusal: problem.Malformed},
		{name: divisionsFile, content: "43,\xba\xfe\xc4\xcf\n4301,\xb3\xa4\xc9\xb3", want: Files{Divisions: divisions.Table{{Code: "43", Name: "湖南"}, {Code: "4301", Name: "长沙"}}}},
		{name: divisionsFile, content: "43,湖南省\n4301,长沙市", want: Files{Divisions: divisions.Table{{Code: "43", Name: "湖南省"}, {Code: "4301", Name: "长沙市"}}}},
		{name: divisionsFile, content: "43", refusal: problem.Malformed},
		{name: divisionsFile, content: divisions.Guizhou, refusal: problem.Conflict},
	} {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, c.name), []byte(c.content), 0o600); err != nil {
			t.Fatal(err)
		}
		got, err := Read(dir, "430000")
		var refusal problem.Code
		if err != nil {
			refusal = problem.From(err).Code
		}
		if refusal != c.refusal || !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s with %.20q: got %+v, %v", c.name, c.content, got, err)
		}
	}
}

func TestDivisionsAsSpreadsheetsSaveThem(t *testing.T) {
	want := divisions.Table{{Code: "43", Name: "湖南省"}, {Code: "4301", Name: "长沙市"}}
	for _, file := range []string{
		"code,name\r43,湖南省\r4301,长沙市\r",
		"code;name\r\n43;湖南省\r\n4301;长沙市\r\n",
		"43\t湖南省\n4301\t长沙市\n",
		"\t43,湖南省\n\t4301,长沙市\n", // a tab keeps a code from becoming a number
	} {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, divisionsFile), []byte(file), 0o600); err != nil {
			t.Fatal(err)
		}
		if got, err := Read(dir, "430000"); err != nil || !reflect.DeepEqual(got.Divisions, want) {
			t.Errorf("%q gives %v, %v", file, got.Divisions, err)
		}
	}
}
