package web

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"path"
	"strings"
	"sync"

	"qianma/cluster/problem"
)

// Static holds the files of a page in memory, each with its type, an entity tag
// and a compressed form. It is safe for concurrent use.
type Static struct {
	version string
	read    func(name string) ([]byte, error)
	files   sync.Map // *staticFile by name
}

type staticFile struct {
	raw       []byte
	zipped    func() []byte // compresses at its first call
	kind, tag []string      // header values; must not be modified
}

// staticKinds are the types of the files that a page may consist of.
var staticKinds = map[string]string{
	".html": "text/html; charset=utf-8", ".js": "text/javascript; charset=utf-8", ".css": "text/css; charset=utf-8",
	".svg": "image/svg+xml", ".png": "image/png", ".webmanifest": "application/manifest+json", ".txt": "text/plain; charset=utf-8",
}

// NewStatic reads all files of fsys. A file whose type is not in staticKinds is a build error.
func NewStatic(fsys fs.FS) (*Static, error) {
	s, all := new(Static), sha256.New()
	err := fs.WalkDir(fsys, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		kind := staticKinds[path.Ext(name)]
		if kind == "" {
			return fmt.Errorf("the page's file %s is of no type that a page consists of", name)
		}
		raw, err := fs.ReadFile(fsys, name)
		fmt.Fprintf(all, "%s %x\n", name, sha256.Sum256(raw))
		s.files.Store(name, newStaticFile(kind, raw))
		return err
	})
	s.version = hex.EncodeToString(all.Sum(nil)[:8])
	return s, err
}

// NewLazyStatic reads each file when it is first requested, and keeps it. The function read
// is called concurrently, and returns fs.ErrNotExist for a name that it does not have.
func NewLazyStatic(version string, read func(name string) ([]byte, error)) *Static {
	return &Static{version: version, read: read}
}

func newStaticFile(kind string, raw []byte) *staticFile {
	sum := sha256.Sum256(raw)
	zipped := sync.OnceValue(func() []byte { return zip(raw) })
	return &staticFile{raw: raw, zipped: zipped, kind: []string{kind}, tag: []string{`"` + hex.EncodeToString(sum[:8]) + `"`}}
}

func (s *Static) file(name string) (*staticFile, error) {
	if kept, ok := s.files.Load(name); ok {
		return kept.(*staticFile), nil
	}
	kind := staticKinds[path.Ext(name)]
	if s.read == nil || kind == "" {
		return nil, fs.ErrNotExist
	}
	raw, err := s.read(name)
	if err != nil {
		return nil, err
	}
	kept, _ := s.files.LoadOrStore(strings.Clone(name), newStaticFile(kind, raw))
	return kept.(*staticFile), nil
}

// Has reports whether a file can be served. A nil Static has no files.
func (s *Static) Has(name string) bool {
	if s == nil {
		return false
	}
	_, err := s.file(name)
	return err == nil
}

// zip returns the compressed form, or nil if it saves too little.
func zip(raw []byte) []byte {
	var b bytes.Buffer
	w, _ := gzip.NewWriterLevel(&b, gzip.BestCompression) // the level is valid
	if _, err := w.Write(raw); err != nil || w.Close() != nil || b.Len() >= len(raw)*9/10 {
		return nil
	}
	return b.Bytes()
}

// Version changes when any file does, so that a browser can tell whether its cached files are from
// one build.
func (s *Static) Version() string { return s.version }

// Serve answers with a file, under the headers that the handler has set. A browser revalidates its
// copy each time, which costs an empty response. Files under assets/ must be named by their
// content: browsers and proxies keep them for a year.
func (s *Static) Serve(w http.ResponseWriter, r *http.Request, name string) error {
	f, err := s.file(name)
	if errors.Is(err, fs.ErrNotExist) {
		return problem.New(problem.NotFound, "there is nothing at this path", "see / for the page")
	}
	if err != nil {
		return err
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
	_, err = w.Write(body)
	return err
}
