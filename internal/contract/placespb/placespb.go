// Package placespb is the JSON RPC contract between display and places. Most calls go from places to display. Display calls
// places to export or erase a person's data, and before a search's list is approved. No message has a venue or a position.
package placespb

import (
	"fmt"
	"slices"
)

// Methods served by display, except MethodExport, which places serves. All but the first take a Person's bytes.
const (
	MethodTerms     = "display.TripTerms" // returns Terms
	MethodDocuments = "display.Documents" // returns []Person: the person, and their linked identities
	MethodCase      = "display.Case"      // returns Case
	MethodExport    = "places.Export"     // returns Export
)

// MethodBasis is served by places. It takes the reference of a search's list, and returns Grounds.
const MethodBasis = "places.Basis"

// MethodCard is served by display. It takes a Reader, and returns Card.
const MethodCard = "display.Card"

// MethodOutbreaks is served by display. It takes no argument, and returns Outbreaks.
const MethodOutbreaks = "display.Outbreaks"

// Outbreaks is the latest continuous period in which some outbreak is in force, in Unix milliseconds.
type Outbreaks struct {
	From, Until int64
	Revision    int64 // the higher revision wins; 0 means no decision yet, so COVID-19 counts as declared

	CovidFrom, CovidUntil int64 // the same period for COVID-19 alone
}

// Reader describes an access token that asks for a person's trips: the person's own token, or their guardian's.
type Reader struct {
	Of        Person
	Principal string
	Persons   []string
}

// Card says which of a person's trips a Reader may see.
type Card struct {
	Documents []Person // as MethodDocuments returns them
	From      string   // the first day, as 2022-09-05; "": all days
}

// Basis is the positive result that a search is based on. It is zero if no such search is stored.
type Basis struct {
	Person    Person
	SampledAt int64
}

// Grounds has the data against which a search's list is checked before its approval.
type Grounds struct {
	Basis
	// Left has the people for whom the search has dropped a meeting. It maps each pseudonym to the Contact keys that remain.
	Left map[string][]string
}

// Contact returns the key of a person's row: its reason and the date of the last contact, as 2022-09-05.
func Contact(reason, day string) string { return reason + " " + day }

// Person is a pseudonym.
type Person = [16]byte

// The risk grades of a city.
const (
	High    = "high"
	Medium  = "medium"
	None    = "none"
	Unknown = "unknown"
)

// Risks says which cities have a risk area. In the zero value, every city is Unknown.
type Risks struct {
	Grades map[string]string // by a city's code
	Known  map[string]bool   // by a province's two digits; true if its unlisted cities have no risk area
}

// Of returns the risk grade of a city.
func (r Risks) Of(city string) string {
	switch {
	case r.Grades[city] != "":
		return r.Grades[city]
	case r.Known[city[:2]]:
		return None
	}
	return Unknown
}

// Terms has the settings and risk grades that apply to every travel card.
type Terms struct {
	Days    int // the days shown; 0 means all stored days
	NoStars bool
	Risks   Risks
}

// Case has a person's positive lab results. Times are Unix milliseconds.
type Case struct {
	SampledAt  int64 // of the first positive; 0 if the person is not a case
	ReportedAt int64 // when the positive first became known
	Counties   []string
	Documents  []Person
	Name       string  // masked, with the masked number
	Positives  []int64 // the positive swabs that are not retracted, even if too old for a search
	NoCovid    bool    // no outbreak of COVID-19 is in force anywhere in the province
}

// Stands reports whether the positive of a swab still counts.
func (c Case) Stands(sampledAt int64) bool {
	return c.SampledAt == sampledAt || slices.Contains(c.Positives, sampledAt)
}

// Export is all the data that places holds on a person.
type Export struct {
	Trips []Trip `json:"trips,omitempty"`
	// TripsFrom is Card.From for the caller who requested the export. Display fills it in.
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

// ReferencePrefix is the prefix of the reference of a search's list.
const ReferencePrefix = "search-s_"

// ProofKind is the document kind under which a Claim is hashed with the pseudonym key, to make its proof.
const ProofKind = "found"

// Claim says that a search has found a person.
func Claim(source, reference, person, reason string, contact int64) string {
	return fmt.Sprintf("%q %q %q %q %d", source, reference, person, reason, contact)
}
