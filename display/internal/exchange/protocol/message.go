// Package protocol defines the cards, messages and envelopes that provinces exchange, as specified in
// docs/reference/exchange-protocol.md. It has no state and reads no clock. Times are Unix ms.
package protocol

import (
	"encoding/json"
	"slices"
	"strings"
	"time"

	"qianma/display/colour"
	"qianma/internal/domain/identity"
)

// Version is the format version of cards and messages.
const Version = 1

// Path is the URL path to which messages are posted, and MediaType is their Content-Type.
const (
	Path      = "/v1/exchange/messages"
	MediaType = "application/cose"
)

// Limits of the protocol.
const (
	MaxEnvelope  = 512 << 10 // bytes
	MaxRows      = 200
	MaxTests     = 64
	MaxDoses     = 16
	MaxMeasures  = 32
	MaxEnded     = 64
	MaxDocuments = 16
	MaxMarks     = 512
	MaxText      = 200 // bytes

	// Term is how long a question lasts. Statements include the tests from equally long before the arrival.
	Term = int64(14 * 24 * time.Hour / time.Millisecond)
	// CheckTerm is how long a daily check may stay open, which is long enough for files to go both ways.
	CheckTerm = int64(4 * 24 * time.Hour / time.Millisecond)
	// Skew is how far the clocks of two provinces may differ.
	Skew = int64(10 * time.Minute / time.Millisecond)
	// Earliest is the lowest valid time, in 1973. It catches times sent in seconds, which would look long expired.
	Earliest = int64(100_000_000_000)
	// MaxMeasure is the longest that a measure lasts.
	MaxMeasure = int64(366 * 24 * time.Hour / time.Millisecond)
)

// Type says what a message carries.
type Type string

// The types.
const (
	Questions  Type = "questions"
	Ends       Type = "ends"
	Statements Type = "statements"
	Notices    Type = "notices"
	Hello      Type = "hello"
	Manifest   Type = "manifest"
	Receipt    Type = "receipt"
)

// Message is the decrypted content of an envelope.
type Message struct {
	Version int               `json:"version"`
	Type    Type              `json:"type"`
	ID      string            `json:"id"` // a receipt repeats the id of the message that it answers
	From    string            `json:"from"`
	To      string            `json:"to"`
	SentAt  int64             `json:"sent_at"`
	Day     string            `json:"day,omitempty"` // set only in a daily file
	Rows    []json.RawMessage `json:"rows,omitempty"`

	// TokenKeys and Authorities renew those parts of the sender's card. They are set in a hello or a manifest.
	TokenKeys   json.RawMessage `json:"token_keys,omitempty"`
	Authorities string          `json:"authorities,omitempty"`
	// Digest is set in a manifest, and covers the earlier lines of the file.
	Digest string `json:"digest,omitempty"`
	// In a receipt, Results has a result for each row, and Durable says that all carriers have the rows.
	Results []Result `json:"results,omitempty"`
	Durable bool     `json:"durable,omitempty"`
}

// Result is the receiver's response to one row.
type Result string

// The results.
const (
	Taken           Result = "taken"
	Ended           Result = "ended"
	Invalid         Result = "invalid"
	InFuture        Result = "time_in_future"
	InvalidDocument Result = "invalid_document"
	WrongProvince   Result = "wrong_province"
	UnknownHandle   Result = "unknown_handle"
	OverQuota       Result = "over_quota"
	NoOutbreak      Result = "no_outbreak"
	Later           Result = "later"
)

// Final reports whether sending the row again would change nothing, or not before an outbreak is declared.
func (r Result) Final() bool {
	return slices.Contains([]Result{Taken, Ended, Invalid, InvalidDocument, WrongProvince, NoOutbreak}, r)
}

// Question subscribes to a person's records at another province, which replies with statements.
type Question struct {
	Handle   string            `json:"handle"`
	Province string            `json:"province"`
	Document identity.Document `json:"document"`
	At       int64             `json:"at"`
	Until    int64             `json:"until"`
	Asker    string            `json:"asker,omitempty"` // the province on whose behalf the hub asks
	IsCheck  bool              `json:"check,omitempty"` // a daily question about an arrival that has ended with an open record
}

// End cancels a question.
type End struct {
	Handle string `json:"handle"`
}

// Statement is a snapshot of a province's records about a person. With a Document, it is a notice to the hub.
type Statement struct {
	Handle     string             `json:"handle"`
	Province   string             `json:"province"`
	Document   *identity.Document `json:"document,omitempty"`
	Marks      map[string]uint64  `json:"marks"`
	MadeAt     int64              `json:"made_at"`
	CompleteAt int64              `json:"complete_at,omitempty"`
	Repeat     bool               `json:"repeat,omitempty"`
	Content
}

// Content holds a statement's records. Ended lists the ids of released restrictions and discharged tests.
type Content struct {
	Tests    []Test    `json:"tests,omitempty"`
	Doses    []Dose    `json:"doses,omitempty"`
	Measures []Measure `json:"measures,omitempty"`
	Ended    []string  `json:"ended,omitempty"`
	// Documents has an id for each document whose records are included: first the queried document, then the
	// documents linked to it.
	Documents []string `json:"documents,omitempty"`
}

// Test is a swab for SARS-CoV-2 nucleic acid.
type Test struct {
	ID         string `json:"id"`
	Outcome    string `json:"outcome"`
	Pool       uint32 `json:"pool"`
	Revision   uint32 `json:"revision,omitempty"`
	SampledAt  int64  `json:"sampled_at"`
	ReceivedAt int64  `json:"received_at,omitempty"`
	ReportedAt int64  `json:"reported_at,omitempty"`
}

// Outcomes are the names of a test's outcomes, indexed by colour.Outcome.
var Outcomes = []string{"pending", "negative", "positive", "inconclusive", "invalid", "conflict"}

// Dose is an injection.
type Dose struct {
	Dose    uint32 `json:"dose"`
	Day     string `json:"day"`
	Product string `json:"product,omitempty"`
}

// Measure is a restriction without its level.
type Measure struct {
	ID         string      `json:"id"`
	Cause      string      `json:"cause"`
	From       int64       `json:"from"`
	Until      int64       `json:"until"`
	Office     string      `json:"office"`
	OfficeName colour.Text `json:"office_name,omitzero"`
	Telephone  string      `json:"telephone,omitempty"`
}

// IsNational reports whether other provinces recognise a restriction with this cause.
func IsNational(cause string) bool {
	switch colour.Code(cause) {
	case colour.Confirmed, colour.Asymptomatic, colour.InitialPositive, colour.CloseContact, colour.Entrant:
		return true
	}
	return false
}

// ProvinceOf returns the code of a division's province, or "" for an invalid division.
func ProvinceOf(division string) string {
	if !colour.IsDivision(division) {
		return ""
	}
	return division[:2] + "0000"
}

// IsProvince reports whether a code has the form of a province's.
func IsProvince(code string) bool { return code != "" && ProvinceOf(code) == code }

// IsName reports whether s can be a handle, an id, a cause or the name of a mark.
func IsName(s string) bool {
	return s != "" && len(s) <= 64 && strings.Trim(s, "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_-") == ""
}
