// Package oracle is a reference model of who may change a colour, and of the resulting colour. It is written from the
// guides in docs/office and the comments of display's packages. It shares no code with the product: it imports nothing
// of this module.
//
// A request method, such as Restrict, returns the answer that the product must give. Code returns the code that a phone
// must show afterwards. Nothing is cached, stored or optimised.
//
// The model's terms: a row is a restriction of one person. Its versions are the rows with the same person, source and
// reference. Its table also has the rows under linked documents and handed-over references. Its reading is its effective
// terms, after it has inherited from earlier versions. A row is decided once it is approved, and until it is withdrawn.
package oracle

import (
	"slices"
	"strings"
	"time"
)

// Answer is the outcome of a request. It is a bit set: the product may give any answer in the set.
type Answer uint8

const (
	// Unspecified means that the manual gives no answer, or the request's target does not exist. It is not sent.
	Unspecified Answer = 0
	Done        Answer = 1
	Waits       Answer = 2 // for a second person
	Refused     Answer = 4
)

func (a Answer) String() string {
	var words []string
	for i, word := range []string{"done", "waits", "refused"} {
		if a&(1<<i) != 0 {
			words = append(words, word)
		}
	}
	return strings.Join(words, " or ")
}

// Office is a division's code.
type Office string

// Province is the office above all others.
const Province Office = "520000"

// Covers reports whether o is the other office or one above it.
func (o Office) Covers(other Office) bool {
	prefix := string(o)
	if len(o) == 6 {
		prefix = strings.TrimSuffix(strings.TrimSuffix(prefix, "00"), "00")
	}
	return strings.HasPrefix(string(other), prefix)
}

// Person is the holder of one identity document.
type Person string

// Caller is the caller of a request, as its access token describes it.
type Caller struct {
	Name   string
	Roles  []string
	Office Office
	Unit   string // a booth's site, a lab's id
}

// Is reports whether the caller has a role, and a territory that covers all of the offices.
func (h Caller) Is(role string, offices ...Office) bool {
	return slices.Contains(h.Roles, role) && !slices.ContainsFunc(offices, func(o Office) bool { return !h.Office.Covers(o) })
}

// Model is the state of a province. Each object is stored under the number of the step that created it.
type Model struct {
	homes map[Person]Office

	step    int
	start   time.Time // of the first step
	now     time.Time
	carrier int
	cutAt   time.Time      // zero: the carriers are connected
	changed map[string]int // by subject: the carrier that changed it during the partition

	leads        map[int]*lead
	proposals    map[int]*proposal
	repeats      map[int]int // by step: the earlier proposal that the step repeated
	lists        map[int]*list
	tubes        map[int]*tube
	ruleSets     map[int]*ruleSet
	reverts      []revert
	rows, absent []*row
	revising     bool // rows are being re-evaluated
	withoutLinks bool // links between documents are ignored
	appeals      []*appeal
	joins        []*join
	moves        []*move
	declarations []*declaration

	times         map[int]time.Time // of the steps
	policy        event
	erased        map[Person]int // the step that erased each document
	preservations []*preservation
}

// New returns an empty province with the given people and their home counties.
func New(homes map[Person]Office) *Model {
	return &Model{
		homes: homes, erased: map[Person]int{}, times: map[int]time.Time{}, leads: map[int]*lead{},
		proposals: map[int]*proposal{}, repeats: map[int]int{}, lists: map[int]*list{}, tubes: map[int]*tube{},
		ruleSets: map[int]*ruleSet{},
	}
}

// At sets the step, the time and the carrier of the following calls.
func (m *Model) At(step int, now time.Time, carrier int) {
	m.step, m.now, m.carrier = step, now, carrier
	m.times[step] = now
	if m.start.IsZero() {
		m.start = now
	}
	m.applyRevisions()
}

// Now is the time that At has set.
func (m *Model) Now() time.Time { return m.now }

// firstDay is the number of the day of the first step. Contacts may have been before it.
const firstDay = 100

// dayOf returns the number of the day that contains t, in China's time zone.
func (m *Model) dayOf(t time.Time) int {
	return firstDay + int(midnight(t).Sub(midnight(m.start))/hours(24))
}

// Today returns the number of the current day.
func (m *Model) Today() int { return m.dayOf(m.now) }

// EndOfDay returns the midnight that ends day n. The spreadsheet reader sends this time for a date.
func (m *Model) EndOfDay(n int) time.Time {
	return midnight(m.start).Add(hours(24 * (n - firstDay + 1)))
}

func midnight(t time.Time) time.Time { return t.Add(hours(8)).Truncate(hours(24)).Add(-hours(8)) }

// event lists the occurrences of one event. During a partition, an event can occur once at each carrier.
type event []occurrence

type occurrence struct {
	at      time.Time
	carrier int
}

func (m *Model) record(e *event) { *e = append(*e, occurrence{m.now, m.carrier}) }

func (m *Model) recorded() event { return event{{m.now, m.carrier}} }

// knows reports whether the event has happened, as far as this carrier can tell.
func (m *Model) knows(e event) bool {
	return slices.ContainsFunc(e, func(o occurrence) bool {
		return o.carrier == m.carrier || m.cutAt.IsZero() || o.at.Before(m.cutAt)
	})
}

// first is when the event first happened, as far as this carrier can tell.
func (m *Model) first(e event) time.Time {
	return where(e, func(o occurrence) bool { return m.knows(event{o}) })[0].at
}

// IsCut reports whether the carriers are partitioned.
func (m *Model) IsCut() bool { return !m.cutAt.IsZero() }

// Cut starts or ends a partition between the carriers.
func (m *Model) Cut(cut bool) Answer {
	if cut == m.IsCut() {
		return Unspecified
	}
	if m.cutAt, m.changed = (time.Time{}), map[string]int{}; cut {
		m.cutAt = m.now
	}
	return Done
}

// contested claims a subject for this carrier until the partition ends, and reports whether the other carrier claimed it
// first. The model does not specify how two changes of one subject merge.
func (m *Model) contested(subject string) bool {
	if !m.IsCut() || subject == "" {
		return false
	}
	if _, claimed := m.changed[subject]; !claimed {
		m.changed[subject] = m.carrier
	}
	return m.changed[subject] != m.carrier
}

func hours(n int) time.Duration { return time.Duration(n) * time.Hour }

func earlier(a, b time.Time) time.Time { return slices.MinFunc([]time.Time{a, b}, time.Time.Compare) }

func later(a, b time.Time) time.Time { return slices.MaxFunc([]time.Time{a, b}, time.Time.Compare) }

// isWithinHours reports whether fewer than n hours have passed since a time.
func (m *Model) isWithinHours(n int, since time.Time) bool { return m.now.Before(since.Add(hours(n))) }

func where[T any](all []T, keep func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(all), func(x T) bool { return !keep(x) })
}
