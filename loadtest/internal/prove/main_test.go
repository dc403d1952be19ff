package main

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/loadtest"
	"qianma/loadtest/baseline"
	"qianma/loadtest/report"
)

// newProof has steps of the test's own, and a plain server that is not measured.
func newProof(t *testing.T, steps []step, args ...string) *proof {
	t.Helper()
	p, err := parse(append(args, "-out", t.TempDir()))
	if err != nil {
		t.Fatal(err)
	}
	p.steps, p.log = steps, io.Discard
	p.plainRate = func(context.Context, time.Duration) (float64, error) { return plain, nil }
	return p
}

func contains(t *testing.T, file string, wants ...string) string {
	t.Helper()
	raw, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range wants {
		if !strings.Contains(string(raw), want) {
			t.Errorf("%s lacks %q:\n%s", filepath.Base(file), want, raw)
		}
	}
	return string(raw)
}

func holdsTubes(r *stepRun, _ context.Context) error {
	l := good(10_000)
	l.dir = r.nextDir("batch")
	r.record(tubes, judgeTubes(l, r.plain))
	return nil
}

func TestStepsThatFailAreReportedAndTheRestGoOn(t *testing.T) {
	p := newProof(t, []step{
		{name: "fails", goals: []*goal{single, phoneOverload}, run: func(r *stepRun, _ context.Context) error {
			r.record(single, measurement{verdict: missed, value: .2, text: "p99 900 ms", figures: runFigures(good(6000), r.plain, "")})
			return errors.New("no <b>disk</b> |\nleft")
		}},
		{name: "panics", goals: []*goal{ten}, run: func(*stepRun, context.Context) error { panic("oops") }},
		{name: "tubes", goals: []*goal{tubes}, run: holdsTubes},
	}, "-rounds", "3")
	var printed strings.Builder
	if code := p.run(t.Context(), &printed); code != loadtest.CouldNotRun {
		t.Errorf("exit code %d", code)
	}
	const headline = "This machine held 1 of 4 goals; missed: 1; not measured: 2"
	table := contains(t, filepath.Join(p.out, tableFile), headline, "Medians of 3 rounds", "| 30,000/s | held in 3 of 3 |\n",
		"p99 900 ms | 30,000/s | **missed in 3 of 3** |\n", `| no \<b>disk\</b> \| left |  | **not measured in 3 of 3** |`, "oops")
	if !strings.Contains(printed.String(), table) {
		t.Errorf("printed another table:\n%s", &printed)
	}
	html := contains(t, filepath.Join(p.out, pageFile), "<h1>"+headline, "no &lt;b&gt;disk", `href="2-tubes/01-batch/report.html"`,
		`<td class="missed">`, `width="240.0"`, `<line x1="180.0"`)
	if n := strings.Count(html, "<svg"); n != 5 || strings.Contains(html, "NaN") || strings.Contains(html, "ZgotmplZ") {
		t.Errorf("%d charts, want the bars and two for each run:\n%s", n, html)
	}
}

func TestOneRoundOfThreeProvesNothing(t *testing.T) {
	p := newProof(t, []step{{name: "tubes", goals: []*goal{tubes}, run: func(r *stepRun, ctx context.Context) error {
		if r.round == 1 {
			return holdsTubes(r, ctx)
		}
		contains(t, filepath.Join(r.out, tableFile), "held 0 of 1") // what a crash would leave
		return errors.New("no disk left")
	}}}, "-rounds", "3")
	if code := p.run(t.Context(), io.Discard); code != loadtest.CouldNotRun {
		t.Errorf("exit code %d", code)
	}
	contains(t, filepath.Join(p.out, tableFile), "held 0 of 1 goal; not measured: 1", "not measured in 2 of 3")
}

func TestASlowedPlainServerIsNoted(t *testing.T) {
	p := newProof(t, []step{{name: "tubes", goals: []*goal{tubes}, run: holdsTubes}}, "-rounds", "2")
	rate := 2. * plain
	p.plainRate = func(context.Context, time.Duration) (float64, error) { rate /= 2; return rate, nil }
	p.run(t.Context(), io.Discard)
	contains(t, filepath.Join(p.out, tableFile), "from 15,000 to 30,000")
}

// TestALateRunIsReadBackToo puts a script in the place of qianma: its run is late, and loses a test.
func TestALateRunIsReadBackToo(t *testing.T) {
	p := newProof(t, steps[:1])
	late, err := json.Marshal(good(10_000, func(r *report.Result) { r.Valid = false }).Result)
	p.qianma = filepath.Join(t.TempDir(), "qianma")
	const script = `#!/bin/sh
case "$1 $2" in
"load run") echo run >>"$0.log"; cat "$0.json" ;;
"load check") mkdir -p "$3"; echo '{"acked":1000,"checked":1000,"lost":1}' ;;
esac
`
	if err := errors.Join(err, os.WriteFile(p.qianma+".json", late, 0o600), os.WriteFile(p.qianma, []byte(script), 0o700)); err != nil {
		t.Fatal(err)
	}
	r := &stepRun{proof: p, dir: p.out}
	l, err := r.boothsReadBack(t.Context())
	if runs := contains(t, p.qianma+".log"); err != nil || l.Code() != report.LedgerBroke || runs != "run\n" {
		t.Errorf("%v, exit code %d, after %q", err, l.Code(), runs)
	}
}

func TestASmallTrialSaysThatItProvesNothing(t *testing.T) {
	p := newProof(t, []step{{name: "tubes", goals: []*goal{tubes}, run: holdsTubes}}, "-scale", "small")
	if code := p.run(t.Context(), io.Discard); code != report.Held {
		t.Errorf("exit code %d", code)
	}
	contains(t, filepath.Join(p.out, pageFile), "proves nothing")
	contains(t, filepath.Join(p.out, tableFile), "proves nothing")
}

// TestTheProvinceIsAlwaysTakenDown puts a script in the place of qianma, which notes its commands.
func TestTheProvinceIsAlwaysTakenDown(t *testing.T) {
	for what, up := range map[string]string{"up fails": "exit 1", "interrupted": "exit 0"} {
		ctx, interrupt := context.WithCancel(t.Context())
		defer interrupt()
		p := newProof(t, []step{
			{name: "first", goals: []*goal{single}, run: func(r *stepRun, ctx context.Context) error {
				interrupt()
				return r.withProvince(ctx, func() error { return nil })
			}},
			{name: "tubes", goals: []*goal{tubes}, run: holdsTubes},
		})
		p.qianma = filepath.Join(t.TempDir(), "qianma")
		if err := os.WriteFile(p.qianma, []byte("#!/bin/sh\necho $1 >>\"$0.log\"\n[ $1 != up ] || "+up+"\n"), 0o700); err != nil {
			t.Fatal(err)
		}
		p.run(ctx, io.Discard)
		if log := contains(t, p.qianma+".log"); log != "up\ndown\n" {
			t.Errorf("%s: ran %q", what, log)
		}
		contains(t, filepath.Join(p.out, tableFile), "held 0 of 2 goals; not measured: 2; interrupted.", "| interrupted |")
	}
}

func TestSettings(t *testing.T) {
	usual := 8
	if nginxPath() != "" {
		usual += 3
	}
	for args, want := range map[string]int{"": usual, "-peers=0": usual, "-peers=1": usual + 2, "-scale brief": 1, "-only morning,ten": 2, "-only noon": 0, "-rounds 0": 0, "-times 0": 0, "-scale huge": 0,
		"-scale city": 4, "-scale province -only december": 1, "-scale city -only morning": 0, "-scale city -people 5": 0, "-people 5": 0,
		"-people 5000 -only history": 1, "-every 0": 0, "-data here": 5, "-data here -only killed": 0, "-data here -scale city": 0} {
		p, err := parse(strings.Fields(args))
		if (err != nil) != (want == 0) || err == nil && len(p.steps) != want {
			t.Errorf("%q: %v, want %d steps", args, err, want)
		}
	}
	for _, g := range goals {
		if !slices.ContainsFunc(steps, func(s step) bool { return slices.Contains(s.goals, g) }) {
			t.Errorf("no step measures %s", g.name)
		}
	}
}

func TestOnlyGoodAnswersMeasureThePlainServer(t *testing.T) {
	for _, status := range []int{http.StatusOK, http.StatusNotFound} {
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(status) }))
		rate, err := baseline.Saturate(t.Context(), s.URL, 10*time.Millisecond)
		s.Close()
		if ok := status == http.StatusOK; (err == nil) != ok || (rate > 0) != ok {
			t.Errorf("status %d: %v/s, %v", status, rate, err)
		}
	}
}

func TestMoreCoresThanTheGoalsAreForAreNoted(t *testing.T) {
	p := newProof(t, steps[:1])
	p.measured[tubes] = []measurement{{plain: plain}}
	for cores, want := range map[int]bool{2: false, 16: true} {
		p.machine.Cores = cores
		if table := p.summary().markdown(); strings.Contains(table, "taskset") != want {
			t.Errorf("%d cores:\n%s", cores, table)
		}
	}
}
