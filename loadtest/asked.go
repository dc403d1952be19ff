package loadtest

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"qianma/loadtest/profiles"
)

// safeFlags lists the flags whose values are numbers, durations or fixed keywords. Any other flag may hold
// a secret, or a path that names a person, so a new flag is redacted until it is reviewed and listed here.
var safeFlags = strings.Fields(`rate displays duration warm plan poisson people carriers split ack seed draw batch format
	booths positive mix zipf cold roam watch wave closed target connections peer-workers shared spread quantum gather
	timeout patience tries read-back settle max-p99 max-visible min-achieved max-failed max-cpu min-goodput output
	quiet verbose generators pprof probe confirm tolerance ceiling part parts start-at tube-base unmetered
	impatient hold-back scheme reconnect proxy-pid peer-copies harm-users`)

// redacted replaces a redacted value in a report.
const redacted = "[left out]"

// shortFlag matches single-letter flags, -o with its value, and negative numbers, which are values.
var shortFlag = regexp.MustCompile(`^-([hqv]+|o(text|json)?|[0-9.]+)$`)

// redactedCommand returns the command line for a report. Other people read reports, so possible secrets are redacted.
func redactedCommand(args []string) string {
	if len(args) == 0 {
		return ""
	}
	out := []string{filepath.Base(args[0])}
	before := "" // the flag whose value may come next
	for _, arg := range args[1:] {
		var text string
		text, before = redactArg(arg, before)
		out = append(out, text)
	}
	return strings.Join(out, " ")
}

// redactArg returns one argument, redacted if necessary, and the flag's name if the next argument may be its value.
func redactArg(arg, before string) (text, flag string) {
	name, value, has := strings.Cut(strings.TrimPrefix(arg, "--"), "=")
	switch {
	case strings.HasPrefix(arg, "--") && !has:
		return quoted(arg), name
	case strings.HasPrefix(arg, "--") && !slices.Contains(safeFlags, name):
		return quoted("--" + name + "=" + redacted), ""
	case strings.HasPrefix(arg, "--"):
		return "--" + name + "=" + quoted(value), ""
	case shortFlag.MatchString(arg):
		return arg, strings.TrimPrefix(arg, "-")
	case slices.Contains(safeFlags, before), before == "o", isCommandOrProfile(arg):
		return quoted(arg), ""
	}
	return quoted(redacted), ""
}

// isCommandOrProfile reports whether an argument names a command or a profile.
func isCommandOrProfile(arg string) bool {
	for _, p := range profiles.Names {
		if p.Name == arg {
			return true
		}
	}
	return arg == "load" || arg == "run" || arg == "find-max"
}

// needsNoQuotes matches arguments that need no shell quoting.
var needsNoQuotes = regexp.MustCompile(`^[A-Za-z0-9_@%+=:,./-]+$`)

// quoted quotes an argument for a shell, if necessary.
func quoted(arg string) string {
	if needsNoQuotes.MatchString(arg) {
		return arg
	}
	return "'" + strings.ReplaceAll(arg, "'", `'\''`) + "'"
}
