package main

import (
	"reflect"
	"slices"
	"strings"
)

// needFullGrammar lists the verbs that read the grammar of every other verb.
var needFullGrammar = []string{"manual", "complete"}

// grammarFor returns the struct from which kong builds its parser. Building the parser of all verbs
// takes longer than most commands do. So if args begin with a verb, the struct has only that verb
// and the global flags.
func grammarFor(args []string) any {
	if len(args) == 0 || slices.Contains(needFullGrammar, args[0]) {
		return new(commands)
	}
	var verb, flags []reflect.StructField
	for _, field := range reflect.VisibleFields(reflect.TypeFor[commands]()) {
		if _, isVerb := field.Tag.Lookup("cmd"); !isVerb {
			flags = append(flags, field)
		} else if verbOf(field) == args[0] {
			verb = append(verb, field)
		}
	}
	if verb == nil {
		return new(commands)
	}
	return reflect.New(reflect.StructOf(slices.Concat(verb, flags))).Interface()
}

// verbOf returns the word that selects a field of commands. A verb with a hyphen needs a name tag.
func verbOf(field reflect.StructField) string {
	if name, ok := field.Tag.Lookup("name"); ok {
		return name
	}
	return strings.ToLower(field.Name)
}
