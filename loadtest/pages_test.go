package loadtest

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"qianma/internal/domain/identity"
	"qianma/loadtest/internal/fake"
	"qianma/loadtest/province"
	"qianma/loadtest/report"
	pb "qianma/middle-store/middlestorepb"
)

// runPages runs a profile of 40 people against a fake, which has no certificate.
func runPages(t *testing.T, p *fake.Province, args string) *report.Result {
	t.Helper()
	var out bytes.Buffer
	dir := t.TempDir()
	words := strings.Fields("load run " + args + " --people 40 --scheme http --connections 4 --timeout 1m --quiet")
	verdict := command(t.Context(), &out, &out, append(words, "--data", p.Dir, "--out", dir)...)
	res, err := report.Load(dir)
	if err != nil {
		t.Fatalf("%s: %v, %v\n%s", args, verdict, err, &out)
	}
	return res
}

func TestPageProfilesSendThePagesRequests(t *testing.T) {
	t.Parallel()
	const forty = " --rate 200 --duration 200ms"
	p := fake.New(t, fake.Lies{})
	if res := runPages(t, p, "phone"+forty); res.Acked > 0 || !strings.Contains(res.Text(false), "qianma load signin") {
		t.Errorf("without sessions:\n%s", res.Text(false))
	}
	type routes = map[string]int64
	for _, c := range []struct {
		args string
		want routes
	}{
		{"signin", routes{"POST /v1/sessions/verified": 40}},
		{"booth" + forty, routes{"POST /v1/registrations/batch": 4}},
		{"booth --impatient" + forty, routes{"POST /v1/registrations/batch": 4}},
		{"phone" + forty, routes{"GET /v1/opening": 40}},
		{"phone --hold-back 1" + forty, routes{"GET /v1/opening": 40}},
		{"booth --hold-back 1" + forty, routes{"POST /v1/registrations/batch": 4}},
		{"gate --rate 40 --duration 1s", routes{"POST /v1/verify": 40}},
	} {
		res := runPages(t, p, c.args)
		if res.Acked != 40 || !maps.Equal(res.Requests, c.want) {
			t.Errorf("%s: %d done with %v, want 40 with %v", c.args, res.Acked, res.Requests, c.want)
		}
		if res.Profile == "booth" && (res.Ledger.Checked != 40 || res.Code() == report.LedgerBroke) {
			t.Errorf("%s: %s", c.args, res.Text(false))
		}
	}
}

func TestPhonesAskACodeServerAndThenADisplay(t *testing.T) {
	t.Parallel()
	var openings atomic.Int64
	empty := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost {
			t.Errorf("a code server was sent %s", r.URL.Path)
		}
		if r.URL.Path == "/v1/opening" {
			openings.Add(1)
		}
		w.WriteHeader(http.StatusServiceUnavailable)
	}))
	defer empty.Close()
	p := fake.New(t, fake.Lies{})
	for _, processes := range p.Endpoints.Carriers {
		processes[province.CodeServer] = []string{empty.URL}
	}
	raw, err := json.Marshal(p.Endpoints)
	if err := errors.Join(err, os.WriteFile(filepath.Join(p.Dir, "endpoints.json"), raw, 0o600)); err != nil {
		t.Fatal(err)
	}
	runPages(t, p, "signin")
	if res := runPages(t, p, "phone --rate 200 --duration 200ms"); res.Acked != 40 || openings.Load() != 40 {
		t.Errorf("of 40 phones %d asked a code server, and %d got a code", openings.Load(), res.Acked)
	}
}

func TestPhonesOpenAsOnAMorning(t *testing.T) {
	t.Parallel()
	const origin, newest = 7, 1000
	var mu sync.Mutex
	renewals, openings, withMarks := map[string]int{}, 0, 0
	codeServer := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/v1/opening" {
			return
		}
		mu.Lock()
		defer mu.Unlock()
		query := r.URL.Query()
		text, _, _ := strings.Cut(query.Get("seen"), ".")
		marks, err := pb.ParseMarks(text)
		if err != nil || marks.Seq(origin) >= newest || query.Get("holder") == "" {
			t.Errorf("a phone sends %s: %v", r.URL.RawQuery, err)
		}
		if query.Get("offline") != "none" {
			renewals[query.Get("person")]++
		}
		openings++
		withMarks += len(marks)
		fmt.Fprintf(w, `{"seen":"%s.0"}`, pb.Marks{{Origin: origin, Seq: newest}})
	})
	server := httptest.NewServer(codeServer)
	defer server.Close()
	p := fake.New(t, fake.Lies{})
	for _, processes := range p.Endpoints.Carriers {
		processes[province.CodeServer] = []string{server.URL}
	}
	raw, err := json.Marshal(p.Endpoints)
	if err := errors.Join(err, os.WriteFile(filepath.Join(p.Dir, "endpoints.json"), raw, 0o600), identity.NewKey(filepath.Join(p.Dir, "secrets", "contact.key"))); err != nil {
		t.Fatal(err)
	}
	runPages(t, p, "phone --closed 1 --duration 1s")
	mu.Lock()
	defer mu.Unlock()
	for person, n := range renewals {
		if n != 1 {
			t.Errorf("%s has renewed the offline token %d times", person, n)
		}
	}
	if len(renewals) != min(40, openings) || withMarks != openings-1 {
		t.Errorf("of %d openings, %d renew the offline token, and %d have marks", openings, len(renewals), withMarks)
	}
}
