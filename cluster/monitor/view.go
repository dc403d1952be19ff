package monitor

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	dto "github.com/prometheus/client_model/go"
)

// Series is one value of a metric.
type Series struct {
	Labels map[string]string `json:"labels,omitempty"`
	Value  float64           `json:"value"`
}

// Range is the samples of one series within a window, the oldest first. There is at least one.
type Range struct {
	Labels  map[string]string
	Samples []Sample
}

// Sample is a value, and the elapsed time at which it was read.
type Sample struct {
	At    time.Duration
	Value float64
}

// View is a process's metrics as a rule sees them. It is valid during the rule's call.
type View struct {
	Now time.Time

	families          map[string]*dto.MetricFamily
	values            map[string][]Series // Value's results for this sample
	elapsed, previous time.Duration       // of this sample and the one before
	started           time.Duration       // when the monitor was made
	history           map[window]map[string]Range
}

type window struct {
	selector string
	length   time.Duration
}

func (v *View) advance(families []*dto.MetricFamily, now time.Time, elapsed time.Duration) {
	v.Now, v.previous, v.elapsed = now, v.elapsed, elapsed
	v.values = map[string][]Series{}
	v.families = make(map[string]*dto.MetricFamily, len(families))
	for _, f := range families {
		v.families[f.GetName()] = f
	}
}

// Selector picks series of one metric.
type Selector struct {
	Name     string
	Matchers []Matcher
}

// Matcher is a condition on a label. A missing label is empty.
type Matcher struct {
	Label   string
	Pattern *regexp.Regexp
	Negated bool
}

// Filter returns the series that meet all matchers.
func (s Selector) Filter(all []Series) (out []Series) {
	for _, one := range all {
		if !slices.ContainsFunc(s.Matchers, func(m Matcher) bool { return m.Pattern.MatchString(one.Labels[m.Label]) == m.Negated }) {
			out = append(out, one)
		}
	}
	return out
}

// Value is the series of a gauge or a counter. A histogram is read as NAME_bucket, with the label le.
// Callers must not write to the result.
func (v *View) Value(name string) (out []Series) {
	if known, ok := v.values[name]; ok {
		return known
	}
	for _, m := range v.families[name].GetMetric() {
		out = append(out, Series{labelsOf(m), m.GetGauge().GetValue() + m.GetCounter().GetValue()})
	}
	if histogram, ok := strings.CutSuffix(name, "_bucket"); ok {
		for _, m := range v.families[histogram].GetMetric() {
			bucket := func(le string, n uint64) Series {
				labels := labelsOf(m)
				labels["le"] = le
				return Series{labels, float64(n)}
			}
			for _, b := range m.GetHistogram().GetBucket() {
				out = append(out, bucket(strconv.FormatFloat(b.GetUpperBound(), 'g', -1, 64), b.GetCumulativeCount()))
			}
			out = append(out, bucket("+Inf", m.GetHistogram().GetSampleCount()))
		}
	}
	v.values[name] = out
	return out
}

// Range is some series over the window that ends now. Only the series that a rule asks for are
// kept, so the rule has to ask at every sample. A counter that appears was 0 at the sample before.
func (v *View) Range(selector Selector, length time.Duration) (out []Range) {
	w, kept := window{fmt.Sprint(selector), length}, map[string]Range{}
	for _, s := range selector.Filter(v.Value(selector.Name)) {
		key := fmt.Sprint(s.Labels)
		samples := v.history[w][key].Samples
		if samples == nil && v.families[selector.Name].GetType() == dto.MetricType_COUNTER {
			samples = []Sample{{At: v.previous}}
		}
		samples = slices.DeleteFunc(samples, func(old Sample) bool { return old.At == v.elapsed || v.elapsed-old.At > length+Step/2 })
		kept[key] = Range{s.Labels, append(samples, Sample{v.elapsed, s.Value})}
		out = append(out, kept[key])
	}
	if v.history == nil {
		v.history = map[window]map[string]Range{}
	}
	v.history[w] = kept
	return out
}

// Rate is the growth a second of a counter's series, over the window or over as much of it as
// the process has run.
func (v *View) Rate(selector Selector, length time.Duration) (out []Series) {
	span := min(length, v.elapsed-v.started)
	for _, r := range v.Range(selector, length) {
		out = append(out, Series{r.Labels, (r.Samples[len(r.Samples)-1].Value - r.Samples[0].Value) / span.Seconds()})
	}
	return out
}

func labelsOf(m *dto.Metric) map[string]string {
	labels := make(map[string]string, len(m.GetLabel()))
	for _, l := range m.GetLabel() {
		labels[l.GetName()] = l.GetValue()
	}
	return labels
}
