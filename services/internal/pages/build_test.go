package pages

import (
	"bytes"
	"compress/gzip"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/fstest"

	"github.com/evanw/esbuild/pkg/api"
)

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
	site := builtSite(t)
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
	source, err := fs.ReadFile(files, "site/client.js")
	if err != nil || !bytes.Equal(builtSite(t)["client.js"], source) {
		t.Errorf("/page/client.js is not served (%v)", err)
	}
}

// BenchmarkBuild is what the first request for a page costs a process.
func BenchmarkBuild(b *testing.B) {
	b.ReportAllocs()
	for b.Loop() {
		if _, err := build(files); err != nil {
			b.Fatal(err)
		}
	}
}
