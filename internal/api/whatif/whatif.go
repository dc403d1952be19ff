// Package whatif words whose colour an edition of a disease would change. It promises the same words to its
// maker and its approver.
package whatif

import "fmt"

// Disease is the member what_if of display's answers.
type Disease struct {
	Outbreak, Unknown bool
	Turned            []struct {
		From, To  string
		FromLevel string `json:"from_level"`
		ToLevel   string `json:"to_level"`
		People    int
	}
}

// Lines are one at least.
func (d *Disease) Lines() (lines []string) {
	for _, t := range d.Turned {
		lines = append(lines, fmt.Sprintf("%d would turn from %s (level %s) to %s (level %s)", t.People, t.From, t.FromLevel, t.To, t.ToLevel))
	}
	switch {
	case d.Unknown:
		return append(lines, "not everybody could be evaluated, so more people may change colour: try again")
	case !d.Outbreak:
		return []string{"no outbreak of it is in force, so nobody's colour would change"}
	case len(lines) == 0:
		return []string{"nobody's colour would change"}
	}
	return lines
}
