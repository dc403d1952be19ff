package peer

import (
	"bytes"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"time"
)

// Term is the longest that somebody is followed.
const Term = 14 * 24 * time.Hour

const (
	skew       = 10 * time.Minute
	checkAhead = 4 * 24 * time.Hour
	maxRows    = 200
)

var (
	isName     = regexp.MustCompile(`^[A-Za-z0-9_-]{1,64}$`).MatchString
	isDivision = regexp.MustCompile(`^[1-9]\d{5}(\d{3}){0,2}$`).MatchString
	outcomes   = []string{"pending", "negative", "invalid", "inconclusive", "conflict", "positive"}
)

// Time is in Unix milliseconds.
type Time int64

// In is the time so long from now.
func In(d time.Duration) Time { return Time(time.Now().Add(d).UnixMilli()) }

// Add is the time so long after t.
func (t Time) Add(d time.Duration) Time { return t + Time(d.Milliseconds()) }

// Day is at UTC+8.
func (t Time) Day() string {
	return time.UnixMilli(int64(t.Add(8 * time.Hour))).UTC().Format(time.DateOnly)
}

// Card introduces a province.
type Card struct {
	Version     int               `json:"version"`
	Province    string            `json:"province"`
	Name        map[string]string `json:"name"`
	Telephone   string            `json:"telephone"`
	URLs        []string          `json:"urls,omitempty"`
	Keys        []Key             `json:"keys"`
	Authorities string            `json:"authorities,omitempty"`
	TokenKeys   json.RawMessage   `json:"token_keys,omitempty"`
}

// Key is a pair of public keys.
type Key struct {
	Sign    []byte `json:"sign"`
	Encrypt string `json:"encrypt"`
}

// Message is what an envelope holds.
type Message struct {
	Version     int               `json:"version"`
	Type        string            `json:"type"`
	ID          string            `json:"id"`
	From        string            `json:"from"`
	To          string            `json:"to"`
	SentAt      Time              `json:"sent_at"`
	Rows        []json.RawMessage `json:"rows,omitempty"`
	Results     []string          `json:"results,omitempty"`
	Durable     bool              `json:"durable,omitempty"`
	Day         string            `json:"day,omitempty"`
	Digest      string            `json:"digest,omitempty"`
	Authorities string            `json:"authorities,omitempty"`
	TokenKeys   json.RawMessage   `json:"token_keys,omitempty"`
}

// Document names a person.
type Document struct {
	Kind    string `json:"kind"`
	Number  string `json:"number"`
	Country string `json:"country,omitempty"`
}

// Question begins a following.
type Question struct {
	Handle   string   `json:"handle"`
	Province string   `json:"province"`
	Document Document `json:"document"`
	At       Time     `json:"at"`
	Until    Time     `json:"until"`
	Check    bool     `json:"check,omitempty"`
}

// End ends a following.
type End struct {
	Handle string `json:"handle"`
}

// Statement is all that a province says about a person.
type Statement struct {
	Handle     string            `json:"handle"`
	Province   string            `json:"province"`
	Marks      map[string]uint64 `json:"marks"`
	MadeAt     Time              `json:"made_at"`
	CompleteAt Time              `json:"complete_at,omitempty"`
	Documents  []string          `json:"documents,omitempty"`
	Repeat     bool              `json:"repeat,omitempty"`
	Records
}

// Records are the content of a statement.
type Records struct {
	Tests    []Test    `json:"tests,omitempty"`
	Doses    []Dose    `json:"doses,omitempty"`
	Measures []Measure `json:"measures,omitempty"`
	Ended    []string  `json:"ended,omitempty"`
}

// Test is a swab.
type Test struct {
	ID         string `json:"id"`
	Outcome    string `json:"outcome"`
	Pool       int    `json:"pool"`
	Revision   int    `json:"revision,omitempty"`
	SampledAt  Time   `json:"sampled_at"`
	ReceivedAt Time   `json:"received_at,omitempty"`
	ReportedAt Time   `json:"reported_at,omitempty"`
}

// Dose is one of a vaccine.
type Dose struct {
	Dose    int    `json:"dose"`
	Day     string `json:"day"`
	Product string `json:"product,omitempty"`
}

// Measure restricts a person.
type Measure struct {
	ID         string            `json:"id"`
	Cause      string            `json:"cause"`
	From       Time              `json:"from"`
	Until      Time              `json:"until"`
	Office     string            `json:"office"`
	OfficeName map[string]string `json:"office_name,omitempty"`
	Telephone  string            `json:"telephone,omitempty"`
}

// Refusal is an answer without a receipt.
type Refusal struct {
	Code    string `json:"code"`
	Message string `json:"message"`
	Fix     string `json:"fix"`
	Status  int    `json:"-"`
}

func (r *Refusal) Error() string { return fmt.Sprint(r.Status, " ", r.Code) }

func refuse(status int, code string) *Refusal {
	return &Refusal{code, "The envelope was refused.", "Look the code up in the protocol.", status}
}

// decode refuses unknown members, which a real peer ignores: whatever Qianma sends must be in the manual.
func decode(raw []byte, into any) error {
	d := json.NewDecoder(bytes.NewReader(raw))
	d.DisallowUnknownFields()
	return d.Decode(into)
}

func (s Statement) covers(other Statement) bool {
	for name, mark := range other.Marks {
		if mark > s.Marks[name] {
			return false
		}
	}
	return true
}

func (s Statement) replaces(other Statement) bool {
	return s.covers(other) && (!other.covers(s) || s.MadeAt >= other.MadeAt)
}

// answers reports whether a statement keeps to the forms and limits, and to the period of its question.
func (s Statement) answers(q Question) bool {
	ok := s.Marks != nil && len(s.Marks) <= 512 && s.MadeAt > 0 && s.MadeAt < q.Until && len(s.Tests) <= 64 && len(s.Doses) <= 16 && len(s.Measures) <= 32 && len(s.Ended) <= 64
	for name := range s.Marks {
		ok = ok && isName(name)
	}
	ids := slices.Clone(s.Ended)
	for _, t := range s.Tests {
		ok, ids = ok && slices.Contains(outcomes, t.Outcome) && t.Pool > 0 && t.SampledAt >= q.At.Add(-Term), append(ids, t.ID)
	}
	for _, d := range s.Doses {
		_, err := time.Parse(time.DateOnly, d.Day)
		ok = ok && err == nil && d.Dose > 0
	}
	for _, m := range s.Measures {
		ok, ids = ok && isName(m.Cause) && isDivision(m.Office) && m.Until > q.At && m.Until <= m.From.Add(366*24*time.Hour), append(ids, m.ID)
	}
	for i, id := range ids {
		ok = ok && isName(id) && slices.Index(ids, id) == i
	}
	return ok
}
