package demo

import (
	"bytes"
	_ "embed"
	"encoding/base64"
	"html/template"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

//go:embed frontpage.html
var frontPageHTML string

// overviewSVG is a copy of docs/overview.svg.
//
//go:embed overview.svg
var overviewSVG string

var chineseOverview = strings.NewReplacer(
	">nucleic<", ">核酸检测<", ">vaccine<", ">疫苗<", ">middle store<", ">中间库<", ">display<", ">亮码<", ">code server<", ">亮码服务器<",
	">circuit breaker<", ">熔断器<", ">carrier unicom<", ">联通机房<", ">carrier mobile<", ">移动机房<",
	">facts flow both ways; each carrier serves alone<", ">数据双向同步，每个机房都能独立服务<",
	">writes<", ">写入<", ">testing sites,<", ">采样点、<", ">labs, clinics<", ">检测和接种机构<",
	">reads<", ">读取<", ">phones, gates,<", ">手机、查验点、<", ">officers<", ">疾控专班<",
)

// frontPage presents the design's five experiments, and the demo's stories and roles. It is a file in the data
// directory and not an HTTP route, because its links contain access tokens.
type frontPage struct {
	Roles     []role
	Poster    string // the link on the inn's poster
	GuestTube string
	Program   string
	Data      string
}

// role is a link as it is printed.
type role struct{ Title, Hint, ChineseHint, URL string }

var chineseTitles = strings.NewReplacer(
	"green ", "绿码", "yellow ", "黄码", "orange ", "橙码", "red ", "红码", "phone", "手机", "family", "一家三口", "booth", "采样点", "upload", "上传表格", "lab", "检测机构",
	"office", "疾控专班", "colleague", "专班同事", "approver", "审批人", "operator", "管理员", "gate", "查验点", "ops", "运维",
)

// ChineseTitle translates the title.
func (r role) ChineseTitle() string { return chineseTitles.Replace(r.Title) }

// URL returns the link of the role with the given title. A phone's title changes with its colour, so the first role is
// the fallback.
func (p *frontPage) URL(title string) string {
	for _, r := range p.Roles {
		if r.Title == title {
			return r.URL
		}
	}
	return p.Roles[0].URL
}

// Overview returns the picture of the architecture, in English or Chinese, as a URL.
func (*frontPage) Overview(chinese bool) template.URL {
	picture := overviewSVG
	if chinese {
		picture = chineseOverview.Replace(picture)
	}
	return template.URL("data:image/svg+xml;base64," + base64.StdEncoding.EncodeToString([]byte(picture)))
}

// Command returns a command line that acts on the demo.
func (p *frontPage) Command(args string) string {
	return quote(p.Program) + " " + args + " --data " + quote(p.Data)
}

// Tour returns the command line of the tour, which has a province of its own.
func (p *frontPage) Tour() string { return quote(p.Program) + " tour" }

var plainWord = regexp.MustCompile(`^[\w./-]+$`)

// quote quotes a string as one word for a shell.
func quote(word string) string {
	if plainWord.MatchString(word) {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}

// program returns a name of this program that works in any directory.
func program() string {
	if path, err := filepath.Abs(os.Args[0]); err == nil && strings.Contains(os.Args[0], "/") {
		return path
	}
	return os.Args[0]
}

// write stores the page and returns its address.
func (p *frontPage) write() (string, error) {
	page, err := template.New("").Parse(frontPageHTML)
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
