package compare

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

// Report collects differences by route and field, such as "display GET /v1/code body.reasons.code".
// A field that the older build never sends is no difference.
type Report struct {
	suite    Suite
	volatile []string
	ageSteps map[string]int64 // by suffix of route and field

	answers     int
	accepted    map[string]bool // by route: the older build accepted a request
	olderFields map[string]bool // by route and field: some answer of the older build has it
	differences []difference
}

// difference is a change in a particular answer.
type difference struct {
	change
	answer  int
	request Request
}

func (d difference) values() string {
	was, _ := json.Marshal(d.was) // both were decoded from JSON
	is, _ := json.Marshal(d.is)
	return string(was) + " => " + string(is)
}

func (d difference) String() string {
	return fmt.Sprintf("answer %d, to %s %.300s\n\t%s", d.answer, d.request.URL, d.request.Body, d.values())
}

// NewReport returns an empty report. volatile lists the fields that are not compared, as suffixes of route and field:
// ".as_of", "/v1/trips body.at".
func NewReport(suite Suite, volatile ...string) *Report {
	return &Report{suite: suite, volatile: volatile, ageSteps: map[string]int64{}, accepted: map[string]bool{}, olderFields: map[string]bool{}}
}

// AllowAgeing names a field that grows in steps as time passes. A newer answer may be one step ahead.
func (r *Report) AllowAgeing(field string, step int64) { r.ageSteps[field] = step }

func (r *Report) hasOnlyAged(c change) bool {
	for end, step := range r.ageSteps {
		if strings.HasSuffix(c.field, end) {
			was, _ := c.was.(json.Number)
			age, err := was.Int64()
			return err == nil && age > 0 && c.is == json.Number(strconv.FormatInt(age+step, 10))
		}
	}
	return false
}

// Add compares two answers to a request.
func (r *Report) Add(request Request, was, is Answer) {
	r.answers++
	route := request.Route
	r.accepted[route] = r.accepted[route] || was.Accepted()
	older := was.decoded()
	if r.suite == Requests { // the fields that Data sees differ from run to run
		walk(route+" body", older, func(field string, _ object, _ string) { r.olderFields[field] = true })
	}
	if was == is {
		return
	}
	newer := is.decoded()
	walk(route+" body", []any{older, newer}, r.dropVolatile)
	changes := []change{{field: fmt.Sprintf("%s status.%d.%d", route, was.Status, is.Status), was: older, is: newer}}
	if was.Status == is.Status {
		changes = slices.Concat(
			diff(route+" content-type", was.ContentType, is.ContentType),
			diff(route+" location", was.Location, is.Location),
			diff(route+" body", older, newer))
	}
	for _, c := range slices.DeleteFunc(changes, r.hasOnlyAged) {
		r.differences = append(r.differences, difference{c, r.answers, request})
	}
}

func (a Answer) decoded() (body any) {
	decoder := json.NewDecoder(strings.NewReader(a.Body))
	decoder.UseNumber()
	if decoder.Decode(&body) == nil && !decoder.More() {
		return body
	}
	if !utf8.ValidString(a.Body) {
		return digestOf(a.Body)
	}
	return a.Body
}

// walk visits every field of every object in a value.
func walk(path string, value any, visit func(field string, parent object, name string)) {
	switch value := value.(type) {
	case object:
		for name, inner := range value {
			field := path + "." + name
			visit(field, value, name)
			walk(field, inner, visit)
		}
	case []any:
		for _, item := range value {
			walk(path, item, visit)
		}
	}
}

func (r *Report) dropVolatile(field string, parent object, name string) {
	if slices.ContainsFunc(r.volatile, func(end string) bool { return strings.HasSuffix(field, end) }) {
		delete(parent, name)
	}
}

// idOrTime matches what differs between two runs of Data: ids, pseudonyms, timestamps, and times in sentences.
var idOrTime = regexp.MustCompile(`\b([a-z]_)?[a-z0-9]{26,}\b|(\d{4}-)?\d\d-\d\d[T ]\d\d:[\d:.]+Z?|\d{4}-\d\d-\d\d`)

// stableValues is like values, but omits the parts that differ between two runs of Data. Each run reads different
// people, so one newly masked name, or one newly omitted phone number, stands for all values of its field.
func (d difference) stableValues() string {
	was, _ := d.was.(string)
	_, first := utf8.DecodeRuneInString(was)
	switch {
	case was != "" && d.is == was[:first]+strings.Repeat("*", utf8.RuneCountInString(was)-1):
		return "a name => its mask"
	case was != "" && d.is == nil && strings.HasSuffix(d.field, ".phone"):
		return "a telephone => null"
	}
	return idOrTime.ReplaceAllString(d.values(), "…")
}

func digestOf(text string) string { return fmt.Sprintf("%.6x", sha256.Sum256([]byte(text))) }

// group is the differences that one correction accepts.
type group struct {
	correction
	differences []difference
}

func (r *Report) groups() (groups []group) {
	byKey := map[string][]difference{}
	for _, d := range r.differences {
		if isNewField := d.appeared && !r.olderFields[d.field]; isNewField {
			continue
		}
		key := d.field
		if r.suite == Data {
			key += " " + d.stableValues()
		}
		byKey[key] = append(byKey[key], d)
	}
	for _, key := range slices.Sorted(maps.Keys(byKey)) {
		groups = append(groups, group{r.correctionOf(byKey[key]), byKey[key]})
	}
	return groups
}

func (r *Report) correctionOf(differences []difference) correction {
	c := correction{suite: r.suite, where: differences[0].field, example: differences[0].values()}
	if r.suite == Data {
		c.example = differences[0].stableValues()
		c.count, c.digest = "any", digestOf(c.example)
	} else {
		var all strings.Builder
		for _, d := range differences {
			fmt.Fprintln(&all, d.answer, d.values())
		}
		c.count, c.digest = strconv.Itoa(len(differences)), digestOf(all.String())
	}
	was, is, _ := strings.Cut(c.example, " => ")
	c.example = strings.TrimSpace(fmt.Sprintf("%.160s => %.160s", was, is))
	return c
}

// Accept returns the corrections under which the report has no unlisted difference. It keeps the reasons. It also keeps
// all corrections of Data, because one run reads only a sample.
func (r *Report) Accept(listed Corrections) Corrections {
	accepted := slices.DeleteFunc(slices.Clone(listed), func(c correction) bool { return r.suite == Requests && c.suite == Requests })
	for _, g := range r.groups() {
		if !accepted.has(g.correction) {
			g.reason = listed.reasonFor(r.suite, g.where)
			accepted = append(accepted, g.correction)
		}
	}
	return accepted
}

// Check returns an error for each difference that is not listed, and for each correction that is outdated or has no reason.
func (r *Report) Check(listed Corrections) error {
	var faults []error
	for _, g := range r.groups() {
		if !listed.has(g.correction) {
			faults = append(faults, fmt.Errorf("not listed: %s, first in %.1200s", g.key(), g.differences[0]))
		}
	}
	current := r.Accept(listed)
	for _, c := range listed {
		if !current.has(c) {
			faults = append(faults, fmt.Errorf("listed, but not found: %s", c.key()))
		} else if c.suite == r.suite && c.reason == "" {
			faults = append(faults, fmt.Errorf("listed without a reason: %s", c.key()))
		}
	}
	return errors.Join(faults...)
}

// Differences returns every difference in full, below the line that would accept it.
func (r *Report) Differences() string {
	var text strings.Builder
	for _, g := range r.groups() {
		fmt.Fprintln(&text, "==", g.key())
		for _, d := range g.differences {
			fmt.Fprintln(&text, d)
		}
	}
	return text.String()
}

// onlyRefused returns the routes at which the older build accepted no request.
func (r *Report) onlyRefused() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(r.accepted)), func(route string) bool { return r.accepted[route] })
}

// CheckFloor returns an error unless accepted requests were compared for at least the given number of routes.
func (r *Report) CheckFloor(routes int) error {
	if answered := len(r.accepted) - len(r.onlyRefused()); answered < routes {
		return fmt.Errorf("real answers were compared for %d routes, and the floor is %d; give the others an example that the older build accepts", answered, routes)
	}
	return nil
}

// Summary says how much was compared.
func (r *Report) Summary() string {
	refused := r.onlyRefused()
	lines := []string{fmt.Sprintf("%d answers of %d routes were compared; %d routes gave real answers", r.answers, len(r.accepted), len(r.accepted)-len(refused))}
	for _, route := range refused {
		lines = append(lines, "only refusals were compared: "+route)
	}
	return strings.Join(lines, "\n")
}
