package kinds

import (
	"time"

	"qianma/internal/domain/geo"
	"qianma/internal/domain/identity"
)

// Summary describes a proposed fact, as GET /v1/approvals shows it.
type Summary struct {
	Kind         string   `json:"kind"`
	Person       string   `json:"person,omitempty"`
	Other        string   `json:"other,omitempty"`
	Level        string   `json:"level,omitempty"`
	Reason       string   `json:"reason,omitempty"`
	Evidence     string   `json:"evidence,omitempty"`
	From         Time     `json:"from,omitzero"`
	Until        Time     `json:"until,omitzero"`
	LastContact  Time     `json:"last_contact,omitzero"` // the end of its day, where a list states it
	Restrictions []string `json:"restrictions,omitempty"`
	RuleSet      string   `json:"rule_set,omitempty"`
	TakesBack    string   `json:"takes_back,omitempty"` // the rule set that it declares a mistake
	List         string   `json:"list,omitempty"`
	Source       string   `json:"source,omitempty"`
	Scope        string   `json:"scope,omitempty"`
	Reference    string   `json:"reference,omitempty"`
	Negatives    uint32   `json:"negatives,omitempty"` // how many negative tests end it early
	Tube         string   `json:"tube,omitempty"`
	Appeal       string   `json:"appeal,omitempty"` // the appeal that it answers

	Disease string `json:"disease,omitempty"`

	// Of a risk area:
	Grade string        `json:"grade,omitempty"`
	Shape *geo.Geometry `json:"shape,omitempty"`

	// Documents are the other documents of Person that the fact names.
	Documents []identity.Person `json:"-"`
}

// People returns Person and Other, omitting either if it is not a pseudonym.
func (s Summary) People() (people []identity.Person) {
	for _, text := range [...]string{s.Person, s.Other} {
		if text == "" {
			continue
		}
		if p, err := identity.ParsePerson(text); err == nil {
			people = append(people, p)
		}
	}
	return people
}

// Time is a time in Unix milliseconds that is marshalled in RFC 3339.
type Time int64

// String formats the time in RFC 3339, in UTC.
func (t Time) String() string {
	return time.UnixMilli(int64(t)).UTC().Format("2006-01-02T15:04:05.999Z07:00")
}

// MarshalText implements encoding.TextMarshaler.
func (t Time) MarshalText() ([]byte, error) { return []byte(t.String()), nil }
