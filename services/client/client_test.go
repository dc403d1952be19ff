package client

import (
	"context"
	"crypto/ed25519"
	"encoding/base64"
	"encoding/json"
	"errors"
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
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// network is a province without sockets: nodes m1, m2 at mobile and u1, u2 at unicom.
// A node without a handler refuses connections.
type network struct {
	nodes map[string]http.HandlerFunc
	asked []string // nodes, in order
	keys  []string
}

func (n *network) client() *Client {
	return &Client{Prefer: "unicom", HTTP: &http.Client{Transport: n}, Endpoints: Endpoints{
		"mobile": {"nucleic": {"http://m1", "http://m2"}, "backbone": {"http://b"}},
		"unicom": {"nucleic": {"http://u1", "http://u2"}},
	}}
}

func (n *network) RoundTrip(r *http.Request) (*http.Response, error) {
	n.asked, n.keys = append(n.asked, r.URL.Host), append(n.keys, r.Header.Get("Idempotency-Key"))
	handler := n.nodes[r.URL.Host]
	if handler == nil {
		return nil, &net.OpError{Op: "dial", Err: errors.New("refused")}
	}
	w := httptest.NewRecorder()
	handler(w, r)
	return w.Result(), r.Context().Err()
}

func answers(status int, body string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(status)
		fmt.Fprint(w, body)
	}
}

func hangs(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }

var write = Request{Subsystem: "nucleic", Path: "/v1/results?person=p_secret", Body: struct{}{}}

func TestFailover(t *testing.T) {
	ok, notFound := answers(200, `{}`), answers(404, `{"code":"not_found"}`)
	for name, c := range map[string]struct {
		nodes       map[string]http.HandlerFunc
		asked, code string
	}{
		"a carrier is dead":        {map[string]http.HandlerFunc{"m1": ok}, "u1 u2 m1", ""},
		"a node hangs":             {map[string]http.HandlerFunc{"u1": hangs, "u2": ok}, "u1 u2", ""},
		"a proxy refuses":          {map[string]http.HandlerFunc{"u1": answers(403, "<html>"), "u2": ok}, "u1 u2", ""},
		"a node lacks it":          {map[string]http.HandlerFunc{"u1": notFound, "u2": ok}, "u1 u2", ""},
		"the request is at fault":  {map[string]http.HandlerFunc{"u1": answers(422, `{"code":"invalid"}`), "u2": ok}, "u1", "invalid"},
		"it is decided already":    {map[string]http.HandlerFunc{"u1": answers(404, `{"code":"not_found","details":{"cause":"proposal_ended"}}`), "m1": ok}, "u1", "not_found"},
		"a rate is not evaded":     {map[string]http.HandlerFunc{"u1": answers(429, `{"code":"rate_exceeded"}`), "u2": ok}, "u1", "rate_exceeded"},
		"all are dead":             {nil, "u1 u2 m1 m2", CodeUnavailable},
		"a refusal beside silence": {map[string]http.HandlerFunc{"u2": notFound}, "u1 u2 m1 m2", "not_found"},
		"a refusal comes too late": {map[string]http.HandlerFunc{"u1": hangs, "u2": answers(409, `{"code":"conflict"}`)}, "u1 u2", CodeUnknown},
		"a proxy gave up":          {map[string]http.HandlerFunc{"u1": answers(504, "<html>"), "m1": notFound}, "u1 u2 m1 m2", CodeUnknown},
		"it may have been done":    {map[string]http.HandlerFunc{"u1": hangs, "m1": notFound}, "u1 u2 m1 m2", CodeUnknown},
	} {
		synctest.Test(t, func(t *testing.T) {
			n := &network{nodes: c.nodes}
			_, err := n.client().Try(t.Context(), write)
			code := ""
			if e, ok := errors.AsType[*Error](err); ok {
				code = e.Code
				if strings.Contains(fmt.Sprint(e, e.Unwrap()), "p_secret") {
					t.Errorf("%s: the error holds the query", name)
				}
			}
			if asked := strings.Join(n.asked, " "); asked != c.asked || code != c.code || (err == nil) != (c.code == "") {
				t.Errorf("%s: asked %s and got %v, want %s and %q", name, asked, err, c.asked, c.code)
			}
			if keys := slices.Compact(n.keys); len(keys) != 1 || keys[0] == "" {
				t.Errorf("%s: keys %q, want one", name, keys)
			}
		})
	}
}

func TestAFailedNodeIsAskedLastForAWhile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := &network{nodes: map[string]http.HandlerFunc{"m1": answers(200, `{}`)}}
		c := n.client()
		for _, wait := range []time.Duration{0, 0, demotion} {
			time.Sleep(wait)
			if _, err := c.Try(t.Context(), write); err != nil {
				t.Fatal(err)
			}
		}
		if asked := strings.Join(n.asked, " "); asked != "u1 u2 m1 m1 u1 u2 m1" {
			t.Errorf("asked %s", asked)
		}
	})
}

func TestRetryAfterIsHonoured(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var times []time.Time
		n := &network{nodes: map[string]http.HandlerFunc{"u1": func(w http.ResponseWriter, r *http.Request) {
			if times = append(times, time.Now()); len(times) < 3 {
				w.Header().Set("Retry-After", "7")
				answers(429, `{"code":"overloaded"}`)(w, r)
			}
		}}}
		if _, err := n.client().Do(t.Context(), write); err != nil || len(times) != 3 {
			t.Fatalf("%d tries, %v", len(times), err)
		}
		if a, b := times[1].Sub(times[0]), times[2].Sub(times[1]); min(a, b) < 7*time.Second || max(a, b) > 7*time.Second+backoffMax || a == b {
			t.Errorf("asked again after %s and %s", a, b)
		}
		if keys := slices.Compact(n.keys); len(keys) != 1 {
			t.Errorf("keys %q, want one", keys)
		}
	})
}

func TestDoEndsWithItsContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		_, err := new(network).client().Do(ctx, write)
		if e, ok := errors.AsType[*Error](err); !ok || e.Code != CodeUnavailable || !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("%v", err)
		}
	})
}

// carrier takes results, rejects those without a lab, and says replicated when both says so.
func carrier(held map[string]bool, both func() bool) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var in struct{ Rows []Result }
		if err := json.NewDecoder(r.Body).Decode(&in); err != nil {
			panic(err)
		}
		rejected := []RowOutcome{}
		for i, row := range in.Rows {
			if held[row.Tube] = row.Lab != ""; row.Lab == "" {
				rejected = append(rejected, RowOutcome{Row: i, Status: "rejected"})
			}
		}
		level := "committed"
		if r.URL.Query().Get("ack") == "replicated" && both() {
			level = "replicated"
		}
		out := map[string]any{"receipts": []any{map[string]string{"level": "replicated"}, map[string]string{"level": level}},
			"accepted": len(in.Rows) - len(rejected), "rejected": len(rejected), "rows": rejected}
		if err := json.NewEncoder(w).Encode(out); err != nil {
			panic(err)
		}
	}
}

// TestAnUploadOutlivesItsCarrier commits at a carrier that then dies with the rows.
func TestAnUploadOutlivesItsCarrier(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		rows := make([]Result, 2*batchRows+1)
		for i := range rows {
			rows[i] = Result{Tube: fmt.Sprint("T", i), Lab: "lab-1"}
		}
		rows[batchRows+7].Lab = ""
		unicom, mobile, both := map[string]bool{}, map[string]bool{}, false
		n := &network{nodes: map[string]http.HandlerFunc{"u1": carrier(unicom, func() bool { return false }), "m2": carrier(mobile, func() bool { return both })}}
		u, err := n.client().Report(t.Context(), rows...)
		if err != nil || len(unicom) != len(rows) || u.Receipt().Replicated {
			t.Fatalf("%d rows are committed, %v", len(unicom), err)
		}
		delete(n.nodes, "u1")
		short, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if r, err := u.Wait(short); r.Replicated || !errors.Is(err, context.DeadlineExceeded) {
			t.Fatalf("with one carrier: %+v, %v", r, err)
		}
		both = true
		r, err := u.Wait(t.Context())
		if err != nil || !r.Replicated || len(mobile) != len(rows)-1 || r.Accepted != len(rows)-1 || len(r.Rows) != 1 || r.Rows[0].Row != batchRows+7 {
			t.Errorf("%d rows at the other carrier: %+v, %v", len(mobile), r, err)
		}
	})
}

func TestAResultNamesItsSiteAndPatientOnlyIfGiven(t *testing.T) {
	for want, result := range map[string]Result{
		`{"tube":"T1","lab":""}`: {Tube: "T1"},
		`{"tube":"T1","site":"S","document":{"kind":"resident","number":"1"},"lab":""}`: {Tube: "T1", Site: "S", Document: Document{Kind: "resident", Number: "1"}},
	} {
		if got, err := json.Marshal(result); err != nil || string(got) != want {
			t.Errorf("%s, %v; want %s", got, err, want)
		}
	}
}

func TestRejectedRowsMakeAnError(t *testing.T) {
	r := Receipt{Conflict: 1, Rows: []RowOutcome{{Row: 0, Status: "conflict", Code: "differs"}}}
	if err := r.Err(); err != nil {
		t.Errorf("a conflict is held: %v", err)
	}
	r.Rejected, r.Rows = 1, append(r.Rows, RowOutcome{Row: 7, Status: "rejected", Code: "invalid", Message: "no outcome", Fix: "give one"})
	if got, want := fmt.Sprint(r.Err()), "rows rejected, and not held: 1\nrow 7: invalid: no outcome; give one"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestARowThatAwaitsApprovalMakesAnError(t *testing.T) {
	r := Receipt{Accepted: 2, Rows: []RowOutcome{
		{Row: 0, Status: "accepted", Code: "check_digit"},
		{Row: 1, Status: "accepted", Code: "awaits_approval", Message: "it waits", Fix: "have it approved"},
	}}
	if got, want := fmt.Sprint(r.Err()), "row 1: awaits_approval: it waits; have it approved"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestAResultThatDoesNotCountMakesAnError(t *testing.T) {
	for _, code := range []string{"result_superseded", "nothing_withdrawn", "nothing_corrected"} {
		r := Receipt{Accepted: 1, Rows: []RowOutcome{{Status: "accepted", Code: code, Message: "it is kept", Fix: "compare the times"}}}
		if got, want := fmt.Sprint(r.Err()), "row 0: "+code+": it is kept; compare the times"; got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestAnAnswerThatIsNoReceiptIsUnknown(t *testing.T) {
	for _, body := range []string{`<html>`, `{"accepted":1}`, `{"receipt":{"level":"replicated"},"accepted":2}`} {
		_, err := (&Response{Body: []byte(body)}).Receipt(1)
		if e, ok := errors.AsType[*Error](err); !ok || e.Code != CodeUnknown {
			t.Errorf("%s: %v", body, err)
		}
	}
}

// TestADeviceRenewsItsPass has passes of an hour, and an issuer that goes away.
func TestADeviceRenewsItsPass(t *testing.T) {
	dir := t.TempDir()
	seed := base64.StdEncoding.EncodeToString(make([]byte, ed25519.SeedSize))
	if err := os.WriteFile(filepath.Join(dir, "device.key"), []byte(`{"grant":"g","seed":"`+seed+`"}`), 0o600); err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) {
		issued, away := 0, false
		n := &network{nodes: map[string]http.HandlerFunc{"u1": func(w http.ResponseWriter, r *http.Request) {
			switch {
			case r.URL.Path != "/v1/access/passes":
				_, _ = io.WriteString(w, r.Header.Get("Authorization"))
			case away:
				w.WriteHeader(http.StatusServiceUnavailable)
			default:
				issued++
				claims := base64.RawURLEncoding.EncodeToString(fmt.Appendf(nil, `{"exp":%d}`, time.Now().Add(time.Hour).Unix()))
				fmt.Fprintf(w, `{"pass":"%d.%s.x"}`, issued, claims)
			}
		}}}
		c := n.client()
		c.Pass = Device(dir)
		for _, step := range []struct {
			after time.Duration
			away  bool
			pass  string // empty: none
		}{{0, false, "1"}, {29 * time.Minute, false, "1"}, {2 * time.Minute, false, "2"}, {40 * time.Minute, true, "2"}, {30 * time.Minute, true, ""}, {0, false, "3"}} {
			time.Sleep(step.after)
			away = step.away
			res, err := c.Try(t.Context(), write)
			if (err != nil) != (step.pass == "") || err == nil && !strings.HasPrefix(string(res.Body), "Bearer "+step.pass+".") {
				t.Errorf("%+v: %+v, %v", step, res, err)
			}
		}
	})
}

// TestWaitKeepsWhatWasSaidOfEachRow repeats a batch where its key is not kept, as with several
// shards or at the other carrier: there a row that is held is a duplicate, without a remark.
func TestWaitKeepsWhatWasSaidOfEachRow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := &network{nodes: map[string]http.HandlerFunc{"u1": answers(200, `{"receipt":{"level":"committed"},"accepted":3,"duplicate":1,"conflict":1,"rejected":1,"rows":[
			{"row":1,"status":"conflict","code":"result_conflict"},{"row":2,"status":"rejected","code":"withdrawal_unclear"},{"row":3,"status":"accepted","code":"nothing_withdrawn"}]}`)}}
		u, err := n.client().Report(t.Context(), make([]Result, 6)...)
		if err != nil {
			t.Fatal(err)
		}
		n.nodes["u1"] = answers(200, `{"receipt":{"level":"replicated"},"duplicate":4,"rejected":1,"rows":[{"row":0,"status":"rejected","code":"invalid"}]}`)
		r, err := u.Wait(t.Context())
		got := fmt.Sprint(r.Accepted, r.Duplicate, r.Conflict, r.Rejected)
		for _, row := range r.Rows {
			got += fmt.Sprintf(" %d:%s", row.Row, row.Code)
		}
		if want := "2 1 1 2 0:invalid 1:result_conflict 2:withdrawal_unclear 3:nothing_withdrawn"; got != want || err != nil || !r.Replicated {
			t.Errorf("%s, %v; want %s", got, err, want)
		}
	})
}

// Goal: waiting changes no verdict. Method: a shard that keeps no key judges each repeat again.
func TestWaitGivesNoRowASecondJudgement(t *testing.T) {
	for held, want := range map[string]string{"": "1 1", "negative": "2 0"} {
		synctest.Test(t, func(t *testing.T) {
			withdrawn, asked := false, 0
			shard := func(w http.ResponseWriter, r *http.Request) {
				var in struct{ Rows []Result }
				if err := json.NewDecoder(r.Body).Decode(&in); err != nil {
					t.Error(err)
				}
				var rejected []string
				for i, row := range in.Rows {
					switch {
					case row.Status == "" && asked == 0:
						held = row.Outcome
					case row.Status == "":
					case held == "" || withdrawn:
						rejected = append(rejected, fmt.Sprintf(`{"row":%d,"status":"rejected"}`, i))
					default:
						held, withdrawn = "", true
					}
				}
				level := []string{"committed", "committed", "replicated"}[asked]
				asked++
				fmt.Fprintf(w, `{"receipt":{"level":%q,"origin":"u/1"},"accepted":%d,"rejected":%d,"rows":[%s]}`, level, len(in.Rows)-len(rejected), len(rejected), strings.Join(rejected, ","))
			}
			n := &network{nodes: map[string]http.HandlerFunc{"u1": shard}}
			u, err := n.client().Report(t.Context(), Result{Status: "withdrawn"}, Result{Outcome: "positive"})
			if err != nil {
				t.Fatal(err)
			}
			r, err := u.Wait(t.Context())
			if got := fmt.Sprint(r.Accepted, r.Rejected); err != nil || got != want || held != "positive" || asked != 3 {
				t.Errorf("%s, %v; %q is held after %d requests", got, err, held, asked)
			}
		})
	}
}

// TestADarkCarrierIsNotWaitedForInEveryBatch has a carrier whose hosts are off: nothing is refused.
func TestADarkCarrierIsNotWaitedForInEveryBatch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := &network{nodes: map[string]http.HandlerFunc{"u1": hangs, "u2": hangs, "u3": hangs, "u4": hangs, "m1": carrier(map[string]bool{}, nil)}}
		c := n.client()
		c.Endpoints["unicom"]["nucleic"] = []string{"http://u1", "http://u2", "http://u3", "http://u4"}
		if _, err := c.Report(t.Context(), make([]Result, 3*batchRows)...); err != nil {
			t.Fatal(err)
		}
		n.nodes["u1"] = n.nodes["m1"]
		time.Sleep(10 * time.Minute)
		if _, err := c.Report(t.Context(), Result{}); err != nil {
			t.Fatal(err)
		}
		if asked := strings.Join(n.asked, " "); asked != "u1 u2 m1 m1 m1 u1" {
			t.Errorf("asked %s", asked)
		}
	})
}

func TestWhatEndsALaterRoundHidesNoUnknownOutcome(t *testing.T) {
	noPass := errors.New("no pass")
	for status, passErr := range map[int]error{401: nil, 403: nil, 200: noPass} {
		synctest.Test(t, func(t *testing.T) {
			n := &network{nodes: map[string]http.HandlerFunc{"u1": hangs}}
			c := n.client()
			c.Pass = func(context.Context, *Client) (string, error) {
				if len(n.asked) == 0 {
					return "pass", nil
				}
				n.nodes["u1"] = answers(status, `{"code":"revoked"}`)
				return "pass", passErr
			}
			_, err := c.Do(t.Context(), write)
			e, ok := errors.AsType[*Error](err)
			if !ok || e.Code != CodeUnknown || !errors.Is(err, noPass) && !strings.Contains(e.Message, "revoked") {
				t.Errorf("%d: %v", status, err)
			}
		})
	}
}

func TestAWriteThatWasNeverSentIsNotUnknown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		key := fmt.Sprintf(`{"grant":"g","seed":%q}`, base64.StdEncoding.EncodeToString(make([]byte, ed25519.SeedSize)))
		if err := os.WriteFile(filepath.Join(dir, "device.key"), []byte(key), 0o600); err != nil {
			t.Fatal(err)
		}
		device := (&network{nodes: map[string]http.HandlerFunc{"u1": hangs}}).client()
		device.Pass = Device(dir)
		waits := (&network{nodes: map[string]http.HandlerFunc{"u1": answers(504, `{"code":"unknown_outcome","retry_after_ms":3600000}`)}}).client()
		_, _ = waits.Try(t.Context(), write)
		for name, c := range map[string]*Client{"its pass is lost": device, "another was unknown": waits} {
			_, err := c.Try(t.Context(), write)
			if e, ok := errors.AsType[*Error](err); !ok || e.Code != CodeUnavailable {
				t.Errorf("%s: %v", name, err)
			}
		}
	})
}

// Goal: the province's clock decides when a pass has ended. Method: it refuses the first pass,
// which by the device's clock has an hour left.
func TestADeviceRenewsAPassThatIsRefusedAsExpired(t *testing.T) {
	dir := t.TempDir()
	key := fmt.Sprintf(`{"grant":"g","seed":%q}`, base64.StdEncoding.EncodeToString(make([]byte, ed25519.SeedSize)))
	if err := os.WriteFile(filepath.Join(dir, "device.key"), []byte(key), 0o600); err != nil {
		t.Fatal(err)
	}
	for takes, code := range map[string]string{"Bearer 2.": "", "none": "pass_expired"} {
		synctest.Test(t, func(t *testing.T) {
			issued := 0
			n := &network{nodes: map[string]http.HandlerFunc{"u1": func(w http.ResponseWriter, r *http.Request) {
				if r.URL.Path == "/v1/access/passes" {
					issued++
					claims := base64.RawURLEncoding.EncodeToString(fmt.Appendf(nil, `{"exp":%d}`, time.Now().Add(time.Hour).Unix()))
					fmt.Fprintf(w, `{"pass":"%d.%s.x"}`, issued, claims)
				} else if !strings.HasPrefix(r.Header.Get("Authorization"), takes) {
					answers(401, `{"code":"pass_expired"}`)(w, r)
				}
			}}}
			c := n.client()
			c.Pass = Device(dir)
			_, err := c.Do(t.Context(), write)
			if (err == nil) != (code == "") || !strings.Contains(fmt.Sprint(err), code) || issued != 2 {
				t.Errorf("where %q is taken: %v after %d passes", takes, err, issued)
			}
		})
	}
}

// Goal: a withdrawal that may be held is not called rejected. Method: one carrier takes it, with or
// without an answer, and the other finds its repeat unclear.
func TestARepeatedWithdrawalIsNotCalledRejected(t *testing.T) {
	unclear := answers(200, `{"receipt":{"level":"replicated","origin":"m/1"},"rejected":1,"rows":[{"row":0,"status":"rejected","code":"withdrawal_unclear"}]}`)
	for name, c := range map[string]struct {
		first http.HandlerFunc
		want  string
	}{
		"taken":      {answers(200, `{"receipt":{"level":"committed","origin":"u/1"},"accepted":1}`), "1 0 " + CodeUnknown},
		"unanswered": {hangs, "1 0 " + CodeUnknown},
		"never sent": {nil, "0 1 withdrawal_unclear"},
	} {
		synctest.Test(t, func(t *testing.T) {
			n := &network{nodes: map[string]http.HandlerFunc{"u1": c.first, "m1": unclear}}
			u, err := n.client().Report(t.Context(), Result{Status: "withdrawn"})
			if err != nil {
				t.Fatal(err)
			}
			delete(n.nodes, "u1")
			r, err := u.Wait(t.Context())
			if err != nil || len(r.Rows) != 1 || fmt.Sprint(r.Accepted, r.Rejected, " ", r.Rows[0].Code) != c.want || r.Err() == nil {
				t.Errorf("%s: %+v, %v", name, r, err)
			}
		})
	}
}

func TestACertificateThatIsNotTrusted(t *testing.T) {
	stranger := httptest.NewUnstartedServer(answers(200, `{}`))
	stranger.Config.ErrorLog = log.New(io.Discard, "", 0)
	stranger.StartTLS()
	defer stranger.Close()
	var tries atomic.Int32
	own := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if tries.Add(1) == 1 {
			panic(http.ErrAbortHandler)
		}
	}))
	defer own.Close()
	c := &Client{Timeout: time.Minute, Endpoints: Endpoints{"mobile": {"nucleic": {stranger.URL}}}}
	_, err := c.Do(t.Context(), write)
	if e, ok := errors.AsType[*Error](err); !ok || e.Code != CodeUnavailable || !strings.Contains(e.Message, "certificate") {
		t.Errorf("at every node: %v", err)
	}
	c.Endpoints["unicom"] = map[string][]string{"nucleic": {own.URL}}
	if _, err := c.Do(t.Context(), Request{Subsystem: "nucleic", Path: "/v1/tubes/T0001"}); err != nil {
		t.Errorf("beside a node that is silent once: %v", err)
	}
}

func TestCodesAreAskedOfCodeServersAndThenOfDisplays(t *testing.T) {
	e := Endpoints{"mobile": {CodeServer: {"mc"}, "display": {"md"}}, "unicom": {CodeServer: {"uc"}, "display": {"ud"}}}
	for subsystem, want := range map[string]string{CodeServer: "uc mc ud md", "display": "ud md", "": "ud md"} {
		var urls []string
		for _, n := range e.nodes(subsystem, "unicom") {
			urls = append(urls, n.url)
		}
		if got := strings.Join(urls, " "); got != want {
			t.Errorf("subsystem %q is asked at %s, want %s", subsystem, got, want)
		}
	}
}
