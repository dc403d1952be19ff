package main

import (
	"crypto/sha256"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
)

// A page lists its sources in these forms, one tag a line. Scripts with data-chunk go into a
// bundle of that name, which loadChunk in client.js fetches on demand.
var (
	scriptTag = regexp.MustCompile(`<script (?:defer|data-chunk="(\w+)") src="([^"]+)"></script>\n`)
	styleTag  = regexp.MustCompile(`<link rel="stylesheet" href="([^"]+)">\n`)
	fileURL   = regexp.MustCompile(`"/page/[\w/-]+\.\w+"`)
)

// loadNotice stays on a page whose bundle did not run.
const loadNotice = `<p id="unloaded" class="notice" role="alert">页面还没有加载完成，正在重试。The page has not loaded yet; trying again. ` +
	`<a href="">重新加载 Reload</a> · <a href="/plain">简易版健康码 Basic health code</a></p>` + "\n"

// pageBuilder bundles one page.
type pageBuilder struct {
	sources fs.FS
	name    string
	assets  map[string][]byte // everything that the page may load
}

// build returns the page's HTML with bundles in place of its sources.
func (b *pageBuilder) build(html string) (string, error) {
	var styles []string
	for _, tag := range styleTag.FindAllStringSubmatch(html, -1) {
		styles = append(styles, tag[1])
	}
	type bundle struct {
		name, tag string
		sources   []string
	}
	const deferred = `<script defer src="%s"></script>`
	scripts := scriptsByChunk(html)
	bundles := []bundle{
		{b.name + ".css", `<link rel="stylesheet" href="%s">`, styles},
		{b.name + ".js", deferred, scripts[""]},
		{"retry.js", deferred, []string{"/src/shared/retry.ts"}},
	}
	delete(scripts, "")
	for _, chunk := range slices.Sorted(maps.Keys(scripts)) {
		bundles = append(bundles, bundle{chunk + ".js", `<meta name="chunk-` + chunk + `" content="%s">`, scripts[chunk]})
	}

	var head strings.Builder
	for _, bundle := range bundles {
		url, err := b.addAsset(bundle.name, bundle.sources...)
		if err != nil {
			return "", err
		}
		fmt.Fprintf(&head, bundle.tag+"\n", url)
	}
	html, err := b.rewriteURLs(styleTag.ReplaceAllString(scriptTag.ReplaceAllString(html, ""), ""))
	// The service worker reads its list from the page, so the two are always of one build.
	fmt.Fprintf(&head, "<meta name=\"assets\" content=\"/%s\">\n", strings.Join(slices.Sorted(maps.Keys(b.assets)), " /"))
	return strings.NewReplacer("</head>", head.String()+"</head>", "<main>\n", "<main>\n"+loadNotice).Replace(html), err
}

// scriptsByChunk returns the URLs of a page's scripts in order. The main bundle has the key "".
// It begins with Preact if the page has a component, so that all bundles share one copy.
func scriptsByChunk(html string) map[string][]string {
	scripts := map[string][]string{}
	if strings.Contains(html, `.tsx"`) {
		scripts[""] = []string{"/page/preact/preact.js", "/page/preact/hooks.js"}
	}
	for _, tag := range scriptTag.FindAllStringSubmatch(html, -1) {
		scripts[tag[1]] = append(scripts[tag[1]], tag[2])
	}
	return scripts
}

// addAsset joins and minifies the sources, and returns the URL of the result, which has its hash.
func (b *pageBuilder) addAsset(name string, sources ...string) (url string, err error) {
	content, err := join(b.sources, sources)
	if err != nil {
		return "", err
	}
	if content, err = b.rewriteURLs(content); err != nil {
		return "", err
	}
	minified, err := minify(name, content)
	if err != nil {
		return "", err
	}
	ext := path.Ext(name)
	hashed := fmt.Sprintf("assets/%s-%.6x%s", strings.TrimSuffix(name, ext), sha256.Sum256(minified), ext)
	b.assets[hashed] = minified
	return "/" + hashed, nil
}

// rewriteURLs makes an asset of each "/page/FILE" in the text, and puts the asset's URL in its place.
func (b *pageBuilder) rewriteURLs(text string) (string, error) {
	for _, quoted := range fileURL.FindAllString(text, -1) {
		source := strings.Trim(quoted, `"`)
		url, err := b.addAsset(path.Base(source), source)
		if err != nil {
			return "", err
		}
		text = strings.ReplaceAll(text, quoted, `"`+url+`"`)
	}
	return text, nil
}

// join concatenates the files at the URLs.
func join(sources fs.FS, urls []string) (string, error) {
	var parts []string
	if len(urls) > 1 && path.Ext(urls[0]) != ".css" {
		parts = append(parts, `"use strict";`)
	}
	for _, url := range urls {
		content, err := readSource(sources, url)
		if err != nil {
			return "", err
		}
		parts = append(parts, string(content))
	}
	return strings.Join(parts, "\n"), nil
}

// readSource returns the content for a URL in a page. A module under /src/ is compiled with its imports.
func readSource(sources fs.FS, url string) ([]byte, error) {
	if generate := generated[url]; generate != nil {
		return generate()
	}
	if name, ok := strings.CutPrefix(url, "/page/"); ok {
		return fs.ReadFile(sources, "site/"+name)
	}
	return compileModule(sources, strings.TrimPrefix(url, "/"))
}
