package pages

import (
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

	"qianma/internal/domain/divisions"
	"qianma/internal/provincefiles"
)

func TestPagesShowTheProvincesOwnFiles(t *testing.T) {
	builtIn, err := Site(provincefiles.Files{})
	if err != nil {
		t.Fatal(err)
	}
	site, err := Site(provincefiles.Files{PrivacyNotice: "处理者\r\n\r\n<b>", ICPFiling: "湘ICP备<1>号", Divisions: divisions.Table{{Code: "43", Name: "湖南省"}}})
	if err != nil {
		t.Fatal(err)
	}
	if builtIn.Has(noticePage) || builtIn.Version() == site.Version() {
		t.Error("a province without files has a notice, or phones would keep their stored pages")
	}
	serve := func(name string) string {
		w := httptest.NewRecorder()
		if err := site.Serve(w, httptest.NewRequest("GET", "/", nil), name); err != nil {
			t.Fatal(err)
		}
		return w.Body.String()
	}
	firstScript := regexp.MustCompile(`<script defer src="/([^"]+)"`).FindStringSubmatch(serve("index.html"))[1]
	for name, want := range map[string]string{
		"index.html":  `href="/page/privacy.html"`,
		"office.html": "湘ICP备&lt;1&gt;号",
		"ops.html":    `id="legal"`,
		noticePage:    "<p>处理者</p>\n<p>&lt;b&gt;</p>",
		firstScript:   `{"43":"湖南省"}`,
	} {
		if n := strings.Count(serve(name), want); n != 1 {
			t.Errorf("%s has %s %d times", name, want, n)
		}
	}
}
