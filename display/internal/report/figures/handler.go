package figures

import "qianma/display/internal/approval/office"

// Handler answers the part's routes. It is safe for concurrent use.
type Handler struct {
	// GateListInline is the most people for whom a request builds a gate's list itself. A job builds longer
	// lists.
	GateListInline int

	*sources
	survey    *survey
	counts    *counts
	gateLists gateLists
}

// New returns the handler.
func New(o *office.Office, c Config) *Handler {
	from := &sources{Office: o, Config: c}
	s := &survey{sources: from, wanted: make(chan struct{}), first: make(chan struct{})}
	return &Handler{GateListInline: gateListInline, sources: from, survey: s, counts: &counts{sources: from, survey: s}}
}
