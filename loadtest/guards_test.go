package loadtest

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/alecthomas/kong"

	"qianma/loadtest/guard"
	"qianma/loadtest/internal/fake"
	"qianma/loadtest/population"
	"qianma/loadtest/province"
	"qianma/loadtest/report"
)

func writeFile(t *testing.T, path string, content []byte) {
	t.Helper()
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, content, 0o600)); err != nil {
		t.Error(err)
	}
}

func TestEveryCommandObeysTheDataVariable(t *testing.T) {
	staging := filepath.Join(t.TempDir(), "staging")
	t.Setenv("QIANMA_DATA", staging)
	for _, args := range []string{"load booth --rate 10", "load find-max", "load phones"} {
		if err := command(t.Context(), io.Discard, io.Discard, strings.Fields(args)...); !strings.Contains(fmt.Sprint(err), staging) {
			t.Errorf("%s: %v", args, err)
		}
	}
}

func TestOnlyABareRunAsks(t *testing.T) {
	t.Parallel()
	for args, want := range map[string]bool{
		"load": true, "load run": true, "load --data x": true, "load -v": true,
		"load scan": false, "load run booth": false, "load --rate 5": false, "load --duration 1s": false,
	} {
		var cli struct {
			Load Command `cmd:""`
		}
		if k, err := kong.Must(&cli).Parse(strings.Fields(args)); err != nil || isBare(k) != want {
			t.Errorf("%s: %v; want bare %v", args, err, want)
		}
	}
	c := &RunCommand{Shape: Shape{Profile: "scan", Duration: time.Minute}}
	for answer, starts := range map[string]bool{"y\n": true, " Yes\n": true, "\n": false, "n\n": false, "": false} {
		var asked strings.Builder
		err := c.confirm(t.Context(), strings.NewReader(answer), &asked, System{Endpoints: &province.Endpoints{Data: "/srv/p"}})
		if (err == nil) != starts || !strings.Contains(asked.String(), "10,000 tests a second for 60 seconds to the province in /srv/p") {
			t.Errorf("%q: %v after %q", answer, err, asked.String())
		}
	}
}

func TestTheLeverRefusesALoad(t *testing.T) {
	t.Parallel()
	p := fake.New(t, fake.Lies{})
	writeFile(t, guard.At(p.Dir).Lever(), []byte("ops"))
	for _, verb := range []string{"run", "find-max"} {
		err := command(t.Context(), io.Discard, io.Discard, "load", verb, "--data", p.Dir, "--rate=10")
		if exitCode(err) != CouldNotRun || !strings.Contains(fmt.Sprint(err), "the lever is pulled (ops)") {
			t.Errorf("%s: %v", verb, err)
		}
	}
}

// Each case starts a run of an hour, which only a guard can end.
func TestAGuardStopsALoad(t *testing.T) {
	t.Parallel()
	for want, c := range map[string]struct {
		file    func(guard.Controls) string // written once the guards watch
		failing bool
	}{
		"the lever is pulled":           {file: guard.Controls.Lever},
		"stopped by qianma drill abort": {file: guard.Controls.Abort},
		"stopped to protect users":      {failing: true},
	} {
		t.Run(want, func(t *testing.T) {
			t.Parallel()
			p := fake.New(t, fake.Lies{})
			controls := guard.At(p.Dir)
			writeFile(t, controls.Abort(), nil) // of an earlier drill
			if err := os.Chtimes(controls.Abort(), time.Time{}, time.Unix(1, 0)); err != nil {
				t.Fatal(err)
			}
			var failed atomic.Int64
			var once sync.Once
			codeServer := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				if c.failing {
					failed.Add(100)
				} else {
					once.Do(func() { writeFile(t, c.file(controls), []byte("ops")) })
				}
				fmt.Fprintf(w, "qianma_http_requests_total{pattern=\"GET /v1/code\",status=\"500\"} %d\n", failed.Load())
			}))
			defer codeServer.Close()
			p.Endpoints.Carriers["mobile"][province.CodeServer] = []string{codeServer.URL}
			endpoints, _ := json.Marshal(p.Endpoints)
			writeFile(t, filepath.Join(p.Dir, "endpoints.json"), endpoints)
			writeFile(t, filepath.Join(p.Dir, "hosts.json"), []byte("[]"))

			var out bytes.Buffer
			err := command(t.Context(), &out, io.Discard, "load", "--data", p.Dir, "--carriers=unicom", "--rate=10", "--duration=1h", "--shared", "-o", "json")
			var res report.Result
			if bad := json.Unmarshal(out.Bytes(), &res); bad != nil || exitCode(err) != report.InvalidRun || !strings.Contains(strings.Join(res.Invalid, ";"), want) {
				t.Errorf("%v, %v, invalid: %q", err, bad, res.Invalid)
			}
		})
	}
}

// People are tested ten times, so that nearly all tests can be found only in their tubes.
func TestAResultThatIsLostBehindANewerTestIsFound(t *testing.T) {
	t.Parallel()
	p := fake.New(t, fake.Lies{LoseFirstResult: true})
	o := options(t, p, "batch", 1000, time.Second)
	o.People, o.Batch, o.Watches, o.Settle = population.New(o.Seed, 100), 100, -1, time.Millisecond
	res, _, err := Run(t.Context(), o)
	if err != nil || res.Lost == 0 {
		t.Fatalf("%v; %+v", err, res.Ledger)
	}
}
