package lab

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"qianma/internal/domain/identity"
	"qianma/internal/domain/moment"
	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/hints"
	"qianma/internal/sheet/internal/hl7"
	"qianma/internal/sheet/internal/lexicon"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/internal/record"
	"qianma/internal/sheet/lazyregexp"
	"qianma/nucleic/nucleicpb"
)

// position is a component of a field of a segment.
type position struct {
	segment          string
	field, component int
}

// hl7Sources lists the positions of each field of a result. The first position that has a value is used.
var hl7Sources = map[string][]position{
	"tube":         {{"SPM", 2, 1}, {"SPM", 2, 2}, {"SAC", 3, 1}, {"OBR", 3, 1}, {"OBR", 2, 1}, {"ORC", 3, 1}, {"ORC", 2, 1}},
	"lab":          {{"OBX", 23, 1}, {"OBX", 15, 2}, {"OBX", 15, 1}, {"MSH", 4, 1}, {"MSH", 4, 2}},
	"received_at":  {{"OBR", 14, 1}, {"SPM", 18, 1}},
	"tested_at":    {{"OBX", 19, 1}, observedAt, {"OBR", 22, 1}},
	"reported_at":  {{"OBR", 22, 1}, {"MSH", 7, 1}},
	"method":       {{"OBX", 17, 1}, {"OBX", 17, 2}},
	"operator":     {{"OBX", 16, 1}, {"OBR", 32, 1}},
	specimenColumn: {{"SPM", 4, 2}, {"SPM", 4, 1}, {"SPM", 4, 5}, {"SPM", 4, 4}, {"SPM", 4, 9}, {"OBR", 15, 1}, {"OBR", 15, 2}},
}

// observedAt is the collection time according to the standard, but many labs put the test time there.
var observedAt = position{"OBX", 14, 1}

var positionName = lazyregexp.New(`^(MSH|ORC|OBR|OBX|SPM|SAC)-([1-3]?[0-9])(?:\.([1-9][0-9]?))?$`)

// remap applies an entry of a saved mapping, such as "OBR-2": "tube" or "MSH-4": "".
func (h *hl7Rows) remap(word, field string) error {
	m := positionName.FindStringSubmatch(word)
	if m == nil {
		return nil
	}
	number, _ := strconv.Atoi(m[2]) // cannot overflow: the pattern allows only a few digits
	component, _ := strconv.Atoi(m[3])
	if _, ok := h.sources[field]; !ok && field != "" {
		return fmt.Errorf("the saved mapping takes %q from %s; in HL7 only tube, lab, method, operator and the times can be taken from elsewhere", celltext.Clip(field), word)
	}
	for name, list := range h.sources {
		h.sources[name] = slices.DeleteFunc(slices.Clone(list), func(p position) bool {
			sameField := p.segment == m[1] && p.field == number
			sameComponent := component == 0 || p.component == component
			return field == "" && sameField && sameComponent
		})
	}
	if field != "" {
		h.sources[field] = append([]position{{m[1], number, max(component, 1)}}, h.sources[field]...)
	}
	return nil
}

// hl7Row is an observation with its enclosing segments.
type hl7Row struct {
	*hl7Rows
	header      *hl7.Segment
	order       *hl7.Order
	observation *hl7.Segment // nil if the order has no observation
	lab         string       // the first lab that an observation of the order names
}

func (r *hl7Row) get(p position) string {
	var s *hl7.Segment
	switch o := r.order; p.segment {
	case "MSH":
		s = r.header
	case "ORC":
		s = o.Control
	case "OBR":
		s = o.Request
	case "OBX":
		s = r.observation
	case "SPM":
		s = cmp.Or(o.Specimens...)
	case "SAC":
		s = o.Container
	}
	return s.Get(p.field, p.component)
}

// first returns a field's first non-empty value. If segment is set, it stops at the first source in another segment.
func (r *hl7Row) first(field, segment string) string {
	for _, p := range r.sources[field] {
		if segment != "" && p.segment != segment {
			return ""
		}
		if v := r.get(p); v != "" {
			return v
		}
	}
	return ""
}

// cells returns the row's cells in the order of HL7Columns, without the specimen type and the comment.
func (r *hl7Row) cells() []string {
	x := r.observation
	tube := r.first("tube", "")
	if s := r.order.Specimens; len(s) > 1 {
		tube += " or " + cmp.Or(s[1].Get(2, 1), s[1].Get(2, 2), "another")
	}
	test, order := codedNames(x, 3), codedNames(r.order.Request, 4)
	if r.lexicon.Test(test).Class == lexicon.Unnamed {
		test = cmp.Or(order, test)
	}
	if strings.EqualFold(strings.Trim(x.Get(6, 1), "{}"), "ct") {
		test += celltext.PartsApart + "Ct value"
	}
	received, tested, reported := r.times()
	lab := cmp.Or(r.first("lab", "OBX"), r.lab, r.first("lab", ""))
	return []string{tube, lab, test, order, r.value(x), r.status(), received, tested, reported, r.method(), r.first("operator", "")}
}

// specimenCodes are the specimen types in HL7 table 0487 and SNOMED CT that are not a swab of a person.
var specimenCodes = map[string]string{
	"ENVIR": "environmental", "440229008": "environmental", "419695002": "environmental swab", "WWA": "wastewater",
	"SER": "serum", "119364003": "serum", "PLAS": "plasma", "119361006": "plasma", "BLD": "blood", "WB": "blood", "119297000": "blood",
}

// specimen returns the specimen type. Of its codes and texts, it picks the value with the most severe verdict.
func (r *hl7Row) specimen() (name string, v hints.Verdict) {
	if who := r.order.Person.Get(5, 1) + r.order.Person.Get(5, 2); hints.QualitySample.MatchString(strings.ToLower(who)) {
		return who, hints.SpecimenType(who)
	}
	for _, p := range r.sources[specimenColumn] {
		word := r.get(p)
		if word = cmp.Or(specimenCodes[word], word); word == "" {
			continue
		}
		if next := hints.SpecimenType(word); name == "" || next > v {
			name, v = word, next
		}
	}
	return name, v
}

// identifyingCells returns the cells for a message that is not read: only the tube and the lab.
func (r *hl7Row) identifyingCells() []string {
	cells := make([]string, len(HL7Columns))
	cells[0], cells[1] = r.first("tube", ""), r.first("lab", "")
	return cells
}

// codedNames joins the codes and texts of a coded field, both local and standard.
func codedNames(s *hl7.Segment, field int) string {
	var names []string
	for _, component := range []int{1, 2, 4, 5, 9} {
		if name := s.Get(field, component); name != "" && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return strings.Join(names, celltext.PartsApart)
}

// value returns OBX-5 as text. Of a code and its texts, only known outcomes count. If those or the repetitions disagree, it
// returns all of them, which then fails to parse as an outcome.
func (h *hl7Rows) value(x *hl7.Segment) string {
	if x.Field(5) == "" {
		return ""
	}
	d := x.Delims
	var words, terms []string
	for repetition := range strings.SplitSeq(x.Field(5), d.Repetition) {
		part := func(n int) string { return d.Text(hl7.Piece(repetition, d.Component, n)) }
		known := false
		for _, n := range []int{1, 2, 4, 5, 9} {
			if word := part(n); word != "" {
				term, err := h.lexicon.Outcome(word)
				if known = known || err == nil; err == nil && !slices.Contains(terms, term) {
					words, terms = append(words, h.readableOutcome(word, part(n+1), term)), append(terms, term)
				}
			}
		}
		word := strings.TrimSpace(part(1) + " " + part(2))
		if x.Get(2, 1) == "SN" { // a comparator and a number
			word = celltext.Solid(strings.TrimPrefix(word, "="))
		}
		if !known && word != "" {
			words = append(words, word)
		}
	}
	return strings.Join(words, " and ")
}

// readableOutcome returns a code's text if that means the same outcome, and otherwise the code.
func (h *hl7Rows) readableOutcome(code, text, term string) string {
	if t, _ := h.lexicon.Outcome(text); t == term && code != parse.SnomedVirus {
		return text
	}
	return code
}

// status returns the observation's status, unless the message, the specimen or the order overrides it. An unknown code is
// returned unchanged.
func (r *hl7Row) status() string {
	o := r.order
	processing, orderStatus, obxStatus := r.header.Get(11, 1), o.Request.Get(25, 1), r.observation.Get(11, 1)
	role := r.get(position{"SPM", 11, 1})
	switch {
	case slices.Contains([]string{"T", "D", "N", "V", "Q"}, processing), slices.Contains([]string{"Q", "C", "E", "F", "O", "V"}, role):
		return lexicon.Training.String()
	case processing != "" && processing != "P":
		return "MSH-11 " + processing
	case o.IsCancelled():
		return lexicon.Withdrawn.String()
	case obxStatus == "" && slices.Contains([]string{"A", "M", "N"}, orderStatus): // order statuses for partial results
		return lexicon.Preliminary.String()
	}
	s, err := r.lexicon.Status(cmp.Or(obxStatus, orderStatus))
	if err != nil {
		return cmp.Or(obxStatus, orderStatus)
	}
	if orderStatus == "C" || orderStatus == "M" {
		s = max(s, lexicon.Corrected)
	}
	return s.String()
}

// maxMethod is how many bytes of a method the province keeps.
const maxMethod = 64

// method returns the method, truncated to maxMethod if that is safe, because kit names are long.
func (r *hl7Row) method() string {
	if text := r.observation.Get(17, 2); nucleicpb.NotNucleicAcid(text) && len(r.sources["method"]) > 1 {
		return text
	}
	method := r.first("method", "")
	if len(method) <= maxMethod || nucleicpb.NotNucleicAcid(method) {
		return method
	}
	if short := strings.ToValidUTF8(method[:maxMethod], ""); !nucleicpb.NotNucleicAcid(short) {
		return short
	}
	return ""
}

// stamp is a timestamp in a message.
type stamp struct {
	text string // with its zone
	at   time.Time
}

// valid reports whether the stamp parsed and has a time of day.
func (s stamp) valid() bool { return !s.at.IsZero() }

var hl7Time = lazyregexp.New(`^([0-9]{10,14}(?:\.[0-9]+)?)([+-][0-9]{4})?$`)

// offset returns the UTC offset for times that lack one. It comes from MSH-7, or else the result's other times or the batch.
func (r *hl7Row) offset() string {
	for _, text := range []string{r.header.Get(7, 1), r.observation.Get(19, 1), r.order.Request.Get(22, 1), r.get(observedAt), r.order.Request.Get(7, 1), r.batch.Get(7, 1)} {
		n := len(text) - len("+0800")
		signAfterDate := n >= len("20220110") && (text[n] == '+' || text[n] == '-')
		if signAfterDate && celltext.IsDigits(text[n+1:]) {
			return text[n:]
		}
	}
	return ""
}

func newStamp(text, offset string) stamp {
	if m := hl7Time.FindStringSubmatch(text); m != nil {
		if len(m[1]) == len("2022011012") {
			m[1] += "00"
		}
		text = m[1] + cmp.Or(m[2], offset)
	}
	at, _ := moment.Parse(text, moment.Zone) // the error is reported later, if the time is needed
	return stamp{text, at}
}

// times picks the best source for each time. A bare date or an implausible time is used only if no other source is better.
func (r *hl7Row) times() (received, tested, reported string) {
	offset := r.offset()
	pick := func(field string, fits func(position, time.Time) bool) (s stamp) {
		for _, p := range r.sources[field] {
			next := newStamp(r.get(p), offset)
			if next.valid() && fits(p, next.at) {
				return next
			}
			if s.text == "" || next.valid() && !s.valid() {
				s = next
			}
		}
		return s
	}
	receipt := pick("received_at", func(position, time.Time) bool { return true })
	if !receipt.valid() {
		receipt = stamp{}
	}
	collected := newStamp(cmp.Or(r.get(position{"SPM", 17, 1}), r.order.Request.Get(7, 1)), offset)
	test := pick("tested_at", func(p position, at time.Time) bool {
		return p != observedAt || at.After(collected.at) && !at.Before(receipt.at)
	})
	report := pick("reported_at", func(_ position, at time.Time) bool { return !at.Before(test.at) })
	return receipt.text, test.text, report.text
}

// flagOf returns the most severe flag in OBX-8. If a code is unknown, its text is used.
func (h *hl7Rows) flagOf(x *hl7.Segment) (gravest lexicon.Flag) {
	if x.Field(8) == "" {
		return lexicon.FlagNone
	}
	for repetition := range strings.SplitSeq(x.Field(8), x.Delims.Repetition) {
		part := func(n int) lexicon.Flag {
			return h.lexicon.Flag(x.Delims.Text(hl7.Piece(repetition, x.Delims.Component, n)))
		}
		code, text := part(1), part(2)
		textIsKnown := text != lexicon.FlagNone && text != lexicon.FlagUnknown
		textSaysMore := textIsKnown && (code == lexicon.FlagUnknown || text > code)
		if code == lexicon.FlagNone || textSaysMore {
			code = text
		}
		gravest = max(gravest, code)
	}
	return gravest
}

// isFlagged reports whether OBX-8 holds a negative of the tube. It also warns of an unknown flag beside a negative, and of a
// "normal" flag beside a positive.
func (h *hl7Rows) isFlagged(x *hl7.Segment, ordered lexicon.Test) bool {
	f := h.flagOf(x)
	if f == lexicon.FlagNone {
		return false
	}
	if t, _ := h.lexicon.Test(codedNames(x, 3)).Under(ordered); t.Class == lexicon.Control || t.IsForeign() {
		return false
	}
	outcome, _ := h.lexicon.Outcome(h.value(x))
	unclearNegative := outcome == "negative" && f == lexicon.FlagUnknown
	normalPositive := outcome == "positive" && f == lexicon.FlagNormal
	if (unclearNegative || normalPositive) && !h.asides.Meaning.IsIgnored(hints.CommentColumn) {
		h.summary.ReportUnread(func() string { return fmt.Sprintf("OBX-8 in line %d", x.Line) })
	}
	if outcome == "" {
		return f == lexicon.FlagFinding
	}
	return outcome == "negative" && f >= lexicon.FlagAbnormal
}

// swab returns the swab of the row's patient. Read rejects a swab that has no resident's number, or two.
func (r *hl7Row) swab() (s record.Swab) {
	s.Site = cmp.Or(r.get(position{"ORC", 21, 10}), r.get(position{"ORC", 21, 3})) // the ordering facility's ID
	pid := r.order.Person
	if pid == nil {
		return s
	}
	s.Resident = strings.Join(slices.CompactFunc(residentNumbers(pid), strings.EqualFold), "~")
	s.Name, s.Phone = patientName(pid), cmp.Or(phoneIn(pid, 13), phoneIn(pid, 14))
	s.At = newStamp(cmp.Or(r.get(position{"SPM", 17, 1}), r.order.Request.Get(7, 1)), r.offset()).text
	return s
}

// Identifier types of HL7's table 0203.
const (
	nationalID    = "NI"
	medicalRecord = "MR"
)

// residentNumbers returns the valid residents' numbers in PID-3. If there are none, it returns the mistyped numbers,
// which their sender must correct or confirm: those whose only fault is the check digit, and those of the type nationalID.
// A hospital's own patient number is never taken for a mistyped number.
func residentNumbers(pid *hl7.Segment) []string {
	var valid, mistyped []string
	for id := range strings.SplitSeq(pid.Field(3), pid.Delims.Repetition) {
		component := func(n int) string { return pid.Delims.Text(hl7.Piece(id, pid.Delims.Component, n)) }
		number := component(1)
		switch flags, hasForm := parse.ResidentFlags(number); {
		case parse.IsResident(number):
			valid = append(valid, number)
		case !hasForm, component(5) == medicalRecord:
		case flags&identity.BirthDate == 0, component(5) == nationalID:
			mistyped = append(mistyped, number)
		}
	}
	if len(valid) > 0 {
		return valid
	}
	return mistyped
}

// patientName joins the family name and the given name of PID-5.
func patientName(pid *hl7.Segment) string {
	family, given := pid.Get(5, 1), pid.Get(5, 2)
	if celltext.IsASCII(family) || celltext.IsASCII(given) {
		return strings.TrimSpace(family + " " + given)
	}
	return family + given
}

// phoneIn reads a telephone number, which is whole in component 1 or 12, or split into area code and number.
func phoneIn(pid *hl7.Segment, field int) string {
	return cmp.Or(pid.Get(field, 1), pid.Get(field, 12), pid.Get(field, 6)+pid.Get(field, 7))
}
