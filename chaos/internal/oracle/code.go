package oracle

import (
	"fmt"
	"slices"
	"time"
)

// Code is the health code that a phone shows.
type Code struct {
	Level Level
	// Restrictions lists the code's restrictions as Describe formats them, sorted and without duplicates.
	Restrictions []string
}

// Colour is the colour that is shown for the level.
func (c Code) Colour() string { return []string{"green", "green", "orange", "red", "red"}[c.Level] }

// Describe formats a restriction with its remaining time.
func Describe(level Level, reason string, source Office, left time.Duration) string {
	return fmt.Sprintf("%s as %s of %s for %.0f h", level, reason, source, left.Hours())
}

// Code returns a person's current code. Its level is the highest level of all reasons.
func (m *Model) Code(p Person) (c Code) {
	for _, r := range m.restrictions(p) {
		c.Level = max(c.Level, r.Level)
		c.Restrictions = append(c.Restrictions, Describe(r.Level, r.Reason, r.Source, m.end(r).Sub(m.now)))
	}
	slices.Sort(c.Restrictions)
	c.Restrictions = slices.Compact(c.Restrictions)

	for _, d := range m.declarations {
		if slices.Contains(m.documents(p), d.person) && m.isDeclarationActive(d) {
			c.Level = max(c.Level, m.rule(d.what).Level)
		}
	}
	for _, t := range m.colouringTests(p) {
		c.Level = max(c.Level, m.rule(t.reason()).Level)
	}
	return c
}

// reason is the name of the rule for a test that is not negative.
func (t test) reason() string {
	if t.outcome == Positive && !t.single {
		return "pool_positive"
	}
	return Outcomes[t.outcome]
}

// colouringTests returns the tests that affect a person's colour now. Only a discharge ends a single-person positive. Any
// later negative ends an inconclusive test. A later single-person negative also ends a positive pool or a conflict.
func (m *Model) colouringTests(p Person) []test {
	tests := m.tests(p)
	return where(tests, func(t test) bool {
		answered := t.reason() != "positive" && slices.ContainsFunc(tests, func(next test) bool {
			return next.sampled.After(t.sampled) && next.outcome == Negative && (next.single || t.outcome == Inconclusive)
		})
		return t.outcome >= Inconclusive && !answered && !m.discharged(p, t) && m.isWithinHours(m.rule(t.reason()).Hours, t.sampled)
	})
}

// IsToBeCalled reports whether a positive tube or contradictory results colour a person's code.
func (m *Model) IsToBeCalled(p Person) bool {
	return slices.ContainsFunc(m.colouringTests(p), func(t test) bool { return t.outcome != Inconclusive })
}
