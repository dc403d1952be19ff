// Package jsondiff lists the values in which two JSON documents differ. An array counts as one value.
package jsondiff

import (
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strings"
)

// Change is one value in which two documents differ. From and To are JSON, and empty
// where a document lacks the value.
type Change struct {
	Path string `json:"path"` // such as validity.hours
	From string `json:"from,omitempty"`
	To   string `json:"to,omitempty"`
}

// Changes compares two documents, and lists their differences, sorted by path.
func Changes(from, to []byte) (changes []Change, err error) {
	values := [2]map[string]string{{}, {}}
	for i, raw := range [][]byte{from, to} {
		var document any
		if err := json.Unmarshal(raw, &document); err != nil {
			return nil, err
		}
		flatten(values[i], "", document)
	}
	paths := maps.Clone(values[0])
	maps.Copy(paths, values[1])
	for _, path := range slices.Sorted(maps.Keys(paths)) {
		if a, b := values[0][path], values[1][path]; a != b {
			changes = append(changes, Change{path, a, b})
		}
	}
	return changes, nil
}

// flatten stores each value of a document under its dotted path.
func flatten(into map[string]string, at string, value any) {
	if object, ok := value.(map[string]any); ok {
		for name, v := range object {
			flatten(into, at+name+".", v)
		}
		return
	}
	raw, _ := json.Marshal(value) // cannot fail: the value came from JSON
	into[strings.TrimSuffix(at, ".")] = string(raw)
}

// Restore copies into a document the values that source has at the paths of some changes. Both must be objects. A path that
// source lacks is removed, along with any object that becomes empty.
func Restore(document, source []byte, changes []Change) ([]byte, error) {
	var into, from map[string]any
	if err := errors.Join(json.Unmarshal(document, &into), json.Unmarshal(source, &from)); err != nil {
		return nil, err
	}
	for _, c := range changes {
		into = restore(into, from, strings.Split(c.Path, "."))
	}
	return json.Marshal(into)
}

func restore(into, from map[string]any, path []string) map[string]any {
	value, has := from[path[0]]
	if len(path) > 1 {
		inner, _ := into[path[0]].(map[string]any)
		source, _ := value.(map[string]any)
		inner = restore(inner, source, path[1:])
		value, has = inner, len(inner) > 0
	}
	if into == nil {
		into = map[string]any{}
	}
	if delete(into, path[0]); has {
		into[path[0]] = value
	}
	return into
}
