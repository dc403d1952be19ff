package lab

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/grid"
	"qianma/internal/sheet/internal/hints"
	"qianma/internal/sheet/internal/hl7"
	"qianma/internal/sheet/internal/lexicon"
	"qianma/internal/sheet/internal/mapping"
	"qianma/internal/sheet/internal/record"
	"qianma/internal/sheet/internal/reject"
	"qianma/internal/sheet/internal/schema"
	"qianma/internal/sheet/internal/table"
	"qianma/internal/sheet/lazyregexp"
)

// hl7Rows presents the results in HL7 v2 messages as a table with one row for each observation. Such a row means the same in
// any other file, so a rejected row can be fixed in a spreadsheet.
type hl7Rows struct {
	in      grid.Input
	text    grid.Text
	kind    *schema.Kind
	lexicon *lexicon.Lexicon
	sources map[string][]position
	summary *record.Summary

	fn    func(record.Row) error
	batch *hl7.Segment // BHS or FHS

	asides      hints.Asides
	orderAsides []hints.Aside // of the current order
	swab        record.Swab   // of the current order

	onSkippedTest func(name, value string) // called for each test that yields no row; may be nil
}

const specimenColumn = "specimen_type"

var HL7Columns = []string{"tube", "lab", "test", "order", "outcome", "status", "received_at", "tested_at", "reported_at", "method", "operator", specimenColumn, hints.CommentColumn}

func OpenHL7(o *table.Opener, in grid.Input, how grid.Text) (record.Source, error) {
	m := o.Meaning
	if !m.Kind.Tested() {
		return nil, grid.WrongContent("a file of HL7 messages, which hold results alone,")
	}
	o.Summary.Format, o.Summary.Header, o.Summary.Fields = "HL7", HL7Columns, slices.Clone(HL7Columns)
	clear(o.Summary.Fields[slices.Index(HL7Columns, specimenColumn):])
	h := &hl7Rows{in: in, text: how, kind: m.Kind, lexicon: &m.Lexicon, sources: maps.Clone(hl7Sources), summary: o.Summary, asides: hints.Asides{Meaning: m, Summary: o.Summary}}
	for _, word := range slices.Sorted(maps.Keys(o.Columns)) {
		if err := h.remap(word, o.Columns[word]); err != nil {
			return nil, err
		}
	}
	return h, nil
}

func (h *hl7Rows) Each(fn func(record.Row) error) error {
	f, err := h.in.Open()
	if err != nil {
		return err
	}
	defer f.Close()
	h.fn, h.batch = fn, nil
	in := hl7.NewReader(h.text.Decode(f))
	var m hl7.Message
	messages, unclosed := 0, false // of the current batch
	for {
		s, size, err := in.Next()
		if err != nil {
			return err
		}
		if s == nil {
			if unclosed {
				h.summary.Note("batch_cut", "the last batch has no BTS segment, so the file may be cut short")
			}
			return h.emitMessage(&m)
		}
		h.summary.Lines++
		switch s.Name() {
		case "MSH", "BHS", "BTS", "FHS", "FTS":
			if err := h.emitMessage(&m); err != nil {
				return err
			}
			m = hl7.Message{}
		case "PID", "ORC", "OBR", "OBX", "SPM", "SAC":
			m.Body = append(m.Body, s)
		case "NTE":
			if m.Body != nil || m.Header != nil {
				m.Body = append(m.Body, s)
			}
		default:
			if h.skipSegment(s) && m.Header != nil {
				m.Body = append(m.Body, s)
			}
		}
		switch s.Name() {
		case "MSH":
			m.Header = s
			messages++
		case "BHS", "FHS":
			h.batch, messages, unclosed = s, 0, s.Name() == "BHS"
		case "BTS":
			if err := h.checkTrailer(s, messages); err != nil {
				return err
			}
			messages, unclosed = 0, false
		}
		if m.Segments, m.Bytes = m.Segments+1, m.Bytes+size; m.Segments > hl7.MaxMessageSegments || m.Bytes > hl7.MaxMessageBytes {
			return grid.PastLimit("the message at line %d has more than %d segments or %d MiB; export its results in several messages", s.Line, hl7.MaxMessageSegments, hl7.MaxMessageBytes>>20)
		}
	}
}

var (
	segmentName = lazyregexp.New(`^[A-Z][A-Z0-9]{2}$`)
	// plainSegments are the standard segments that never affect a result.
	plainSegments = strings.Fields("SFT UAC EVN PD1 NK1 PV1 PV2 PRT ARV GT1 IN1 IN2 AL1 DG1 TQ1 TQ2 CTD CTI FT1 TCD SID INV MSA ERR")
)

// skipSegment lists an unread segment in the summary. It reports whether the segment may be about a result, as a lab's own Z
// segment or the rest of a broken line may be.
func (h *hl7Rows) skipSegment(s *hl7.Segment) bool {
	name := s.Name()
	switch {
	case !segmentName.MatchString(name):
		h.summary.ReportUnread(func() string { return fmt.Sprintf("line %d", s.Line) })
		return true
	case slices.Contains(plainSegments, name), h.asides.Meaning.IsIgnored(name):
		h.summary.Ignore(name)
		return false
	}
	h.summary.Ignore(name)
	h.summary.ReportUnread(func() string { return "the segments " + name })
	return true
}

// checkTrailer compares a batch's declared count with the number of messages read. A mismatch yields a rejected row, so that it
// is not overlooked.
func (h *hl7Rows) checkTrailer(s *hl7.Segment, read int) error {
	declared, err := strconv.Atoi(s.Get(1, 1))
	if err != nil || declared == read {
		return nil
	}
	return h.emit(s.Line, make([]string, len(HL7Columns)), &reject.Reject{Code: "batch_count",
		Message: fmt.Sprintf("BTS-1 says that the batch has %d messages, and it has %d", declared, read), Fix: "export the batch again and upload it: results that are already stored count as duplicates"})
}

// emitMessage yields the rows of a message. It yields at least one row, so that no message is lost silently.
func (h *hl7Rows) emitMessage(m *hl7.Message) error {
	if m.Header == nil && m.Body == nil {
		return nil
	}
	orders := m.Orders()
	kind := celltext.Clip(m.Header.Get(9, 1) + "^" + m.Header.Get(9, 2))
	whole := hl7Row{hl7Rows: h, header: m.Header, order: &hl7.Order{}}
	if len(orders) > 0 {
		whole.order = orders[0]
	}
	line := cmp.Or(append([]*hl7.Segment{m.Header}, m.Body...)...).Line
	switch {
	case m.Header == nil:
		return h.emit(line, whole.identifyingCells(), reject.Malformed("these segments stand outside any message", "export the file again: a message begins with MSH"))
	case m.Header.Get(9, 1) == "ACK":
		return h.emit(line, whole.identifyingCells(), &reject.Reject{Code: "not_a_result", Message: "this is an acknowledgement (ACK)", Fix: "nothing", Omitted: true})
	case !m.HoldsResults():
		return h.emit(line, whole.identifyingCells(), &reject.Reject{Code: "unsupported_message", Message: fmt.Sprintf("a message of the type %q is not read here", kind), Fix: "send results as ORU^R01 or OUL^R22"})
	}
	before := h.summary.Rows
	for _, o := range orders {
		if err := h.order(m.Header, o); err != nil {
			return err
		}
	}
	if h.summary.Rows == before {
		return h.emit(line, whole.identifyingCells(), reject.Malformed("the message has no order (OBR) and no result (OBX)", "export it again"))
	}
	return nil
}

// order yields an order's results. Questions, comments and measurements of other tests yield no rows, but an order with
// nothing else still yields one row.
func (h *hl7Rows) order(header *hl7.Segment, o *hl7.Order) error {
	r := hl7Row{hl7Rows: h, header: header, order: o}
	for _, r.observation = range o.Observations {
		r.lab = cmp.Or(r.lab, r.first("lab", "OBX"))
	}
	ordered := h.lexicon.Test(codedNames(o.Request, 4))
	var results []*hl7.Segment
	var measurement *hl7.Segment
	h.swab = r.swab()
	defer func() { h.orderAsides, h.swab = nil, record.Swab{} }()
	comment := h.comment(o, ordered)
	for _, obx := range o.Observations {
		if obx.Get(29, 1) == "QST" || obx.Get(11, 1) == "N" || slices.Contains([]string{"ED", "RP"}, obx.Get(2, 1)) {
			h.ignore(obx)
			continue // a question, a test that was not asked for, an attachment
		}
		t, _ := h.lexicon.Test(codedNames(obx, 3)).Under(ordered)
		value := h.value(obx)
		_, err := h.lexicon.Outcome(value)
		ofCovid := !t.IsForeign() && t.Class != lexicon.Remark && t.Class != lexicon.Unidentified
		switch {
		case err == nil, t.Listed.Test != nil, ofCovid, t.Class == lexicon.Unidentified && lexicon.SoundsPositive(value):
			results = append(results, obx)
			continue
		case t.Class != lexicon.Remark:
			if h.onSkippedTest != nil {
				h.onSkippedTest(codedNames(obx, 3), value)
			}
			if measurement = cmp.Or(measurement, obx); t.Class == lexicon.Unidentified {
				h.addComment(value, obx.Line, true)
			}
		case h.disputes(value, hints.NothingFound(obx.Get(2, 1) == "CWE" || obx.Get(2, 1) == "CE")):
			comment = value
		case slices.Contains([]string{"ST", "TX", "FT", ""}, obx.Get(2, 1)):
			h.addComment(value, obx.Line, true)
		}
		h.ignore(obx)
	}
	if results == nil && o.Request != nil {
		results = []*hl7.Segment{measurement}
	}
	comment = cutToComment(comment)
	for _, r.observation = range results {
		specimen, verdict := r.specimen()
		cells := append(r.cells(), specimen, comment)
		if h.isFlagged(r.observation, ordered) {
			cells[len(cells)-1] = "OBX-8 (positive)"
		}
		if t, _ := h.lexicon.Test(codedNames(r.observation, 3)).Under(ordered); t.Listed.Test != nil && r.observation != nil {
			cells[slices.Index(HL7Columns, "outcome")] = h.findingValue(r.observation)
			cells[len(cells)-1] = h.contradictingComment(o, r.observation, comment)
			if hints.IsBlood(specimen) {
				verdict = hints.Counts
			}
		}
		var bad *reject.Reject
		if verdict != hints.Counts && r.status() != lexicon.Withdrawn.String() && !h.asides.Meaning.IsConfirmed(specimenColumn, specimen) {
			bad = verdict.Reject("the type of specimen", "empty "+specimenColumn+" in the file of such rows, or add --ignore SPM-4 --ignore OBR-15")
		}
		if len(o.Specimens) > 1 {
			bad = &reject.Reject{Code: "several_specimens", Message: "the order has several specimens, and does not say which one this result is of", Fix: "write the tube that was tested"}
		}
		if err := h.emit(cmp.Or(r.observation, o.Request).Line, cells, bad); err != nil {
			return err
		}
	}
	return r.rejectPartialCancellation(ordered, results)
}

// ignore lists in the summary an observation that yields no row.
func (h *hl7Rows) ignore(x *hl7.Segment) {
	h.summary.Ignore(strings.TrimSpace("OBX " + cmp.Or(x.Get(3, 1), x.Get(3, 2))))
}

// maxComment bounds the bytes of a comment, which every row of its order has.
const maxComment = 256

func cutToComment(text string) string {
	return strings.ToValidUTF8(text[:min(len(text), maxComment)], "")
}

// comment picks an order's comment: that the lab rejected the specimen, or else a comment that reports a finding, or else
// the last comment. It skips a comment below another test's result.
func (h *hl7Rows) comment(o *hl7.Order, ordered lexicon.Test) (text string) {
	if specimen := cmp.Or(o.Specimens...); specimen.Get(21, 1)+specimen.Get(21, 2) != "" {
		return "specimen rejected (SPM-21)"
	}
	negative := hints.NothingFound(false)
	consider := func(s *hl7.Segment, field int, pointOut, last bool) {
		if s.Field(field) == "" {
			return
		}
		for _, part := range strings.Split(s.Field(field), s.Delims.Repetition) {
			part = s.Delims.Text(strings.ReplaceAll(part, s.Delims.Component, " "))
			if h.asides.Meaning.IsConfirmed(hints.CommentColumn, cutToComment(part)) {
				continue
			}
			h.addComment(part, s.Line, pointOut)
			isCandidate := part != "" && (last || h.disputes(part, negative))
			if isCandidate && !h.disputes(text, negative) {
				text = part
			}
		}
	}
	for _, s := range o.Comments {
		at, _ := slices.BinarySearchFunc(o.Observations, s.Line, func(x *hl7.Segment, line int) int { return x.Line - line })
		if at > 0 {
			if t, _ := h.lexicon.Test(codedNames(o.Observations[at-1], 3)).Under(ordered); t.IsForeign() {
				continue
			}
		}
		if s.Name() != "NTE" {
			for n := range s.Fields {
				consider(s, n, false, false)
			}
			continue
		}
		consider(s, 3, s != o.Comments[len(o.Comments)-1], true)
	}
	specimen := cmp.Or(o.Specimens...)
	consider(specimen, 14, true, false)  // its description
	consider(specimen, 24, true, false)  // its condition
	consider(o.Request, 13, true, false) // clinical information
	consider(o.Request, 39, true, false) // the collector's comment
	return text
}

// addComment adds a comment to the current order. Set pointOut if no row stores the comment, so that
// the sender is warned of it.
func (h *hl7Rows) addComment(text string, line int, pointOut bool) {
	h.orderAsides = h.asides.AddComment(h.orderAsides, text, pointOut, func() string { return fmt.Sprintf("the comment in line %d", line) })
}

// disputes reports whether a comment speaks against a claim.
func (h *hl7Rows) disputes(comment string, claim hints.Claim) bool {
	cell := record.OtherCell{OtherColumn: mapping.OtherColumn{Name: hints.CommentColumn}, Cell: comment}
	return hints.Dispute(h.asides.Meaning, []record.OtherCell{cell}, claim) != nil
}

func (h *hl7Rows) emit(line int, cells []string, bad *reject.Reject) error {
	h.summary.Rows++
	row := record.Row{Number: h.summary.Rows, Line: line, Cells: cells, Reject: bad, Swab: h.swab, Values: make([]string, len(h.kind.Columns))}
	for i, field := range HL7Columns {
		if c := h.kind.At(field); c >= 0 {
			row.Values[c] = cells[i]
		} else if m := h.asides.Meaning; cells[i] != "" && !m.IsConfirmed(field, cells[i]) {
			if !m.IsWithdrawal(row.Values) {
				row.Reject = reject.MoreFinal(row.Reject, m.OmitByProfile(field, cells[i], row.Values))
			}
			row.Others = append(row.Others, record.OtherCell{OtherColumn: mapping.OtherColumn{Name: field, Number: i + 1}, Cell: cells[i]})
		}
	}
	row.Reject = reject.MoreFinal(row.Reject, h.asides.Hold(&row, row.Values, h.orderAsides))
	return h.fn(row)
}

// SetMessage points an HL7 reader at another message. onSkippedTest is called for each test that yields no row.
func (r *ResultRows) SetMessage(message []byte, onSkippedTest func(name, value string)) {
	source := r.source.(*hl7Rows)
	source.in.Raw, source.onSkippedTest = message, onSkippedTest
	r.doubts, r.meaning.Remarked = nil, nil
}
