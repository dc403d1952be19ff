package report

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"qianma/loadtest/drive"
	"qianma/loadtest/hist"
)

// kind identifies one kind of operation in one stream, for comparing two results.
type kind struct {
	stream, name string
	isUnique     bool // no other stream has operations of this kind
}

// commonKinds lists the kinds that were answered in both groups, so that only like is compared with like.
func commonKinds(a, b []*Result) []kind {
	ofB := kinds(b)
	var out []kind
	for _, k := range kinds(a) {
		if slices.Contains(ofB, k) {
			out = append(out, k)
		}
	}
	for i := range out {
		same := func(k kind) bool { return k.name == out[i].name && k.stream != out[i].stream }
		out[i].isUnique = !slices.ContainsFunc(out, same)
	}
	return out
}

// kinds lists the kinds for which any of the results has answers.
func kinds(rs []*Result) []kind {
	var out []kind
	for _, r := range rs {
		for i := range r.Streams {
			s := &r.Streams[i]
			for _, name := range sorted(s.Kinds) {
				k := kind{stream: s.Name, name: name}
				if k.summary(r).Count > 0 && !slices.Contains(out, k) {
					out = append(out, k)
				}
			}
		}
	}
	return out
}

// String names the kind, and its stream if the kind alone is ambiguous.
func (k kind) String() string {
	if k.isUnique {
		return k.name
	}
	return k.stream + " " + k.name
}

// in returns the kind's stream in r, or nil.
func (k kind) in(r *Result) *Stream {
	i := slices.IndexFunc(r.Streams, func(s Stream) bool { return s.Name == k.stream })
	if i < 0 {
		return nil
	}
	return &r.Streams[i]
}

// summary returns the response times of the kind's operations. It uses the histogram, which old reports have too.
func (k kind) summary(r *Result) hist.Summary {
	s := k.in(r)
	if s == nil || s.Kinds[k.name] == nil || s.Kinds[k.name].Response == nil {
		return hist.Summary{}
	}
	return s.Kinds[k.name].Response.Summary()
}

// seconds returns a function that gives a percentile for each second. The series records
// only the slowest kind, so the function returns nil for a stream with several kinds.
func (k kind) seconds(of func(drive.Second) float64) func(*Result) []float64 {
	return func(r *Result) []float64 {
		s := k.in(r)
		if s == nil || len(s.Kinds) > 1 {
			return nil
		}
		return perSecond(s, of)
	}
}

func (k kind) figures() []figure {
	var out []figure
	for _, q := range []quantile{p50, p99, p999, longest} {
		f := figure{what: k.String() + " " + q.Name + " ms", of: func(r *Result) float64 { return q.of(k.summary(r)) }}
		switch q.Name {
		case p50.Name:
			f.seconds = k.seconds(func(s drive.Second) float64 { return s.P50 })
		case p99.Name:
			f.seconds = k.seconds(func(s drive.Second) float64 { return s.P99 })
		}
		out = append(out, f)
	}
	return out
}

// oneSidedNotes returns warnings about kinds that only one group has, and about headline figures
// of different kinds, which a reader must not compare.
func oneSidedNotes(a, b []*Result) []string {
	var out []string
	ofA, ofB := kinds(a), kinds(b)
	for _, k := range slices.Concat(ofA, ofB) {
		if !slices.Contains(ofA, k) || !slices.Contains(ofB, k) {
			out = append(out, fmt.Sprintf("%s was answered on one side alone, and is not compared", k))
		}
	}
	headline := func(r *Result) string { return r.ResponseKind }
	if p, q := joinDistinct(a, headline), joinDistinct(b, headline); p != q {
		out = append(out, fmt.Sprintf("the reports' own headlines are of %s and of %s: they are not to be compared, the rows here are", orNothing(p), orNothing(q)))
	}
	return out
}

func orNothing(s string) string {
	if s == "" {
		return "nothing"
	}
	return s
}

// setting returns a setting as JSON, because a loaded result has other Go types than a fresh result.
func setting(r *Result, name string) string {
	v, ok := r.Settings[name]
	if !ok {
		return unrecorded
	}
	raw, err := json.Marshal(v)
	if err != nil {
		return fmt.Sprint(v)
	}
	return string(raw)
}

// unrecorded stands for a setting that a report of an earlier build does not have.
const unrecorded = "not recorded"

// settings returns a group's value of a setting, or all its values if the runs differ.
func settings(rs []*Result, name string) string {
	return joinDistinct(rs, func(r *Result) string { return setting(r, name) })
}

// joinDistinct joins the distinct values that the runs of a group have.
func joinDistinct(rs []*Result, of func(*Result) string) string {
	var out []string
	for _, r := range rs {
		out = appendUnique(out, []string{of(r)})
	}
	slices.Sort(out)
	return strings.Join(out, " or ")
}

// comparedSettings lists the settings that affect the measurements. It omits the draw, which differs
// in each run so that caches are not warm from the previous run.
var comparedSettings = strings.Fields(`rate closed displays_per_s plan poisson duration_s warm_s people split pools booths batch positive
	zipf cold roam wave_s watches_per_s ack format ledger shared quantum_ms gather_ms spread connections_per_node workers
	timeout_s patience_s tries hold_back`)

// differences lists the differences in setup that make the two groups hard to compare.
func differences(a, b []*Result) []string {
	out := []string{}
	note := func(what, p, q string) {
		if p != q {
			out = append(out, fmt.Sprintf("%s differs: %s and %s", what, p, q))
		}
	}
	about := func(what string, of func(*Result) any) {
		text := func(r *Result) string { return fmt.Sprint(of(r)) }
		note(what, joinDistinct(a, text), joinDistinct(b, text))
	}
	about("profile", func(r *Result) any { return r.Profile })
	about("target", func(r *Result) any { return r.Target })
	about("closed or open", func(r *Result) any { return r.Closed })
	about("carriers", func(r *Result) any { return strings.Join(r.Carriers, ",") })
	about("generators", func(r *Result) any { return max(1, r.Parts) })
	var unknown []string
	for _, name := range settingsToCompare(a, b) {
		p, q := settings(a, name), settings(b, name)
		if p != q && (p == unrecorded || q == unrecorded) {
			unknown = append(unknown, name)
			continue
		}
		note(name, p, q)
	}
	if len(unknown) > 0 {
		out = append(out, fmt.Sprintf("only one side's report has %s: nobody can tell whether that differs", strings.Join(unknown, ", ")))
	}
	about("commit", func(r *Result) any { return r.Commit })
	about("processor", func(r *Result) any { return r.Machine.CPU })
	about("cores", func(r *Result) any { return r.Machine.Cores })
	return out
}

// settingsToCompare adds the seed if the runs only read: they request people who were loaded
// earlier, and another seed's people may not have been loaded.
func settingsToCompare(a, b []*Result) []string {
	writes := func(r *Result) bool { return r.Settings["ledger"] == true }
	if slices.ContainsFunc(slices.Concat(a, b), writes) {
		return comparedSettings
	}
	return append([]string{"seed"}, comparedSettings...)
}
