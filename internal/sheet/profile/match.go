package profile

import (
	"cmp"
	"maps"
	"slices"
)

// Layout is the header of a file, with the ways in which the reader compares headers.
type Layout struct {
	Kind    string
	Headers []string
	// Spellings reduce a header to a key, the strictest first. An empty key equals no other key.
	Spellings []func(header string) string
	// FieldOf returns the field that a header means without a profile, or "".
	FieldOf func(header string) string
}

// Mismatch lists how a file's columns differ from a profile that it nearly matches.
type Mismatch struct {
	Profile string   `json:"profile"`
	Added   []string `json:"added,omitempty"`
	Missing []string `json:"missing,omitempty"`
}

// CodeMismatch is the code of a file that waits because of a Mismatch.
const CodeMismatch = "layout_changed"

// Find returns the closest profile, with its headers spelled as in the file, or nil if no profile is close.
// If the file only nearly matches, the result has a Mismatch. The order of columns does not matter.
func Find(profiles []*Profile, file Layout) *Profile {
	var best *match
	for _, p := range profiles {
		if p.Kind != file.Kind {
			continue
		}
		m := compare(p, file)
		if !m.applies() && !m.isNear() {
			continue
		}
		if best == nil || slices.Compare(m.distance(), best.distance()) < 0 {
			best = m
		}
	}
	if best == nil {
		return nil
	}
	found := best.respelled()
	if !best.applies() {
		found.Mismatch = &Mismatch{Profile: cmp.Or(found.Name, found.Kind), Added: best.added, Missing: best.missing}
		found.Name = New(file.Kind, file.Headers).Name // the old layout keeps its profile
		for _, header := range best.missing {
			delete(found.Columns, header)
		}
	}
	return found
}

// Respelled returns a copy of p whose headers are spelled as in the file.
func (p *Profile) Respelled(file Layout) *Profile { return compare(p, file).respelled() }

// match pairs the columns of a profile with those of a file.
type match struct {
	profile        *Profile
	pairs          map[string]string // the file's header for each of the profile's
	added, missing []string
	synonyms       int // pairs that are different words for one field
}

func compare(p *Profile, file Layout) *match {
	m := &match{profile: p, pairs: map[string]string{}, added: slices.Clone(file.Headers), missing: slices.Sorted(maps.Keys(p.Columns))}
	m.pairBy(func(header string) string { return header })
	for _, key := range file.Spellings {
		m.pairBy(key)
	}
	if sameWords := len(m.pairs); file.FieldOf != nil {
		m.pairBy(file.FieldOf)
		m.synonyms = len(m.pairs) - sameWords
	}
	return m
}

// pairBy pairs the remaining headers whose key occurs once on each side.
func (m *match) pairBy(key func(string) string) {
	inProfile, inFile := groupBy(m.missing, key), groupBy(m.added, key)
	for k, headers := range inProfile {
		if k == "" || len(headers) != 1 || len(inFile[k]) != 1 {
			continue
		}
		m.pairs[headers[0]] = inFile[k][0]
		m.missing = slices.DeleteFunc(m.missing, func(header string) bool { return header == headers[0] })
		m.added = slices.DeleteFunc(m.added, func(header string) bool { return header == inFile[k][0] })
	}
}

func groupBy(headers []string, key func(string) string) map[string][]string {
	groups := map[string][]string{}
	for _, header := range headers {
		k := key(header)
		groups[k] = append(groups[k], header)
	}
	return groups
}

// applies reports whether few columns differ, and none of the sender's decisions is lost with those columns.
func (m *match) applies() bool {
	for _, header := range m.missing {
		column := m.profile.Columns[header]
		mayBeRenamed := column.Role == Watched && len(m.added) > 0
		if column.IsField() || column.stopsRows() || mayBeRenamed {
			return false
		}
	}
	tolerance := max(2, (len(m.pairs)+len(m.added))/4)
	return len(m.pairs) > 0 && len(m.added)+len(m.missing) <= tolerance
}

// isNear reports whether the file is probably the same export: it has two thirds of the profile's headers,
// or all of its fields and a column by which the profile stops rows.
func (m *match) isNear() bool {
	if 3*(len(m.pairs)-m.synonyms) >= 2*len(m.profile.Columns) {
		return true
	}
	if m.lacksFields() {
		return false
	}
	for header := range m.pairs {
		if m.profile.Columns[header].stopsRows() {
			return true
		}
	}
	return false
}

func (m *match) lacksFields() bool {
	return slices.ContainsFunc(m.missing, func(header string) bool { return m.profile.Columns[header].IsField() })
}

// distance orders matches: by differing columns, then a profile that applies, then by differing words.
func (m *match) distance() []int {
	waits := 1
	if m.applies() {
		waits = 0
	}
	return []int{len(m.added) + len(m.missing), waits, m.synonyms}
}

func (m *match) respelled() *Profile {
	p := *m.profile
	p.Columns = map[string]Column{}
	for header, column := range m.profile.Columns {
		p.Columns[cmp.Or(m.pairs[header], header)] = column
	}
	return &p
}

// stopsRows reports whether the sender has said that some value of the column omits, holds or removes its row.
func (c Column) stopsRows() bool {
	decisions := append(slices.Collect(maps.Values(c.Values)), c.Other)
	return slices.Contains(decisions, Omit) || slices.Contains(decisions, Hold) || slices.Contains(decisions, Remove)
}
