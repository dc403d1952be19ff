package compare

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/getkin/kin-openapi/openapi3"
)

type object = map[string]any

// values generates values that a schema allows. It prefers values that a field of the same name had in accepted requests
// and their answers, so that requests refer to people and objects that exist.
type values struct {
	*rand.Rand
	now   func() time.Time
	known map[string][]any // by the field's name
	seen  map[string]bool
	// preferred are values that most routes accept. They are taken three times in four.
	preferred map[string][]any
}

func pick[T any](r *rand.Rand, choices []T) T { return choices[r.IntN(len(choices))] }

// learn notes the values in a JSON text. Other texts have none.
func (v *values) learn(text string) {
	var value any
	if json.Unmarshal([]byte(text), &value) == nil {
		v.note("", value)
	}
}

func (v *values) note(name string, value any) {
	switch value := value.(type) {
	case []any:
		for _, item := range value {
			v.note(strings.TrimSuffix(name, "s"), item)
		}
		return
	case object:
		for _, field := range slices.Sorted(maps.Keys(value)) {
			v.note(field, value[field])
		}
		if name != "document" && name != "disease" {
			return
		}
	}
	if key := name + "=" + fmt.Sprint(value); value != "" && !v.seen[key] {
		v.seen[key] = true
		v.known[name] = append(v.known[name], value)
	}
}

// aliases maps a field to another field whose known values it also uses.
var aliases = map[string]string{"source": "division", "territory": "division", "place": "division", "guardian": "person", "ward": "person", "restriction": "id", "fact": "id"}

func (v *values) value(name string, schema *openapi3.Schema) any {
	if len(schema.Enum) > 0 {
		return pick(v.Rand, schema.Enum)
	}
	switch schema.Format {
	case "date-time":
		return v.moment(name).Format(time.RFC3339)
	case "date":
		return v.moment(name).Format(time.DateOnly)
	}
	known := slices.Concat(v.known[name], v.known[aliases[name]])
	if preferred := v.preferred[cmp.Or(aliases[name], name)]; preferred != nil && v.IntN(4) > 0 {
		known = preferred
	}
	for range min(20, 3*len(known)) {
		if value := pick(v.Rand, known); schema.VisitJSON(value) == nil {
			return value
		}
	}
	alternatives := slices.Concat(schema.OneOf, schema.AnyOf, schema.AllOf)
	switch {
	case schema.Example != nil:
		return schema.Example
	case schema.Type.Is("object"):
		return v.object(schema)
	case len(alternatives) > 0:
		return v.value(name, pick(v.Rand, alternatives).Value)
	case schema.Type.Is("array"):
		return []any{v.value(strings.TrimSuffix(name, "s"), schema.Items.Value)}
	case schema.Type.Is("boolean"):
		return v.IntN(2) == 0
	case schema.Type.Is("integer"), schema.Type.Is("number"):
		return 1 + v.IntN(3)
	}
	return fmt.Sprint("sample-", v.IntN(3))
}

// moment returns a future time for the field "until", and a past time for any other field.
func (v *values) moment(name string) time.Time {
	if name == "until" {
		return v.now().Add(time.Duration(1+v.IntN(3)) * 24 * time.Hour)
	}
	return v.now().Add(-time.Duration(v.IntN(3)) * time.Hour)
}

func (v *values) object(schema *openapi3.Schema) object {
	fields := object{}
	optionalShare := pick(v.Rand, []float64{0, 0.1, 0.4, 0.7})
	for _, name := range slices.Sorted(maps.Keys(schema.Properties)) {
		wanted := slices.Contains(schema.Required, name) || name == "person"
		if wanted || v.Float64() < optionalShare {
			fields[name] = v.value(name, schema.Properties[name].Value)
		}
	}
	if fields["document"] != nil {
		delete(fields, "person") // a request identifies a person in only one way
	}
	for _, name := range []string{"operator", "approver"} {
		if !slices.Contains(schema.Required, name) {
			delete(fields, name) // the access token identifies the caller
		}
	}
	return fields
}
