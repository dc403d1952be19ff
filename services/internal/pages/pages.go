package pages

import (
	"crypto/sha256"
	"embed"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"sync"

	"qianma/cluster/divisions"
	"qianma/cluster/release"
	"qianma/cluster/web"
	"qianma/services/internal/provincefiles"
)

//go:embed site src
var files embed.FS

const phonePage = "index.html"

// Site returns every page with its assets. Each page is bundled when it is first requested, so no
// API request waits for a page, and no citizen waits for the staff's pages.
func Site(own provincefiles.Files) (*web.Static, error) {
	version, err := digest(files, own)
	if err != nil {
		return nil, err
	}
	b, err := newBundler(files)
	if err != nil {
		return nil, err
	}
	o, err := newOverlay(b.read, own)
	if err != nil {
		return nil, err
	}
	return web.NewLazyStatic(version, o.read), nil
}

// digest identifies the sources without bundling them.
func digest(sources fs.FS, own provincefiles.Files) (string, error) {
	sum := sha256.New()
	fmt.Fprintln(sum, release.Number, divisions.Guizhou, own)
	err := fs.WalkDir(sources, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		content, err := fs.ReadFile(sources, name)
		fmt.Fprintf(sum, "%s %x\n", name, sha256.Sum256(content))
		return err
	})
	return fmt.Sprintf("%.8x", sum.Sum(nil)), err
}

// bundler bundles each page once, on demand. It is safe for concurrent use.
type bundler struct {
	sources fs.FS
	pages   map[string]func() ([]byte, error) // each returns its page's HTML, and adds to assets
	assets  sync.Map                          // []byte by name
}

func newBundler(sources fs.FS) (*bundler, error) {
	b := &bundler{sources: sources, pages: map[string]func() ([]byte, error){}}
	paths, err := fs.Glob(sources, "site/*.html")
	for _, file := range paths {
		page := strings.TrimPrefix(file, "site/")
		b.pages[page] = sync.OnceValues(func() ([]byte, error) { return b.bundle(page) })
	}
	return b, err
}

// read returns a page, an asset, or any other file of the folder site as it is.
func (b *bundler) read(name string) ([]byte, error) {
	if page := b.pages[name]; page != nil {
		return page()
	}
	if strings.HasPrefix(name, "assets/") {
		return b.asset(name)
	}
	return fs.ReadFile(b.sources, "site/"+name)
}

// asset bundles pages, the phone's first, until the asset exists: another process may have served its page.
func (b *bundler) asset(name string) ([]byte, error) {
	candidates := append([]string{phonePage}, slices.Sorted(maps.Keys(b.pages))...)
	for {
		if content, ok := b.assets.Load(name); ok {
			return content.([]byte), nil
		}
		if len(candidates) == 0 {
			return nil, fs.ErrNotExist
		}
		if _, err := b.read(candidates[0]); err != nil {
			return nil, err
		}
		candidates = candidates[1:]
	}
}

func (b *bundler) bundle(page string) ([]byte, error) {
	source, err := fs.ReadFile(b.sources, "site/"+page)
	if err != nil {
		return nil, err
	}
	builder := pageBuilder{sources: b.sources, name: strings.TrimSuffix(page, ".html"), assets: map[string][]byte{}}
	html, err := builder.build(string(source))
	if err != nil {
		return nil, fmt.Errorf("bundling %s: %v", page, err) // not wrapped: a missing source must not read as a missing page
	}
	for name, content := range builder.assets {
		b.assets.Store(name, content)
	}
	return []byte(html), nil
}
