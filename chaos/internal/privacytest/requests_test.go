//go:build !race

package privacytest

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/getkin/kin-openapi/openapi3"

	"qianma/cluster/access"
)

// ids are the ids that responses have had, by the name of their field.
type ids map[string][]string

// idFields name the things that a route can take, beside a person.
var idFields = []string{"appeal", "area", "list", "pass", "proposal", "round", "task"}

var (
	idInBody     = regexp.MustCompile(`"(` + strings.Join(idFields, "|") + `)":"([a-z]_[a-z0-9_.]+)"`)
	idInLocation = regexp.MustCompile(`(list|proposal)(?:s/|=)(\w+)`)
)

func idsIn(response *httptest.ResponseRecorder) ids {
	found := ids{}
	for _, match := range slices.Concat(idInLocation.FindAllStringSubmatch(response.Header().Get("Location"), -1), idInBody.FindAllStringSubmatch(response.Body.String(), -1)) {
		found.add(ids{match[1]: {match[2]}})
	}
	return found
}

func (known ids) add(more ids) {
	for field, all := range more {
		for _, id := range all {
			if !slices.Contains(known[field], id) {
				known[field] = append(known[field], id)
			}
		}
	}
}

// succeeded reports whether a request was answered, and none of its rows was rejected.
func succeeded(response *httptest.ResponseRecorder) bool {
	body := response.Body.String()
	return response.Code < http.StatusBadRequest && (!strings.Contains(body, `"rejected":`) || strings.Contains(body, `"rejected":0`))
}

// route is an operation of an OpenAPI file.
type route struct {
	subsystem, method, path string
	parameters              openapi3.Parameters
	roles                   []any // x-roles
	contentType             string
	example                 any // of a JSON body
}

func (r route) String() string { return r.method + " " + r.path }

func (r route) admits(roles access.Roles) bool {
	return slices.ContainsFunc(append(roles.Names(), "anyone"), func(name string) bool { return slices.Contains(r.roles, any(name)) })
}

func routesIn(subsystem string, document *openapi3.T) (all []route) {
	for path, item := range document.Paths.Map() {
		for method, operation := range item.Operations() {
			r := route{subsystem: subsystem, method: method, path: path, parameters: slices.Concat(item.Parameters, operation.Parameters)}
			r.roles, _ = operation.Extensions["x-roles"].([]any)
			if body := operation.RequestBody; body != nil {
				r.contentType = slices.Min(slices.Collect(maps.Keys(body.Value.Content)))
				r.example = exampleOf(body.Value.Content[r.contentType])
			}
			if path == "/v1/verify" { // its example has a QR token, and only an ID card gets a name
				r.example = object{"document": nil}
			}
			all = append(all, r)
		}
	}
	slices.SortFunc(all, func(a, b route) int { return strings.Compare(a.path+" "+a.method, b.path+" "+b.method) })
	return all
}

func exampleOf(media *openapi3.MediaType) any {
	if len(media.Examples) > 0 {
		return media.Examples[slices.Min(slices.Collect(maps.Keys(media.Examples)))].Value.Value
	}
	return media.Example
}

// subject is what a request is about. It notes which of its parts the request uses.
type subject struct {
	resident *resident
	id       string
	division string // the actor's

	usesResident bool
	idField      string
}

// value returns the subject's value for a field or parameter.
func (s *subject) value(field string) (any, bool) {
	ofResident := object{"person": s.resident.person, "persons": []string{s.resident.person}, "document": s.resident.document, "tube": s.resident.tube, "tubes": []string{s.resident.tube}}
	if value, ok := ofResident[field]; ok {
		s.usesResident = true
		return value, true
	}
	if field == "guardian" || field == "other" || field == "rebind" {
		return object{"document": object{"kind": "resident", "number": residentNumber("130101", 0)}}, true
	}
	if slices.Contains(idFields, field) {
		s.idField = field
		return s.id, true
	}
	return s.division, field == "division" || field == "source" || field == "to"
}

// fill returns an example with the subject's values.
func (s *subject) fill(example any) any {
	switch example := example.(type) {
	case []any:
		return []any{s.fill(example[0])}
	case object:
		filled := object{}
		for field, value := range example {
			own, ok := s.value(field)
			if _, isNumber := value.(float64); !ok || isNumber {
				own = s.fill(value)
			}
			filled[field] = own
		}
		delete(filled, "operator") // the access token says who acts
		return filled
	}
	return example
}

// samples are the values of parameters that no subject has.
var samples = map[string]string{"site": homeCounty + "-001", "lab": "lab-01", "reference": "L1", "reason": "close_contact", "disease": "measles"}

// valuesOf returns the values to try for a parameter.
func (s *subject) valuesOf(p *openapi3.Parameter) (all []string) {
	switch schema := p.Schema.Value; {
	case len(schema.Enum) > 0:
		for _, value := range schema.Enum {
			all = append(all, fmt.Sprint(value))
		}
		return all
	case schema.Type.Is("boolean"):
		return []string{"true"}
	case p.Name == "division" || p.Name == "source":
		return slices.Compact([]string{homeCounty, s.division})
	case samples[p.Name] != "":
		return []string{samples[p.Name]}
	}
	if value, ok := s.value(p.Name); ok {
		return []string{fmt.Sprint(value)}
	}
	if p.Required {
		return []string{"1"}
	}
	return nil
}

// requests returns the route's requests about a subject: one with the required parameters, and for a GET one more for
// each value of each parameter. A parameter that asks for names is always set.
func (r route) requests(s *subject) (all []request) {
	base, variants := map[string]string{}, []map[string]string{nil}
	for _, ref := range r.parameters {
		p := ref.Value
		if p.In == "header" || p.In == "cookie" || !p.Required && r.method != http.MethodGet {
			continue
		}
		for i, value := range s.valuesOf(p) {
			if i == 0 && (p.Required || p.Name == "names") {
				base[p.Name] = value
			} else {
				variants = append(variants, map[string]string{p.Name: value})
			}
		}
	}
	for _, variant := range variants {
		values, path, query := maps.Clone(base), r.path, url.Values{}
		maps.Copy(values, variant)
		for name, value := range values {
			if strings.Contains(r.path, "{"+name+"}") {
				path = strings.ReplaceAll(path, "{"+name+"}", value)
			} else {
				query.Set(name, value)
			}
		}
		all = append(all, request{r.subsystem, r.method, path + "?" + query.Encode(), r.contentType, r.body(s)})
	}
	return all
}

func (r route) body(s *subject) string {
	switch r.contentType {
	case "":
		return ""
	case "application/json":
		return string(must(json.Marshal(s.fill(r.example))))
	}
	s.usesResident = true
	if r.contentType == "application/x-www-form-urlencoded" {
		return fmt.Sprintf("kind=%s&number=%s", s.resident.document["kind"], s.resident.document["number"])
	}
	return fmt.Sprintf("身份证号\n%s\n", s.resident.document["number"])
}
