package sheet

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"golang.org/x/text/encoding"

	"qianma/cluster/problem"
	"qianma/internal/domain/moment"
	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/grid"
	"qianma/internal/sheet/internal/hints"
	"qianma/internal/sheet/internal/lab"
	"qianma/internal/sheet/internal/lexicon"
	"qianma/internal/sheet/internal/lists"
	"qianma/internal/sheet/internal/mapping"
	"qianma/internal/sheet/internal/record"
	"qianma/internal/sheet/internal/reject"
	"qianma/internal/sheet/internal/schema"
	"qianma/internal/sheet/internal/table"
	"qianma/internal/sheet/profile"
	"qianma/vaccine/schedule"
)

// Options supply the information that a file lacks.
type Options struct {
	// Vaccines returns the current products when a file of doses is opened. If nil, only COVID-19 doses are accepted.
	Vaccines func() *schedule.Catalogue
	// Columns maps the file's own header words to fields of the kind, such as
	// "样本号" to "tube", or to "" to be ignored. A field that the file has no
	// column for may map to its value in all rows: "lab" to "=贵阳市第一人民医院".
	// A lab's own word may map to a term: "XG01" to "test=nucleic_acid".
	Columns map[string]string
	// Set gives default values for rows that lack them. A key is a field's name or one of its headers. Fields that the kind
	// lacks are skipped; Check reports them.
	Set    map[string]string
	Zone   *time.Location // for times without a zone; nil means China Standard Time
	Hidden reject.Hidden  // how to handle hidden and struck-through rows
	// Encoding is the encoding of a text file without a byte order mark. nil means UTF-8 or GB18030.
	Encoding encoding.Encoding
	// Published returns the tests for other diseases, and is called only if a file needs them. nil means that there are
	// none.
	Published func() *lexicon.Published

	// Profile has the sender's confirmed answers about the layout. It may be nil. Columns and Set override it.
	Profile *profile.Profile

	// Unit is the sender's own lab or site. A survey asks whether other names in that column mean it; see also wardColumn.
	Unit string
	// SendNames adds names and telephones to swabs, whatever the profile says.
	SendNames bool
	// Combined says that the file is read both as swabs and as results. A row without an outcome is then valid.
	Combined bool

	// TakesUnconfirmed also accepts rows that would be held for the sender's confirmation: rows with a remark or status that
	// is not in the profile, or with a mistyped ID number. Use it to read a file that has been uploaded already.
	TakesUnconfirmed bool

	maxLines int // see openSample
}

// Check returns an error if a value of Set cannot be parsed, or if none of the kinds has its field.
func (o Options) Check(kinds ...schema.Kind) error {
	var fields []string
	unused := maps.Clone(o.Set)
	for _, kind := range kinds {
		m, _ := mapping.New(&kind, nil) // New fails only for an invalid column mapping
		if err := m.Set(o.Set, moment.Zone); err != nil {
			return err
		}
		maps.DeleteFunc(unused, func(field, _ string) bool { _, ok := m.Words[celltext.HeaderKey(field)]; return ok })
		fields = append(fields, kind.Fields()...)
	}
	if len(unused) == 0 {
		return nil
	}
	slices.Sort(fields)
	return reject.Invalid(fmt.Sprintf("there is no field %q to set", celltext.Clip(slices.Min(slices.Collect(maps.Keys(unused))))), "name one of: "+strings.Join(slices.Compact(fields), ", "))
}

// File is a file whose format and columns are known. It is not safe for concurrent use.
type File struct {
	summary        record.Summary
	rows           record.Source
	meaning        *mapping.Meaning
	encoder        record.Encoder
	limits         grid.Limits
	accepted       breakdown
	terms          lists.CarriedTerms
	storedOptions  string // the upload options stored in its rows
	ignoredReasons []int  // indexes of reason columns that only the stored options ignore

	options            Options
	contacts           contactColumns
	objectHeaders      []string // in JSON, the fields among which contacts were found
	objectsHadContacts bool     // in JSON, some row had a name or a telephone
}

// Open detects the format and columns of the file at path. It keeps no file descriptor open.
func Open(path string, kind schema.Kind, opt Options) (*File, error) {
	in, err := grid.InputAt(path)
	if err != nil {
		return nil, err
	}
	return openInput(in, kind, opt)
}

// OpenBytes is Open for a file in memory. Its limits are lower, and nothing is written
// to a disk.
func OpenBytes(raw []byte, kind schema.Kind, opt Options) (*File, error) {
	return openInput(grid.InputOf(raw), kind, opt)
}

// openAs returns both the File and the error if the file is at fault, and a nil File if the options are invalid.
func openAs(in grid.Input, kind schema.Kind, opt Options) (*File, error) {
	f, err := openWithProfile(in, kind, opt)
	if f == nil || opt.Profile == nil {
		return f, err
	}
	respelled := opt.Profile.Respelled(f.layout()) // a profile that the sender has named did not pass through Find
	if respelled.String() == opt.Profile.String() {
		return f, err
	}
	opt.Profile = respelled
	return openWithProfile(in, kind, opt)
}

func openWithProfile(in grid.Input, kind schema.Kind, opt Options) (*File, error) {
	opt.Profile = withoutHeadAsName(opt.Profile)
	opt, err := withProfile(opt, &kind)
	if err != nil {
		return nil, err
	}
	if kind.Name == "doses" && opt.Vaccines != nil {
		return openDoses(in, kind, opt)
	}
	return open(in, kind, opt)
}

func openInput(in grid.Input, kind schema.Kind, opt Options) (*File, error) {
	if p := opt.Profile; p != nil && p.Mismatch != nil {
		return nil, mismatchError(p.Mismatch)
	}
	f, err := openAs(in, kind, opt)
	if err == nil {
		f.noteProfile(f.options.Profile)
		f.contacts = f.contactsToSend()
		return f, nil
	}
	if grid.IsPastLimit(err) {
		return nil, err
	}
	for _, other := range schema.KindNames() {
		if other == kind.Name {
			continue
		}
		if g, err := open(in, schema.Kinds[other], Options{Encoding: opt.Encoding}); err == nil && g.summary.Header != nil {
			return nil, fmt.Errorf("the file holds %s, not %s", other, kind.Name)
		}
	}
	if f != nil && f.meaning.IsList() && mapping.IsOfHeader(err) {
		return nil, &HeaderError{err, f.Account()}
	}
	return nil, err
}

// openWith returns both the File and the error if the file is at fault: options stored in its rows may fix the error.
func openWith(in grid.Input, kind schema.Kind, opt Options) (*File, error) {
	published := opt.Published
	if published == nil {
		published = func() *lexicon.Published { return nil }
	}
	if at := kind.At("disease"); at >= 0 && kind.At("tube") >= 0 {
		kind.Columns = slices.Clone(kind.Columns)
		kind.Columns[at].Read = lexicon.SwabbedFor(published)
	}
	if opt.acceptsBareDays() {
		kind = withBareDays(kind)
	}
	m, err := mapping.New(&kind, opt.Columns)
	if err != nil {
		return nil, err
	}
	if kind.Subsystem == schema.Stays.Subsystem {
		lexicon.WithOwnCities(&kind, &m.Lexicon)
	}
	if kind.Tested() {
		m.Lexicon.Published = cmp.Or(published(), new(lexicon.Published))
	}
	if m.Sought = m.Lexicon.Published; m.Kind.Name == "registrations" {
		m.Sought = published()
	}
	m.Watch(opt.Profile)
	m.TakesUnconfirmed = opt.TakesUnconfirmed
	if err := m.Set(opt.Set, opt.Zone); err != nil {
		return nil, err
	}
	if kind.Name == "doses" && opt.Vaccines != nil {
		m.Lexicon.Catalogue = opt.Vaccines()
	}
	f := &File{meaning: m, options: opt, limits: in.Limits, encoder: record.NewEncoder(m, opt.Zone)}
	f.encoder.Rules = rulesOf(f)
	f.summary.Carried = optionsToStore(m, opt)
	o := table.Opener{Meaning: m, Judge: f.encoder, Summary: &f.summary, Hidden: opt.Hidden, Columns: opt.Columns, Encoding: opt.Encoding, MaxLines: opt.maxLines}
	o.OpenHL7 = func(in grid.Input, how grid.Text) (record.Source, error) { return lab.OpenHL7(&o, in, how) }
	if f.rows, err = o.Open(in); err == nil && kind.Tested() {
		results := lab.Open(&o, f.rows)
		if f.rows = results; !opt.Combined { // in a combined file, the ID column belongs to the swab
			results.NameOrigins()
		}
	}
	return f, err
}

// Each calls fn for each row, in order. It returns the first error from fn or from reading the file.
func (f *File) Each(fn func(record.Row) error) error {
	if r, ok := f.rows.(*lab.ResultRows); ok {
		if err := r.Survey(limitRows(f.limits.Rows, func(record.Row) error { return nil })); err != nil {
			return err
		}
	}
	f.summary.Lines, f.summary.Rows, f.summary.Notes, f.summary.NoteDetails = 0, 0, nil, nil
	f.summary.Add(f.summary.Opened...)
	f.summary.Unread, f.summary.Places, f.summary.Names, f.summary.Warned = false, nil, nil, 0
	clear(f.encoder.Unread)
	clear(f.encoder.Kept)
	f.encoder.Rules.Begin()
	f.meaning.Texts = nil
	unread := slices.Clone(f.encoder.Unread)
	f.accepted = breakdown{meaning: f.meaning, tallies: map[mapping.OtherColumn]*columnTally{}}
	f.skipColumnsReadElsewhere()
	changesRecords := hints.ExclusionsOf(f.meaning) != nil // false for a lookup of codes, which changes nothing
	err := f.rows.Each(limitRows(f.limits.Rows, func(row record.Row) error {
		f.rejectOtherOptions(&row)
		f.encoder.Rules.Review(&row)
		if f.checkIgnoredReasons(&row); row.Reject == nil && changesRecords {
			f.accepted.add(&row)
		}
		if f.meaning.IsList() && !slices.Equal(unread, f.encoder.Unread) {
			row.Unread = f.encoder.UnreadSince(unread)
			copy(unread, f.encoder.Unread)
			f.summary.ReportUnread(record.InLine("a cell in", &grid.Record{Sheet: row.Sheet, Line: row.Line}))
		}
		f.applyAnswers(&row)
		row.DescribeHolds()
		return fn(row)
	}))
	if err != nil {
		return err
	}
	for c, rows := range f.encoder.Unread {
		if rows > 0 {
			f.summary.Note("cells_unread", "%s cannot be read in %d rows: they were taken without it", &f.encoder.Kind.Columns[c], rows)
		}
	}
	for c, rows := range f.encoder.Kept {
		if rows > 0 {
			f.summary.Note("own_values", "%d rows have their own %s, and keep it; to replace it with that of --set, ignore its column with --ignore", rows, &f.encoder.Kind.Columns[c])
		}
	}
	f.encoder.Rules.End(&f.summary)
	f.summary.NotePlaces()
	f.accepted.note(&f.summary)
	if f.summary.Rows == 0 {
		f.summary.Note("no_rows", "the file has a header and no rows")
	}
	return nil
}

// Take includes a rejected row in the summary's notes. Call it for a rejected row that is used anyway.
func (f *File) Take(r *record.Row) { f.accepted.add(r) }

// Summary returns the facts gathered so far about the whole file.
func (f *File) Summary() record.Summary { return f.summary }

// EachOfRoster calls Each, and then returns an error if the table has unread text, such as a heading.
func (f *File) EachOfRoster(fn func(record.Row) error) error {
	if err := f.Each(fn); err != nil || len(f.summary.Places) == 0 {
		return err
	}
	return problem.New(problem.Invalid, "the table has text that is not read, and may say that some of its people are not meant; nothing was sent",
		"read what is named above, and take such people out; then delete that text, or name it with --ignore")
}

// UnreadText returns the error for unread text in a file of risk areas, or nil. Call it after Each has returned.
func (f *File) UnreadText() error { return f.meaning.UnreadText }
