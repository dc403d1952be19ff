// Command bundle compiles the pages' sources into the folder bundled, which the servers embed.
// Run it from the root of the repository, with `make pages`. Its output is deterministic.
package main

import (
	"fmt"
	"io/fs"
	"log"
	"maps"
	"os"
	"path"
	"path/filepath"
	"strings"
)

const pagesDir = "internal/pages"

func main() {
	site, err := build(os.DirFS(pagesDir))
	if err == nil {
		err = write(filepath.Join(pagesDir, "bundled"), site)
	}
	if err != nil {
		log.SetFlags(0)
		log.Fatal("bundle: ", err)
	}
}

// build returns all pages and their assets, by name.
func build(sources fs.FS) (map[string][]byte, error) {
	entries, err := fs.ReadDir(sources, "site")
	if err != nil {
		return nil, err
	}
	site := map[string][]byte{}
	for _, entry := range entries {
		name, isPage := strings.CutSuffix(entry.Name(), ".html")
		if !isPage {
			continue
		}
		source, err := fs.ReadFile(sources, path.Join("site", entry.Name()))
		if err != nil {
			return nil, err
		}
		builder := pageBuilder{sources: sources, name: name, assets: map[string][]byte{}}
		html, err := builder.build(string(source))
		if err != nil {
			return nil, fmt.Errorf("%s: %w", entry.Name(), err)
		}
		site[entry.Name()] = []byte(html)
		maps.Copy(site, builder.assets)
	}
	return site, nil
}

// write replaces the contents of a folder.
func write(dir string, site map[string][]byte) error {
	if err := os.RemoveAll(dir); err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Join(dir, "assets"), 0o755); err != nil {
		return err
	}
	for name, content := range site {
		if err := os.WriteFile(filepath.Join(dir, name), content, 0o644); err != nil {
			return err
		}
	}
	return nil
}
