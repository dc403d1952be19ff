// Package profile defines a profile, which records what a sender has confirmed about a file layout, and the survey
// that asks for that confirmation. It reads no tables. Profiles stay with the sender, since confirmed remarks may name people.
package profile

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"qianma/cluster/problem"
)

// Version is the format that this release reads and writes.
const Version = 1

// MaxBytes bounds a stored profile.
const MaxBytes = 256 << 10

// Profile says what the columns of one layout mean.
type Profile struct {
	Version     int               `json:"profile"`
	Name        string            `json:"name,omitempty"` // stays the same when the layout gains a column
	Kind        string            `json:"kind"`
	ConfirmedBy string            `json:"confirmed_by,omitempty"` // for people; it is not checked
	Columns     map[string]Column `json:"columns"`                // by header
	Set         map[string]string `json:"set,omitempty"`          // values of fields in rows that have none
	CodeSystem  string            `json:"code_system,omitempty"`  // of vaccines that are bare numbers: "cn" or "cvx"
	Ignore      []string          `json:"ignore,omitempty"`       // titles and worksheets that say nothing about the rows

	Chosen  []string `json:"chosen,omitempty"`   // fields whose column the sender has chosen, or has said that there is none
	DayOnly string   `json:"day_only,omitempty"` // what a date without a time means: Earliest or Hold
	Names   string   `json:"names,omitempty"`    // whether swabs carry names and telephones: Send or Keep
	Numbers string   `json:"numbers,omitempty"`  // who assigns the specimen numbers: Own or Shared

	// Mismatch is set by Find if the file only nearly matches. Such a profile is a draft to confirm, and reads no file.
	Mismatch *Mismatch `json:"-"`
}

// Earliest reads a date without a time as the earliest moment that is possible.
const Earliest = "earliest"

// How to handle the names and telephones in a file of swabs.
const (
	Send = "send"
	Keep = "keep"
)

// Who assigns the numbers of a sender's specimens.
const (
	Own    = "own"    // the sender, so another site may use the same numbers
	Shared = "shared" // they are barcodes that are unique in the province
)

// The roles of a column that holds no field.
const (
	Descriptive = "descriptive" // its cells are never checked
	Watched     = "watched"     // each of its values is confirmed once
	Auto        = "auto"        // it is read as without a profile
)

// The decisions for a value of a watched column. A value may also be Auto.
const (
	Take = "take"
	Omit = "omit"
	Hold = "hold"
	// Remove is only for a register: the person has died or left, so their entries from earlier versions end.
	Remove = "remove"
	List   = "list" // only for Column.Other: a swab or dose is read as without a profile, and reported
)

// Column is the meaning of one column.
type Column struct {
	Role string // the name of a field, Descriptive, Watched or Auto
	// Values maps cells to Take, Omit, Hold or Remove in a watched column, and to the field's terms in any other.
	Values map[string]string
	// Other decides the cells that Values lacks. If it is empty, swabs and doses get List, and other rows Hold.
	// Take still lets the built-in vocabulary stop a row. In a column of tests, Omit skips the unknown tests.
	Other string
}

// IsField reports whether the column holds a field.
func (c Column) IsField() bool { return c.Role != Descriptive && c.Role != Watched && c.Role != Auto }

// storedColumn is the long form of a column in a file. The short form is its role alone.
type storedColumn struct {
	Field  string            `json:"field,omitempty"`
	Values map[string]string `json:"values,omitempty"`
	Take   []string          `json:"take,omitempty"`
	Omit   []string          `json:"omit,omitempty"`
	Hold   []string          `json:"hold,omitempty"`
	Remove []string          `json:"remove,omitempty"`
	Auto   []string          `json:"auto,omitempty"`
	Other  string            `json:"other,omitempty"`
}

func (s *storedColumn) lists() map[string]*[]string {
	return map[string]*[]string{Take: &s.Take, Omit: &s.Omit, Hold: &s.Hold, Remove: &s.Remove, Auto: &s.Auto}
}

// MarshalJSON writes the short form where it is enough.
func (c Column) MarshalJSON() ([]byte, error) {
	if len(c.Values) == 0 && c.Other == "" {
		return json.Marshal(c.Role)
	}
	if c.Role != Watched {
		return json.Marshal(storedColumn{Field: c.Role, Values: c.Values, Other: c.Other})
	}
	stored := storedColumn{Other: c.Other}
	lists := stored.lists()
	for _, value := range slices.Sorted(maps.Keys(c.Values)) {
		list := lists[c.Values[value]]
		*list = append(*list, value)
	}
	return json.Marshal(stored)
}

// UnmarshalJSON reads either form. "" is Descriptive, as in a flat mapping.
func (c *Column) UnmarshalJSON(raw []byte) error {
	if json.Unmarshal(raw, &c.Role) == nil {
		c.Role = cmp.Or(c.Role, Descriptive)
		return nil
	}
	var stored storedColumn
	if err := decodeStrictly(raw, &stored); err != nil {
		return err
	}
	*c = Column{Role: cmp.Or(stored.Field, Watched), Values: map[string]string{}, Other: stored.Other}
	for decision, list := range stored.lists() {
		for _, value := range *list {
			if other := c.Values[value]; other != "" && other != decision {
				return errors.New("a value is in two of the lists take, omit and hold")
			}
			c.Values[value] = decision
		}
	}
	switch {
	case !slices.Contains([]string{"", Take, Omit, Hold, List, Remove}, c.Other):
		return errors.New("other must be take, omit, hold, list or remove")
	case c.Role != Watched && len(c.Values) > 0:
		return errors.New("a field has values, and no lists take, omit or hold")
	case !c.IsField() && stored.Values != nil:
		return errors.New("a column with values needs a field")
	}
	maps.Copy(c.Values, stored.Values)
	return nil
}

func decodeStrictly(raw []byte, into any) error {
	decoder := json.NewDecoder(bytes.NewReader(raw))
	decoder.DisallowUnknownFields()
	return decoder.Decode(into)
}

// Is reports whether JSON is a profile rather than a flat mapping of headers.
func Is(raw []byte) bool {
	var head struct{ Profile *int }
	return json.Unmarshal(raw, &head) == nil && head.Profile != nil
}

// Parse reads a stored profile. Its fields are validated when a file is opened with it.
func Parse(raw []byte) (*Profile, error) {
	p := new(Profile)
	err := decodeStrictly(raw, p)
	switch {
	case len(raw) > MaxBytes:
		err = fmt.Errorf("it is larger than %d KiB", MaxBytes>>10)
	case err != nil:
	case p.Version != Version:
		err = fmt.Errorf("its format is %d, and this release reads format %d", p.Version, Version)
	case p.Kind == "" || len(p.Columns) == 0:
		err = errors.New("it needs a kind and columns")
	default:
		return p, nil
	}
	return nil, problem.New(CodeInvalid, "the profile cannot be read: "+err.Error(), "correct it, or delete it and confirm the layout again")
}

// CodeInvalid is the code of a profile or an answer that cannot be used.
const CodeInvalid = "invalid_profile"

// New returns an empty profile, whose name is derived from the kind and the headers.
func New(kind string, headers []string) *Profile {
	sum := sha256.Sum256([]byte(strings.Join(slices.Sorted(slices.Values(headers)), "\n")))
	return &Profile{Version: Version, Name: fmt.Sprintf("%s-%x", kind, sum[:4]), Kind: kind, Columns: map[string]Column{}, Set: map[string]string{}}
}

// Merge copies other into p. Columns and Set are merged by key, and other takes precedence.
// The other stored members are replaced, but an empty Name replaces nothing.
func (p *Profile) Merge(other *Profile) {
	p.Name, p.ConfirmedBy = cmp.Or(other.Name, p.Name), other.ConfirmedBy
	p.CodeSystem, p.Ignore = other.CodeSystem, slices.Clone(other.Ignore)
	p.Chosen, p.DayOnly, p.Names, p.Numbers = slices.Clone(other.Chosen), other.DayOnly, other.Names, other.Numbers
	maps.Copy(p.Set, other.Set)
	for header, c := range other.Columns {
		p.Columns[header] = Column{c.Role, maps.Clone(c.Values), c.Other}
	}
}

// SetValue records what a cell under a header means.
func (p *Profile) SetValue(header, cell, meaning string) {
	c := p.Columns[header]
	if c.Values == nil {
		c.Values = map[string]string{}
	}
	c.Values[cell] = meaning
	p.Columns[header] = c
}

// String is the profile as it is stored. Equal profiles give equal text.
func (p *Profile) String() string {
	raw, _ := json.MarshalIndent(p, "", "  ") // it holds only strings
	return string(raw) + "\n"
}
