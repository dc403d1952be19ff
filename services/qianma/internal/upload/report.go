package upload

import (
	"encoding/json"
	"slices"
	"strings"

	"qianma/internal/sheet"
)

// Report is the result of uploading a file.
type Report struct {
	Totals
	File         string
	Notes        []string // about the file as a whole
	Unread       bool     // a note points out text that was not read
	Groups       []Group  // the reported rows, rejected rows first
	More         int      // reported rows that are in no group because of maxGroups
	RejectedFile string   // rows to fix and upload again; "" if there are none
	DoubtfulFile string   // rows that were accepted with a warning; "" if there are none
	OmittedFile  string   // rows that were omitted; "" if there are none

	Unjudged string // how many rows of a check no carrier validated, and why; "" if all were validated

	Changes map[string]*Group // only for the check of a register: its rows, by the change that they would make

	results bool   // the file holds test results
	home    string // the upload's directory in the spool
}

// Group is a set of rows with the same notice.
type Group struct {
	Status, Code, Message, Fix string

	Count int
	First []Place // the first maxFirst rows
	Spans []Span  // the rows' numbers; at most maxSpans spans are printed

	reason string // what the messages of its rows have in common
}

// Span is a range of consecutive row numbers.
type Span struct{ First, Last int }

// Place locates a row in its file. It holds no personal data.
type Place struct {
	Row, Line int
	Sheet     string // worksheet, where there are several
	Tube      string
}

// Limits of the report in the terminal. The files list all rows.
const (
	maxGroups = 12 // per status, so that no status crowds out another
	maxFirst  = 3
	maxSpans  = 8
)

// add puts a row into the group of its notice. Messages that differ only in digits, such as dates, share a
// group, which shows the first message. Omitted rows are grouped by the exact message, because digits
// distinguish tests.
func (r *Report) add(row *sheet.Row, notice *Notice) {
	reason := notice.Message
	if notice.Status != statusOmitted {
		reason = withoutDigits(reason)
	}
	i := slices.IndexFunc(r.Groups, func(g Group) bool {
		return g.Status == notice.Status && g.Code == notice.Code && g.reason == reason
	})
	if i < 0 {
		if r.groupsOf(notice.Status) == maxGroups {
			r.More++
			return
		}
		i = len(r.Groups)
		r.Groups = append(r.Groups, Group{Status: notice.Status, Code: notice.Code, Message: notice.Message, Fix: notice.Fix, reason: reason})
	}
	r.Groups[i].include(row)
}

func (g *Group) include(row *sheet.Row) {
	g.Count++
	if len(g.First) < maxFirst {
		g.First = append(g.First, Place{Row: row.Number, Line: row.Line, Sheet: row.Sheet, Tube: tubeOf(row.JSON)})
	}
	if n := len(g.Spans); n > 0 && g.Spans[n-1].Last == row.Number-1 {
		g.Spans[n-1].Last++
	} else if n <= maxSpans {
		g.Spans = append(g.Spans, Span{row.Number, row.Number})
	}
}

func (r *Report) groupsOf(status string) (n int) {
	for i := range r.Groups {
		if r.Groups[i].Status == status {
			n++
		}
	}
	return n
}

func withoutDigits(s string) string {
	return strings.Map(func(r rune) rune {
		if r >= '0' && r <= '9' {
			return -1
		}
		return r
	}, s)
}

func tubeOf(raw []byte) string {
	var row struct {
		Tube string `json:"tube"`
	}
	_ = json.Unmarshal(raw, &row) // a row without a tube has none to show
	return row.Tube
}

// collectNotices groups the reported rows, and writes the files of rejected, doubtful and omitted rows.
// joint is nil unless the entry is a half of a combined file.
func (r *Report) collectNotices(e *entry, joint *jointRejects) error {
	header := e.meta.Header
	if header == nil {
		var err error
		if header, err = e.columnsOf(); err != nil {
			return err
		}
	}
	rejected, doubtful, omitted := e.rejects("", header), e.rejects("doubtful", header), e.rejects("omitted", header)
	defer rejected.discard()
	defer doubtful.discard()
	defer omitted.discard()
	var half *rejectedHalf
	if joint != nil {
		half = joint.half(&e.meta)
	}
	err := e.eachNotice(func(row *sheet.Row, notice *Notice) error {
		r.add(row, notice)
		switch notice.Status {
		case statusAccepted:
			return doubtful.add(row, notice)
		case statusOmitted:
			return omitted.add(row, notice)
		}
		if half != nil {
			half.lines = append(half.lines, rejectedLine{*row, *notice})
			return nil
		}
		return rejected.add(row, notice)
	})
	if err != nil {
		return err
	}
	r.sort()
	if half == nil {
		r.RejectedFile, err = rejected.save()
	} else if r.RejectedFile, err = joint.save(rejected); half.lines == nil {
		r.RejectedFile = ""
	}
	if err != nil {
		return err
	}
	if r.DoubtfulFile, err = doubtful.save(); err != nil {
		return err
	}
	r.OmittedFile, err = omitted.save()
	return err
}

// sort orders the groups by status, rejected rows first.
func (r *Report) sort() {
	slices.SortStableFunc(r.Groups, func(a, b Group) int { return rank(a.Status) - rank(b.Status) })
}

func rank(status string) int {
	return slices.Index([]string{statusRejected, statusConflict, statusAccepted, statusOmitted}, status)
}

// eachNotice calls fn for each row that has a notice, in file order. It holds one batch in memory at a time.
func (e *entry) eachNotice(fn func(*sheet.Row, *Notice) error) error {
	for batch := range e.blocks.at {
		if t, known := e.journal.tallyOf(batch); !known || !t.hasNotices {
			continue
		}
		o, err := e.journal.outcome(batch)
		if err != nil {
			return err
		}
		byRow := noticesByRow(o.Told)
		rows, err := e.blocks.rows(batch)
		if err != nil {
			return err
		}
		for i := range rows {
			t := noticeOfRow(&rows[i], byRow[rows[i].Number])
			if t == nil {
				continue
			}
			if err := fn(&rows[i], t); err != nil {
				return err
			}
		}
	}
	return nil
}
