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
}

// The roles of a column that holds no field.
const (
	Descriptive = "descriptive" // its cells are never looked at
	Watched     = "watched"     // each of its values is confirmed once
	Auto        = "auto"        // it is read as without a profile
)

// What a value of a watched column does to its row.
const (
	Take = "take"
	Omit = "omit"
	Hold = "hold"
)

// Column is what one column means.
type Column struct {
	Role string // the name of a field, Descriptive, Watched or Auto
	// Values maps cells to Take, Omit or Hold in a watched column, and to the field's terms in any other.
	Values map[string]string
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
}

func (s *storedColumn) lists() map[string]*[]string {
	return map[string]*[]string{Take: &s.Take, Omit: &s.Omit, Hold: &s.Hold}
}

// MarshalJSON writes the short form where it is enough.
func (c Column) MarshalJSON() ([]byte, error) {
	if len(c.Values) == 0 {
		return json.Marshal(c.Role)
	}
	if c.Role != Watched {
		return json.Marshal(storedColumn{Field: c.Role, Values: c.Values})
	}
	var stored storedColumn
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
	*c = Column{Role: cmp.Or(stored.Field, Watched), Values: map[string]string{}}
	for decision, list := range stored.lists() {
		for _, value := range *list {
			if other := c.Values[value]; other != "" && other != decision {
				return errors.New("a value is in two of the lists take, omit and hold")
			}
			c.Values[value] = decision
		}
	}
	switch {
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
// ConfirmedBy, CodeSystem and Ignore are replaced, and so is Name unless other has no name.
func (p *Profile) Merge(other *Profile) {
	p.Name, p.ConfirmedBy = cmp.Or(other.Name, p.Name), other.ConfirmedBy
	p.CodeSystem, p.Ignore = other.CodeSystem, slices.Clone(other.Ignore)
	maps.Copy(p.Set, other.Set)
	for header, c := range other.Columns {
		p.Columns[header] = Column{c.Role, maps.Clone(c.Values)}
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

// Find returns the matching profile that is closest to the headers, or nil. A profile matches if the headers include
// every column that it maps to a field, and at most max(2, len(headers)/4) columns were added or removed.
// The order of columns does not matter.
func Find(profiles []*Profile, kind string, headers []string) (best *Profile) {
	least := max(2, len(headers)/4) + 1
	for _, p := range profiles {
		if n, hasFields := p.differences(headers); p.Kind == kind && hasFields && n < least {
			best, least = p, n
		}
	}
	return best
}

func (p *Profile) differences(headers []string) (n int, hasFields bool) {
	shared := 0
	for header, c := range p.Columns {
		if slices.Contains(headers, header) {
			shared++
		} else if c.IsField() {
			return 0, false
		}
	}
	return len(headers) + len(p.Columns) - 2*shared, shared > 0
}
