package main

import (
	"bytes"
	"compress/gzip"
	"io/fs"
	"maps"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/fstest"

	"github.com/evanw/esbuild/pkg/api"
)

var files = os.DirFS("..")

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

// The stored bundles come from another run, so this also shows that the build is deterministic.
func TestStoredBundlesAreUpToDate(t *testing.T) {
	stored := map[string][]byte{}
	err := fs.WalkDir(files, "bundled", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			stored[strings.TrimPrefix(name, "bundled/")], err = fs.ReadFile(files, name)
		}
		return err
	})
	if err != nil || !maps.EqualFunc(builtSite(t), stored, bytes.Equal) {
		t.Errorf("the bundles are out of date: run `make pages`, and commit the folder bundled (%v)", err)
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
	for page := range builtSite(t) {
		if path.Ext(page) != ".html" {
			continue
		}
		html, err := fs.ReadFile(files, "site/"+page)
		if err != nil {
			t.Fatal(err)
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
	}
}

// A first visit shows a code with at most 60 KB on the wire. The rest is for headers and answers.
func TestAFirstVisitWeighsLittle(t *testing.T) {
	site := maps.Clone(builtSite(t))
	worker, err := fs.ReadFile(files, "site/sw.js")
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
