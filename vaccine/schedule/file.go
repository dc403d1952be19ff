// Package schedule describes vaccines as data. It parses the files that define products and schedules, identifies a
// product by its name, and evaluates a person's doses against a schedule. See docs/features/vaccines.md.
//
// It is a contract, and imports no other Qianma package. It knows no store and no clock, and its values are immutable.
package schedule

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json/v2"
	"errors"
	"fmt"
	"regexp"
	"slices"
)

// Bounds of a file.
const (
	MaxFile    = 64 << 10 // bytes
	maxCourses = 64
	maxSeries  = 12 // of a course
	maxDoses   = 12 // of a series
	maxText    = 200
)

// File adds products, or a schedule, or both.
type File struct {
	ID      string `json:"id"`
	Version uint32 `json:"version"` // for each ID, the highest version is in force
	Name    Name   `json:"name"`
	Source  string `json:"source,omitempty"`

	Products []Product `json:"products,omitempty"`
	// NoVaccine lists the names of injections that are not vaccines.
	NoVaccine []string `json:"no_vaccine,omitempty"`

	Grace         Span           `json:"grace,omitzero"`     // how far a dose may fall short of a minimum age or interval
	MonthEnd      bool           `json:"month_end,omitzero"` // a month after 31 January is the last of February
	LiveIntervals []LiveInterval `json:"live_intervals,omitempty"`
	Courses       []Course       `json:"courses,omitempty"`
}

// Name is a display name in Chinese and English.
type Name struct {
	ZH string `json:"zh"`
	EN string `json:"en"`
}

// Product is a kind of vaccine, whoever makes it.
type Product struct {
	ID       string   `json:"id"`
	Name     Name     `json:"name"`
	Diseases []string `json:"diseases"`
	Live     string   `json:"live,omitempty"`  // one of routes
	Vague    bool     `json:"vague,omitzero"`  // its name lacks a detail that a schedule needs
	Codes    []string `json:"codes,omitempty"` // codes, which must match a whole cell
	Words    []string `json:"words,omitempty"` // its other names
}

var routes = []string{"injected", "nasal", "oral"}

// is reports whether a list has the product: by its id, or by its route if it is live.
func (p *Product) is(list []string) bool {
	return slices.Contains(list, p.ID) || p.Live != "" && slices.Contains(list, p.Live)
}

// LiveInterval is the minimum gap between two live vaccines not given on the same day. The first match applies.
type LiveInterval struct {
	First         []string `json:"first"`
	Then          []string `json:"then"`
	MinInterval   Span     `json:"min_interval"`
	ValidInterval Span     `json:"valid_interval,omitzero"` // after a dose that was not too early
}

// Course is a set of diseases whose doses are given together. Each disease is evaluated separately.
type Course struct {
	ID               string      `json:"id"`
	Name             Name        `json:"name"`
	Diseases         []string    `json:"diseases"`
	ImmuneBornBefore *Day        `json:"immune_born_before,omitempty"`
	Conditions       []Condition `json:"conditions,omitempty"`
	Series           []Series    `json:"series"`
}

// Condition is a medical condition that makes doses unnecessary. Question.Conditions names it by its Code.
type Condition struct {
	Code     string   `json:"code"`
	Means    Status   `json:"means"`              // Immune or Contraindicated
	Diseases []string `json:"diseases,omitempty"` // none: all of the course
}

// Series is one way to complete a course.
type Series struct {
	ID         string   `json:"id"`
	Diseases   []string `json:"diseases,omitempty"` // none: all of the course
	Products   []string `json:"products,omitempty"` // none: all that cover the disease
	BornFrom   *Day     `json:"born_from,omitempty"`
	BornBefore *Day     `json:"born_before,omitempty"`
	UntilAge   Span     `json:"until_age,omitzero"` // no dose is required from this age on
	CatchUp    *CatchUp `json:"catch_up,omitempty"`
	AskClinic  string   `json:"ask_clinic,omitempty"` // one of clinicCases
	Doses      []Target `json:"doses"`
}

// CatchUp limits a series to children who have reached an age with few doses. For such a child the first
// series that fits replaces all others.
type CatchUp struct {
	Age         Span   `json:"age"`
	AtMost      int    `json:"at_most"`               // doses before that age
	Disease     string `json:"disease,omitempty"`     // the disease of those doses; "" means the series' disease
	MinInterval Span   `json:"min_interval,omitzero"` // from the last of them to the next dose
}

// When a series leaves the decision to a clinic, because provinces differ or no source was found.
const (
	askIfComplete = "complete"
	askIfBehind   = "behind"
	askIfInterval = "interval" // it is behind, and an interval has kept a dose from counting
)

var clinicCases = []string{"", askIfComplete, askIfBehind, askIfInterval}

// Target is one dose of a series.
type Target struct {
	MinAge     Span `json:"min_age,omitzero"`
	ValidAge   Span `json:"valid_age,omitzero"` // if set, replaces MinAge minus the grace period
	Age        Span `json:"age,omitzero"`       // recommended
	OverdueAge Span `json:"overdue_age,omitzero"`
	MaxAge     Span `json:"max_age,omitzero"` // from this age the dose is neither required nor counted

	MinInterval          Span `json:"min_interval,omitzero"` // from the last dose, also one that was too early
	ValidInterval        Span `json:"valid_interval,omitzero"`
	MinIntervalFromFirst Span `json:"min_interval_from_first,omitzero"`

	SkipFromAge       Span `json:"skip_from_age,omitzero"`
	SkipIfLastFromAge Span `json:"skip_if_last_from_age,omitzero"` // the age at the last valid dose
}

var (
	idForm   = regexp.MustCompile(`^[a-z][a-z0-9-]{0,39}$`)
	errNoDay = errors.New("a day is written as 2024-09-01")
)

// Parse reads a file, and validates it. Catalogue.Check validates it against the other files.
func Parse(raw []byte) (*File, error) {
	if len(raw) > MaxFile {
		return nil, fmt.Errorf("the file has more than %d KiB", MaxFile>>10)
	}
	f := new(File)
	if err := json.Unmarshal(raw, f, json.RejectUnknownMembers(true)); err != nil {
		var wrong *json.SemanticError
		switch {
		case errors.As(err, &wrong) && wrong.Err != nil:
			return nil, fmt.Errorf("%s: %w", wrong.JSONPointer, wrong.Err)
		case wrong != nil:
			return nil, fmt.Errorf("%s: the value is of another type than it should be", wrong.JSONPointer)
		}
		return nil, fmt.Errorf("it is not JSON: %w", err)
	}
	return f, f.check()
}

// Bytes returns the canonical encoding in which the file is stored.
func (f *File) Bytes() []byte {
	raw, _ := json.Marshal(f) // it was read from JSON
	return raw
}

// Digest is a short hash of the file's content, by which an approver identifies it.
func (f *File) Digest() string {
	sum := sha256.Sum256(f.Bytes())
	return hex.EncodeToString(sum[:8])
}

// Knows reports whether every code names a condition of some course.
func (f *File) Knows(codes []string) bool {
	return !slices.ContainsFunc(codes, func(code string) bool {
		return !slices.ContainsFunc(f.Courses, func(c Course) bool {
			return slices.ContainsFunc(c.Conditions, func(x Condition) bool { return x.Code == code })
		})
	})
}

// faults collects the validation errors of files.
type faults []error

// maxFaults is the most errors that are reported at a time.
const maxFaults = 10

func (e *faults) unless(ok bool, format string, a ...any) {
	if !ok && len(*e) < maxFaults {
		*e = append(*e, fmt.Errorf(format, a...))
	}
}

// ids checks that each ID is well-formed and unique.
func (e *faults) ids(where string, all ...string) {
	for i, id := range all {
		e.unless(idForm.MatchString(id), "%s: %.48q is no id of at most 40 small letters, digits and hyphens", where, id)
		e.unless(!slices.Contains(all[:i], id), "%s: %.48q comes twice", where, id)
	}
}

func (e *faults) named(where string, n Name) {
	e.unless(n.ZH != "" && n.EN != "" && len(n.ZH) <= maxText && len(n.EN) <= maxText, "%s: a name has zh and en, of at most %d bytes each", where, maxText)
}

func (e *faults) within(where string, some, all []string) {
	for _, d := range some {
		e.unless(slices.Contains(all, d), "%s: %.48q is no disease of the course", where, d)
	}
}

func mapToStrings[T any](all []T, of func(*T) string) (out []string) {
	for i := range all {
		out = append(out, of(&all[i]))
	}
	return out
}

func (f *File) check() error {
	var e faults
	e.ids("the file", f.ID)
	e.named("the file", f.Name)
	e.unless(f.Version > 0, "the file: its version is 1 or more")
	e.unless(len(f.Products)+len(f.Courses) > 0 && len(f.Courses) <= maxCourses, "the file: it has products, or 1 to %d courses, or both", maxCourses)
	e.unless(len(f.Courses) == 0 || f.Source != "", "the file: a schedule names its source")
	e.unless(f.Grace.months == 0, "grace: it is given in days")
	e.ids("products", mapToStrings(f.Products, func(p *Product) string { return p.ID })...)
	for _, p := range f.Products {
		where := "product " + p.ID
		e.named(where, p.Name)
		e.ids(where, p.Diseases...)
		e.unless(len(p.Diseases) > 0, "%s: it covers no disease", where)
		e.unless(p.Live == "" || slices.Contains(routes, p.Live), "%s: live is injected, nasal or oral", where)
		e.unless(!slices.Contains(routes, p.ID), "%s: that is the name of a route", where)
		e.unless(slices.Contains(p.Diseases, Covid) == (p.ID == Covid), "%s: the product %s alone covers that disease", where, Covid)
	}
	for i, l := range f.LiveIntervals {
		e.unless(len(l.First) > 0 && len(l.Then) > 0 && !l.MinInterval.IsZero(), "live interval %d: it needs first, then and min_interval", i+1)
	}
	e.ids("courses", mapToStrings(f.Courses, func(c *Course) string { return c.ID })...)
	for i := range f.Courses {
		f.Courses[i].check(&e)
	}
	return errors.Join(e...)
}

func (f *File) diseases() (all []string) {
	for i := range f.Courses {
		all = append(all, f.Courses[i].Diseases...)
	}
	return all
}

func (c *Course) check(e *faults) {
	where := "course " + c.ID
	e.named(where, c.Name)
	e.ids(where, c.Diseases...)
	e.unless(len(c.Diseases) > 0 && !slices.Contains(c.Diseases, Covid), "%s: it needs diseases other than %s", where, Covid)
	e.unless(len(c.Series) <= maxSeries, "%s: it has more than %d series", where, maxSeries)
	for _, x := range c.Conditions {
		e.unless(x.Code != "" && (x.Means == Immune || x.Means == Contraindicated), "%s: a condition has a code, and means immune or contraindicated", where)
		e.within(where, x.Diseases, c.Diseases)
	}
	for _, disease := range c.Diseases { // a gap in birth dates can begin only at firstBirth or where a series ends
		begins := []Day{firstBirth}
		for _, s := range c.Series {
			if s.BornBefore != nil {
				begins = append(begins, *s.BornBefore)
			}
		}
		for _, born := range begins {
			e.unless(slices.ContainsFunc(c.Series, func(s Series) bool { return s.CatchUp == nil && s.isFor(disease, born) }), "%s: no series is for %s of those born on %s", where, disease, born)
		}
	}
	e.ids(where, mapToStrings(c.Series, func(s *Series) string { return s.ID })...)
	for _, s := range c.Series {
		where := where + ", series " + s.ID
		e.within(where, s.Diseases, c.Diseases)
		e.unless(slices.Contains(clinicCases, s.AskClinic), "%s: ask_clinic is complete, behind or interval", where)
		e.unless(s.CatchUp == nil || !s.CatchUp.Age.IsZero(), "%s: catch_up needs an age", where)
		e.unless(len(s.Doses) > 0 && len(s.Doses) <= maxDoses, "%s: it has 1 to %d doses", where, maxDoses)
		for i, t := range s.Doses {
			e.unless(inOrder(t.ValidAge, t.MinAge, t.Age, t.OverdueAge) && inOrder(t.MinAge, t.MaxAge) && inOrder(t.ValidInterval, t.MinInterval),
				"%s, dose %d: valid_age, min_age, age and overdue_age must not fall, nor max_age be below min_age, nor min_interval below valid_interval", where, i+1)
			e.unless(t.MinInterval.IsZero() == (i == 0), "%s, dose %d: every dose but the first has a min_interval", where, i+1)
		}
	}
}

// firstBirth is 1900-01-01.
const firstBirth Day = -25567

func inOrder(spans ...Span) bool {
	return slices.IsSortedFunc(slices.DeleteFunc(spans, Span.IsZero), func(a, b Span) int { return int(Day(0).Add(a) - Day(0).Add(b)) })
}

func (s *Series) isFor(disease string, born Day) bool {
	return (len(s.Diseases) == 0 || slices.Contains(s.Diseases, disease)) &&
		(s.BornFrom == nil || born >= *s.BornFrom) && (s.BornBefore == nil || born < *s.BornBefore)
}
