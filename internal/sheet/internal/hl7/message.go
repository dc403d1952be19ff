package hl7

import (
	"cmp"
	"slices"
)

// Message is the segments of one HL7 message that bear on results.
type Message struct {
	Header   *Segment // MSH; nil where segments stand outside any message
	Body     []*Segment
	Segments int // counts all segments, also those not in Body
	Bytes    int
}

// resultMessages are the types of messages that hold results, with their events.
var resultMessages = map[string][]string{
	"ORU": {"", "R01", "R03", "R30", "R31", "R32", "R40"},
	"OUL": {"R21", "R22", "R23", "R24"},
	"":    {""},
}

func (m *Message) HoldsResults() bool {
	return slices.Contains(resultMessages[m.Header.Get(9, 1)], m.Header.Get(9, 2))
}

// Order is one request with its observations, and the specimen that they were made on.
type Order struct {
	Person       *Segment   // PID
	Control      *Segment   // ORC
	Request      *Segment   // OBR; nil for observations outside any request
	Specimens    []*Segment // SPM; of several, it is not known which one was tested
	Container    *Segment   // SAC
	Observations []*Segment // OBX
	Comments     []*Segment // NTE, and segments that are not known
}

func (o *Order) IsCancelled() bool {
	return o.Request.Get(25, 1) == "X" || o.Control.Get(5, 1) == "CA" || slices.Contains([]string{"CA", "OC", "CR"}, o.Control.Get(1, 1))
}

// Orders assigns observations to specimens. In some message types a specimen precedes its orders, and in others it follows
// their results. Senders do either in any type, so the segment that comes first decides.
func (m *Message) Orders() []*Order {
	var b orderBuilder
	b.controlFollows = m.Header.Get(9, 1) == "OUL" && m.Header.Get(9, 2) != "R21"
	b.resultsLast = m.Header.Get(9, 2) == "R24"
	for _, s := range m.Body {
		b.add(s)
	}
	b.endPatient()
	return b.orders
}

type orderBuilder struct {
	controlFollows bool // ORC follows its OBR
	resultsLast    bool // results follow all specimens of their order

	orders          []*Order
	patientStart    int        // the index of the current patient's first order
	current         *Order     // takes the next observation
	person          *Segment   // PID
	control         *Segment   // waits for its OBR
	pendingComments []*Segment // comments on the message, the patient or the specimen, which the next order gets
	leadingSpecimen Order      // the specimen and container that precede their orders
	leading         bool       // specimens precede their orders
	leadingUsed     bool       // an order or an observation has followed leadingSpecimen
}

func (b *orderBuilder) add(s *Segment) {
	switch s.Name() {
	case "PID":
		b.endPatient()
		b.person = s
	case "ORC":
		if o := b.current; b.controlFollows && o != nil && o.Request != nil && o.Control == nil && o.Observations == nil {
			o.Control = s
		} else {
			b.control = s
		}
	case "OBR":
		b.begin(s)
	case "OBX":
		if b.current == nil {
			b.begin(nil)
		}
		b.current.Observations = append(b.current.Observations, s)
	case "SPM", "SAC":
		if b.leading = b.leading || len(b.orders) == b.patientStart; b.leading {
			b.addLeading(s)
		} else {
			b.addFollowing(s)
		}
	default: // NTE, or a segment that is not known
		if b.current != nil {
			b.current.Comments = append(b.current.Comments, s)
		} else if len(b.pendingComments) < maxWaiting {
			b.pendingComments = append(b.pendingComments, s)
		}
	}
}

func (b *orderBuilder) begin(request *Segment) {
	o := b.leadingSpecimen
	o.Request, o.Control, o.Person = request, b.control, b.person
	o.Comments, b.pendingComments = b.pendingComments, nil
	b.orders, b.current, b.control, b.leadingUsed = append(b.orders, &o), &o, nil, true
}

// addLeading adds a specimen or a container that precedes its orders.
func (b *orderBuilder) addLeading(s *Segment) {
	switch b.current = nil; {
	case s.Name() == "SAC":
		b.leadingSpecimen.Container = s
	case b.leadingUsed:
		b.leadingSpecimen, b.leadingUsed = Order{Specimens: []*Segment{s}}, false
	default:
		b.leadingSpecimen.Specimens = withSpecimen(b.leadingSpecimen.Specimens, s)
	}
}

// addFollowing adds a specimen or a container to the current order. If each specimen of an order is followed by results, and no
// result precedes the first specimen, the results belong to the specimen before them.
func (b *orderBuilder) addFollowing(s *Segment) {
	o := b.current
	switch {
	case s.Name() == "SAC":
		o.Container = cmp.Or(o.Container, s)
	case !b.resultsLast && len(o.Specimens) == 1 && len(o.Observations) > 0 && o.Observations[0].Line > o.Specimens[0].Line:
		b.current = &Order{Person: o.Person, Control: o.Control, Request: o.Request, Specimens: []*Segment{s}}
		b.orders = append(b.orders, b.current)
	default:
		o.Specimens = withSpecimen(o.Specimens, s)
	}
}

// withSpecimen adds a specimen with a different ID. It keeps at most two, which is enough to show the ambiguity.
func withSpecimen(specimens []*Segment, s *Segment) []*Segment {
	if len(specimens) == 0 || len(specimens) == 1 && specimens[0].Field(2) != s.Field(2) {
		return append(specimens, s)
	}
	return specimens
}

// endPatient keeps specimens from reaching the next patient's orders. An order without a specimen gets the specimen of an
// order with the same number.
func (b *orderBuilder) endPatient() {
	if b.current != nil && b.current.Control == nil {
		b.current.Control = b.control
	}
	byNumber := map[string][]*Segment{}
	for _, o := range b.orders[b.patientStart:] {
		if number := o.Request.Get(3, 1); number != "" {
			for _, s := range o.Specimens {
				byNumber[number] = withSpecimen(byNumber[number], s)
			}
		}
	}
	for _, o := range b.orders[b.patientStart:] {
		if o.Specimens == nil && o.Container == nil {
			o.Specimens = byNumber[o.Request.Get(3, 1)]
		}
	}
	if len(b.orders) > b.patientStart { // otherwise the specimen may precede its patient
		b.leadingSpecimen, b.leading, b.leadingUsed = Order{}, false, false
	}
	b.patientStart, b.current, b.control = len(b.orders), nil, nil
}

// maxWaiting bounds the comments that wait for their order.
const maxWaiting = 64
