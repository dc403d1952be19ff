package disease

import (
	"encoding/json/v2"
	"errors"
	"fmt"
	"slices"
	"strings"

	"qianma/display/colour"
)

// Covid is the id of the disease that rule sets describe. It has no file.
const Covid = "covid-19"

// CovidName is the display name of COVID-19.
var CovidName = colour.Text{ZH: "新型冠状病毒感染", EN: "COVID-19"}

// MaxFile bounds a file, in bytes.
const MaxFile = 32 << 10

// File describes a disease: the tests that labs may report, and the measures that apply to people.
type File struct {
	ID       string             `json:"id"`
	Name     colour.Text        `json:"name"`
	Note     string             `json:"note,omitempty"` // for people, such as where the terms come from
	Tests    []Test             `json:"tests"`
	Measures map[string]Measure `json:"measures,omitempty"` // by cause
	Exempt   *Exempt            `json:"exempt,omitempty"`
}

// The values of Test.Positive, which say what a positive result means.
const (
	Infection = "infection"
	Immunity  = "immunity"
	Suspicion = "suspicion"
)

// Test is a kind of test that labs may report.
type Test struct {
	ID             string      `json:"id"`
	Name           colour.Text `json:"name"`
	Strain         string      `json:"strain,omitempty"` // the strain that the test detects, or anyStrain
	Codes          []string    `json:"codes,omitempty"`
	Words          []string    `json:"words,omitempty"`
	Positive       string      `json:"positive"`
	NegativeProves bool        `json:"negative_proves"`
	Number         *Number     `json:"number,omitempty"`
}

const anyStrain = "any"

// OnlyStrain returns the strain that a test detects, or "" if the test detects every strain.
func (t *Test) OnlyStrain() string {
	if t.Strain == anyStrain {
		return ""
	}
	return t.Strain
}

// Number gives the unit and the valid range of a test's numeric value.
type Number struct {
	Unit  string   `json:"unit"`
	Units []string `json:"units,omitempty"` // other spellings
	Min   float64  `json:"min"`
	Max   float64  `json:"max"`
}

// These causes come from lab results. Officers impose all other causes.
const (
	CausePositive = "positive"
	CauseRetest   = "retest"
)

// Measure is the risk level, term and instruction that a cause imposes on a person.
type Measure struct {
	Name  colour.Text `json:"name,omitzero"`
	Level string      `json:"level"`
	Hours int         `json:"hours"`
	Order colour.Text `json:"order,omitzero"`
	Ends  *Ending     `json:"ends,omitempty"`
}

// Ending describes the results that end a measure before its term.
type Ending struct {
	Tests      []string `json:"tests"`
	Times      int      `json:"times"`
	HoursApart int      `json:"hours_apart,omitzero"`
	AtLeast    *float64 `json:"at_least,omitempty"` // a number that counts like a negative
	AtMost     *float64 `json:"at_most,omitempty"`
}

// Exempt exempts people from the measures of some causes, if they have a positive in any of Tests or have enough doses.
type Exempt struct {
	Causes []string `json:"causes"`
	Tests  []string `json:"tests,omitempty"`
	Doses  int      `json:"doses,omitzero"`
}

// Decode reads a file, and does not check it.
func Decode(document []byte) (*File, error) {
	f := new(File)
	return f, json.Unmarshal(document, f, json.RejectUnknownMembers(true))
}

// Parse reads and validates a file against the other published files, and returns every fault.
// It ignores an earlier edition of the same disease in others.
func Parse(document []byte, others []*File) (*File, []string) {
	if len(document) > MaxFile {
		return nil, []string{fmt.Sprintf("it has %d bytes; at most %d", len(document), MaxFile)}
	}
	f, c := new(File), checker{}
	if err := json.Unmarshal(document, f); err != nil {
		if wrong, ok := errors.AsType[*json.SemanticError](err); ok && wrong.JSONPointer != "" {
			return nil, []string{strings.ReplaceAll(string(wrong.JSONPointer[1:]), "/", ".") + ": this kind of value does not belong there"}
		}
		return nil, []string{"it is not a JSON object"}
	}
	c.unknownMembers(document)
	c.file(f)
	c.checkUniqueMeanings(f, others)
	return f, c.faults
}

// Test returns the test with an id, or nil.
func (f *File) Test(id string) *Test {
	if i := slices.IndexFunc(f.Tests, func(t Test) bool { return t.ID == id }); i >= 0 {
		return &f.Tests[i]
	}
	return nil
}

// Imposable returns the measure for a cause. ok is false if the file lacks the cause, or if the cause comes
// from lab results and so cannot be imposed by an officer.
func (f *File) Imposable(cause string) (m Measure, ok bool) {
	m, ok = f.Measures[cause]
	return m, ok && cause != CausePositive && cause != CauseRetest
}

// Reach returns how many milliseconds after its swab a result can still affect a colour.
func (f *File) Reach() (term int64) {
	for _, m := range f.Measures {
		term = max(term, m.Term())
	}
	if m := f.Measures[CausePositive]; m.Ends != nil && m.Ends.bound() != nil {
		term = max(term, 3*m.Term()) // a weak positive's term, plus two earlier terms that isRecovery examines
	}
	return term
}

const hour = 3600_000 // milliseconds

// Term is how long the measure lasts, in milliseconds.
func (m Measure) Term() int64 { return int64(m.Hours) * hour }

func (m Measure) RiskLevel() colour.Level {
	level, _ := colour.ParseLevel(m.Level)
	return level
}
