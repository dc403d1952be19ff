package appeals

import (
	"qianma/display/internal/approval/office"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/service/caseload"
)

// Handler serves the package's routes. It is safe for concurrent use.
type Handler struct {
	*office.Office
	codes *code.Handler
	open  *caseload.Index[Appeal]
}

// New returns the handler. The caller must notify open of changed records.
func New(o *office.Office, codes *code.Handler, open *caseload.Index[Appeal]) *Handler {
	return &Handler{o, codes, open}
}
