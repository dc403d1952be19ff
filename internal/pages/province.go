package pages

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"html"
	"path"
	"strings"

	"qianma/internal/domain/divisions"
	"qianma/internal/provincefiles"
)

// noticePage is also known to display, whose page /plain links to it.
const noticePage = "privacy.html"

const noticeTemplate = `<!doctype html>
<html lang="zh-Hans"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
<title>个人信息处理告知 Privacy notice</title><link rel="stylesheet" href="/page/style.css"></head>
<body><main><h1>个人信息处理告知 Privacy notice</h1>
%s</main></body></html>
`

// overlay adds a province's own files to the bundled pages.
type overlay struct {
	bundled func(name string) ([]byte, error)
	files   map[string][]byte
	head    string // goes before a page's scripts
	footer  string
}

func newOverlay(bundled func(name string) ([]byte, error), own provincefiles.Files) (*overlay, error) {
	o := &overlay{bundled: bundled, files: map[string][]byte{}}
	var links []string
	if own.PrivacyNotice != "" {
		o.files[noticePage] = fmt.Appendf(nil, noticeTemplate, paragraphs(own.PrivacyNotice))
		links = append(links, `<a href="/page/`+noticePage+`">个人信息处理告知 Privacy notice</a>`)
	}
	if own.ICPFiling != "" {
		links = append(links, `<a href="https://beian.miit.gov.cn/" rel="noreferrer">`+html.EscapeString(own.ICPFiling)+`</a>`)
	}
	if len(links) > 0 {
		o.footer = `<footer id="legal">` + strings.Join(links, " ") + "</footer>"
	}
	if own.Divisions == nil {
		return o, nil
	}
	return o, o.addDivisions(own.Divisions)
}

// addDivisions makes every page load the province's division names, which places.js then uses instead of Guizhou's.
func (o *overlay) addDivisions(table divisions.Table) error {
	names := map[string]string{}
	for _, d := range table {
		names[d.Code] = d.Name
	}
	object, err := json.Marshal(names)
	asset := fmt.Sprintf("assets/divisions-%.6x.js", sha256.Sum256(object))
	o.files[asset] = fmt.Appendf(nil, "var OWN_DIVISIONS = %s;", object)
	o.head = `<script defer src="/` + asset + `"></script>`
	return err
}

// paragraphs makes a paragraph of HTML from each line of text.
func paragraphs(text string) string {
	var out strings.Builder
	for line := range strings.Lines(text) {
		if line = strings.TrimSpace(line); line != "" {
			fmt.Fprintf(&out, "<p>%s</p>\n", html.EscapeString(line))
		}
	}
	return out.String()
}

func (o *overlay) read(name string) ([]byte, error) {
	if content, ok := o.files[name]; ok {
		return content, nil
	}
	content, err := o.bundled(name)
	if err != nil || path.Ext(name) != ".html" {
		return content, err
	}
	page := strings.Replace(string(content), "</title>", "</title>"+o.head, 1)
	if before, after, found := strings.CutLast(page, "</main>"); found {
		page = before + "</main>" + o.footer + after
	}
	return []byte(page), nil
}
