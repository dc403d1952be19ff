package alerts

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"slices"
	"time"

	"github.com/VictoriaMetrics/metricsql"

	"qianma/cluster/monitor"
)

type series = monitor.Series

// metrics is the data over which an expression is evaluated.
type metrics struct {
	now     time.Time
	value   func(name string) []series
	history *monitor.View // nil where there is one sample only
}

// query is a compiled expression. A scalar is one series without labels.
type query func(metrics) []series

// mustCompile compiles the subset of PromQL that conditions.yaml needs, and panics on anything else. Prometheus's own engine
// would bring its whole storage layer into every daemon.
func mustCompile(expr string) query {
	parsed, err := metricsql.Parse(expr)
	if err != nil {
		panic(err)
	}
	return compile(parsed)
}

func compile(expr metricsql.Expr) query {
	switch e := expr.(type) {
	case *metricsql.NumberExpr:
		return func(metrics) []series { return []series{{Value: e.N}} }
	case *metricsql.MetricExpr:
		s := selectorOf(e)
		return func(m metrics) []series { return s.Filter(m.value(s.Name)) }
	case *metricsql.FuncExpr:
		return compileFunction(e)
	case *metricsql.AggrFuncExpr:
		return compileAggregation(e)
	case *metricsql.BinaryOpExpr:
		return compileOperator(e)
	}
	panic(unsupported(expr))
}

func unsupported(e metricsql.Expr) string {
	return fmt.Sprintf("only Prometheus can evaluate %s", e.AppendString(nil))
}

func selectorOf(e *metricsql.MetricExpr) monitor.Selector {
	filters := e.LabelFilterss[0]
	s := monitor.Selector{Name: filters[0].Value}
	for _, f := range filters[1:] {
		if !f.IsRegexp {
			f.Value = regexp.QuoteMeta(f.Value)
		}
		s.Matchers = append(s.Matchers, monitor.Matcher{Label: f.Label, Pattern: regexp.MustCompile("^(?:" + f.Value + ")$"), Negated: f.IsNegative})
	}
	return s
}

func compileFunction(e *metricsql.FuncExpr) query {
	switch e.Name {
	case "time":
		return func(m metrics) []series { return []series{{Value: float64(m.now.Unix())}} }
	case "abs":
		inner := compile(e.Args[0])
		return func(m metrics) []series { return mapValues(inner(m), math.Abs) }
	}
	rollup, ok := e.Args[0].(*metricsql.RollupExpr)
	if !ok {
		panic(unsupported(e))
	}
	s, window := selectorOf(rollup.Expr.(*metricsql.MetricExpr)), time.Duration(rollup.Window.Duration(0))*time.Millisecond
	overRange := func(reduce func([]monitor.Sample) float64) query {
		return func(m metrics) (out []series) {
			if m.history == nil {
				return nil
			}
			for _, r := range m.history.Range(s, window) {
				out = append(out, series{Labels: r.Labels, Value: reduce(r.Samples)})
			}
			return out
		}
	}
	switch e.Name {
	case "last_over_time", "max_over_time": // only Prometheus keeps a process's series after it dies
		return compile(rollup.Expr)
	case "min_over_time":
		current, least := compile(rollup.Expr), overRange(minimum)
		return func(m metrics) []series {
			if m.history == nil {
				return current(m)
			}
			return least(m)
		}
	case "rate":
		return func(m metrics) []series {
			if m.history == nil {
				return nil
			}
			return m.history.Rate(s, window)
		}
	case "increase":
		return overRange(func(samples []monitor.Sample) float64 { return samples[len(samples)-1].Value - samples[0].Value })
	case "changes":
		return overRange(changes)
	case "deriv":
		return overRange(slope)
	}
	panic(unsupported(e))
}

func mapValues(all []series, f func(float64) float64) (out []series) {
	for _, s := range all {
		out = append(out, series{Labels: s.Labels, Value: f(s.Value)})
	}
	return out
}

func minimum(samples []monitor.Sample) float64 {
	return slices.MinFunc(samples, func(a, b monitor.Sample) int { return cmp.Compare(a.Value, b.Value) }).Value
}

func changes(samples []monitor.Sample) float64 {
	return float64(len(slices.CompactFunc(slices.Clone(samples), func(a, b monitor.Sample) bool { return a.Value == b.Value })) - 1)
}

// slope returns the slope of the least-squares line, in units per second.
func slope(samples []monitor.Sample) float64 {
	var x, y, xx, xy float64
	for _, s := range samples {
		seconds, growth := (s.At - samples[0].At).Seconds(), s.Value-samples[0].Value
		x, y, xx, xy = x+seconds, y+growth, xx+seconds*seconds, xy+seconds*growth
	}
	n := float64(len(samples))
	return (n*xy - x*y) / (n*xx - x*x)
}

func compileAggregation(e *metricsql.AggrFuncExpr) query {
	combine := map[string]func(a, b float64) float64{"sum": arithmetic["+"], "count": arithmetic["+"], "min": math.Min, "max": math.Max}[e.Name]
	if combine == nil || e.Modifier.Op == "without" {
		panic(unsupported(e))
	}
	inner := compile(e.Args[0])
	return func(m metrics) (out []series) {
		index := map[string]int{}
		for _, s := range inner(m) {
			if e.Name == "count" {
				s.Value = 1
			}
			s.Labels = selectLabels(s.Labels, e.Modifier.Args)
			if i, seen := index[keyOf(s.Labels)]; seen {
				out[i].Value = combine(out[i].Value, s.Value)
			} else {
				index[keyOf(s.Labels)], out = len(out), append(out, s)
			}
		}
		return out
	}
}

var (
	arithmetic = map[string]func(a, b float64) float64{
		"+": func(a, b float64) float64 { return a + b },
		"-": func(a, b float64) float64 { return a - b },
		"*": func(a, b float64) float64 { return a * b },
		"/": func(a, b float64) float64 { return a / b },
	}
	comparisons = map[string]func(a, b float64) bool{
		">":  func(a, b float64) bool { return a > b },
		"<":  func(a, b float64) bool { return a < b },
		"==": func(a, b float64) bool { return a == b },
	}
)

func compileOperator(e *metricsql.BinaryOpExpr) query {
	calculate, compare := arithmetic[e.Op], comparisons[e.Op]
	known := calculate != nil || compare != nil || e.Op == "and" || e.Op == "or" || e.Op == "unless"
	if modified := e.Bool || e.JoinModifier.Op != "" || e.GroupModifier.Op == "ignoring"; modified || !known {
		panic(unsupported(e))
	}
	key := func(s series) string {
		switch {
		case isScalar(e.Left) || isScalar(e.Right):
			return ""
		case e.GroupModifier.Op == "on":
			return keyOf(selectLabels(s.Labels, e.GroupModifier.Args))
		}
		return keyOf(s.Labels)
	}
	unmatched := func(all, others []series) []series {
		return slices.DeleteFunc(slices.Clone(all), func(s series) bool {
			return slices.ContainsFunc(others, func(other series) bool { return key(other) == key(s) })
		})
	}
	leftQuery, rightQuery := compile(e.Left), compile(e.Right)
	return func(m metrics) (out []series) {
		left, right := leftQuery(m), rightQuery(m)
		switch e.Op {
		case "or":
			return slices.Concat(left, unmatched(right, left))
		case "unless":
			return unmatched(left, right)
		}
		partners := map[string][]series{}
		for _, r := range right {
			partners[key(r)] = append(partners[key(r)], r)
		}
		for _, l := range left {
			for _, r := range partners[key(l)] {
				result := l
				if isScalar(e.Left) {
					result = r
				}
				if calculate != nil {
					result.Value = calculate(l.Value, r.Value)
				}
				if compare == nil || compare(l.Value, r.Value) {
					out = append(out, result)
				}
				if e.Op == "and" {
					break
				}
			}
		}
		return out
	}
}

func isScalar(e metricsql.Expr) bool {
	_, isNumber := e.(*metricsql.NumberExpr)
	function, isFunction := e.(*metricsql.FuncExpr)
	return isNumber || isFunction && function.Name == "time"
}

// selectLabels returns those of the named labels that are set.
func selectLabels(labels map[string]string, names []string) map[string]string {
	kept := map[string]string{}
	for _, name := range names {
		if labels[name] != "" {
			kept[name] = labels[name]
		}
	}
	return kept
}

func keyOf(labels map[string]string) string { return fmt.Sprint(labels) }
