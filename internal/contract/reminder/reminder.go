// Package reminder lets one subsystem show people their bookings and notices from another subsystem, without waiting for
// that subsystem.
//
// The owner of the reminders lists them in pages, and remembers nothing about its readers. A reader keeps a Copy
// in memory, and replaces it in the background. Reminders are not facts: a reader stores none on its disk.
package reminder

import "qianma/internal/domain/identity"

// Method takes a cursor, which is empty for the first page, and answers a Page as JSON.
const Method = "reminder.Page"

// PagePeople is the number of people at which an owner ends a page.
const PagePeople = 5000

// Kind says what a reminder is about.
type Kind string

// The kinds.
const (
	Booked      Kind = "booked"
	Unconfirmed Kind = "unconfirmed" // a booking that is not confirmed yet
	Venue       Kind = "venue"       // a search has found the person at a venue
	Position    Kind = "position"    // a search has found the person by their position
	Case        Kind = "case"        // a search has started from the person
)

// Reminder is a booking, or the notice of a search. Times are Unix milliseconds.
type Reminder struct {
	Kind     Kind
	Where    string // the name of the booked site, or the division of the searching office
	Start    int64  // of the booked slot, or of the day that the notice is about
	End      int64  // when the reminder expires
	ActAfter int64  // a notice asks the person to act after this time; 0: it asks nothing
}

// Group is the people who have the same reminder.
type Group struct {
	Reminder Reminder
	People   []byte // a tag for each person
}

// Page is a part of an owner's reminders. The most pressing reminders come first.
type Page struct {
	Groups []Group
	Next   []byte // the cursor of the next page; empty after the last

	positions map[Reminder]int // in Groups
	people    int
}

// tag is the first half of a pseudonym. Pseudonyms are keyed hashes, so a collision cannot be forced.
type tag [8]byte

// Add gives a person a reminder.
func (p *Page) Add(person identity.Person, r Reminder) {
	if p.positions == nil {
		p.positions = map[Reminder]int{}
	}
	if _, exists := p.positions[r]; !exists {
		p.positions[r] = len(p.Groups)
		p.Groups = append(p.Groups, Group{Reminder: r})
	}
	group := &p.Groups[p.positions[r]]
	group.People = append(group.People, person[:len(tag{})]...)
	p.people++
}

// IsFull reports whether the page should end.
func (p *Page) IsFull() bool { return p.people >= PagePeople }
