package pages

import (
	"bytes"
	"compress/gzip"
	"errors"
	"io/fs"
	"maps"
	"net/http/httptest"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/fstest"

	"github.com/evanw/esbuild/pkg/api"

	"qianma/services/internal/provincefiles"
)

// build returns all pages and their assets, by name.
func build(sources fs.FS) (map[string][]byte, error) {
	b, err := newBundler(sources)
	if err != nil {
		return nil, err
	}
	site := map[string][]byte{}
	for page := range b.pages {
		if site[page], err = b.read(page); err != nil {
			return nil, err
		}
	}
	for name, content := range b.assets.Range {
		site[name.(string)] = content.([]byte)
	}
	return site, nil
}

var buildOnce = sync.OnceValues(func() (map[string][]byte, error) { return build(files) })

func builtSite(t *testing.T) map[string][]byte {
	t.Helper()
	site, err := buildOnce()
	if err != nil {
		t.Fatal(err)
	}
	return site
}

var assetName = regexp.MustCompile(`assets/[\w-]+\.\w+`)

// A page from one display loads its assets from another, so all must agree on the names.
func TestBuildIsDeterministic(t *testing.T) {
	again, err := build(files)
	if err != nil || !maps.EqualFunc(builtSite(t), again, bytes.Equal) {
		t.Errorf("two builds differ (%v)", err)
	}
}

func TestChangedSourceRenamesItsBundle(t *testing.T) {
	sources := fstest.MapFS{}
	for name, content := range map[string]string{
		"site/a.html":         "<script defer src=\"/src/a.ts\"></script>\n</head>",
		"src/a.ts":            `import { n } from "./b"; window.show?.(n, "/page/c.svg");`,
		"src/b.ts":            `export const n: number = 1;`,
		"site/c.svg":          `1`,
		"src/shared/retry.ts": ``,
	} {
		sources[name] = &fstest.MapFile{Data: []byte(content)}
	}
	bundleName := func() string {
		site, err := build(sources)
		name := string(regexp.MustCompile(`assets/a-\w+\.js`).Find(site["a.html"]))
		if err != nil || bytes.Contains(site[name], []byte("?.")) {
			t.Fatalf("no bundle for old browsers: %s (%v)", site[name], err)
		}
		return name
	}
	for _, file := range []string{"src/b.ts", "site/c.svg"} {
		before := bundleName()
		sources[file].Data = bytes.ReplaceAll(sources[file].Data, []byte("1"), []byte("2"))
		if bundleName() == before {
			t.Errorf("%s changed, and the bundle is still %s", file, before)
		}
	}
	delete(sources, "src/b.ts")
	if _, err := build(sources); err == nil {
		t.Error("a missing module is no error")
	}
}

// The service worker stores what a page lists. Anything else would be missing offline.
func TestPagesListAllTheirAssets(t *testing.T) {
	site := builtSite(t)
	for page, html := range site {
		if path.Ext(page) != ".html" {
			continue
		}
		listed := assetName.FindAllString(regexp.MustCompile(`<meta name="assets".*`).FindString(string(html)), -1)
		for _, name := range append(listed, page) {
			content := string(site[name])
			if content == "" || strings.Contains(content, "/page/") {
				t.Errorf("%s of %s is missing, or loads a file that is not bundled", name, page)
			}
			for _, needed := range assetName.FindAllString(content, -1) {
				if !slices.Contains(listed, needed) {
					t.Errorf("%s needs %s, which %s does not list", name, needed, page)
				}
			}
		}
	}
}

// In classic scripts a second function of the same name silently replaces the first. Compiled as
// one module, that is an error, and a repeated key among the texts is a warning.
func TestScriptsOfAPageCompileWithoutWarnings(t *testing.T) {
	each(t, func(page string, html []byte) {
		if path.Ext(page) != ".html" {
			return
		}
		urls := slices.Concat(slices.Collect(maps.Values(scriptsByChunk(string(html))))...)
		script, err := join(files, urls)
		if err != nil {
			t.Fatal(err)
		}
		result := api.Transform(script+"\nexport {}", api.TransformOptions{Sourcefile: page})
		if err := asError(append(result.Errors, result.Warnings...)); err != nil {
			t.Error(err)
		}
	})
}

// A first visit shows a code with at most 60 KB on the wire. The rest is for headers and answers.
func TestAFirstVisitWeighsLittle(t *testing.T) {
	site := maps.Clone(builtSite(t))
	worker, err := files.ReadFile("site/sw.js")
	if err != nil {
		t.Fatal(err)
	}
	site["sw.js"] = worker
	loaded := []string{"index.html", "sw.js"}
	for _, tag := range regexp.MustCompile(`(?:src|href)="/(assets/[^"]+)"`).FindAllSubmatch(site["index.html"], -1) {
		loaded = append(loaded, string(tag[1]))
	}
	var wire bytes.Buffer
	for _, name := range loaded {
		w, _ := gzip.NewWriterLevel(&wire, gzip.BestCompression) // as the server compresses
		if _, err := w.Write(site[name]); err != nil || w.Close() != nil {
			t.Fatal(err)
		}
	}
	t.Logf("%d bytes in %s", wire.Len(), loaded)
	if len(loaded) < 4 || wire.Len() > 52_000 {
		t.Error("the phone's page weighs too much, or lacks its bundles")
	}
}

func TestSourcesStayAtTheirOldPaths(t *testing.T) {
	site, err := Site(provincefiles.Files{})
	if err != nil {
		t.Fatal(err)
	}
	each(t, func(name string, want []byte) {
		if path.Ext(name) == ".html" {
			want = builtSite(t)[name]
		}
		w := httptest.NewRecorder()
		if err := site.Serve(w, httptest.NewRequest("GET", "/", nil), name); err != nil || !bytes.Equal(w.Body.Bytes(), want) {
			t.Errorf("/page/%s is not served (%v)", name, err)
		}
	})
}

// Behind a proxy, a process is asked for the assets of a page that another process has served.
func TestAssetsAreBundledOnDemand(t *testing.T) {
	b, err := newBundler(files)
	if err != nil {
		t.Fatal(err)
	}
	site := builtSite(t)
	readAssets := func(page string) {
		for _, name := range assetName.FindAllString(string(site[page]), -1) {
			if got, err := b.read(name); err != nil || !bytes.Equal(got, site[name]) {
				t.Errorf("%s of %s is not served (%v)", name, page, err)
			}
		}
	}
	readAssets(phonePage)
	for name := range b.assets.Range {
		if !bytes.Contains(site[phonePage], []byte(name.(string))) {
			t.Errorf("a phone waited for %s", name)
		}
	}
	for page := range b.pages {
		readAssets(page)
	}
	for _, name := range []string{"assets/index-0.js", "none.html", "../site/sw.js"} {
		if _, err := b.read(name); !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("%s: got %v, want no such file", name, err)
		}
	}
}

// BenchmarkFirstPhone is what the first request for the phone's page costs a process.
func BenchmarkFirstPhone(b *testing.B) {
	b.ReportAllocs()
	for b.Loop() {
		site, err := Site(provincefiles.Files{})
		if err == nil {
			err = site.Serve(httptest.NewRecorder(), httptest.NewRequest("GET", "/", nil), phonePage)
		}
		if err != nil {
			b.Fatal(err)
		}
	}
}
