package loadtest

import (
	"fmt"
	"slices"
	"strings"

	"qianma/loadtest/profiles"
	"qianma/loadtest/report"
)

// profilesHelp describes each profile with its default rate and goals. Kong does not reflow lines that begin with spaces.
func profilesHelp() string {
	var b strings.Builder
	b.WriteString("The profiles, each with its own rate and its own objectives:\n\n")
	for _, p := range profiles.Names {
		rate := fmt.Sprintf("%.0f %s a second", defaultRates[p.Name], mainStream(p.Name))
		if loadsEverybody(p.Name) {
			rate = "as many " + mainStream(p.Name) + " as are taken"
		}
		fmt.Fprintf(&b, "    %-9s %s\n    %-9s %s; objectives: %s\n", p.Name, p.What, "", rate, report.Usual(p.Name).Text(streams(p.Name)))
	}
	return strings.TrimRight(b.String(), "\n")
}

// streams returns the streams that a profile may have, the main stream first.
func streams(profile string) []string {
	out := []string{mainStream(profile)}
	if slices.Contains(profilesUsing["displays"], profile) {
		out = append(out, "displays")
	}
	return out
}
