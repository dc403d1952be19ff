package alerts

import (
	"log/slog"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"
	"go.yaml.in/yaml/v3"

	"qianma/cluster/clock"
	"qianma/cluster/monitor"
)

// elsewhere are the alerts that no process can know of itself.
var elsewhere = append([]string{"QianmaProcessDown"}, PrometheusOnly...)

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

func TestRulesAreThoseOfPrometheus(t *testing.T) {
	var file struct {
		Groups []struct {
			Rules []struct {
				Alert, For string
				Labels     struct{ Severity string }
			}
		}
	}
	read(t, "alerts.yaml", &file)
	own := map[string]monitor.Rule{}
	for _, r := range Rules() {
		own[r.Name] = r
	}
	for _, want := range slices.Concat(file.Groups[0].Rules, file.Groups[1].Rules) {
		if isRecording := want.Alert == ""; isRecording || slices.Contains(elsewhere, want.Alert) {
			continue
		}
		wait, err := time.ParseDuration(want.For)
		if r := own[want.Alert]; err != nil || r.For != wait || r.Severity != want.Labels.Severity {
			t.Errorf("%s is %s after %s for Prometheus, and %q after %v here", want.Alert, want.Labels.Severity, want.For, r.Severity, r.For)
		}
		delete(own, want.Alert)
	}
	for name := range own {
		t.Errorf("alerts.yaml has no %s", name)
	}
}

func TestTheOperatorsPageHasEveryRunbook(t *testing.T) {
	raw, err := os.ReadFile("../pages/site/runbook-texts.js")
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range Rules() {
		if n := strings.Count(string(raw), r.Name+": ["); n != 2 {
			t.Errorf("%s has a runbook in %d languages", r.Name, n)
		}
	}
}

// input is a series as promtool's tests write it: it begins at a value and grows evenly.
type input struct{ Series, Values string }

var (
	label  = regexp.MustCompile(`(\w+)="([^"]*)"`)
	values = regexp.MustCompile(`^(-?\d+)([+-]\d+)?x\d+$`)
)

func (in input) at(minutes float64) *dto.MetricFamily {
	name, labels, _ := strings.Cut(in.Series, "{")
	numbers := values.FindStringSubmatch(in.Values)
	first, _ := strconv.ParseFloat(numbers[1], 64)
	slope, _ := strconv.ParseFloat(numbers[2], 64) // none is 0
	m := &dto.Metric{Gauge: &dto.Gauge{Value: new(first + slope*minutes)}}
	for _, l := range label.FindAllStringSubmatch(labels, -1) {
		m.Label = append(m.Label, &dto.LabelPair{Name: &l[1], Value: &l[2]})
	}
	return &dto.MetricFamily{Name: &name, Type: dto.MetricType_GAUGE.Enum(), Metric: []*dto.Metric{m}}
}

// Goal: the same metrics fire the same alerts here as in Prometheus. Method: the cases that
// promtool runs are played to a monitor, a sample a minute; each fires its alert and no other.
func TestRulesFireAsInPrometheus(t *testing.T) {
	var file struct {
		Tests []struct {
			Name   string
			Inputs []input `yaml:"input_series"`
			Checks []struct {
				At time.Duration `yaml:"eval_time"`
			} `yaml:"promql_expr_test"`
		}
	}
	read(t, "alerts_test.yaml", &file)
	if len(file.Tests) <= len(Rules()) {
		t.Fatalf("%d cases were read", len(file.Tests))
	}
	for _, c := range file.Tests {
		now, replicas := clock.NewManual(time.Unix(0, 0)), 0
		for _, in := range c.Inputs {
			if strings.HasPrefix(in.Series, "up{") {
				replicas++
			}
		}
		gather := func() (families []*dto.MetricFamily, _ error) {
			for _, in := range c.Inputs {
				f := in.at(now.Elapsed().Minutes())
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
			Counts: func(string) bool { return true }, Rules: Rules(), Replicas: replicas,
		})
		for now.Elapsed() < c.Checks[0].At {
			now.Advance(time.Minute)
			m.Sample()
		}
		var firing, want []string
		for _, a := range m.Report(time.Time{}).Alerts {
			if a.Firing && !slices.Contains(firing, a.Name) {
				firing = append(firing, a.Name)
			}
		}
		if strings.HasPrefix(c.Name, "Qianma") && !slices.Contains(elsewhere, c.Name) {
			want = []string{c.Name}
		}
		if !slices.Equal(firing, want) {
			t.Errorf("%s fires %q, want %q", c.Name, firing, want)
		}
	}
}
