package mllp

import (
	"cmp"
	"crypto/rand"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/traditionalchinese"
)

// Message is an HL7 message with its parsed header.
type Message struct {
	Text []byte // in UTF-8

	header []string          // the fields of the MSH segment: header[n] is MSH-n
	codec  encoding.Encoding // nil: UTF-8
}

// Fault is the reason why a message, or one of its results, is refused.
type Fault struct {
	Condition Condition
	Code      string // stable
	Text      string // the cause and what to do; without personal data
}

// Condition is an error of HL7's table 0357.
type Condition struct {
	code, name string
	rejects    bool // the whole message is rejected (AR), rather than its content being in error (AE)
}

var (
	Unreadable      = Condition{"100", "Segment sequence error", true}
	BadData         = Condition{"102", "Data type error", false}
	WrongType       = Condition{"200", "Unsupported message type", true}
	TooLarge        = Condition{"207", "Application internal error", true}
	NotInProduction = Condition{"202", "Unsupported processing id", true}
)

var (
	// header has four encoding characters or, since version 2.7, five.
	header        = regexp.MustCompile(`^MSH[[:punct:]]{6}[^\r\n]*`)
	secondHeader  = regexp.MustCompile(`[\r\n]\s*MSH[[:punct:]]`)
	defaultHeader = []string{"MSH", "|", `^~\&`}
)

// parse decodes a message and validates its header. Text that is not UTF-8 is GB18030, unless MSH-18 says
// Big5. Decoding comes first, because the second byte of a character may equal a delimiter.
func parse(raw []byte) (*Message, []Fault) {
	m := &Message{Text: raw, header: defaultHeader, codec: detectEncoding(raw)}
	if m.codec != nil {
		m.Text, _ = m.codec.NewDecoder().Bytes(raw) // an invalid byte becomes U+FFFD, which rejects its row
	}
	text := strings.TrimLeft(string(m.Text), "\ufeff\r\n ")
	if first := header.FindString(text); first != "" {
		fields := append([]string{"MSH", first[3:4]}, strings.Split(first[4:], first[3:4])...)
		if n := len(fields[2]); n == 4 || n == 5 {
			m.header = fields
		}
	}
	switch processing := m.component(11, 1); {
	case m.component(9, 1) == "":
		return m, []Fault{{Unreadable, "malformed", "the message does not begin with a segment MSH that has its type in MSH-9"}}
	case secondHeader.MatchString(text):
		return m, []Fault{{Unreadable, "malformed", "the frame holds several messages; send each in a frame of its own"}}
	case processing != "" && processing != "P":
		return m, []Fault{{NotInProduction, "not_production", "MSH-11 does not say P: messages for training and debugging are not taken"}}
	}
	return m, nil
}

// detectEncoding returns a message's encoding, or nil for UTF-8.
func detectEncoding(raw []byte) encoding.Encoding {
	declared := strings.ToUpper(string(header.Find(raw)))
	declaresGB := strings.Contains(declared, "GB 18030") || strings.Contains(declared, "GB18030")
	switch {
	case utf8.Valid(raw) && !declaresGB:
		return nil
	case strings.Contains(declared, "BIG-5"):
		return traditionalchinese.Big5
	case !utf8.Valid(raw), len(raw) == utf8.RuneCount(raw): // not UTF-8, or plain ASCII
		return simplifiedchinese.GB18030
	}
	return nil // UTF-8 that is wrongly declared as GB18030
}

// maxEcho bounds a header field that is echoed in an acknowledgement. A longer field is treated as empty.
const maxEcho = 256

func (m *Message) field(n int) string {
	if n >= len(m.header) || len(m.header[n]) > maxEcho {
		return ""
	}
	return m.header[n]
}

// component returns the nth component, counted from 1, of a header field.
func (m *Message) component(field, n int) string {
	if parts := strings.Split(m.field(field), m.header[2][:1]); n <= len(parts) {
		return strings.TrimSpace(parts[n-1])
	}
	return ""
}

// ControlID is MSH-10.
func (m *Message) ControlID() string { return m.field(10) }

// wantsAck evaluates MSH-15 or MSH-16: NE means never, ER only on error, and SU only on success.
func wantsAck(when string, accepted bool) bool {
	switch when {
	case "NE":
		return false
	case "ER":
		return !accepted
	case "SU":
		return accepted
	}
	return true
}

// maxFaults bounds the ERR segments in an acknowledgement.
const maxFaults = 20

// answerCodes returns the codes of the acknowledgements to send, in order. Many senders ask for the accept and
// the application acknowledgement but read only one. Unless both is set, they get the more informative one.
func (m *Message) answerCodes(faults []Fault, both bool) []string {
	accepted := len(faults) == 0
	rejected := slices.ContainsFunc(faults, func(f Fault) bool { return f.Condition.rejects })
	accept, application := "CA", "AA"
	if rejected {
		accept, application = "CR", "AR"
	} else if !accepted {
		accept, application = "CE", "AE"
	}
	wantsAccept := m.field(15) != "" && wantsAck(m.field(15), accepted)
	wantsApplication := wantsAck(m.field(16), accepted)
	both = both && m.field(16) != ""
	switch {
	case !wantsAccept && !wantsApplication:
		return nil
	case !wantsAccept:
		return []string{application}
	case !wantsApplication, both && rejected:
		return []string{accept}
	case both && wantsAck(m.field(15), true):
		return []string{"CA", application}
	case accepted:
		return []string{accept}
	}
	return []string{application}
}

// acknowledge builds an acknowledgement with the message's own delimiters and encoding.
func (m *Message) acknowledge(code string, faults []Fault, now time.Time) []byte {
	if code == "CA" { // the faults go into the application acknowledgement
		faults = nil
	}
	accepted := len(faults) == 0
	var out strings.Builder
	segment := func(fields ...string) {
		out.WriteString(strings.TrimRight(strings.Join(fields, m.header[1]), m.header[1]) + "\r")
	}
	components := func(parts ...string) string { return strings.Join(parts, m.header[2][:1]) }
	kind := "ACK"
	if event := m.component(9, 2); event != "" {
		kind = components(kind, event, kind)
	}
	segment("MSH", m.header[2], m.field(5), m.field(6), m.field(3), m.field(4), now.Format("20060102150405-0700"), "", kind, rand.Text()[:20],
		cmp.Or(m.field(11), "P"), cmp.Or(m.field(12), "2.5.1"), "", "", "", "", "", m.field(18))
	if accepted {
		segment("MSA", code, m.ControlID())
	} else {
		segment("MSA", code, m.ControlID(), m.escape(faults[0].Code))
	}
	for i, f := range faults[:min(len(faults), maxFaults)] {
		if more := len(faults) - maxFaults; i == maxFaults-1 && more > 0 {
			f.Text += "; and " + strconv.Itoa(more) + " more faults"
		}
		c := f.Condition // ERR-1 is all that versions before 2.5 read
		segment("ERR", components("", "", "", c.code+m.header[2][3:4]+m.escape(f.Code)), "", components(c.code, c.name, "HL70357"), "E", m.escape(f.Code), "", "", m.escape(f.Text))
	}
	if m.codec == nil {
		return []byte(out.String())
	}
	raw, _ := encoding.ReplaceUnsupported(m.codec.NewEncoder()).Bytes([]byte(out.String())) // it replaces what it cannot write
	return raw
}

// escape replaces delimiters with HL7 escape sequences, such as \F\ for |, and control characters with spaces.
func (m *Message) escape(text string) string {
	var out strings.Builder
	delimiters := m.header[1] + m.header[2]
	for _, r := range text {
		if i := strings.IndexRune(delimiters, r); i >= 0 {
			out.WriteString(delimiters[3:4] + "FSRETP"[i:i+1] + delimiters[3:4])
		} else {
			out.WriteRune(max(r, ' '))
		}
	}
	return out.String()
}
