// Package placespb is the contract between display and places, as JSON. Places asks; display asks
// for a person's copy or erasure, and before a search's list is approved. No message has a venue or a position.
package placespb

import (
	"fmt"
	"slices"
)

// Methods of display, and the last of places. All but the first take a Person's bytes.
const (
	MethodTerms     = "display.TripTerms" // answers Terms
	MethodDocuments = "display.Documents" // []Person: the one asked about, and those joined to it
	MethodCase      = "display.Case"      // Case
	MethodExport    = "places.Export"     // Export
)

// MethodBasis is of places. It takes the reference of a search's list, and answers Grounds.
const MethodBasis = "places.Basis"

// MethodCard is of display. It takes a Reader, and answers Card.
const MethodCard = "display.Card"

// MethodOutbreaks is of display. It takes nothing, and answers Outbreaks.
const MethodOutbreaks = "display.Outbreaks"

// Outbreaks is the last stretch of time throughout which some outbreak is in force, in Unix milliseconds.
type Outbreaks struct {
	From, Until int64
	Revision    int64 // the greater stands; 0: nothing was decided, and COVID-19 counts as declared

	CovidFrom, CovidUntil int64 // the same stretch for COVID-19 alone
}

// Reader is a pass that asks for somebody's trips: their own, or their guardian's.
type Reader struct {
	Of        Person
	Principal string
	Persons   []string
}

// Card is what a Reader may see.
type Card struct {
	Documents []Person // as of MethodDocuments
	From      string   // the first day, as 2022-09-05; "": all days
}

// Basis is the positive that a search rests on. Zero: no such search is kept.
type Basis struct {
	Person    Person
	SampledAt int64
}

// Grounds is what a search's list is checked against before its approval.
type Grounds struct {
	Basis
	// Left has, by pseudonym, those of whom the search has dropped a meeting, with each Contact that it still gives of them.
	Left map[string][]string
}

// Contact names a row of a person by its reason and the day of the last contact, as 2022-09-05.
func Contact(reason, day string) string { return reason + " " + day }

// Person is a pseudonym.
type Person = [16]byte

// How a city stands.
const (
	High    = "high"
	Medium  = "medium"
	None    = "none"
	Unknown = "unknown"
)

// Risks says which cities have a risk area. The zero value knows nothing.
type Risks struct {
	Grades map[string]string // by a city's code
	Known  map[string]bool   // by a province's two digits: its other cities have none
}

// Of is how a city stands.
func (r Risks) Of(city string) string {
	switch {
	case r.Grades[city] != "":
		return r.Grades[city]
	case r.Known[city[:2]]:
		return None
	}
	return Unknown
}

// Terms are what the rules and the areas say of every card.
type Terms struct {
	Days    int // 0: as many as are kept
	NoStars bool
	Risks   Risks
}

// Case is what a lab has found of a person. Times are Unix milliseconds.
type Case struct {
	SampledAt  int64 // of the first positive; 0: the person is no case
	ReportedAt int64 // when anybody could first know
	Counties   []string
	Documents  []Person
	Name       string  // masked, with the masked number
	Positives  []int64 // the swabs that are not taken back, also when they are too old for a search
	NoCovid    bool    // no outbreak of COVID-19 is in force anywhere in the province
}

// Stands reports whether the positive of a swab still counts.
func (c Case) Stands(sampledAt int64) bool {
	return c.SampledAt == sampledAt || slices.Contains(c.Positives, sampledAt)
}

// Export is a person's part of places.
type Export struct {
	Trips []Trip `json:"trips,omitempty"`
	// TripsFrom is Card.From of whoever took the copy. Display fills it in.
	TripsFrom string   `json:"trips_withheld_before,omitempty"`
	Visits    int      `json:"visits"`
	Agreed    []string `json:"agreed,omitempty"`
	Withdrawn []string `json:"withdrawn,omitempty"` // purposes of consents that are stored and do not count
	Found     []Found  `json:"found,omitempty"`
	Partial   bool     `json:"partial,omitempty"` // the other carrier may hold more
}

// Trip is a day in a city, by one source.
type Trip struct {
	Day      string `json:"day"`
	City     string `json:"city"`
	Kind     string `json:"kind"`
	Source   string `json:"source"`
	Detail   string `json:"detail,omitempty"` // a telephone's last digits, a train or a flight
	Disputed bool   `json:"disputed"`
}

// Found tells a person of a search.
type Found struct {
	Search string `json:"search"`
	Office string `json:"office"`
	As     string `json:"as"` // venue, position or case
	Day    string `json:"day"`
}

// ReferencePrefix begins the reference of a search's list.
const ReferencePrefix = "search-s_"

// ProofKind is the kind of document under which the key of pseudonyms hashes a Claim into its proof.
const ProofKind = "found"

// Claim says that a search has found a person.
func Claim(source, reference, person, reason string, contact int64) string {
	return fmt.Sprintf("%q %q %q %q %d", source, reference, person, reason, contact)
}
