package demo

import (
	"bytes"
	_ "embed"
	"html/template"
	"net/url"
	"os"
	"path/filepath"
	"strings"
)

//go:embed frontpage.html
var frontPageHTML string

// frontPage offers the demo's roles and stories. It is a file in the data directory, and no
// route, because its links carry passes.
type frontPage struct {
	Roles     []role
	Poster    string // the link on the inn's poster
	GuestTube string
	Enforced  bool
	Program   string
	Data      string
}

// role is a link as it is printed.
type role struct{ Title, Hint, ChineseHint, URL string }

var chineseTitles = strings.NewReplacer(
	"green ", "绿码", "yellow ", "黄码", "orange ", "橙码", "red ", "红码", "phone", "手机", "family", "一家三口", "booth", "采样点", "lab", "检测机构",
	"office", "疾控专班", "colleague", "专班同事", "approver", "审批人", "operator", "管理员", "gate", "查验点", "ops", "运维",
)

// ChineseTitle translates the title.
func (r role) ChineseTitle() string { return chineseTitles.Replace(r.Title) }

// URL returns the link of the role with a title. A phone's title changes with its colour, so the first role stands in for it.
func (p *frontPage) URL(title string) string {
	for _, r := range p.Roles {
		if r.Title == title {
			return r.URL
		}
	}
	return p.Roles[0].URL
}

// write stores the page and returns its address.
func (p *frontPage) write() (string, error) {
	quote := func(word string) string { return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'" }
	page, err := template.New("").Funcs(template.FuncMap{"quote": quote}).Parse(frontPageHTML)
	if err != nil {
		return "", err
	}
	var html bytes.Buffer
	if err := page.Execute(&html, p); err != nil {
		return "", err
	}
	address := url.URL{Scheme: "file", Path: filepath.Join(p.Data, "demo.html")}
	return address.String(), os.WriteFile(address.Path, html.Bytes(), 0o600)
}
