package report

import (
	"math"
	"regexp"
	"strings"
	"testing"

	"qianma/loadtest/cost"
	"qianma/loadtest/ledger"
)

func TestTheSummaryHasEachObjectiveBesideItsValue(t *testing.T) {
	r := &Result{
		Profile: "booth", Unit: "tests", Valid: true, FoundShare: -1, DurationS: 10, Machine: Machine{Cores: 2},
		Streams: []Stream{{Name: "tests", OfferedPerS: 10_000}}, Ledger: &ledger.Report{Checked: 100_000},
		BusyCPU: 20, Roles: []cost.Usage{{Role: "nucleic", CPU: 6}, {Role: cost.Generator, CPU: 1.6}},
		Checks: []Check{
			{"tests" + inTimeCheck, .99, 1, true},
			{"tests failed, unknown or dropped share", 0, 0, true},
			{"visible at the other carrier p99 ms", 1000, 1299, false},
		},
		NotMeasured: []string{"repeated (no tube could be counted)"},
	}
	var out strings.Builder
	r.PrintSummary(&out, false)
	got := regexp.MustCompile(` {2,}`).ReplaceAllString(out.String(), "|")
	const want = `
|passed|10,000 tests a second, acknowledged in time|100%|at least 99.0%
|passed|tests failed, unknown or dropped|0%|none
|FAILED|visible at the other carrier p99|1,299 ms|at most 1,000 ms
|passed|tests lost or wrong, of 100,000 read back|0|none
|skipped|repeated (no tube could be counted)

Other programs used 62% of this machine`
	if !strings.Contains(got, want) || r.Outcome() != "failed: visible at the other carrier p99 1,299 ms" {
		t.Errorf("%s\n%s", got, r.Outcome())
	}
}

func TestAnUnknownValueIsAGap(t *testing.T) {
	// The backlog is sampled every other second, and is unknown from second 5 to 11.
	var moments []Moment
	for at := 1; at <= 14; at++ {
		m := Moment{At: at}
		if at%2 == 0 && (at < 5 || at > 11) {
			m.Lag, m.Breakers, m.BreakersKnown = map[string]int64{"mobile": 1417}, 3, true
		}
		moments = append(moments, m)
	}
	direct := new(Plot)
	values := []float64{5, 5, math.NaN(), 5, 5}
	direct.Line("x", len(values), func(i int) (x, y float64) { return float64(i), values[i] })

	for _, p := range []*Plot{BacklogPlot([]string{"mobile"}, moments), BreakerPlot(moments), direct} {
		path := regexp.MustCompile(` d="([^"]*)"`).FindStringSubmatch(string(p.Figure().SVG))[1]
		heights := regexp.MustCompile(`,[\d.]+`).FindAllString(path, -1)
		if strings.Count(path, "M") != 2 || strings.Count(path, "L") != 4 || strings.Count(path, heights[0]) != len(heights) {
			t.Errorf("%q: want two level strokes of two points each, got %s", p.Title, path)
		}
	}
	if svg := BacklogPlot([]string{"mobile"}, []Moment{{At: 1}, {At: 2}}).Figure().SVG; svg != "" {
		t.Errorf("nothing is known, yet it draws %s", svg)
	}
}
