package sheet

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"qianma/cluster/problem"
	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/grid"
	"qianma/internal/sheet/internal/hints"
	"qianma/internal/sheet/internal/mapping"
	"qianma/internal/sheet/internal/record"
	"qianma/internal/sheet/internal/reject"
	"qianma/internal/sheet/internal/schema"
	"qianma/internal/sheet/profile"
)

// withProfile merges opt.Profile into opt.Columns and opt.Set. Existing entries take precedence over the profile.
func withProfile(opt Options, kind *schema.Kind) (Options, error) {
	p := opt.Profile
	if p == nil {
		return opt, nil
	}
	if p.Kind != kind.Name {
		return opt, problem.New(profile.CodeInvalid, fmt.Sprintf("the profile is for %s, not for %s", celltext.Clip(p.Kind), kind.Name), "name the profile of this file, or none")
	}
	columns := map[string]string{}
	for _, text := range p.Ignore {
		columns[text] = ""
	}
	for header, c := range p.Columns {
		removes := c.Other == profile.Remove || slices.Contains(slices.Collect(maps.Values(c.Values)), profile.Remove)
		if kind.Name != Residents.Name && removes && !c.IsField() {
			return opt, problem.New(profile.CodeInvalid, "only a register's rows can remove people", "write omit in place of remove")
		}
		if c.Role == phoneRole && carriesContacts(kind) {
			columns[header] = ""
		} else if c.IsField() {
			columns[header] = c.Role
		} else if c.Role == profile.Descriptive {
			columns[header] = ""
		}
	}
	for word, meaning := range opt.Columns {
		if role, isHeader := columns[word]; isHeader && strings.Contains(meaning, "=") {
			addEntry(columns, word, role)
		}
		columns[word] = meaning
	}
	for _, header := range slices.Sorted(maps.Keys(p.Columns)) {
		if c := p.Columns[header]; c.IsField() {
			for cell, term := range c.Values {
				if term != profile.Omit && !strings.Contains(opt.Columns[cell], "=") {
					addEntry(columns, cell, termEntry(c.Role, term))
				}
			}
		}
	}
	set := map[string]string{schema.CodeSystem: p.CodeSystem}
	maps.Copy(set, p.Set)
	maps.DeleteFunc(set, func(field, value string) bool { return value == "" || strings.HasPrefix(opt.Columns[field], "=") })
	if err := (Options{Set: set}).Check(*kind); err != nil {
		return opt, err
	}
	maps.Copy(set, opt.Set)
	opt.Columns, opt.Set = columns, set
	return opt, nil
}

// addEntry adds a word to a flat mapping (Options.Columns) without replacing an existing entry: 1 may be both an
// outcome and a status. It makes the key unique by appending spaces, which are ignored when the mapping is read.
func addEntry(columns map[string]string, word, meaning string) {
	for {
		if _, taken := columns[word]; !taken {
			columns[word] = meaning
			return
		}
		word += " "
	}
}

// termEntry formats a term as a value of Options.Columns, such as "outcome=negative".
func termEntry(field, term string) string {
	switch {
	case field == "product" && term != "covid" && term != "other":
		field = "vaccine"
	case field == "order":
		field = "test"
	case field == "from", field == "to":
		field = "city"
	}
	return field + "=" + term
}

// FindProfile returns the profile for the layout of the file at path, or nil if there is none. If the profile has a
// Mismatch, Open refuses the file, and Survey starts from the profile.
func FindProfile(path string, kind schema.Kind, opt Options, profiles []*profile.Profile) *profile.Profile {
	in, err := grid.InputAt(path)
	if err != nil {
		return nil // Open reports the error
	}
	return findProfile(in, kind, opt, profiles)
}

// FindProfileOfBytes is FindProfile for a file in memory.
func FindProfileOfBytes(raw []byte, kind schema.Kind, opt Options, profiles []*profile.Profile) *profile.Profile {
	return findProfile(grid.InputOf(raw), kind, opt, profiles)
}

func findProfile(in grid.Input, kind schema.Kind, opt Options, profiles []*profile.Profile) *profile.Profile {
	if !slices.ContainsFunc(profiles, func(p *profile.Profile) bool { return p.Kind == kind.Name }) {
		return nil
	}
	f, _ := openSample(in, kind, opt) // a file that lacks a column still has a header
	if f == nil {
		return nil
	}
	return f.findProfile(profiles)
}

func (f *File) findProfile(profiles []*profile.Profile) *profile.Profile {
	found := profile.Find(profiles, f.layout())
	if found != nil && found.Mismatch != nil && f.summary.Format == "HL7" {
		return nil // the columns of HL7 messages never change, so this profile is for a table
	}
	return found
}

// FindProfile returns the profile of HL7 messages, or nil.
func (m *Messages) FindProfile(profiles []*profile.Profile) *profile.Profile {
	return m.file.findProfile(profiles)
}

// layout is the file's header, compared as the reader compares headers.
func (f *File) layout() profile.Layout {
	m := f.meaning
	return profile.Layout{
		Kind: m.Kind.Name, Headers: f.ownHeaders(),
		Spellings: []func(string) string{celltext.WordKey, m.Builtin().Key}, FieldOf: m.BuiltinField,
	}
}

func mismatchError(m *profile.Mismatch) error {
	message := "the file waits, because its columns differ from those of the profile " + m.Profile
	added, missing := listHeaders(m.Added), listHeaders(m.Missing)
	if added != "" {
		message += "; new: " + added
	}
	if missing != "" {
		message += "; missing: " + missing
	}
	return problem.New(profile.CodeMismatch, message, "see the questions with --check, and confirm the new layout with --confirm; your earlier answers are kept").
		With("added", added).With("missing", missing)
}

func listHeaders(headers []string) string {
	var clipped []string
	for _, header := range headers[:min(len(headers), record.MaxColumnsNamed)] {
		clipped = append(clipped, celltext.Clip(header))
	}
	return strings.Join(clipped, ", ")
}

// applyAnswers completes a finished row with what the sender has confirmed.
func (f *File) applyAnswers(row *record.Row) {
	if f.meaning.Kind.Name == Residents.Name { // lab results are held elsewhere, and only if negative
		f.holdUnconfirmed(row)
	}
	if row.Reject != nil {
		f.omitAwaited(row)
		return
	}
	if f.meaning.Watched != nil {
		for _, other := range row.Others {
			row.Warning = cmp.Or(row.Warning, f.meaning.ListByProfile(other.Name, other.Cell))
		}
	}
	if grounds := f.removalGrounds(row); slices.ContainsFunc(grounds, saysDeceased) {
		row.JSON = append(row.JSON[:len(row.JSON)-1], `,"deceased":true,"action":"remove"}`...)
	} else if len(grounds) > 0 {
		row.JSON = append(row.JSON[:len(row.JSON)-1], `,"action":"remove"}`...)
	}
	f.addContact(row)
	if f.options.acceptsBareDays() {
		markBareDay(row)
	}
}

// holdUnconfirmed holds the row of a resident who may have died or moved, until the clerk confirms the cell's meaning.
func (f *File) holdUnconfirmed(row *record.Row) {
	m := f.meaning
	for _, other := range row.Others {
		if row.Reject != nil {
			return
		}
		if isDepartureDate(m, other.Name) && !celltext.IsNothing(other.Cell) && m.IsUndecided(other.Name) {
			row.RejectWith(m.Unconfirmed(other.Name))
		} else {
			row.RejectWith(hints.HoldUnconfirmed(m, other.Name, other.Cell))
		}
	}
}

// removalGrounds returns, as HEADER:CELL, the cells of a register's row that the profile maps to removing the person.
func (f *File) removalGrounds(row *record.Row) (grounds []string) {
	if f.meaning.Watched == nil || f.meaning.Kind.Name != Residents.Name {
		return nil
	}
	for i, header := range f.header() {
		if i < len(row.Cells) && f.meaning.Removes(header, row.Cells[i]) {
			grounds = append(grounds, header+":"+row.Cells[i])
		}
	}
	for _, field := range row.Fields {
		if f.meaning.Removes(field.Name, field.Cell) {
			grounds = append(grounds, field.Name+":"+field.Cell)
		}
	}
	return grounds
}

// omitAwaited omits a swab's row that has no result yet: see Options.Combined.
func (f *File) omitAwaited(row *record.Row) {
	if !f.options.Combined || row.Reject.Field == "" || !slices.Contains(f.summary.Fields, "outcome") {
		return
	}
	for i, field := range f.summary.Fields {
		mayHoldResult := field == "outcome" || hints.IsSecondResult(f.meaning, f.summary.Header[i])
		if mayHoldResult && celltext.Clean(row.Cells[i]) != "" {
			return
		}
	}
	row.RejectWith(&reject.Reject{Code: "result_awaited", Message: "the swab has no result yet", Fix: "upload the file again when it has the result", Omitted: true})
}

// sampleLines bounds the lines of a table that a survey reads.
const sampleLines = 20_000

// openSample opens the beginning of a file. If the header is invalid, it returns both the File and the error.
func openSample(in grid.Input, kind schema.Kind, opt Options) (*File, error) {
	opt.maxLines = sampleLines
	return openAs(in, kind, opt)
}

// header returns the header of the file's table, or the likeliest header if the file was rejected.
func (f *File) header() []string {
	switch {
	case f == nil:
		return nil
	case f.meaning.Shown != nil:
		return f.meaning.Shown.Head
	}
	return f.summary.Header
}

// ownHeaders returns the file's distinct headers, except the columns that an upload adds to a file of rejected rows.
func (f *File) ownHeaders() (headers []string) {
	for _, header := range f.header() {
		added := f.meaning.Mended && slices.Contains(mapping.Told, header)
		if header != "" && !added && !slices.Contains(headers, header) {
			headers = append(headers, header)
		}
	}
	return headers
}

// noteProfile names the profile that a file is read with, the values that it gives, and the columns that it lacks.
func (f *File) noteProfile(p *profile.Profile) {
	if p == nil {
		return
	}
	name := cmp.Or(p.Name, p.Kind)
	for _, field := range slices.Sorted(maps.Keys(p.Set)) {
		name += fmt.Sprintf(", %s=%s", field, cmp.Or(f.summary.Carried.Set[field], p.Set[field]))
	}
	f.summary.NoteOpened("profile", "read with the profile %s", name)
	for _, r := range f.rivals() {
		if !slices.Contains(p.Chosen, r.field) {
			f.summary.NoteOpened("columns_rival", "the columns %s mean the same, and nobody has chosen among them; --check shows which is read", listHeaders(r.headers))
		}
	}
	for _, header := range f.ownHeaders() {
		if _, known := p.Columns[header]; !known && f.summary.Format != "HL7" {
			f.summary.NoteOpened("column_new", "the column %q is not in the profile; --check shows its proposed role", celltext.Clip(header))
		} else if p.Columns[header].Role != profile.Auto {
			f.summary.Unignore(header)
		}
	}
}
