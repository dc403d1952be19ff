package disease

import (
	"encoding/json/v2"
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"qianma/display/colour"
)

// Bounds of a file.
const (
	MaxHours   = 90 * 24
	maxTests   = 32
	maxCauses  = 16
	maxNames   = 64 // codes, words or units of a test
	maxTimes   = 10
	maxText    = 300 // bytes
	maxName    = 100
	maxNoteLen = 1000
)

var idPattern = regexp.MustCompile(`^[a-z][a-z0-9_-]{0,31}$`)

// checker collects the faults of a file. In its methods, path locates a value in the JSON, as in "tests.0.id".
type checker struct{ faults []string }

// require records a fault unless ok is true.
func (c *checker) require(ok bool, path, format string, args ...any) {
	if !ok {
		c.faults = append(c.faults, path+": "+fmt.Sprintf(format, args...))
	}
}

// unknownMembers records a fault for every JSON member that File does not define. A strict decoder would report
// only the first.
func (c *checker) unknownMembers(document []byte) {
	var all any
	_ = json.Unmarshal(document, &all) // it was read as a File
	c.walk(all, reflect.TypeFor[File](), "")
}

// walk checks the members of a JSON value against the Go type t, recursively.
func (c *checker) walk(value any, t reflect.Type, path string) {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	items, _ := value.([]any)
	for i, item := range items {
		c.walk(item, t.Elem(), fmt.Sprint(path, i, "."))
	}
	object, _ := value.(map[string]any)
	for _, name := range slices.Sorted(maps.Keys(object)) {
		if t.Kind() == reflect.Map {
			c.walk(object[name], t.Elem(), path+name+".")
			continue
		}
		fields := reflect.VisibleFields(t)
		i := slices.IndexFunc(fields, func(f reflect.StructField) bool { return strings.Split(f.Tag.Get("json"), ",")[0] == name })
		c.require(i >= 0, path+name, "there is no such member")
		if i >= 0 {
			c.walk(object[name], fields[i].Type, path+name+".")
		}
	}
}

func (c *checker) id(path, id string) {
	c.require(idPattern.MatchString(id), path, "want up to 32 small letters, digits, - and _, beginning with a letter")
	c.rejectReserved(path, id)
}

func isLine(s string, maxBytes int) bool {
	return strings.TrimSpace(s) != "" && len(s) <= maxBytes && !strings.ContainsFunc(s, func(r rune) bool { return unicode.In(r, unicode.Cc, unicode.Cf) })
}

func (c *checker) text(path string, t colour.Text, maxBytes int) {
	c.require(isLine(t.ZH, maxBytes) && isLine(t.EN, maxBytes), path, "want zh and en, each one line of up to %d bytes", maxBytes)
}

func (c *checker) name(path string, t colour.Text) {
	c.text(path, t, maxName)
	c.rejectReserved(path+".zh", t.ZH)
	c.rejectReserved(path+".en", t.EN)
}

func (c *checker) file(f *File) {
	c.id("id", f.ID)
	c.name("name", f.Name)
	c.require(len(f.Note) <= maxNoteLen, "note", "want up to %d bytes", maxNoteLen)
	c.require(len(f.Tests) > 0 && len(f.Tests) <= maxTests, "tests", "want 1 to %d", maxTests)
	for i := range f.Tests {
		t, path := &f.Tests[i], fmt.Sprint("tests.", i)
		c.require(f.Test(t.ID) == t, path+".id", "an earlier test is %q too", t.ID)
		c.test(path, t)
	}
	_, hasPositive := f.Measures[CausePositive]
	findsInfection := slices.ContainsFunc(f.Tests, func(t Test) bool { return t.Positive == Infection })
	c.require(hasPositive || !findsInfection, "measures.positive", "a test finds an infection, so say what its positive asks for")
	c.require(len(f.Measures) <= maxCauses, "measures", "want up to %d", maxCauses)
	for _, cause := range slices.Sorted(maps.Keys(f.Measures)) {
		c.measure(f, cause)
	}
	if f.Exempt != nil {
		c.exempt(f, f.Exempt)
	}
}

func (c *checker) test(path string, t *Test) {
	c.id(path+".id", t.ID)
	c.name(path+".name", t.Name)
	if t.Strain != "" {
		c.id(path+".strain", t.Strain)
	}
	c.require(len(t.Codes)+len(t.Words) > 0 && max(len(t.Codes), len(t.Words)) <= maxNames, path, "want codes or words by which labs name it, up to %d of each", maxNames)
	c.require(slices.Contains([]string{Infection, Immunity, Suspicion}, t.Positive), path+".positive", "want infection, immunity or suspicion")
	c.require(!t.NegativeProves || t.Positive != Immunity, path+".negative_proves", "a lack of immunity says nothing of an infection")
	if n := t.Number; n != nil {
		isInvalidUnit := func(unit string) bool { return !isLine(unit, 32) }
		c.require(!isInvalidUnit(n.Unit) && len(n.Units) <= maxNames && !slices.ContainsFunc(n.Units, isInvalidUnit), path+".number.unit", "want a unit, and any other spellings, of up to 32 bytes")
		c.require(n.Min < n.Max, path+".number", "want min below max")
	}
}

func (c *checker) measure(f *File, cause string) {
	m, imposed := f.Imposable(cause)
	path := "measures." + cause
	c.id(path, cause)
	if imposed || m.Name != (colour.Text{}) {
		c.name(path+".name", m.Name)
	}
	if m.Order != (colour.Text{}) {
		c.text(path+".order", m.Order, maxText)
	}
	c.require(m.RiskLevel() >= colour.Yellow, path+".level", "want yellow, orange, red or purple")
	c.require(m.Hours >= 1 && m.Hours <= MaxHours, path+".hours", "want 1 to %d", MaxHours)
	c.require(!unvaccinated.MatchString(foldName(cause+" "+m.Name.ZH+" "+m.Name.EN)), path, "a missing vaccination is no cause; exempt the vaccinated from the measure for contacts")
	if m.Ends != nil {
		c.ending(f, cause, m.Ends, path+".ends")
	}
}

// ending validates the tests that end the measure for a cause early.
func (c *checker) ending(f *File, cause string, e *Ending, path string) {
	c.require(cause != CauseRetest, path, "the retest itself ends this measure")
	c.require(e.Times >= 1 && e.Times <= maxTimes, path+".times", "want 1 to %d", maxTimes)
	c.require(e.HoursApart >= 0 && e.HoursApart <= MaxHours, path+".hours_apart", "want 0 to %d", MaxHours)
	c.require(e.AtLeast == nil || e.AtMost == nil, path, "want at_least or at_most, not both")
	c.require(len(e.Tests) > 0, path+".tests", "name the tests that count")
	for _, id := range e.Tests {
		t, bound := f.Test(id), e.bound()
		switch {
		case t == nil:
			c.require(false, path+".tests", "there is no test %q", id)
		case bound == nil:
			c.require(t.NegativeProves, path+".tests", "a negative of %q proves nothing", id)
		default:
			inRange := t.Number != nil && t.Number.Min < *bound && *bound < t.Number.Max
			c.require(t.Positive != Immunity && inRange, path, "%q is no test for an infection with a number whose range has %v inside", id, *bound)
		}
	}
}

func (c *checker) exempt(f *File, e *Exempt) {
	c.require(len(e.Causes) > 0, "exempt.causes", "name the causes from which people are exempt")
	for _, cause := range e.Causes {
		_, ok := f.Imposable(cause)
		c.require(ok, "exempt.causes", "%q is no cause that officers impose", cause)
	}
	for _, id := range e.Tests {
		c.require(f.Test(id) != nil && f.Test(id).Positive == Immunity, "exempt.tests", "%q is no test for immunity", id)
	}
	c.require(e.Doses >= 0 && e.Doses <= maxTimes, "exempt.doses", "want 1 to %d", maxTimes)
	c.require(e.Doses != 0 || len(e.Tests) > 0, "exempt", "want tests, doses or both")
}

// StrainFaults returns a fault for each test that names no strain, if the file has several tests for infection
// or suspicion. Without strains, it is unclear whether a negative of one test clears a positive of another.
//
// The check is not part of Parse, because the state machine calls Parse, and replicas of different builds must
// accept the same files.
func (f *File) StrainFaults() []string {
	var c checker
	diagnostic := slices.DeleteFunc(slices.Clone(f.Tests), func(t Test) bool { return t.Positive == Immunity })
	for i, t := range f.Tests {
		c.require(len(diagnostic) < 2 || t.Positive == Immunity || t.Strain != "", fmt.Sprint("tests.", i, ".strain"),
			"say which type of the disease this test finds, such as a or b of influenza, or %q if it finds all", anyStrain)
	}
	return c.faults
}
