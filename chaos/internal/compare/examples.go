package compare

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/getkin/kin-openapi/openapi3"
)

// exampleNow is the moment at which the examples of the OpenAPI files are sent.
var exampleNow = time.Date(2022, 9, 5, 8, 0, 0, 0, time.UTC)

// placeholder matches a value of an example that stands for something which the province has issued.
var placeholder = regexp.MustCompile(`^[a-z]_\w{20,}$|…`)

func examplesOf(media *openapi3.MediaType) (all []any) {
	if media.Example != nil {
		all = append(all, media.Example)
	}
	for _, name := range slices.Sorted(maps.Keys(media.Examples)) {
		all = append(all, media.Examples[name].Value.Value)
	}
	return all
}

// adapt fits an example to this province: it shifts times to the present, and replaces ids with existing ids. Each other
// value is replaced by a known value with the probability vary.
func (v *values) adapt(name string, example any, vary float64) any {
	switch example := example.(type) {
	case []any:
		items := []any{}
		for _, item := range example {
			items = append(items, v.adapt(strings.TrimSuffix(name, "s"), item, vary))
		}
		return items
	case object:
		fields := object{}
		for _, field := range slices.Sorted(maps.Keys(example)) {
			if field != "operator" && field != "approver" { // the access token says who acts
				fields[field] = v.adapt(field, example[field], vary)
			}
		}
		return fields
	case string:
		for _, layout := range []string{time.RFC3339, time.DateOnly} {
			if at, err := time.Parse(layout, example); err == nil {
				return v.now().Add(at.Sub(exampleNow)).Format(layout)
			}
		}
		if placeholder.MatchString(example) || v.Float64() < vary {
			return v.recent(name, example)
		}
	}
	return example
}

// recent returns a known text of a field, or the fallback. It prefers the newest text, because older objects have often ended.
func (v *values) recent(name string, fallback any) any {
	known := slices.DeleteFunc(slices.Concat(v.known[aliases[name]], v.known[name]), func(value any) bool {
		_, isText := value.(string)
		return !isText
	})
	switch {
	case len(known) == 0:
		return fallback
	case v.IntN(2) == 0:
		return known[len(known)-1]
	}
	return pick(v.Rand, known)
}
