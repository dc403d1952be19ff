package mapping

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/lexicon"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/internal/reject"
	"qianma/internal/sheet/internal/schema"
	"qianma/internal/sheet/profile"
)

// Meaning holds the state for reading one file. It maps header keys (see Key) to the kind's columns, using the schema
// and the sender's options. Higher layers also record here what they find in the file.
type Meaning struct {
	Kind             *schema.Kind
	Words            map[string]int // header key to index in Kind.Columns; -1: ignored
	StandIns         map[string]int
	Saved            map[string]bool // header keys that the sender has mapped or ignored
	documentNamed    bool            // the sender has mapped a header to the document number
	exact            []string        // the sender's headers whose brackets are significant: 身份证号(病例)
	Fixed            []string        // by the kind's columns: the value where a row has none
	Given            []string        // the parsed form of the Fixed values that came from Options.Set
	loose            map[string]int  // Words by LooseKey, built on first use
	TakesUnconfirmed bool            // see sheet.Options
	profiled         map[string]profile.Column
	Mended           bool                      // this is a file of rejected rows, with the columns that an upload adds
	Carried          string                    // the first options that such a file has; see Carried
	Remarked         map[uint64]string         // places of the remarks that name a tube, by TubeKey
	Footers          map[string]ContraryFooter // by worksheet
	Lexicon          lexicon.Lexicon
	HeadsPathogen    bool               // a title, heading or worksheet names a test for another pathogen
	Mention          string             // the title or worksheet above the current row that mentions a published disease
	Sought           *lexicon.Published // the diseases whose mention matters; set for results and swabs
	Mentioning       map[string]bool    // the cache of hints.MentionsDisease
	HeadsImmuno      bool               // a title, heading or worksheet names an antigen or antibody test
	FindingColumns   bool               // the table has columns of published tests
	OnlyFindings     bool               // the table has columns of published tests, and none of SARS-CoV-2
	Cells            map[string]bool    // the cells that the sender has ignored, as HEADER=CELL
	LeftOut          error              // for the first skipped worksheet that may hold rows
	UnreadText       error              // for the first unread text outside the rows of risk areas

	Watched   map[string]*profile.Column // the profile's watched columns by header; nil without a profile
	Obstacles []string                   // texts outside the rows that hold rows back

	OmitsUnknownTests bool // set by the profile
	omittedWords      []omittedWord
	builtin           *Meaning        // see Builtin
	SecondResults     map[string]bool // the cache of hints.IsSecondResult

	// For the Account:
	Shown    *Layout
	Texts    []Text
	Screened map[string]bool // headers of the columns that have held a row back
	Sheet    string          // the worksheet being read
	Line     int
}

func New(k *schema.Kind, columns map[string]string) (*Meaning, error) {
	m := &Meaning{Kind: k, Words: map[string]int{}, StandIns: map[string]int{}, Saved: map[string]bool{}, Screened: map[string]bool{}, Fixed: make([]string, len(k.Columns)), Given: make([]string, len(k.Columns))}
	for i := range k.Columns {
		c := &k.Columns[i]
		if c.Field != schema.Dropped {
			m.Words[celltext.HeaderKey(c.Field)] = i
		}
		for _, w := range c.Headers {
			m.Words[celltext.HeaderKey(w)] = i
		}
		for _, w := range c.StandIns {
			m.StandIns[celltext.HeaderKey(w)] = i
		}
	}
	saved, keyCounts := map[string]int{}, map[string]int{}
	for word := range columns {
		keyCounts[celltext.HeaderKey(word)]++
	}
	m.Cells = map[string]bool{}
	for word, field := range columns {
		if own, err := m.Lexicon.Add(word, field); err != nil {
			return nil, err
		} else if own {
			continue
		}
		value, fixed := strings.CutPrefix(field, "=")
		if fixed {
			field = word
		}
		at, ok := m.Words[celltext.HeaderKey(field)]
		switch {
		case fixed && ok:
			m.Fixed[at] = value
			continue
		case field == "":
			if at = -1; strings.Contains(word, "=") {
				m.Cells[word] = true
			}
		case !ok:
			return nil, fmt.Errorf("the mapping of columns names the field %q, which %s do not have; they have: %s", celltext.Clip(field), k.Name, strings.Join(k.Fields(), ", "))
		}
		key := celltext.HeaderKey(word)
		if _, own := m.Words[key]; (own || key == "" || keyCounts[key] > 1 || strings.Contains(celltext.Plain(word), ":(")) && celltext.Brackets.MatchString(celltext.Plain(word)) {
			m.exact = append(m.exact, celltext.WordKey(word))
		}
		saved[m.Key(word)] = at
	}
	maps.Copy(m.Words, saved)
	clear(m.Lexicon.Tests) // they were identified before the published tests were known
	for key, at := range saved {
		m.Saved[key] = true
		m.documentNamed = m.documentNamed || at >= 0 && at == k.At(parse.DocumentNumber)
	}
	return m, nil
}

// Set gives fields a value for the rows that have none. Fields of other kinds are skipped.
func (m *Meaning) Set(values map[string]string, zone *time.Location) error {
	m.Kind.SplitEnding(m.Fixed)
	for _, field := range slices.Sorted(maps.Keys(values)) {
		at, ok := m.Words[celltext.HeaderKey(field)]
		if !ok || at < 0 {
			continue
		}
		m.Fixed[at] = celltext.Clean(values[field])
		m.Kind.SplitEnding(m.Fixed)
		if c := &m.Kind.Columns[at]; c.Read != nil && m.Fixed[at] != "" && m.Fixed[at] != c.SameAs {
			if !utf8.ValidString(m.Fixed[at]) {
				return fmt.Errorf("the value for %s is not UTF-8", c.Called())
			}
			var err error
			if m.Given[at], err = c.Read(m.Fixed[at], zone); err != nil {
				bad := reject.FromError(err, "the value for "+c.Called())
				return reject.Invalid(bad.Message, bad.Fix)
			}
		}
	}
	return nil
}

// CopySameAs replaces a value that names another field, as --set tested_at=reported_at gives it, with that field's value.
func (m *Meaning) CopySameAs(values []string) {
	for i := range m.Kind.Columns {
		if source := m.Kind.Columns[i].SameAs; source != "" && values[i] == source {
			values[i] = values[m.Kind.At(source)]
		}
	}
}

// IsSilenced reports whether nothing may be inferred from a header or heading, because the sender has mapped
// or ignored it, or an earlier upload added it.
func (m *Meaning) IsSilenced(text string) bool {
	key := m.Key(text)
	return m.Saved[key] || m.Mended && slices.Contains(Told, key)
}

// IsOverruled reports whether a header means the document, and the sender has named another.
func (m *Meaning) IsOverruled(header string, column int) bool {
	return m.documentNamed && column == m.Kind.At(parse.DocumentNumber) && !m.Saved[m.Key(header)]
}

// NoteObstacle records a text outside the rows that holds rows back, so that the sender can be asked about it.
func (m *Meaning) NoteObstacle(text string) {
	if len(m.Obstacles) < maxObstacles && !slices.Contains(m.Obstacles, text) {
		m.Obstacles = append(m.Obstacles, strings.Clone(text))
	}
}

// PresetReason returns the reason that the options give to a list, or "".
func (m *Meaning) PresetReason() string {
	c := m.Kind.At("reason")
	if c < 0 {
		return ""
	}
	reason, _ := parse.Cause(m.Fixed[c], nil)
	return reason
}

// IsWithdrawal reports whether a row withdraws a result or closes a site. Such a row must be sent
// even if another cell marks it as void.
func (m *Meaning) IsWithdrawal(values []string) bool {
	c := m.Kind.At("status")
	if c < 0 {
		return ClosesSite(m.Kind, values)
	}
	s, err := m.Lexicon.Status(values[c])
	return err == nil && s == lexicon.Withdrawn
}

// IsPositive reports whether a row of results has a positive outcome.
func (m *Meaning) IsPositive(values []string) bool {
	if !m.Kind.Tested() {
		return false
	}
	outcome, _ := m.Lexicon.Outcome(values[m.Kind.At("outcome")]) // an unknown word is not a positive
	return outcome == "positive"
}

// Text records the first occurrence of text that belongs to no field, or of a cell that makes its row doubtful.
type Text struct {
	Text    string // the key that ignores it in Options.Columns; HEADER=CELL for a cell
	Sheet   string
	Line    int // 0: the text is not on a line
	Ignored bool
}

// MaxTexts limits the length of Meaning.Texts.
const MaxTexts = 500

func (m *Meaning) IsList() bool {
	return m.Kind.Name == schema.Restrictions.Name || m.Kind.Name == schema.Leads.Name
}

// Account appends a text to m.Texts, with the current worksheet and line. It does nothing unless the file is a list.
func (m *Meaning) Account(text string, ignored bool) {
	if !m.IsList() || len(m.Texts) == MaxTexts {
		return
	}
	text = strings.ToValidUTF8(text[:min(len(text), maxCarried)], "")
	if !slices.ContainsFunc(m.Texts, func(t Text) bool { return t.Text == text }) {
		m.Texts = append(m.Texts, Text{strings.Clone(text), m.Sheet, m.Line, ignored})
	}
}

// IsFinding reports whether a row is of another disease, for which blood is a specimen like any other.
func (m *Meaning) IsFinding(values []string) bool {
	if at := m.Kind.At("disease"); at >= 0 {
		return values[at] != ""
	}
	if !m.Kind.Tested() {
		return false
	}
	name := func(field string) string { return cmp.Or(values[m.Kind.At(field)], m.Fixed[m.Kind.At(field)]) }
	t, _ := m.Lexicon.Test(name("test")).Under(m.Lexicon.Test(name("order")))
	return m.OnlyFindings || t.Listed.Test != nil
}

// NamesDiseases reports whether the rows of a table say for which disease they were swabbed.
func (m *Meaning) NamesDiseases() bool {
	at := m.Kind.At("disease")
	return at >= 0 && (m.Fixed[at] != "" || m.Shown != nil && slices.Contains(m.Shown.Columns, at))
}

func (m *Meaning) IsClassList() bool { return m.Kind.Path == schema.Pupils.Path }

// IsStrict reports whether a file is a class list or a roster, or has other vaccines or diseases than COVID-19.
func (m *Meaning) IsStrict() bool {
	hasOthers := m.Lexicon.MetAnother || m.FindingColumns
	return m.IsClassList() || m.IsRoster() || hasOthers
}

// IsIgnored reports whether the sender has asked to ignore a text or header.
func (m *Meaning) IsIgnored(text string) bool {
	if len(m.Saved) == 0 || text == "" {
		return false
	}
	key := m.Key(text)
	return m.Saved[key] && m.Words[key] < 0
}

func (m *Meaning) LacksTestName(values []string) bool {
	c := m.Kind.At("test")
	return c >= 0 && values[c] == "" && m.Fixed[c] == ""
}

// ClosesSite reports whether a row takes its site off the list. It needs no hours then.
func ClosesSite(k *schema.Kind, values []string) bool {
	if k.Name != schema.Sites.Name {
		return false
	}
	state, _ := parse.SiteState(values[k.At("state")], nil) // an unknown word closes nothing
	return state == "closed"
}

// NoteHeading records whether a title, heading or worksheet name for another test names a pathogen or an immunoassay.
func (m *Meaning) NoteHeading(text string) {
	m.HeadsPathogen = m.HeadsPathogen || lexicon.NamesPathogen(text) && !lexicon.ReasonWords.MatchString(text)
	m.HeadsImmuno = m.HeadsImmuno || lexicon.MethodsOf(text).Immuno
}

// ContraryFooter is a footer that reports a finding or a fault among the rows above it. It holds their negatives back.
type ContraryFooter struct {
	Place   string
	LastRow int
}

func (m *Meaning) IsField(name, field string) bool {
	at, known := m.Words[m.Key(name)]
	return known && at >= 0 && at == m.Kind.At(field)
}

func (m *Meaning) IsRoster() bool {
	return slices.Contains([]string{schema.Measures.Name, schema.Liftings.Name, schema.Excuses.Name}, m.Kind.Name)
}
