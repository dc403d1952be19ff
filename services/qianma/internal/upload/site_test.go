package upload

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"qianma/internal/sheet"
)

// site is a stand-in for one carrier: it keeps rows by tube and person, and
// keys with the answer of then, as the API promises.
type site struct {
	*httptest.Server
	mu      sync.Mutex
	rows    map[string]int          // row -> how often it became a fact
	keys    map[string]string       // idempotencyKey -> answer
	bodies  map[string]string       // idempotencyKey -> what was sent under it
	judge   func(row string) string // "" or status and code of a row, such as "rejected tube_full"
	before  func(n int, w http.ResponseWriter) bool
	whole   func(body string) (status int, answer string) // 0: the rows are judged
	after   func(n int) (lose bool)
	level   string
	waiting []string // the rows that came marked as held
	heldAs  string   // their remark
	posts   int
	life    int // how often it was restored
}

func newSite(t testing.TB) *site {
	s := &site{rows: map[string]int{}, keys: map[string]string{}, bodies: map[string]string{}, level: levelReplicated}
	s.judge = func(row string) string {
		if strings.Contains(row, "refuse-me") {
			return "rejected tube_full"
		}
		return ""
	}
	s.Server = httptest.NewServer(http.HandlerFunc(s.serve))
	t.Cleanup(s.Close)
	return s
}

// restore puts the site back to before its first row; the caller holds its lock.
func (s *site) restore() {
	clear(s.rows)
	clear(s.keys)
	s.life++
}

// with changes the site while it may be serving.
func (s *site) with(change func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	change()
}

func (s *site) serve(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		panic(http.ErrAbortHandler)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.posts++
	if s.before != nil && s.before(s.posts, w) {
		return
	}
	if s.whole != nil {
		if status, answer := s.whole(string(body)); status != 0 {
			w.WriteHeader(status)
			fmt.Fprint(w, answer)
			return
		}
	}
	if strings.HasSuffix(r.URL.Path, "/check") {
		held := maps.Clone(s.rows)
		fmt.Fprint(w, strings.Replace(s.commit(body), "REPLAYED", "false", 1))
		s.rows = held
		return
	}
	key := r.Header.Get("Idempotency-Key")
	replayed := s.keys[key] != ""
	if !replayed {
		s.keys[key], s.bodies[key] = s.commit(body), string(body)
	}
	if s.bodies[key] != string(body) {
		w.WriteHeader(http.StatusConflict)
		fmt.Fprint(w, `{"code":"key_reused","message":"m","fix":"f"}`)
		return
	}
	if s.after != nil && s.after(s.posts) {
		panic(http.ErrAbortHandler)
	}
	fmt.Fprint(w, strings.NewReplacer("LEVEL", s.level, "REPLAYED", fmt.Sprint(replayed)).Replace(s.keys[key]))
}

// aloneAt is a question that comes with a swab, and no part of it.
var aloneAt = regexp.MustCompile(`,"alone_at":\[.*?\]`)

func (s *site) commit(body []byte) string {
	var in struct{ Rows []json.RawMessage }
	if err := json.Unmarshal(body, &in); err != nil {
		panic(err)
	}
	count := map[string]int{}
	told := []string{}
	for i, raw := range in.Rows {
		row := aloneAt.ReplaceAllString(string(raw), "")
		status, code, odd := strings.Cut(s.judge(row), " ")
		remark := ""
		if strings.Contains(row, `"held":true`) {
			s.waiting, status, code, odd = append(s.waiting, row), statusRejected, "held_by_sender", true
			remark = s.heldAs
		}
		if odd && (status == statusRejected || s.rows[row] == 0 || code == "tube_shared") {
			told = append(told, fmt.Sprintf(`{"row":%d,"status":%q,"code":%q,"message":"why","fix":"how","details":{"remark":%q}}`, i, status, code, remark))
		}
		switch {
		case status == statusRejected:
		case s.rows[row] > 0:
			status = "duplicate"
		default:
			s.rows[row]++
			if !odd {
				status = statusAccepted
			}
		}
		count[status]++
	}
	level := "LEVEL"
	if count[statusRejected] == len(in.Rows) {
		level = "none" // as the APIs answer where no row became a command
	}
	return fmt.Sprintf(`{"receipt":{"level":%q,"origin":"life-%d","replayed":REPLAYED},"accepted":%d,"duplicate":%d,"conflict":%d,"rejected":%d,"rows":[%s]}`,
		level, s.life, count[statusAccepted], count["duplicate"], count[statusConflict], count[statusRejected], strings.Join(told, ","))
}

const header = "tube,pool,site,document_kind,document_number,sampled_at\n"

// file writes n good rows, one the server refuses, and one that is not a time.
func file(t *testing.T, n int) string {
	t.Helper()
	var b strings.Builder
	b.WriteString(header)
	for i := range n {
		fmt.Fprintf(&b, "T%08d,10,s1,hk_macau_permit,H%08d,2022-01-10 08:30:00\n", i/10, i)
	}
	b.WriteString("refuse-me,10,s1,hk_macau_permit,H00000001,2022-01-10 08:30:00\n")
	b.WriteString("T1234,10,s1,hk_macau_permit,H00000001,yesterday\n")
	return write(t, "registrations.csv", b.String())
}

func write(t *testing.T, name, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func source(path string) Source { return Source{Name: filepath.Base(path), Path: path} }

func config(spool string, sites ...*site) Config {
	cfg := Config{Kind: sheet.Kinds["registrations"], Spool: spool, Workers: 3, Settle: 2 * time.Minute}
	for i, s := range sites {
		cfg.Carriers = append(cfg.Carriers, Carrier{Name: fmt.Sprintf("c%d", i), URLs: []string{s.URL}})
	}
	return cfg
}

// upload runs to the end.
func upload(t *testing.T, cfg Config, path string) *Report {
	t.Helper()
	r, err := Run(t.Context(), cfg, source(path))
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// check holds a report against a file of so many good rows.
func check(t *testing.T, got *Report, rows int) {
	t.Helper()
	if got.Decided() != got.Rows || got.Rows != rows+2 || got.Rejected != 2 || got.Replicated != rows {
		t.Errorf("totals %+v, want %d rows of which 2 rejected", got.Totals, rows+2)
	}
}

// said is what a report tells: "status code count".
func said(r *Report) (out []string) {
	for _, g := range r.Groups {
		out = append(out, fmt.Sprint(g.Status, " ", g.Code, " ", g.Count))
	}
	slices.Sort(out)
	return out
}
