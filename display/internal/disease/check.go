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

type checker struct{ faults []string }

// want notes a fault unless something holds.
func (c *checker) want(holds bool, at, format string, args ...any) {
	if !holds {
		c.faults = append(c.faults, at+": "+fmt.Sprintf(format, args...))
	}
}

// members names all that a file does not have. A decoder would stop at the first.
func (c *checker) members(document []byte) {
	var walk func(value any, t reflect.Type, at string)
	walk = func(value any, t reflect.Type, at string) {
		if t.Kind() == reflect.Pointer {
			t = t.Elem()
		}
		items, _ := value.([]any)
		for i, item := range items {
			walk(item, t.Elem(), fmt.Sprint(at, i, "."))
		}
		object, _ := value.(map[string]any)
		for _, name := range slices.Sorted(maps.Keys(object)) {
			if t.Kind() == reflect.Map {
				walk(object[name], t.Elem(), at+name+".")
				continue
			}
			fields := reflect.VisibleFields(t)
			i := slices.IndexFunc(fields, func(f reflect.StructField) bool { return strings.Split(f.Tag.Get("json"), ",")[0] == name })
			c.want(i >= 0, at+name, "there is no such member")
			if i >= 0 {
				walk(object[name], fields[i].Type, at+name+".")
			}
		}
	}
	var all any
	_ = json.Unmarshal(document, &all) // it was read as a File
	walk(all, reflect.TypeFor[File](), "")
}

func (c *checker) id(at, id string) {
	c.want(idPattern.MatchString(id), at, "want up to 32 small letters, digits, - and _, beginning with a letter")
	c.allowed(at, id)
}

func isLine(s string, most int) bool {
	return strings.TrimSpace(s) != "" && len(s) <= most && !strings.ContainsFunc(s, func(r rune) bool { return unicode.In(r, unicode.Cc, unicode.Cf) })
}

func (c *checker) text(at string, t colour.Text, most int) {
	c.want(isLine(t.ZH, most) && isLine(t.EN, most), at, "want zh and en, each one line of up to %d bytes", most)
}

func (c *checker) name(at string, t colour.Text) {
	c.text(at, t, maxName)
	c.allowed(at+".zh", t.ZH)
	c.allowed(at+".en", t.EN)
}

func (c *checker) file(f *File) {
	c.id("id", f.ID)
	c.name("name", f.Name)
	c.want(len(f.Note) <= maxNoteLen, "note", "want up to %d bytes", maxNoteLen)
	c.want(len(f.Tests) > 0 && len(f.Tests) <= maxTests, "tests", "want 1 to %d", maxTests)
	for i := range f.Tests {
		t, at := &f.Tests[i], fmt.Sprint("tests.", i)
		c.want(f.Test(t.ID) == t, at+".id", "an earlier test is %q too", t.ID)
		c.test(at, t)
	}
	_, has := f.Measures[CausePositive]
	c.want(has || !slices.ContainsFunc(f.Tests, func(t Test) bool { return t.Positive == Infection }), "measures.positive", "a test finds an infection, so say what its positive asks for")
	c.want(len(f.Measures) <= maxCauses, "measures", "want up to %d", maxCauses)
	for _, cause := range slices.Sorted(maps.Keys(f.Measures)) {
		c.measure(f, cause)
	}
	if f.Exempt != nil {
		c.exempt(f, f.Exempt)
	}
}

func (c *checker) test(at string, t *Test) {
	c.id(at+".id", t.ID)
	c.name(at+".name", t.Name)
	if t.Strain != "" {
		c.id(at+".strain", t.Strain)
	}
	c.want(len(t.Codes)+len(t.Words) > 0 && max(len(t.Codes), len(t.Words)) <= maxNames, at, "want codes or words by which labs name it, up to %d of each", maxNames)
	c.want(slices.Contains([]string{Infection, Immunity, Suspicion}, t.Positive), at+".positive", "want infection, immunity or suspicion")
	c.want(!t.NegativeProves || t.Positive != Immunity, at+".negative_proves", "a lack of immunity says nothing of an infection")
	if n := t.Number; n != nil {
		faulty := func(unit string) bool { return !isLine(unit, 32) }
		c.want(!faulty(n.Unit) && len(n.Units) <= maxNames && !slices.ContainsFunc(n.Units, faulty), at+".number.unit", "want a unit, and any other spellings, of up to 32 bytes")
		c.want(n.Min < n.Max, at+".number", "want min below max")
	}
}

func (c *checker) measure(f *File, cause string) {
	m, imposed := f.Imposable(cause)
	at := "measures." + cause
	c.id(at, cause)
	if imposed || m.Name != (colour.Text{}) {
		c.name(at+".name", m.Name)
	}
	if m.Order != (colour.Text{}) {
		c.text(at+".order", m.Order, maxText)
	}
	c.want(m.RiskLevel() >= colour.Yellow, at+".level", "want yellow, orange, red or purple")
	c.want(m.Hours >= 1 && m.Hours <= MaxHours, at+".hours", "want 1 to %d", MaxHours)
	c.want(!unvaccinated.MatchString(fold(cause+" "+m.Name.ZH+" "+m.Name.EN)), at, "a missing vaccination is no cause; exempt the vaccinated from the measure for contacts")
	e := m.Ends
	at += ".ends"
	if e == nil {
		return
	}
	c.want(cause != CauseRetest, at, "the retest itself ends this measure")
	c.want(e.Times >= 1 && e.Times <= maxTimes, at+".times", "want 1 to %d", maxTimes)
	c.want(e.HoursApart >= 0 && e.HoursApart <= MaxHours, at+".hours_apart", "want 0 to %d", MaxHours)
	c.want(e.AtLeast == nil || e.AtMost == nil, at, "want at_least or at_most, not both")
	c.want(len(e.Tests) > 0, at+".tests", "name the tests that count")
	for _, id := range e.Tests {
		t, bound := f.Test(id), e.bound()
		switch {
		case t == nil:
			c.want(false, at+".tests", "there is no test %q", id)
		case bound == nil:
			c.want(t.NegativeProves, at+".tests", "a negative of %q proves nothing", id)
		default:
			inRange := t.Number != nil && t.Number.Min < *bound && *bound < t.Number.Max
			c.want(t.Positive != Immunity && inRange, at, "%q is no test for an infection with a number whose range has %v inside", id, *bound)
		}
	}
}

func (c *checker) exempt(f *File, e *Exempt) {
	c.want(len(e.Causes) > 0, "exempt.causes", "name the causes from which people are exempt")
	for _, cause := range e.Causes {
		_, ok := f.Imposable(cause)
		c.want(ok, "exempt.causes", "%q is no cause that officers impose", cause)
	}
	for _, id := range e.Tests {
		c.want(f.Test(id) != nil && f.Test(id).Positive == Immunity, "exempt.tests", "%q is no test for immunity", id)
	}
	c.want(e.Doses >= 0 && e.Doses <= maxTimes, "exempt.doses", "want 1 to %d", maxTimes)
	c.want(e.Doses != 0 || len(e.Tests) > 0, "exempt", "want tests, doses or both")
}

// StrainFaults names the tests of a draft that leave open whether they speak for one another.
// It is no part of Parse, by which replicas of different builds have to judge an edition alike.
func (f *File) StrainFaults() []string {
	var c checker
	finding := slices.DeleteFunc(slices.Clone(f.Tests), func(t Test) bool { return t.Positive == Immunity })
	for i, t := range f.Tests {
		c.want(len(finding) < 2 || t.Positive == Immunity || t.Strain != "", fmt.Sprint("tests.", i, ".strain"),
			"say which type of the disease this test finds, such as a or b of influenza, or %q if it finds all", anyStrain)
	}
	return c.faults
}
