// Package schema says, as data, what the columns of each kind of file are called. It knows no files.
package schema

import (
	_ "embed"
	"encoding/json"
	"slices"
	"strings"
	"sync"
)

//go:embed descriptive.json
var descriptiveFile []byte

type headerList struct{ Suffixes, Prefixes, Whole, Purposes []string }

var descriptive = sync.OnceValue(func() (list headerList) {
	if err := json.Unmarshal(descriptiveFile, &list); err != nil {
		panic("schema: " + err.Error())
	}
	return list
})

// IsDescriptive reports whether a column usually describes a person or the circumstances, as a ward, a price
// or a diagnosis does. key is its header in lower case, without blanks, signs and brackets.
// The list serves all kinds of file.
func IsDescriptive(key string) bool {
	list := descriptive()
	return slices.Contains(list.Whole, key) ||
		slices.ContainsFunc(list.Suffixes, func(s string) bool { return strings.HasSuffix(key, s) }) ||
		slices.ContainsFunc(list.Prefixes, func(s string) bool { return strings.HasPrefix(key, s) })
}

// MayNameTest reports whether a column may say what was tested. Of the descriptive columns only a purpose may:
// under 送检目的 some hospitals write why the patient came, and others the test that was ordered.
func MayNameTest(key string) bool {
	return !IsDescriptive(key) || slices.Contains(descriptive().Purposes, key)
}
