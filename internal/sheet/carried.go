package sheet

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"qianma/internal/domain/moment"
	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/grid"
	"qianma/internal/sheet/internal/mapping"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/internal/record"
	"qianma/internal/sheet/internal/reject"
	"qianma/internal/sheet/internal/schema"
)

// CarriedBy returns the upload options stored in a file of rejected rows. It ignores errors, which Open reports.
func CarriedBy(path string, kind schema.Kind) mapping.Carried {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() {
		return mapping.Carried{}
	}
	f, _ := openWith(grid.Input{Path: path, Limits: grid.FileLimits(info.Size())}, kind, Options{Zone: moment.Zone})
	c, _ := mapping.ParseCarried(f.meaning.Carried)
	return c
}

// optionsToStore returns the options to store with rejected rows. It omits the list and the operator, which belong to one upload.
func optionsToStore(m *mapping.Meaning, opt Options) mapping.Carried {
	c := mapping.Carried{Set: map[string]string{}, Columns: map[string]string{}}
	builtin, _ := mapping.New(m.Kind, nil)
	set := func(words map[string]int, field, value string) {
		if at, ok := words[celltext.HeaderKey(field)]; ok && at >= 0 && value != "" {
			c.Set[m.Kind.Columns[at].Headers[0]] = value
		}
	}
	for word, field := range opt.Columns {
		if value, fixed := strings.CutPrefix(field, "="); fixed {
			set(builtin.Words, word, value)
		} else {
			c.Columns[word] = field
		}
	}
	for _, field := range slices.Sorted(maps.Keys(opt.Set)) {
		set(m.Words, field, opt.Set[field])
	}
	if m.Kind.Name == schema.Restrictions.Name {
		delete(c.Set, "list")
		delete(c.Set, "operator")
	}
	return c
}

// mergeStoredOptions returns the options for a file of rejected rows: the stored options, overridden by opt. changed names the fields in
// which the two differ. It fails if opt gives a reason that differs from the list's.
func mergeStoredOptions(m *mapping.Meaning, stored mapping.Carried, opt Options) (_ Options, changed []string, err error) {
	given := optionsToStore(m, opt)
	if reason, _ := parse.Cause(given.Set["reason"], nil); reason != "" && reason != cmp.Or(stored.List["reason"], reason) {
		return opt, nil, reject.Invalid(fmt.Sprintf("the rows were rejected from a list of the reason %s, and are sent as %s", celltext.Clip(stored.List["reason"]), reason),
			"name the reason of their list, or none; to give a row another, write it into the row's cell")
	}
	columns, set := map[string]string{}, map[string]string{}
	maps.Copy(set, opt.Set)
	maps.Copy(columns, stored.Columns)
	maps.DeleteFunc(columns, func(word, _ string) bool { return m.Saved[m.Key(word)] })
	maps.Copy(columns, opt.Columns)
	for i := range m.Kind.Columns {
		c := &m.Kind.Columns[i]
		field := c.Headers[0]
		switch storedValue, givenValue := stored.Set[field], given.Set[field]; {
		case givenValue == "" && storedValue != "":
			set[field] = storedValue
		case givenValue == storedValue, storedValue == "" && (field == "reason" || field == "evidence"): // the first upload took these from the list's description
		case !parseToSameValue(c, storedValue, givenValue, opt):
			changed = append(changed, field)
		}
	}
	opt.Columns, opt.Set = columns, set
	return opt, changed, nil
}

func parseToSameValue(c *schema.Column, a, b string, opt Options) bool {
	if c.Read == nil || a == "" {
		return false
	}
	x, errX := c.Read(celltext.Clean(a), opt.Zone)
	y, errY := c.Read(celltext.Clean(b), opt.Zone)
	return errX == nil && errY == nil && x == y
}

// open opens a file with opt, merged with any options that an earlier upload stored in its rows.
func open(in grid.Input, kind schema.Kind, opt Options) (*File, error) {
	opt.Zone = cmp.Or(opt.Zone, moment.Zone)
	f, err := openWith(in, kind, opt)
	if f == nil || f.meaning.Carried == "" {
		return f, err
	}
	text := f.meaning.Carried
	stored, err := mapping.ParseCarried(text)
	if err != nil {
		return nil, err
	}
	if kind.Name == schema.Leads.Name { // leads may be sent to another list
		delete(stored.Set, "reference")
	}
	if opt.Combined && opt.Profile != nil { // the rows may have been rejected as the other kind, which ignores this kind's columns
		stored.Columns = nil
	}
	given := f.meaning
	opt, changed, err := mergeStoredOptions(given, stored, opt)
	if err != nil {
		return nil, err
	}
	if kind.Name != schema.Restrictions.Name && stored.List != nil { // a list's rejected rows are now read as leads, or to look up codes
		maps.DeleteFunc(opt.Columns, func(word, field string) bool {
			_, err := mapping.New(&kind, map[string]string{word: field})
			return err != nil
		})
	}
	if f, err = openWith(in, kind, opt); err != nil {
		return f, err
	}
	f.storedOptions, f.summary.Carried.List = text, stored.List
	f.noteStoredOptions(given, stored)
	if len(changed) > 0 {
		f.summary.NoteOpened("options_changed", "the rows are sent with another %s than in their first upload; to have them as they were, use the options that their column fix names", strings.Join(changed, ", "))
	}
	return f, nil
}

// noteStoredOptions records the stored options that may no longer fit a corrected row. given has only this upload's own options.
func (f *File) noteStoredOptions(given *mapping.Meaning, stored mapping.Carried) {
	m, terms := f.meaning, &f.terms
	if m.Kind.At("reason") < 0 {
		return
	}
	terms.Reason, _ = parse.Cause(cmp.Or(stored.List["reason"], stored.Set["reason"]), nil) // a list may have no reason
	for i, c := range m.Kind.Columns {
		isTerm := c.Field == "level" || c.Field == "until" || c.Field == "last_contact" || strings.HasPrefix(c.Field, schema.EndsWith)
		if isTerm && m.Fixed[i] != "" && given.Fixed[i] == "" {
			terms.Columns = append(terms.Columns, i)
		}
	}
	for i, header := range f.summary.Header {
		if at, known := given.Words[given.Key(header)]; known && at == m.Kind.At("reason") && m.IsIgnored(header) {
			f.ignoredReasons = append(f.ignoredReasons, i)
		}
	}
}

// checkIgnoredReasons rejects a row if a reason column that the first upload ignored names a different reason than the row has.
func (f *File) checkIgnoredReasons(row *record.Row) {
	for _, i := range f.ignoredReasons {
		if row.Reject != nil || i >= len(row.Cells) {
			return
		}
		var sent struct {
			Reason string `json:"reason"`
		}
		if reason, err := parse.Cause(celltext.Clean(row.Cells[i]), nil); err == nil && (json.Unmarshal(row.JSON, &sent) != nil || sent.Reason != reason) {
			header := celltext.Clip(f.summary.Header[i])
			row.JSON, row.Reject = nil, &reject.Reject{Row: row.Number, Code: reject.CodeInDoubt, Subject: header,
				Message: fmt.Sprintf("the column %q, which the first upload ignored, names another reason than the row has", header),
				Fix:     "if that is what the person is now, write it in the column reason, or a new one 赋码原因; if not, empty that cell"}
		}
	}
}

// Carry appends the upload's options to a rejected row's fix. A row rejected for having other options keeps its own.
func Carry(r *record.Row, code, fix, options string) string {
	if code == reject.CodeOtherOptions {
		options = mapping.CarriedIn(r.Cells)
	}
	return strings.TrimSpace(fix + " " + options)
}

// JoinCarried returns the options with which the rejected swabs and results of one file are read again as both. Each
// kind ignores the other's columns, so only the mappings that they share are kept.
func JoinCarried(swabs, results string) string {
	a, _ := mapping.ParseCarried(swabs) // Carried.String wrote both, so they parse
	b, _ := mapping.ParseCarried(results)
	joined := mapping.Carried{Set: map[string]string{}, Columns: a.Columns}
	maps.Copy(joined.Set, a.Set)
	maps.Copy(joined.Set, b.Set)
	maps.DeleteFunc(joined.Columns, func(word, field string) bool {
		other, shared := b.Columns[word]
		return !shared || other != field
	})
	return joined.String()
}

// rejectOtherOptions rejects a row whose stored options differ from the file's. A row with an empty fix cell uses the file's options.
func (f *File) rejectOtherOptions(row *record.Row) {
	at := slices.Index(f.summary.Header, "fix")
	if !f.meaning.Mended || at < 0 || at >= len(row.Cells) || celltext.Clean(row.Cells[at]) == "" {
		return
	}
	if mapping.CarriedIn(row.Cells) != f.storedOptions {
		row.JSON, row.Reject = nil, &reject.Reject{Row: row.Number, Code: reject.CodeOtherOptions, Message: "the row comes from an upload with other options than the first rows of this file",
			Fix: "upload the rejected rows of each upload in a file of their own"}
	}
}
