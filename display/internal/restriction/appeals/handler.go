package appeals

import (
	"qianma/display/internal/approval/office"
	"qianma/display/internal/healthcode/code"
)

// Handler answers the part's routes. It is safe for concurrent use.
type Handler struct {
	*office.Office
	codes *code.Handler
}

// New returns the handler.
func New(o *office.Office, codes *code.Handler) *Handler { return &Handler{o, codes} }
