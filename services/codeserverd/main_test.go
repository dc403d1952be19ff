package main

import (
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
)

// forbidden matches the symbols that a code server must not have. Packages such as rounds have
// both what a code reads and what the office writes, so the list of imports would not tell.
var forbidden = regexp.MustCompile(strings.Join([]string{
	`approval/office\.\(?\*?(Office|Request|Snapshot)\b`, // which every route and job of the office has
	`approvals\.\(\*Service\)`,
	`(tasks|taskstore|roster|lists|exchanger|preview)\.(New|\(\*)`,
	`qianma/(display/api|internal/sheet)\.`,
	`hashicorp/raft\.NewRaft$`,
}, "|"))

// TestNothingOfTheOfficeIsLinked asks the linker which symbols it keeps, and why.
func TestNothingOfTheOfficeIsLinked(t *testing.T) {
	// Go caches the linker's output with the main package, and would print the list again at every `make build`.
	// A harmless compiler flag gives this build its own entry in the cache.
	out, err := exec.Command("go", "build", "-gcflags=-e", "-ldflags=-w -dumpdep", "-o", os.DevNull, ".").CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	neededBy := map[string]string{}
	for line := range strings.Lines(string(out)) {
		from, symbol, _ := strings.Cut(strings.TrimSpace(line), " -> ")
		from, _, _ = strings.Cut(from, " <") // the linker's remarks
		symbol, _, _ = strings.Cut(symbol, " <")
		if neededBy[symbol] == "" {
			neededBy[symbol] = from
		}
		if !isFunctionOrType(symbol) || !forbidden.MatchString(symbol) {
			continue
		}
		var chain []string
		for ; symbol != "" && len(chain) < 20; symbol = neededBy[symbol] {
			chain = append(chain, symbol)
		}
		t.Fatalf("the code server links %s", strings.Join(chain, "\n\tfor "))
	}
	if neededBy["qianma/display/internal/codepath.New"] == "" {
		t.Fatal("the linker's list was not understood")
	}
}

// isFunctionOrType leaves out the tables of arguments and frames. Functions with equal tables share
// one, under the name of any of them.
func isFunctionOrType(symbol string) bool {
	suffix := symbol[strings.LastIndexByte(symbol, '.')+1:]
	for _, table := range []string{"arginfo", "argliveinfo", "stkobj", "opendefer", "wrapinfo", "args_stackmap"} {
		if strings.HasPrefix(suffix, table) {
			return false
		}
	}
	return strings.Contains(symbol, "qianma/") || strings.Contains(symbol, "hashicorp/")
}
