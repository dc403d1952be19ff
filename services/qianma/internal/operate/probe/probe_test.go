package probe

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"qianma/cluster/access"
	"qianma/internal/domain/synthetic"
	"qianma/services/qianma/internal/province"
)

// Method: a fake carrier refuses one step. Like a deployed carrier, it checks roles and has a proxy's path prefix.
func TestTheProbeNamesTheStepThatFailed(t *testing.T) {
	steps := map[string]string{"/v1/code": "code", "/v1/registrations": "swab", "/v1/results": "result"}
	passes := &access.Passes{Data: t.TempDir()}
	tokens := map[string]string{"code": writeToken(t, passes.Data, access.Citizen), "swab": writeToken(t, passes.Data, access.Booth), "result": writeToken(t, passes.Data, access.Lab)}
	for _, broken := range []string{"", "code", "swab", "result", "delivery"} {
		ctx, giveUp := context.WithCancel(t.Context())
		var reported atomic.Bool
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			var row struct{ Tube string }
			if json.NewDecoder(r.Body).Decode(&row) == nil && !synthetic.IsLabel(row.Tube) {
				t.Errorf("tube %s may be real", row.Tube)
			}
			switch step := steps[strings.TrimPrefix(r.URL.Path, "/process")]; {
			case step == broken, r.Header.Get("Authorization") != "Bearer "+tokens[step]:
				http.Error(w, `{"error":{"code":"invalid","message":"no"}}`, http.StatusUnprocessableEntity)
			case !reported.Load():
				reported.Store(step == "result")
				fmt.Fprint(w, `{"known":false,"data":{"source":"middle_store"}}`)
			case broken == "delivery":
				giveUp()
			default:
				fmt.Fprint(w, `{"nucleic":{"status":"negative"}}`)
			}
		}))
		public := []string{server.URL + "/process"}
		r := run(ctx, &province.Province{Passes: passes, Carriers: map[string]map[string][]string{"unicom": {"display": public, "nucleic": public}}}, "unicom")
		succeeded := strings.Contains(metrics("p", []Result{r}), `qianma_probe_success{province="p",carrier="unicom"} 1`)
		if r.Failed != broken || succeeded != (broken == "") {
			t.Errorf("with %q broken: %v", broken, r)
		}
		giveUp()
		server.Close()
	}
}

func TestATimeoutIsOneReadableLine(t *testing.T) {
	ctx, giveUp := context.WithCancel(t.Context())
	defer giveUp()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodGet {
			fmt.Fprint(w, `{"data":{"source":"middle_store"}}`)
			return
		}
		_, _ = io.Copy(io.Discard, r.Body)
		giveUp()
		<-r.Context().Done()
	}))
	defer server.Close()
	urls := []string{server.URL}
	p := &province.Province{Passes: &access.Passes{Data: t.TempDir()}, Carriers: map[string]map[string][]string{"unicom": {"display": urls, "nucleic": urls}}}
	want := "unicom: swab failed: timed out (unknown_outcome: no answer came, and it may have been done); the carrier may be overloaded, or down"
	if got := run(ctx, p, "unicom").String(); got != want {
		t.Error(got)
	}
}

func TestTheProbeReadsItsResultAtTheOtherCarrier(t *testing.T) {
	const negative = `{"nucleic":{"status":"negative"}}`
	for _, state := range []string{"linked", "partitioned", "down"} {
		ctx, giveUp := context.WithCancel(t.Context())
		var asked atomic.Int32
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			switch {
			case strings.HasPrefix(r.URL.Path, "/unicom"):
				fmt.Fprint(w, negative)
			case state == "down":
				w.WriteHeader(http.StatusBadGateway)
			case asked.Add(1) == 1:
				fmt.Fprint(w, `{}`)
			case state == "linked":
				fmt.Fprint(w, negative)
			default:
				giveUp()
			}
		}))
		unicom, mobile := []string{server.URL + "/unicom"}, []string{server.URL + "/mobile"}
		carriers := map[string]map[string][]string{"unicom": {"display": unicom, "nucleic": unicom}, "mobile": {"display": mobile}}
		r := run(ctx, &province.Province{Passes: &access.Passes{Data: t.TempDir()}, Carriers: carriers}, "unicom")
		arrived := strings.Contains(metrics("p", []Result{r}), `qianma_probe_replication_success{province="p",carrier="unicom"} 1`)
		if r.Failed != "" || r.Partitioned() != (state == "partitioned") || arrived != (state == "linked") {
			t.Errorf("%s: %v", state, r)
		}
		giveUp()
		server.Close()
	}
}

// Method: like nginx, a fake proxy refuses only requests that have seen and name no process.
func TestTheProbeSeesTheProxysRefusals(t *testing.T) {
	var asked atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		canWait := r.URL.Path == "/v1/code" && r.URL.Query().Get("seen") != ""
		if canWait && asked.Add(1)%2 == 0 {
			w.WriteHeader(http.StatusTooManyRequests)
		}
	}))
	defer server.Close()
	for display, want := range map[string]float64{server.URL + "/unicom-display-1": 0.5, server.URL: 0} {
		p := &province.Province{Passes: &access.Passes{Data: t.TempDir()}, Carriers: map[string]map[string][]string{"unicom": {"display": {display}}}}
		if got := refusedShare(t.Context(), p, "unicom"); got != want {
			t.Errorf("%s: %v, want %v", display, got, want)
		}
	}
}

// Outside an outbreak no result reaches a code, so the probe must neither send a result nor wait for it.
func TestTheProbeWritesNothingOutsideAnOutbreak(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodGet {
			http.Error(w, `{"error":{"code":"invalid","message":"no"}}`, http.StatusUnprocessableEntity)
			return
		}
		fmt.Fprint(w, `{"reasons":[{"code":"nothing_applies"}],"data":{"source":"middle_store"}}`)
	}))
	defer server.Close()
	urls := []string{server.URL}
	p := &province.Province{Passes: &access.Passes{Data: t.TempDir()}, Carriers: map[string]map[string][]string{"unicom": {"display": urls, "nucleic": urls}}}
	if r := run(t.Context(), p, "unicom"); !r.CodeOnly() {
		t.Error(r)
	}
}

// Goal: the probe.json of release 0.4 is read whole, and is still what a probe writes.
func TestTheStoredResultsOpen(t *testing.T) {
	const sample = "testdata/0.4"
	results := Last(sample)
	want := "[unicom: code in 13 ms, result on the code after 0.3 s mobile: code failed: unavailable: the node does not answer]"
	if got := fmt.Sprint(results); got != want {
		t.Fatalf("read %s", got)
	}
	c := Command{Data: t.TempDir()}
	if err := c.save("guizhou", results); err != nil {
		t.Fatal(err)
	}
	stored, _ := os.ReadFile(lastFile(sample))
	if written, err := os.ReadFile(lastFile(c.Data)); string(written) != string(stored) {
		t.Errorf("wrote %s (%v), want %s", written, err, stored)
	}
}

// writeToken stores an unsigned access token for a role, and returns it.
func writeToken(t *testing.T, data string, role access.Role) string {
	encode := func(s string) string { return base64.RawURLEncoding.EncodeToString([]byte(s)) }
	token := encode(`{"alg":"EdDSA"}`) + "." + encode(`{"exp":9999999999}`) + "." + encode(role.String())
	file := access.PassFile(data, role)
	if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, []byte(token), 0o600)); err != nil {
		t.Fatal(err)
	}
	return token
}
