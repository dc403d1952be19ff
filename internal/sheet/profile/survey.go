package profile

// Survey describes how a file would be read, and lists the questions for its sender.
// It quotes cells, which may hold personal data, so show it only to the sender.
type Survey struct {
	Questions []Question `json:"questions"` // one for each column, then the others
	Roles     []Choice   `json:"roles"`     // the answers to a question about a column
	Profile   *Profile   `json:"profile"`   // the draft, built from the given and proposed answers

	Open    bool   `json:"open"`              // there is something to confirm
	Refusal string `json:"refusal,omitempty"` // why the file cannot be read with these answers

	// Recognised says that the table has the essential columns of swabs, results or doses, whichever was asked for.
	Recognised bool      `json:"recognised,omitzero"`
	Mismatch   *Mismatch `json:"mismatch,omitempty"` // the file waits until the draft is confirmed

	NamesProposed bool `json:"-"` // Profile.Names is a proposal, not the sender's answer
}

// Unconfirmed returns the draft for reading a file once, without a confirmation. No proposal sends names then.
func (s *Survey) Unconfirmed() *Profile {
	draft := *s.Profile
	if s.NamesProposed {
		draft.Names = ""
	}
	return &draft
}

// The topics of a question.
const (
	AboutColumn = "column" // what is its role?
	AboutValue  = "value"  // does this value of a watched column take, omit or hold its row?
	AboutWord   = "word"   // which of a field's terms does this cell mean?
	AboutField  = "field"  // no column holds it: what is its value in all rows?
	AboutText   = "text"   // may this title or worksheet be ignored?
	AboutOther  = "other"  // what becomes of rows with any other value in this column?
	AboutUnit   = "unit"   // is this name the sender's own lab or site?
	AboutDay    = "day"    // what does a date without a time mean?
	AboutNames  = "names"  // may names and telephones be sent?

	AboutNumbers = "numbers" // are the specimen numbers the sender's own?
	AboutMissing = "missing" // no column is recognised as this optional field: which is it?
)

// The IDs of the questions that are asked at most once.
const (
	DayQuestion   = "time:day_only"
	NamesQuestion = "contact:names"

	NumbersQuestion = "tube:numbers"
)

// None answers that no column holds a missing field.
const None = "none"

// The answers to a question about a text.
const (
	Ignore = "ignore"
	Heed   = "heed"
)

// Question is one thing that a sender may decide.
type Question struct {
	ID      string   `json:"id"` // "HEADER", "HEADER:CELL", "other:HEADER", "set:FIELD", "text:TEXT", "column:FIELD", or a question that is asked once
	Topic   string   `json:"topic"`
	Subject string   `json:"subject"`           // a header, a field's Chinese name, or the text
	Samples []string `json:"samples,omitempty"` // a few cells of the column, or the cell that is asked about
	Rows    int      `json:"rows,omitzero"`     // how many rows contain that cell

	Answer    string   `json:"answer"`             // given or proposed; "": there is none
	Choices   []Choice `json:"choices,omitempty"`  // none: Survey.Roles for a column, and any text otherwise
	Confirmed bool     `json:"confirmed,omitzero"` // the sender's profile has this answer already
	// NeedsColumn marks a field that differs from row to row or from day to day: a profile cannot store a fixed value for it.
	NeedsColumn bool `json:"needs_column,omitzero"`
	// Rival is the field that this column and another both mean. The sender gives one of them that role.
	Rival string `json:"rival,omitempty"`
}

// Choice is a possible answer.
type Choice struct {
	Value string `json:"value"`
	Label string `json:"label"` // in Chinese
}

// Answers are a sender's decisions, by Question.ID.
type Answers map[string]string
