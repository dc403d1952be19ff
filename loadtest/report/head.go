package report

import (
	"fmt"
	"strings"

	"qianma/loadtest/hist"
)

// head is a 99th percentile of the headline.
type head struct {
	What   string  // "response p99"
	Of     string  // which responses: the kind, and their number where it is small
	P99    float64 // -1: nothing was measured
	Judged bool    // it was checked against an objective, in a valid run
}

// heads returns the 99th percentiles that a report begins with: for the main stream, for
// every other stream with an objective, and for the visibility of watched tests.
func (r *Result) heads() []head {
	if len(r.Streams) == 0 {
		return nil // the result is only a read-back
	}
	out := []head{r.head("response p99", responseCheck(r.Main()), r.ResponseKind, "response", r.ResponseMS)}
	for i := range r.Streams[1:] {
		s := &r.Streams[1+i]
		if r.hasCheck(responseCheck(s)) {
			out = append(out, r.head(s.Name+" p99", responseCheck(s), "", "response", s.ResponseMS))
		}
	}
	if r.VisibleMS.Count > 0 {
		out = append(out, r.head("visible p99", r.visibleCheck(), "", "watched test", r.VisibleMS))
	}
	return out
}

func (r *Result) head(what, check, kind, of string, s hist.Summary) head {
	var words []string
	if kind != "" {
		words = append(words, kind)
	}
	if hasFewSamples(s) {
		words = append(words, "of only "+Several(s.Count, of))
	}
	return head{What: what, Of: strings.Join(words, ", "), P99: p99.of(s), Judged: r.Valid && r.hasCheck(check)}
}

func (h head) String() string {
	text := h.What + " " + number(h.P99) + " ms"
	if h.Of != "" {
		text += " (" + h.Of + ")"
	}
	return text
}

// Line summarises a run in one line, for the output of a search.
func (r *Result) Line() string {
	text := "achieved " + number(r.AchievedPerS) + "/s"
	for _, h := range r.heads() {
		text += ", " + h.String()
	}
	return fmt.Sprintf("%s, CPU %s µs/op, lost %s, repeated %s", text, number(r.CPUPerOp), count(r.Lost), r.RepeatedText())
}

// hasCheck reports whether a figure was checked against an objective.
func (r *Result) hasCheck(what string) bool {
	for _, c := range r.Checks {
		if c.What == what {
			return true
		}
	}
	return false
}

// responseCheck names the objective of a stream's response time.
func responseCheck(s *Stream) string {
	if len(s.ByKind) > 1 {
		return s.Name + " response p99 ms (" + s.Slowest + ")"
	}
	return s.Name + " response p99 ms"
}

// visibleCheck names the objective for the visibility of watched tests.
func (r *Result) visibleCheck() string { return r.Elsewhere() + " p99 ms" }

// hasFewSamples reports whether the 99th percentile is among the ten slowest responses, and so varies between runs.
func hasFewSamples(s hist.Summary) bool { return s.Count > 0 && s.Count < fewResponses }
