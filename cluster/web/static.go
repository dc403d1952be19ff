package web

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io/fs"
	"maps"
	"net/http"
	"path"
	"slices"
	"strings"
	"sync"

	"qianma/cluster/problem"
)

// Static holds the files of a page in memory, each with its type, an entity tag
// and a compressed form. It is safe for concurrent use.
type Static struct {
	once          sync.Once
	load          func() (map[string][]byte, error)
	sourceVersion func() string // nil: the version is that of the loaded files

	err     error // of loading
	files   map[string]*staticFile
	version string
}

type staticFile struct {
	raw       []byte
	zipped    func() []byte // compresses at its first call
	kind, tag []string      // header values; nobody may write to them
}

// staticKinds are the types of the files that a page may consist of.
var staticKinds = map[string]string{
	".html": "text/html; charset=utf-8", ".js": "text/javascript; charset=utf-8", ".css": "text/css; charset=utf-8",
	".svg": "image/svg+xml", ".png": "image/png", ".webmanifest": "application/manifest+json", ".txt": "text/plain; charset=utf-8",
}

// NewStatic reads all files of fsys. A file of a type that no page consists of
// is a fault of the build.
func NewStatic(fsys fs.FS) (*Static, error) {
	files := map[string][]byte{}
	err := fs.WalkDir(fsys, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		files[name], err = fs.ReadFile(fsys, name)
		return err
	})
	s := NewLazyStatic(func() (map[string][]byte, error) { return files, err })
	s.once.Do(s.index)
	return s, s.err
}

// NewLazyStatic calls load once, when the first file is requested. If load fails, Serve returns its error.
func NewLazyStatic(load func() (map[string][]byte, error)) *Static { return &Static{load: load} }

// VersionedBy makes Version independent of loading. It is called before any other method, and returns s.
func (s *Static) VersionedBy(version func() string) *Static {
	s.sourceVersion = sync.OnceValue(version)
	return s
}

// index loads the files and computes their headers and the version.
func (s *Static) index() {
	if s.load == nil {
		return
	}
	files, err := s.load()
	if err != nil {
		s.err = err
		return
	}
	s.files = map[string]*staticFile{}
	all := sha256.New()
	for _, name := range slices.Sorted(maps.Keys(files)) {
		raw, kind := files[name], staticKinds[path.Ext(name)]
		if kind == "" {
			s.err = fmt.Errorf("the page's file %s is of no type that a page consists of", name)
			return
		}
		sum := sha256.Sum256(raw)
		fmt.Fprintf(all, "%s %x\n", name, sum)
		zipped := sync.OnceValue(func() []byte { return zip(raw) })
		s.files[name] = &staticFile{raw: raw, zipped: zipped, kind: []string{kind}, tag: []string{`"` + hex.EncodeToString(sum[:8]) + `"`}}
	}
	s.version = hex.EncodeToString(all.Sum(nil)[:8])
}

// zip is the compressed form, or nil where it saves nothing.
func zip(raw []byte) []byte {
	var b bytes.Buffer
	w, _ := gzip.NewWriterLevel(&b, gzip.BestCompression) // the level is one that exists
	if _, err := w.Write(raw); err != nil || w.Close() != nil || b.Len() >= len(raw)*9/10 {
		return nil
	}
	return b.Bytes()
}

// Version changes with every file, so that a browser can tell whether what it
// keeps is of one build.
func (s *Static) Version() string {
	if s.sourceVersion != nil {
		return s.sourceVersion()
	}
	s.once.Do(s.index)
	return s.version
}

// Serve answers with a file, under the headers that the handler has set. A
// browser asks each time whether its copy still holds, which costs it an empty answer.
// Files under assets/ must be named by their content: browsers and proxies keep them for a year.
func (s *Static) Serve(w http.ResponseWriter, r *http.Request, name string) error {
	if s.once.Do(s.index); s.err != nil {
		return s.err
	}
	f := s.files[name]
	if f == nil {
		return problem.New(problem.NotFound, "there is nothing at this path", "see / for the page")
	}
	h := w.Header()
	h["Content-Type"], h["Etag"], h["X-Content-Type-Options"] = f.kind, f.tag, noSniff
	h.Set("Cache-Control", "no-cache")
	if strings.HasPrefix(name, "assets/") {
		h.Set("Cache-Control", "public, max-age=31536000, immutable")
	}
	h.Set("Vary", "Accept-Encoding")
	if match := r.Header.Get("If-None-Match"); match != "" && strings.Contains(match, f.tag[0]) {
		w.WriteHeader(http.StatusNotModified)
		return nil
	}
	body := f.raw
	if strings.Contains(r.Header.Get("Accept-Encoding"), "gzip") && f.zipped() != nil {
		h.Set("Content-Encoding", "gzip")
		body = f.zipped()
	}
	_, err := w.Write(body)
	return err
}
