package restrictions

import (
	"qianma/display/internal/approval/office"
	"qianma/display/internal/healthcode/roster"
)

// Handler serves the package's routes. It is safe for concurrent use.
type Handler struct {
	*office.Office
	roster *roster.Roster
}

func New(o *office.Office, r *roster.Roster) *Handler { return &Handler{o, r} }
