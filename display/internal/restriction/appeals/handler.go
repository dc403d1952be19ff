package appeals

import (
	"qianma/display/internal/approval/office"
	"qianma/display/internal/healthcode/code"
)

// Handler serves the package's routes. It is safe for concurrent use.
type Handler struct {
	*office.Office
	codes *code.Handler
}

// New returns the handler.
func New(o *office.Office, codes *code.Handler) *Handler { return &Handler{o, codes} }
