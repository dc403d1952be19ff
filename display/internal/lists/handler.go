// Package lists opens lists of people, takes their rows, and shows, approves and withdraws them.
//
// A list belongs to the office that is its source. Lists with one source and reference are
// editions. Every row holds its whole restriction, also one that says nothing new, so an edition
// stands without those before it; what the row leaves out it takes from them (edition.go).
// Which lists are in force is package core's to say, because codes need it.
package lists

import (
	"qianma/display/displaypb"
	"qianma/display/internal/approvals"
	"qianma/display/internal/office"
	"qianma/display/internal/preview"
	"qianma/display/internal/roster"
)

// Handler answers the part's routes. It is safe for concurrent use.
type Handler struct {
	*office.Office
	roster    *roster.Roster
	preview   *preview.Previewer
	counts    counts
	conflicts conflicts
}

// New returns the handler.
func New(o *office.Office, r *roster.Roster, p *preview.Previewer) *Handler {
	return &Handler{Office: o, roster: r, preview: p, conflicts: conflicts{found: map[displaypb.ID][]approvals.Conflict{}}}
}
