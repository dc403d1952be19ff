package history

import (
	"maps"
	"slices"
	"strings"
)

// Shrink makes a failing history as short and simple as it can, and returns the failure of the result. play plays a
// history against a new province.
func Shrink(f *Failure, play func([]Step) *Failure) *Failure {
	try := func(steps []Step) bool {
		again := play(steps)
		if again != nil {
			f = again
		}
		return again != nil
	}
	// Most of a long history is irrelevant, so first try to remove all steps of each verb at once.
	for _, v := range allVerbs {
		if rest := slices.DeleteFunc(slices.Clone(f.Steps), func(s Step) bool { return s.Verb == v.name }); len(rest) < len(f.Steps) {
			try(rest)
		}
	}
	for progress := true; progress; {
		progress = false
		for size := len(f.Steps) / 2; size > 0; size /= 2 {
			for end := len(f.Steps); end >= size; end = min(end-size, len(f.Steps)) {
				progress = try(slices.Concat(f.Steps[:end-size], f.Steps[end:])) || progress
			}
		}
		for i := 0; i < len(f.Steps); i++ {
			steps := f.Steps
			progress = slices.ContainsFunc(simplerSteps(steps[i]), func(s Step) bool {
				return try(slices.Concat(steps[:i], []Step{s}, steps[i+1:]))
			}) || progress
		}
	}
	return f
}

// simplerSteps returns simpler variants of a step: at the first carrier, without one of its optional arguments, or with one
// item less in a list.
func simplerSteps(s Step) (out []Step) {
	with := func(key, value string) {
		next := s
		next.Args = maps.Clone(s.Args)
		if next.Args[key] = value; value == "" {
			delete(next.Args, key)
		}
		out = append(out, next)
	}
	if s.Carrier != 0 {
		next := s
		next.Carrier = 0
		out = append(out, next)
	}
	for _, key := range slices.Sorted(maps.Keys(s.Args)) {
		if !slices.Contains(strings.Fields(verbOf(s.Verb).needs), key) {
			with(key, "")
		}
		if items := s.Args.list(key); len(items) > 1 {
			for i := range items {
				with(key, strings.Join(slices.Concat(items[:i], items[i+1:]), ","))
			}
		}
	}
	return out
}
