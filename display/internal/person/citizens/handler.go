package citizens

import (
	"qianma/cluster/identity"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/healthcode/code"
)

// versionMarks is the version of the rules from which declarations are kept apart and joins are owned.
// Replicas of release 0.2 would fold either mark otherwise.
const versionMarks = 6

// Handler answers the part's routes. It is safe for concurrent use.
type Handler struct {
	*office.Office
	codes         *code.Handler
	beforeBinding BeforeBinding
}

// BeforeBinding is called before a guardian is bound. If it fails, nobody is.
type BeforeBinding func(req *office.Request, ward, guardian identity.Person) error

// New returns the handler.
func New(o *office.Office, codes *code.Handler, b BeforeBinding) *Handler {
	return &Handler{o, codes, b}
}
