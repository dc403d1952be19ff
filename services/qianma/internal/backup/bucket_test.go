package backup

import (
	"bytes"
	"context"
	"crypto/md5"
	"encoding/base64"
	"encoding/pem"
	"encoding/xml"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"qianma/cluster/problem"
)

// shelf is as much of S3 as backups need: one bucket, kept in memory. It takes whole bodies
// with their checksum only, as the strictest servers do.
type shelf struct {
	mu     sync.Mutex
	files  map[string][]byte // by path, with the bucket
	old    time.Duration     // how long all has been there
	byHost bool              // the bucket has to be named in the host
}

const listPage = 3 // so that lists are read on

func (s *shelf) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	refuse := func(status int, code string) {
		w.WriteHeader(status)
		fmt.Fprintf(w, "<Error><Code>%s</Code><Message>the\nreason</Message></Error>", code)
	}
	name := strings.TrimPrefix(r.URL.Path, "/")
	inHost := strings.HasPrefix(r.Host, "safe.")
	if inHost {
		name = "safe/" + name
	}
	switch raw, there := s.files[name]; {
	case s.byHost && !inHost:
		refuse(http.StatusForbidden, "PathStyleDomainForbidden")
	case !strings.Contains(r.Header.Get("Authorization"), "Credential=me/"):
		refuse(http.StatusForbidden, "InvalidAccessKeyId")
	case !strings.HasPrefix(name, "safe/"):
		refuse(http.StatusNotFound, "NoSuchBucket")
	case r.URL.Query().Has("list-type"):
		s.list(w, r)
	case r.Method == http.MethodPut:
		body, err := io.ReadAll(r.Body)
		if digest := md5.Sum(body); err != nil || r.Header.Get("Content-MD5") != base64.StdEncoding.EncodeToString(digest[:]) {
			refuse(http.StatusBadRequest, "BadDigest")
			return
		}
		s.files[name] = body
	case !there:
		refuse(http.StatusNotFound, "NoSuchKey")
	case r.Method == http.MethodDelete:
		delete(s.files, name)
		w.WriteHeader(http.StatusNoContent)
	default:
		w.Header().Set("Last-Modified", time.Now().Add(-s.old).UTC().Format(http.TimeFormat))
		w.Header().Set("ETag", `"1"`)
		http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(raw))
	}
}

func (s *shelf) list(w http.ResponseWriter, r *http.Request) {
	type content struct {
		Key          string
		Size         int
		LastModified string
	}
	type prefix struct{ Prefix string }
	var page struct {
		XMLName               xml.Name `xml:"ListBucketResult"`
		IsTruncated           bool
		NextContinuationToken string
		Contents              []content
		CommonPrefixes        []prefix
	}
	q := r.URL.Query()
	var names []string
	for name := range s.files {
		key := strings.TrimPrefix(name, "safe/")
		if rest, ok := strings.CutPrefix(key, q.Get("prefix")); ok && (q.Get("delimiter") == "" || !strings.Contains(rest, q.Get("delimiter"))) && key > q.Get("continuation-token") {
			names = append(names, key)
		}
	}
	slices.Sort(names)
	if len(names) > listPage {
		names, page.IsTruncated = names[:listPage], true
		page.NextContinuationToken = names[listPage-1]
	}
	for _, key := range names {
		page.Contents = append(page.Contents, content{key, len(s.files["safe/"+key]), time.Now().Add(-s.old).UTC().Format(time.RFC3339)})
	}
	page.CommonPrefixes = append(page.CommonPrefixes, prefix{q.Get("prefix") + "pieces/"})
	_ = xml.NewEncoder(w).Encode(page)
}

// buckets serves a shelf, and has it be found as any S3 is.
func buckets(t *testing.T) *shelf {
	s := &shelf{files: map[string][]byte{}}
	server := httptest.NewServer(s)
	t.Cleanup(server.Close)
	for name, value := range map[string]string{endpointVar: server.URL, regionVar: "", styleVar: "", authorityVar: "", keyVar: "me", "AWS_SECRET_ACCESS_KEY": "secret", "AWS_SESSION_TOKEN": ""} {
		t.Setenv(name, value)
	}
	return s
}

// TestBucket has backups grow in a bucket, be cleared away and be damaged.
func TestBucket(t *testing.T) {
	s := buckets(t)
	w := begin(t)
	var err error
	if w.f, err = openFolder(t.Context(), "s3://safe/of/the/province/"); err != nil {
		t.Fatal(err)
	}
	for _, want := range []uint64{20, 25, 60, 70, 80} {
		w.s.grow(int(want) - len(w.s.blocks))
		w.backup()
		if n, err := w.read(); n != want || err != nil {
			t.Errorf("%d facts, %v; want %d", n, err, want)
		}
	}
	for _, c := range []struct {
		old   time.Duration
		files int // that are left: 2 lists, and pieces
	}{{0, 2 + 5}, {2 * bucketGrace, 2 + 2}} {
		s.old = c.old
		if _, err := w.f.prune(2, "", false); err != nil || len(s.files) != c.files {
			t.Errorf("pieces %v old: %d files are left, want %d; %v", c.old, len(s.files), c.files, err)
		}
	}
	if n, err := w.read(); n != 80 || err != nil {
		t.Errorf("after that: %d facts, %v", n, err)
	}
	for name, raw := range s.files {
		if bytes.Contains(raw, []byte("fact 1")) {
			t.Errorf("%s can be read by whoever keeps it", name)
		}
		if strings.Contains(name, pieces) {
			s.files[name] = raw[:len(raw)/2]
		}
	}
	if _, err := w.read(); !problem.Is(err, problem.Malformed) {
		t.Errorf("pieces cut short: %v", err)
	}
}

// TestBucketRefuses is what somebody reads who has not said where, or who they are.
func TestBucketRefuses(t *testing.T) {
	buckets(t)
	open := filepath.Join(t.TempDir(), "credentials")
	if err := os.WriteFile(open, []byte("[default]\naws_access_key_id = me\naws_secret_access_key = secret\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		where, set, to string
		want           problem.Code
	}{
		{"s3://safe", "", "", problem.NotFound}, // no backup yet
		{"s3://other/x", "", "", problem.NotFound},
		{"s3:///x", "", "", problem.Invalid},
		{"s3://safe", endpointVar, "safe.example", problem.Invalid},
		{"s3://safe", styleVar, "host", problem.Invalid},
		{"s3://safe", authorityVar, open, problem.Invalid},
		{"s3://safe", keyVar, "somebody", problem.Unauthenticated},
		{"s3://safe", keyVar, "", problem.Unauthenticated}, // others may read the file
	} {
		t.Run(c.where+" "+c.set, func(t *testing.T) {
			t.Setenv(fileVar, open)
			if c.set != "" {
				t.Setenv(c.set, c.to)
			}
			f, err := openFolder(t.Context(), c.where)
			if err == nil {
				_, err = f.load("")
			}
			if !problem.Is(err, c.want) || problem.From(err).Fix == "" || strings.Contains(err.Error(), "secret") {
				t.Errorf("got %v", err)
			}
		})
	}
	if err := os.Chmod(open, 0o600); err != nil {
		t.Fatal(err)
	}
	t.Setenv(fileVar, open)
	t.Setenv(keyVar, "")
	f, err := openFolder(t.Context(), "s3://safe")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := f.names(); err != nil {
		t.Errorf("with the keys of a file: %v", err)
	}
}

// Goal: a server with its own authority that wants the bucket in the host is reached by
// doing what each refusal says.
func TestBucketByHostUnderOwnAuthority(t *testing.T) {
	s := buckets(t)
	s.byHost = true
	server := httptest.NewUnstartedServer(s)
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.StartTLS()
	defer server.Close()
	t.Setenv(endpointVar, "https://example.com") // a name of the server's certificate; write dials the server itself
	write := func() error {
		b, err := openBucket(t.Context(), "safe/x")
		if err != nil {
			return err
		}
		b.transport.Proxy = nil
		b.transport.DialContext = func(ctx context.Context, _, _ string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, "tcp", server.Listener.Addr().String())
		}
		return b.Write("a", []byte("b"))
	}
	if err := write(); err == nil || !strings.Contains(problem.From(err).Fix, authorityVar) {
		t.Fatalf("an unknown authority: %v", err)
	}
	bundle := filepath.Join(t.TempDir(), "ca.pem")
	check(t, os.WriteFile(bundle, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}), 0o600))
	t.Setenv(authorityVar, bundle)
	if err := write(); !problem.Is(err, problem.Invalid) || !strings.Contains(problem.From(err).Fix, styleVar+"=virtual") ||
		!strings.HasSuffix(problem.From(err).Message, "PathStyleDomainForbidden: the reason") {
		t.Fatalf("the bucket in the path: %v", err)
	}
	t.Setenv(styleVar, "virtual")
	if err := write(); err != nil || string(s.files["safe/x/a"]) != "b" {
		t.Errorf("the bucket in the host: %v", err)
	}
}

func TestAStalledTransferEnds(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Last-Modified", time.Now().UTC().Format(http.TimeFormat))
		w.Header().Set("Content-Length", "100")
		_ = http.NewResponseController(w).Flush()
		<-r.Context().Done()
	}))
	defer server.Close()
	t.Setenv(endpointVar, server.URL)
	t.Setenv(keyVar, "me")
	b, err := openBucket(t.Context(), "safe/x")
	check(t, err)
	b.timeout = 50 * time.Millisecond
	if _, err := b.Read("piece"); !problem.Is(err, problem.Unavailable) {
		t.Errorf("read: %v", err)
	}
	if _, err := b.List(""); !problem.Is(err, problem.Unavailable) {
		t.Errorf("list: %v", err)
	}
}
