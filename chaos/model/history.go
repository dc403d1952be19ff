// Package model holds the history of a drill: each operation with its start and end on one clock, its destination and
// its response.
//
// An operation whose outcome is not known is recorded as unknown, never as failed. A history can be saved and read back
// without loss. It holds no personal data: each person is a number. The package checks nothing; package check does that.
package model

import (
	"bufio"
	"encoding/json"
	"errors"
	"os"
	"sync"
	"time"
)

// Kind is the type of an operation.
type Kind string

const (
	Register Kind = "register" // add a member to a tube
	Repeat   Kind = "repeat"   // the same request again, with the same key
	Read     Kind = "read"     // read the members of a tube
	Show     Kind = "show"     // show a person's code
	Result   Kind = "result"   // upload the result of a tube
	Restrict Kind = "restrict" // restrict a person
	Settle   Kind = "settle"   // determine a person's colour by a positive test or a release
	Impose   Kind = "impose"   // restrict a list of people by approving the list
	Lift     Kind = "lift"     // lift a list's restrictions from some or all of its people
	Book     Kind = "book"     // book a seat for a person
	Cancel   Kind = "cancel"   // cancel a booking
	Booked   Kind = "booked"   // read a person's booking
	Declare  Kind = "declare"  // declare a risk area, or change its grade
	EndArea  Kind = "end_area" // lift a risk area
	Areas    Kind = "areas"    // list the risk areas in force

	Glance Kind = "glance" // one request to a code server, which must answer with Op.Colour

	IssuePass  Kind = "issue_pass"  // apply for a vehicle pass, agree to it or approve it
	RevokePass Kind = "revoke_pass" // revoke a vehicle pass
	Passes     Kind = "passes"      // list the vehicle passes that are not revoked
)

// Outcome is how an operation ended.
type Outcome string

const (
	OK      Outcome = "ok"
	Refused Outcome = "refused" // certainly not applied
	Unknown Outcome = "unknown" // possibly applied
)

// Level is the durability that a receipt states for a write.
type Level string

const (
	Committed  Level = "committed"
	Replicated Level = "replicated"
)

// Receipt is the response to a write.
type Receipt struct {
	Level    Level  `json:"level"`
	Origin   string `json:"origin"`
	First    uint64 `json:"first"`
	Last     uint64 `json:"last"`
	Replayed bool   `json:"replayed"`
}

// Address returns the receipt with only its event ids, which stay the same when the request is repeated.
func (r Receipt) Address() Receipt { return Receipt{Origin: r.Origin, First: r.First, Last: r.Last} }

// View is the content of a health code as it was shown.
type View struct {
	Colour  string           `json:"colour"`
	Status  string           `json:"status"`  // of the newest test; "" when none
	Sampled int64            `json:"sampled"` // Unix ms
	Stale   bool             `json:"stale"`   // the answer is marked as stale
	Behind  bool             `json:"behind"`  // the answer says that this reader has already seen newer data
	AsOf    map[string]int64 `json:"as_of"`   // carrier -> Unix ms
	Source  string           `json:"source"`
}

// Seat is one seat in an appointment slot.
type Seat struct {
	Start  string `json:"start"`
	Number int    `json:"seat"`
}

// Booking is a person's booking as the server reported it.
type Booking struct {
	ID string `json:"booking"`
	Seat
	State string `json:"state"`
}

// Op is one operation.
type Op struct {
	Client  int           `json:"client"`
	Kind    Kind          `json:"kind"`
	Carrier string        `json:"carrier"`
	Node    string        `json:"node,omitempty"` // the node that answered
	Start   time.Duration `json:"start"`          // from the beginning of the history
	End     time.Duration `json:"end"`
	Outcome Outcome       `json:"outcome"`
	Code    string        `json:"code,omitempty"`
	Key     string        `json:"key,omitempty"`
	Tube    string        `json:"tube,omitempty"`
	Member  int           `json:"member,omitempty"`  // index in the tube
	Members uint64        `json:"members,omitempty"` // bit set: the members read, or the affected people of a list
	List    string        `json:"list,omitempty"`
	Strange int           `json:"strange,omitempty"` // number of members read that were never sent
	Stale   bool          `json:"stale,omitempty"`   // the read was not confirmed by a quorum
	Final   bool          `json:"final,omitempty"`   // after the quiet period
	Person  int           `json:"person,omitempty"`
	Sampled int64         `json:"sampled,omitempty"` // sampling time of the written test, in Unix ms
	Colour  string        `json:"colour,omitempty"`  // the colour that the person must be shown from now on
	Receipt *Receipt      `json:"receipt,omitempty"`
	View    *View         `json:"view,omitempty"`
	Booking *Booking      `json:"booking,omitempty"`
	Areas   []string      `json:"areas,omitempty"`  // risk areas, identified by their descriptions
	Passes  []string      `json:"passes,omitempty"` // vehicle passes, identified by their cargo
}

// History holds every operation of a drill. Add is safe for concurrent use. Read or save the operations only after all
// of them have ended.
type History struct {
	Start time.Time `json:"start"`
	Ops   []Op      `json:"-"`

	mu sync.Mutex
}

// NewHistory returns an empty history that starts now.
func NewHistory() *History { return &History{Start: time.Now()} }

// Now returns the time since the history's start.
func (h *History) Now() time.Duration { return time.Since(h.Start) }

// Wall converts a time on the history's clock to Unix milliseconds.
func (h *History) Wall(at time.Duration) int64 { return h.Start.Add(at).UnixMilli() }

// Add records an operation that has ended.
func (h *History) Add(op Op) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.Ops = append(h.Ops, op)
}

// Save writes the history as JSON lines: a header, then one line for each operation.
func (h *History) Save(path string) error {
	f, err := os.Create(path)
	if err != nil {
		return err
	}
	w := bufio.NewWriter(f)
	enc := json.NewEncoder(w)
	err = enc.Encode(h)
	for i := 0; i < len(h.Ops) && err == nil; i++ {
		err = enc.Encode(&h.Ops[i])
	}
	return errors.Join(err, w.Flush(), f.Close())
}
