package pages

import (
	"bytes"
	"net/http/httptest"
	"os/exec"
	"path"
	"regexp"
	"testing"

	"qianma/cluster/problem"
	"qianma/internal/provincefiles"
)

// Sources stay at their old paths, from which the stored pages of earlier releases load them.
func TestPagesAssetsAndSourcesAreServed(t *testing.T) {
	site, err := Site(provincefiles.Files{})
	if err != nil {
		t.Fatal(err)
	}
	serve := func(name string) ([]byte, error) {
		w := httptest.NewRecorder()
		err := site.Serve(w, httptest.NewRequest("GET", "/", nil), name)
		return w.Body.Bytes(), err
	}
	servedFrom := func(dir, name string) []byte {
		want, _ := files.ReadFile(path.Join(dir, name)) // a missing file fails below
		got, err := serve(name)
		if err != nil || !bytes.Equal(got, want) {
			t.Errorf("%s is not served from %s (%v)", name, dir, err)
		}
		return got
	}
	each(t, func(name string, _ []byte) {
		switch path.Ext(name) {
		case ".go":
		case ".html":
			for _, asset := range regexp.MustCompile(`assets/[\w-]+\.\w+`).FindAll(servedFrom("bundled", name), -1) {
				servedFrom("bundled", string(asset))
			}
		default:
			servedFrom("site", name)
		}
	})
	for _, name := range []string{"assets/index-0.js", "none.html", "../site/sw.js", "faults.go"} {
		if _, err := serve(name); !problem.Is(err, problem.NotFound) {
			t.Errorf("%s: got %v, want not found", name, err)
		}
	}
}

func TestServersLinkNoJavaScriptCompiler(t *testing.T) {
	linked, err := exec.Command("go", "list", "-deps", "qianma/services/displayd", "qianma/services/codeserverd").Output()
	if err != nil || bytes.Contains(linked, []byte("esbuild")) {
		t.Errorf("a server links esbuild, or go list has failed: %v", err)
	}
}
