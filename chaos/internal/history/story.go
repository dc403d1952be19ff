// Package history generates, plays and shrinks histories for model-based tests of a province. A history is a list of
// steps, each with a caller, an action and a carrier. Each step goes to the model (package oracle) and, over HTTP, to a
// Province. Their answers, and every person's code at both carriers, must agree.
//
// A seed always gives the same history. Every subsequence of a history is a history too: a step that refers to a missing
// object is skipped. The package imports no subsystem. See docs/reference/tests.md.
package history

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// Carriers are the names of the two carriers.
var Carriers = [2]string{"unicom", "mobile"}

// Step is one action of a history.
type Step struct {
	// N identifies the step and the object that it creates: a proposal, a list, a tube or an appeal.
	N       int
	Carrier int
	By      string // a key of callers, or "-"
	Verb    string
	Args    Args
}

// Args are the arguments of a step. An omitted argument has its default value.
type Args map[string]string

func (a Args) number(key string) int {
	n, _ := strconv.Atoi(a[key])
	return n
}

func (a Args) list(key string) []string {
	return strings.FieldsFunc(a[key], func(r rune) bool { return r == ',' })
}

// String formats the step as a line that Parse can read.
func (s Step) String() string {
	line := fmt.Sprintf("%3d %-6s %s %s", s.N, Carriers[s.Carrier], s.By, s.Verb)
	for _, key := range slices.Sorted(maps.Keys(s.Args)) {
		line += " " + key + "=" + s.Args[key]
	}
	return line
}

// Parse reads a story, which is a history as text: a step on each line, comments after #, and expected results after =>.
func Parse(story string) (steps []Step, err error) {
	for line := range strings.Lines(story) {
		text := stepText(line)
		words := strings.Fields(text)
		if len(words) == 0 {
			continue
		}
		s, ok := parseStep(words)
		if !ok {
			return nil, fmt.Errorf("%q is no step: write NUMBER CARRIER WHO VERB NAME=VALUE…, with the names of docs/reference/tests.md", strings.TrimSpace(text))
		}
		steps = append(steps, s)
	}
	return steps, nil
}

func parseStep(words []string) (s Step, ok bool) {
	if len(words) < 4 {
		return s, false
	}
	n, err := strconv.Atoi(words[0])
	s = Step{N: n, Carrier: slices.Index(Carriers[:], words[1]), By: words[2], Verb: words[3], Args: Args{}}
	for _, word := range words[4:] {
		key, value, found := strings.Cut(word, "=")
		if s.Args[key] = value; !found {
			return s, false
		}
	}
	_, knownCaller := callers[s.By]
	v := verbOf(s.Verb)
	hasRequiredArgs := v != nil && !slices.ContainsFunc(strings.Fields(v.needs), func(key string) bool { _, has := s.Args[key]; return !has })
	return s, err == nil && n > 0 && s.Carrier >= 0 && (knownCaller || s.By == nobody) && hasRequiredArgs
}
