// Package site shares the pages' Chinese texts for faults and notes with the uploader, so that both say the same.
package site

import (
	_ "embed"
	"regexp"
	"strings"
	"sync"
)

//go:embed faults.js
var faultsScript string

// Faults has the texts for rows, and Notes the texts for whole files, by code. $1 is a note's first value.
var (
	Faults = sync.OnceValue(func() map[string]string { return textsOf("FAULTS") })
	Notes  = sync.OnceValue(func() map[string]string { return textsOf("NOTES") })
)

// textsOf reads a constant of the script whose members are all plain strings.
func textsOf(constant string) map[string]string {
	_, rest, _ := strings.Cut(faultsScript, "const "+constant+" = {")
	object, _, _ := strings.Cut(rest, "\n};")
	texts := map[string]string{}
	for _, member := range regexp.MustCompile(`(\w+): "([^"]*)"`).FindAllStringSubmatch(object, -1) {
		texts[member[1]] = member[2]
	}
	return texts
}
