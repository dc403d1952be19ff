package client

import (
	"context"
	"time"
)

// Document identifies a person.
type Document struct {
	Kind    string `json:"kind"` // "resident", "passport", …
	Number  string `json:"number"`
	Country string `json:"country,omitempty"` // of a passport: ISO 3166 alpha-3
}

// Registration is one person's swab in a tube.
type Registration struct {
	Tube      string    `json:"tube"`
	Pool      int       `json:"pool"` // how many people the tube is for
	Site      string    `json:"site"`
	SampledAt time.Time `json:"sampled_at"`
	Document  Document  `json:"document"`
	Operator  string    `json:"operator,omitempty"`
	Device    string    `json:"device,omitempty"`
}

// Result is a lab's nucleic-acid result for SARS-CoV-2 in a tube. Several sites may use the same number, so give Site,
// Document or both.
type Result struct {
	Tube       string    `json:"tube"`
	Site       string    `json:"site,omitempty"`    // the site that took the swab
	Document   Document  `json:"document,omitzero"` // a patient who must be in the tube
	Lab        string    `json:"lab"`
	Outcome    string    `json:"outcome,omitempty"` // "negative", "positive", "inconclusive" or "invalid"
	Status     string    `json:"status,omitempty"`  // "corrected" or "withdrawn"; empty: final
	ReceivedAt time.Time `json:"received_at,omitzero"`
	TestedAt   time.Time `json:"tested_at,omitzero"`
	ReportedAt time.Time `json:"reported_at,omitzero"`
	Method     string    `json:"method,omitempty"`
	Operator   string    `json:"operator,omitempty"`
}

// Dose is one vaccination.
type Dose struct {
	Document Document `json:"document"`
	Product  string   `json:"product"`
	Batch    string   `json:"batch"`
	Dose     int      `json:"dose"` // from 1
	Site     string   `json:"site"`
	Day      string   `json:"day"` // as time.DateOnly
	Operator string   `json:"operator,omitempty"`
}

// Register uploads swabs, and returns when one carrier has committed all of them.
func (c *Client) Register(ctx context.Context, rows ...Registration) (*Upload, error) {
	return upload(ctx, c, "nucleic", "/v1/registrations/batch", rows)
}

// Report uploads results, and returns when one carrier has committed all of them.
func (c *Client) Report(ctx context.Context, rows ...Result) (*Upload, error) {
	return upload(ctx, c, "nucleic", "/v1/results/batch", rows)
}

// Vaccinate uploads doses, and returns when one carrier has committed all of them.
func (c *Client) Vaccinate(ctx context.Context, rows ...Dose) (*Upload, error) {
	return upload(ctx, c, "vaccine", "/v1/doses/batch", rows)
}
