package main

import (
	"flag"
	"fmt"
	"io"
	"slices"
	"strings"

	"qianma/loadtest/report"
)

// makeVariables are the flags that `make prove` sets, each from the variable of the same name.
var makeVariables = []string{"only", "peers", "people", "rounds", "scale"}

// commandOf returns the command that repeats a run, without the flags that only say where results go.
func commandOf(flags *flag.FlagSet) string {
	byMake, direct := []string{"make prove"}, []string{"bin/prove"}
	makeSuffices := true
	flags.Visit(func(f *flag.Flag) {
		value := strings.Join(strings.Fields(f.Value.String()), ",")
		if value == f.DefValue || f.Name == "out" || f.Name == "publish" {
			return
		}
		direct = append(direct, fmt.Sprintf("-%s=%s", f.Name, value))
		if value == "true" {
			value = "1"
		}
		byMake = append(byMake, strings.ToUpper(f.Name)+"="+value)
		makeSuffices = makeSuffices && slices.Contains(makeVariables, f.Name)
	})
	if makeSuffices {
		return strings.Join(byMake, " ")
	}
	return strings.Join(direct, " ")
}

// cells are what the manual may show of a row.
func (r row) cells() map[string]string {
	return map[string]string{"wanted": r.Wanted, "measured": r.Measured, "summary": firstClauses(r.Measured), "verdict": r.markedVerdict()}
}

// firstClauses shortens a measurement to its first clause, and to that of each further overload.
func firstClauses(measured string) string {
	const separator = "; " + nextOverload
	parts := strings.Split(measured, separator)
	for i, part := range parts {
		parts[i], _, _ = strings.Cut(part, "; ")
	}
	return strings.Join(parts, separator)
}

// publishFrom writes the results in a run's directory into the manual. The run may also be a drill suite's.
func publishFrom(dir, manual string, stdout io.Writer) error {
	tables, err := report.LoadRunTables(dir)
	if err != nil {
		return err
	}
	for _, table := range tables {
		pages, err := table.Publish(manual)
		if err != nil {
			return err
		}
		fmt.Fprintf(stdout, "published %s of %s; changed pages: %v\n", report.Several(int64(len(table.Rows)), "row"), table.Command, pages)
	}
	return nil
}
