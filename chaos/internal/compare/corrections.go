package compare

import (
	"fmt"
	"slices"
	"strings"
)

// Suite is one of the two comparisons. Each has its own corrections.
type Suite string

const (
	// Requests has the same keys and clock in every run. A correction pins all differences of a
	// field: their number, and a digest of their answers' positions and values.
	Requests Suite = "requests"
	// Data has new keys and the real clock in every run. A correction pins one old value and its new
	// value, without their ids and times, however often the pair occurs.
	Data Suite = "data"
)

const correctionsHeader = `# The answers of the last release that this tree changes. The comparison accepts exactly these differences.
# "make compare ACCEPT=1" rewrites this file; write each reason yourself. Empty the list at a release.
#
# SUITE SUBSYSTEM METHOD PATH FIELD COUNT DIGEST  # REASON
#     the first of the differences, as OLD => NEW
`

const examplePrefix = "#     "

// correction is an accepted difference: an answer of the last release that this tree changes on purpose. It is a line
// of corrections.txt, with an example on the next line. This one accepts that a status of 200 has become 422:
//
//	data nucleic GET /v1/worklists/{list} status.200.422 any 4db9c9ef36ba  # an after that is no page's next is refused
type correction struct {
	suite           Suite
	where           string // subsystem, method, path and field
	count, digest   string // of the differences; in the suite Data, count is "any"
	reason, example string
}

func (c correction) key() string {
	return fmt.Sprint(c.suite, " ", c.where, " ", c.count, " ", c.digest)
}

// Corrections are the accepted differences of both suites.
type Corrections []correction

// ParseCorrections reads the text of corrections.txt.
func ParseCorrections(text string) (all Corrections, err error) {
	for line := range strings.Lines(text) {
		if example, ok := strings.CutPrefix(line, examplePrefix); ok && len(all) > 0 {
			all[len(all)-1].example = strings.TrimSpace(example)
		}
		entry, reason, _ := strings.Cut(line, "#")
		words := strings.Fields(entry)
		if len(words) == 0 {
			continue
		}
		suite, n := Suite(words[0]), len(words)
		if known := suite == Requests || suite == Data; !known || n < 7 {
			return nil, fmt.Errorf("the correction %q is not SUITE SUBSYSTEM METHOD PATH FIELD COUNT DIGEST # REASON", strings.TrimSpace(line))
		}
		all = append(all, correction{suite: suite, where: strings.Join(words[1:n-2], " "), count: words[n-2], digest: words[n-1], reason: strings.TrimSpace(reason)})
	}
	return all, nil
}

// String returns the text of corrections.txt.
func (all Corrections) String() string {
	byKey := func(a, b correction) int { return strings.Compare(a.key(), b.key()) }
	lines := []string{correctionsHeader}
	for _, c := range slices.SortedFunc(slices.Values(all), byKey) {
		lines = append(lines, strings.TrimSpace(c.key()+"  # "+c.reason), examplePrefix+c.example)
	}
	return strings.Join(lines, "\n") + "\n"
}

func (all Corrections) has(c correction) bool {
	return slices.ContainsFunc(all, func(listed correction) bool { return listed.key() == c.key() })
}

// reasonFor returns the reason that is listed for a route and field, or "".
func (all Corrections) reasonFor(suite Suite, where string) string {
	for _, c := range all {
		if c.suite == suite && c.where == where {
			return c.reason
		}
	}
	return ""
}
