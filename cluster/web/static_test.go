package web

import (
	"compress/gzip"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/fstest"
)

func site(t *testing.T, files fstest.MapFS) *Static {
	t.Helper()
	s, err := NewStatic(files)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// Goal: a browser gets a file whole, small where it can, and not at all while its
// copy still holds. Method: the same file asked for in each of the three ways.
func TestStaticFileIsCompressedAndKept(t *testing.T) {
	text := strings.Repeat("let a = 1;\n", 100)
	s := site(t, fstest.MapFS{"part/app.js": {Data: []byte(text)}})
	get := func(header, value string) *httptest.ResponseRecorder {
		r := httptest.NewRequest(http.MethodGet, "/", nil)
		r.Header.Set(header, value)
		w := httptest.NewRecorder()
		if err := s.Serve(w, r, "part/app.js"); err != nil {
			t.Fatal(err)
		}
		return w
	}
	plain, zipped := get("X-None", ""), get("Accept-Encoding", "gzip, br")
	if plain.Body.String() != text || !strings.HasPrefix(plain.Header().Get("Content-Type"), "text/javascript") {
		t.Errorf("got %d bytes of %q", plain.Body.Len(), plain.Header().Get("Content-Type"))
	}
	in, err := gzip.NewReader(zipped.Body)
	if err != nil {
		t.Fatal(err)
	}
	if raw, err := io.ReadAll(in); err != nil || string(raw) != text || zipped.Header().Get("Vary") == "" {
		t.Errorf("the compressed file has %d bytes (%v)", len(raw), err)
	}
	if same := get("If-None-Match", plain.Header().Get("Etag")); same.Code != http.StatusNotModified || same.Body.Len() != 0 {
		t.Errorf("a copy that holds is answered with %d and %d bytes", same.Code, same.Body.Len())
	}
	if err := s.Serve(httptest.NewRecorder(), httptest.NewRequest(http.MethodGet, "/", nil), "app.js"); err == nil {
		t.Error("a file that is not there was served")
	}
}

func TestStaticVersionFollowsEveryFile(t *testing.T) {
	a := site(t, fstest.MapFS{"a.js": {Data: []byte("1")}, "b.css": {Data: []byte("2")}})
	b := site(t, fstest.MapFS{"a.js": {Data: []byte("1")}, "b.css": {Data: []byte("3")}})
	if a.Version() == "" || a.Version() == b.Version() {
		t.Errorf("versions %q and %q", a.Version(), b.Version())
	}
	if _, err := NewStatic(fstest.MapFS{"a.exe": {}}); err == nil {
		t.Error("a file of no known type was taken")
	}
}

func TestOnlyAssetsAreImmutable(t *testing.T) {
	files := fstest.MapFS{"index.html": {}, "assets/a-1.js": {}}
	s := NewLazyStatic("1", files.ReadFile)
	for name, want := range map[string]string{"index.html": "no-cache", "assets/a-1.js": "public, max-age=31536000, immutable", "assets/a-2.js": ""} {
		w := httptest.NewRecorder()
		err := s.Serve(w, httptest.NewRequest("GET", "/", nil), name)
		if got := w.Header().Get("Cache-Control"); got != want {
			t.Errorf("%s: Cache-Control is %q, want %q (%v)", name, got, want, err)
		}
	}
	clear(files)
	if err := s.Serve(httptest.NewRecorder(), httptest.NewRequest("GET", "/", nil), "index.html"); err != nil {
		t.Errorf("a file was not kept: %v", err)
	}
}
