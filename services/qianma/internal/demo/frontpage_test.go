package demo

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

func TestTheFrontPageHasTheManualsPicture(t *testing.T) {
	manual, err := os.ReadFile("../../../../docs/overview.svg")
	if err != nil || string(manual) != overviewSVG {
		t.Errorf("copy docs/overview.svg to this folder (%v)", err)
	}
	_, drawn, _ := strings.Cut(chineseOverview.Replace(overviewSVG), "</title>")
	if english := regexp.MustCompile(`>[a-z][a-z ,;]+<`).FindAllString(drawn, -1); english != nil {
		t.Errorf("not translated: %q", english)
	}
}

func TestTheFrontPageQuotesItsCommands(t *testing.T) {
	p := frontPage{Roles: []role{{}}, Program: "qianma", Data: filepath.Join(t.TempDir(), "a demo")}
	if err := os.Mkdir(p.Data, 0o700); err != nil {
		t.Fatal(err)
	}
	if _, err := p.write(); err != nil {
		t.Fatal(err)
	}
	page, _ := os.ReadFile(filepath.Join(p.Data, "demo.html"))
	if command := "qianma drill run carrier-lost --data &#39;" + p.Data + "&#39;"; strings.Count(string(page), command) != 2 {
		t.Errorf("not both languages have %s", command)
	}
}
