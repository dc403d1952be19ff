package compare

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Report collects differences by route and field, such as "display GET /v1/code body.reasons.code".
// A field that only the newer build has is no difference.
type Report struct {
	// Volatile names the fields that are not compared, by how route and field end: ".as_of", "/v1/trips body.at".
	Volatile []string

	corrected   []string
	answers     int
	accepted    map[string]bool // by route: the older build accepted a request
	differences []*difference   // in the order in which they first appeared
}

type difference struct {
	where, example string
	count          int
}

// NewReport takes the text of the list of corrections.
func NewReport(corrections string) (*Report, error) {
	r := &Report{accepted: map[string]bool{}}
	for line := range strings.Lines(corrections) {
		where, reason, _ := strings.Cut(line, "#")
		words := strings.Fields(where)
		if len(words) == 0 {
			continue
		}
		if len(words) != 4 || strings.TrimSpace(reason) == "" {
			return nil, fmt.Errorf("the correction %q is not SUBSYSTEM METHOD PATH FIELD # REASON", strings.TrimSpace(line))
		}
		r.corrected = append(r.corrected, strings.Join(words, " "))
	}
	return r, nil
}

// Add compares two answers to a request.
func (r *Report) Add(request Request, was, is Answer) {
	r.answers++
	r.accepted[request.Route] = r.accepted[request.Route] || was.Accepted()
	if was.Status != is.Status {
		r.differs(request, fmt.Sprintf("status.%d.%d", was.Status, is.Status), was.decoded(), is.decoded())
		return
	}
	r.compare(request, "content-type", was.ContentType, is.ContentType)
	r.compare(request, "location", was.Location, is.Location)
	if was.Body != is.Body {
		r.compare(request, "body", was.decoded(), is.decoded())
	}
}

func (a Answer) decoded() (body any) {
	decoder := json.NewDecoder(strings.NewReader(a.Body))
	decoder.UseNumber()
	if decoder.Decode(&body) != nil || decoder.More() {
		return a.Body
	}
	return body
}

func (r *Report) compare(request Request, field string, was, is any) {
	where := request.Route + " " + field
	if slices.ContainsFunc(r.Volatile, func(end string) bool { return strings.HasSuffix(where, end) }) {
		return
	}
	switch was := was.(type) {
	case object:
		if is, ok := is.(object); ok {
			for _, name := range slices.Sorted(maps.Keys(was)) {
				r.compare(request, field+"."+name, was[name], is[name])
			}
			return
		}
	case []any:
		if is, ok := is.([]any); ok && len(is) == len(was) {
			for i := range was {
				r.compare(request, field, was[i], is[i])
			}
			return
		}
	case string:
		if is, ok := is.(string); ok && sameText(was, is) {
			return
		}
	default:
		if was == is {
			return
		}
	}
	r.differs(request, field, was, is)
}

func (r *Report) differs(request Request, field string, was, is any) {
	where := request.Route + " " + field
	for _, d := range r.differences {
		if d.where == where {
			d.count++
			return
		}
	}
	example := fmt.Sprintf("answer %d: %s %.300s\n\twas %.400q\n\tis  %.400q", r.answers, request.URL, request.Body, fmt.Sprint(was), fmt.Sprint(is))
	r.differences = append(r.differences, &difference{where: where, example: example, count: 1})
}

// Err lists the differences that no correction explains, each with its first example.
func (r *Report) Err() error {
	var lines []string
	for _, d := range r.differences {
		if !slices.Contains(r.corrected, d.where) {
			lines = append(lines, fmt.Sprintf("%s differs %d times, first in %s", d.where, d.count, d.example))
		}
	}
	if len(lines) == 0 {
		return nil
	}
	return fmt.Errorf("%d differences are not listed as corrections:\n%s", len(lines), strings.Join(lines, "\n"))
}

// Summary says how much was compared.
func (r *Report) Summary() string {
	lines := []string{fmt.Sprintf("%d answers of %d routes were compared", r.answers, len(r.accepted))}
	for _, d := range r.differences {
		if slices.Contains(r.corrected, d.where) {
			lines = append(lines, fmt.Sprintf("corrected %d times: %s", d.count, d.where))
		}
	}
	for _, route := range slices.Sorted(maps.Keys(r.accepted)) {
		if !r.accepted[route] {
			lines = append(lines, "only refusals were compared: "+route)
		}
	}
	return strings.Join(lines, "\n")
}
