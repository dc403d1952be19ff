package alerts

import (
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"
	"go.yaml.in/yaml/v3"

	"qianma/cluster/clock/clocktest"
	"qianma/cluster/monitor"
)

func read(t *testing.T, name string, into any) {
	t.Helper()
	raw, err := os.ReadFile("../../services/package/watch/" + name)
	if err == nil {
		err = yaml.Unmarshal(raw, into)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// Goal: a cause is evaluated before its symptoms, and every condition can be shown and evaluated.
func TestConditionsAreWellFormed(t *testing.T) {
	for i, c := range Conditions() {
		for name := range c.CausedBy {
			if cause := Named(name); cause == nil || slices.Index(Conditions(), cause) >= i {
				t.Errorf("%s: its cause %s must stand before it", c.Name, name)
			}
		}
		if slices.Contains([]string{c.En.Title, c.En.Effect, c.En.Advice, c.Zh.Title, c.Zh.Effect, c.Zh.Advice, c.Summary}, "") {
			t.Errorf("%s lacks a text", c.Name)
		}
		if c.Problem != "" && strings.Contains(valueRemark.ReplaceAllString(c.Summary, ""), "$value") {
			t.Errorf("status cannot list %s among its problems", c.Name)
		}
	}
	if found := new(Observation).Diagnose(time.Now()); len(found) > 0 {
		t.Errorf("without metrics: %v", found)
	}
}

func TestMaintenanceIsWrittenWhereTheTimersWrite(t *testing.T) {
	t.Setenv("QIANMA_METRICS", "")
	home, dir := t.TempDir(), t.TempDir()
	if err := os.WriteFile(filepath.Join(home, "backup.env"), []byte("QIANMA_METRICS='"+dir+"'\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	m := Maintenance{Data: filepath.Join(home, "data"), Carrier: "unicom", Host: "u2"}
	for _, step := range []struct {
		do   func() error
		want string
	}{{m.Begin, `[1-9]\d{9}`}, {m.End, "0"}} {
		err := step.do()
		text, _ := os.ReadFile(filepath.Join(dir, "qianma_maintenance-u2.prom"))
		if err != nil || !regexp.MustCompile(`\{carrier="unicom",host="u2"\} `+step.want+"\n$").Match(text) {
			t.Errorf("%v\n%s", err, text)
		}
	}
}

// input is a series as promtool's tests write it: it begins at a value and grows evenly.
type input struct{ Series, Values string }

var (
	label  = regexp.MustCompile(`(\w+)="([^"]*)"`)
	growth = regexp.MustCompile(`^(-?\d+)([+-]\d+)?x\d+$`)
)

func (in input) at(steps float64) *dto.MetricFamily {
	name, labels, _ := strings.Cut(in.Series, "{")
	numbers := growth.FindStringSubmatch(in.Values)
	first, _ := strconv.ParseFloat(numbers[1], 64)
	slope, _ := strconv.ParseFloat(numbers[2], 64) // none is 0
	m := &dto.Metric{Gauge: &dto.Gauge{Value: new(first + slope*steps)}}
	for _, l := range label.FindAllStringSubmatch(labels, -1) {
		m.Label = append(m.Label, &dto.LabelPair{Name: &l[1], Value: &l[2]})
	}
	return &dto.MetricFamily{Name: &name, Type: dto.MetricType_GAUGE.Enum(), Metric: []*dto.Metric{m}}
}

// Goal: the same metrics fire the same alerts here as in Prometheus. Method: the cases that
// promtool runs are played to a monitor, and each fires its alert and no other.
func TestRulesFireAsInPrometheus(t *testing.T) {
	var file struct {
		Tests []struct {
			Name     string
			Interval time.Duration
			Inputs   []input `yaml:"input_series"`
			Checks   []struct {
				At time.Duration `yaml:"eval_time"`
			} `yaml:"promql_expr_test"`
		}
	}
	read(t, "alerts_test.yaml", &file)
	untested := Rules("display")
	for _, c := range file.Tests {
		if condition := Named(c.Name); condition != nil && !condition.IsCheckedBy(Process) || strings.HasPrefix(c.Name, "Prometheus") {
			continue
		}
		untested = slices.DeleteFunc(untested, func(r monitor.Rule) bool { return r.Name == c.Name })
		now := clocktest.NewManual(time.Unix(0, 0))
		gather := func() (families []*dto.MetricFamily, _ error) {
			for _, in := range c.Inputs {
				f := in.at(float64(now.Elapsed() / c.Interval))
				if i := slices.IndexFunc(families, func(o *dto.MetricFamily) bool { return o.GetName() == f.GetName() }); i >= 0 {
					families[i].Metric = append(families[i].Metric, f.Metric...)
				} else {
					families = append(families, f)
				}
			}
			return families, nil
		}
		m := monitor.New(monitor.Config{
			Metrics: prometheus.GathererFunc(gather), Clock: now, Logger: slog.New(slog.DiscardHandler),
			Counts: func(string) bool { return true }, Rules: Rules("display"),
		})
		for now.Elapsed() < c.Checks[0].At {
			now.Advance(c.Interval)
			m.Sample()
		}
		var firing, want []string
		for _, a := range m.Report(time.Time{}).Alerts {
			if explained := Named(a.Name).CausedBy[c.Name] != nil; a.Firing && !explained && !slices.Contains(firing, a.Name) {
				firing = append(firing, a.Name)
			}
		}
		if Named(c.Name) != nil {
			want = []string{c.Name}
		}
		if !slices.Equal(firing, want) {
			t.Errorf("%s fires %q, want %q", c.Name, firing, want)
		}
	}
	for _, r := range untested {
		t.Errorf("alerts_test.yaml has no case for %s", r.Name)
	}
}

// Goal: a code server's 503s raise no alert there, because the proxy then asks a display.
func TestOnlyADisplaysRefusalsFailCodes(t *testing.T) {
	for subsystem, want := range map[string]bool{"display": true, "codeserver": false} {
		now, refusals := clocktest.NewManual(time.Unix(0, 0)), input{`qianma_http_requests_total{pattern="GET /v1/code", status="503"}`, "0+100x9"}
		m := monitor.New(monitor.Config{
			Metrics: prometheus.GathererFunc(func() ([]*dto.MetricFamily, error) {
				return []*dto.MetricFamily{refusals.at(now.Elapsed().Seconds())}, nil
			}),
			Clock: now, Logger: slog.New(slog.DiscardHandler), Counts: func(string) bool { return true }, Rules: Rules(subsystem),
		})
		for range 3 {
			now.Advance(monitor.Step)
			m.Sample()
		}
		if got := slices.ContainsFunc(m.Report(time.Time{}).Alerts, func(a monitor.Alert) bool { return a.Name == "QianmaCodesFail" }); got != want {
			t.Errorf("at a %s, codes fail: %v", subsystem, got)
		}
	}
}
