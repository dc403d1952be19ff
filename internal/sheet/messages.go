package sheet

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	"qianma/internal/sheet/internal/hints"
	"qianma/internal/sheet/internal/hl7"
	"qianma/internal/sheet/internal/lab"
	"qianma/internal/sheet/internal/lexicon"
	"qianma/internal/sheet/internal/mapping"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/internal/record"
	"qianma/internal/sheet/internal/reject"
	"qianma/internal/sheet/internal/schema"
)

// Messages reads HL7 messages one at a time, each as a separate file, but loads the lab's vocabulary only once. It is not
// safe for concurrent use.
type Messages struct {
	file       *File
	swabs      record.Encoder
	site       string
	sendsNames bool

	omissions []Omission
}

// Omission is a test whose result is not sent. It has no specimen or patient data.
type Omission struct {
	Test, Code string
	Positive   bool // the result looks positive
}

// Omissions returns the omitted tests of the last message read.
func (m *Messages) Omissions() []Omission { return m.omissions }

func (m *Messages) omit(name, value, code string) {
	outcome, err := m.file.meaning.Lexicon.Outcome(value)
	m.omissions = append(m.omissions, Omission{lexicon.TestName(name), code, outcome == "positive" || err != nil && lexicon.SoundsPositive(value)})
}

// SwabColumns name the cells of the registrations that Messages makes.
var SwabColumns = []string{"tube", "pool", "site", "sampled_at", "document_number", "disease"}

// NewMessages returns a reader. With a site it also makes a registration of each specimen that has a
// result to send, and rejects it unless PID-3 has the number of one resident.
func NewMessages(opt Options, site string) (*Messages, error) {
	f, err := OpenBytes([]byte(hl7.UsualHeader), schema.Kinds["results"], opt)
	if err != nil {
		return nil, err
	}
	m, _ := mapping.New(new(schema.Kinds["registrations"]), nil) // New fails only for an invalid column mapping
	return &Messages{file: f, swabs: record.NewEncoder(m, f.encoder.Zone), site: site, sendsNames: opt.sendsNames()}, nil
}

// Summary has the header of the rows' cells, and the options that they carry.
func (m *Messages) Summary() record.Summary { return m.file.Summary() }

// Read returns the rows of a message in UTF-8, its registrations first. A row that is not Wanted has no cells.
func (m *Messages) Read(message []byte) ([]record.Row, error) {
	var rows, swabs []record.Row
	m.omissions = nil
	m.file.rows.(*lab.ResultRows).SetMessage(message, func(name, value string) { m.omit(name, value, "other_test") })
	err := m.file.Each(func(row record.Row) error {
		cell := func(field string) string { return row.Cells[slices.Index(lab.HL7Columns, field)] }
		if bad := row.Reject; bad != nil && bad.Omitted && bad.Code != "part_of_result" && bad.Code != "not_a_result" {
			m.omit(cmp.Or(bad.Subject, cell("test"), cell("order")), cell("outcome"), bad.Code)
		}
		if row.Cells = slices.Clone(row.Cells); !row.Wanted {
			row.Cells = nil
		} else if row.Reject == nil {
			row.Cells[slices.Index(lab.HL7Columns, hints.CommentColumn)] = "" // a comment may be about any test
			swabs = m.appendSwab(swabs, &row)
		}
		rows = append(rows, row)
		return nil
	})
	for i := range swabs {
		s, values := &swabs[i], make([]string, len(m.swabs.Kind.Columns))
		for c, field := range SwabColumns {
			values[m.swabs.Kind.At(strings.Replace(field, "document_", "document.", 1))] = s.Cells[c]
		}
		s.JSON, s.Reject = m.swabs.Encode(values)
		if _, isOneNumber := parse.ResidentFlags(s.Swab.Resident); !isOneNumber {
			s.JSON, s.Reject = nil, &reject.Reject{
				Row: s.Number, Code: "patient_unclear", Message: "PID-3 has no resident's number, or the numbers of two residents",
				Fix: "correct the patient's number in the lab's system, and send the message again; for another document, register the swab at a booth and upload the result from the file of rejected rows",
			}
		}
		if doubt := rejectDoubtfulID("", s.Swab.Resident); doubt != nil && s.Reject == nil && !onlyWithdraws(rows, s.Cells[0]) {
			doubt.Row = s.Number
			s.JSON, s.Reject = nil, doubt
		}
		if s.Reject == nil {
			s.JSON = addResultTimes(s.JSON, rows)
		}
		if s.Reject == nil && m.sendsNames {
			s.JSON = withContact(s.JSON, s.Swab.Name, s.Swab.Phone)
		}
	}
	return append(swabs, rows...), err
}

// onlyWithdraws reports whether every result for a tube is a withdrawal. Withdrawals register no person, and a mistyped ID
// number may be the reason for them.
func onlyWithdraws(rows []record.Row, tube string) bool {
	return !slices.ContainsFunc(rows, func(row record.Row) bool {
		var result struct{ Tube, Status string }
		return json.Unmarshal(row.JSON, &result) == nil && result.Tube == tube && result.Status != "withdrawn"
	})
}

// appendSwab appends a row's swab. Each disease gets its own swab, since the province keeps only swabs for an outbreak's
// disease.
func (m *Messages) appendSwab(swabs []record.Row, row *record.Row) []record.Row {
	var sent struct{ Tube, Disease string }
	if m.site == "" || json.Unmarshal(row.JSON, &sent) != nil {
		return swabs
	}
	cells := []string{sent.Tube, "1", m.site, row.Swab.At, row.Swab.Resident, sent.Disease}
	if !slices.ContainsFunc(swabs, func(s record.Row) bool { return slices.Equal(s.Cells, cells) }) {
		return append(swabs, record.Row{Number: len(swabs) + 1, Line: row.Line, Cells: cells, Path: m.swabs.Kind.Path, Wanted: true, Swab: row.Swab})
	}
	return swabs
}

// addResultTimes adds the times of a swab's results to its registration, so that the province reports whether they could match
// another person. A first SARS-CoV-2 result that names its patient needs no such check: the province separates it from other
// people's swabs, as in a backlog of daily serial numbers.
func addResultTimes(registration []byte, rows []record.Row) []byte {
	type subject struct {
		Tube, Disease, Status string
		Document              json.RawMessage
		Tested                json.RawMessage `json:"tested_at"`
		Received              json.RawMessage `json:"received_at"`
	}
	var swab subject
	_ = json.Unmarshal(registration, &swab) // Encode wrote it, so it parses
	var times []string
	needsCheck := swab.Disease != ""
	for i := range rows {
		var result subject
		if rows[i].Reject != nil || json.Unmarshal(rows[i].JSON, &result) != nil || result.Tube != swab.Tube || result.Disease != swab.Disease {
			continue
		}
		needsCheck = needsCheck || result.Status != "" || result.Document == nil
		if times = append(times, cmp.Or(string(result.Tested), "null")); result.Received != nil {
			times = append(times, string(result.Received))
		}
	}
	if !needsCheck {
		return registration
	}
	slices.Sort(times)
	return slices.Concat(registration[:len(registration)-1], []byte(`,"alone_at":[`+strings.Join(slices.Compact(times), ",")+"]}"))
}
