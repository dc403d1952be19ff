package citizens

import (
	"qianma/display/internal/approval/office"
	"qianma/display/internal/healthcode/code"
	"qianma/internal/domain/identity"
)

// rulesV6 is the rules version from which Declared.Apart and Joined.Owned may be set. Replicas of
// release 0.2 would apply such facts differently.
const rulesV6 = 6

// Handler serves the package's routes. It is safe for concurrent use.
type Handler struct {
	*office.Office
	codes         *code.Handler
	beforeBinding BeforeBinding
}

// BeforeBinding is called before a guardian is bound. An error prevents the binding.
type BeforeBinding func(req *office.Request, ward, guardian identity.Person) error

func New(o *office.Office, codes *code.Handler, b BeforeBinding) *Handler {
	return &Handler{o, codes, b}
}
