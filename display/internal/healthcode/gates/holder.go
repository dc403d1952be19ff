package gates

import (
	"net/http"

	"qianma/cluster/access"
	"qianma/display/token"
)

// The reasons for which a gate is told that a well-signed token is not valid.
const (
	reasonMayNotPass  = "holder_may_not_pass"
	reasonUnconfirmed = "holder_unconfirmed"
)

// admitsPeople reports whether the caller is a gate or officer, who may let a person in if the response says valid.
func admitsPeople(v *access.Visit) bool {
	return v.Caller != nil && v.Caller.Roles&access.RolesOf(access.Gate, access.Officer) != 0
}

// checkHolder leaves a well-signed token of this province valid only if its holder may pass.
func (h *handler) checkHolder(r *http.Request, c *token.Claims, stamp token.Stamp, out *Verification) (err error) {
	hasCard := out.Present != nil
	switch {
	case hasCard && *out.Belongs:
		out.applyInstruction(out.Present.Instruction, out.Present.Colour)
	case hasCard:
		out.refuseUnconfirmed("the token is not that of the person who was named: present is their code")
	case c.Kind == token.Offline:
		if out.Current, err = h.current(r, c, stamp); out.Current != nil {
			out.applyInstruction(out.Current.Instruction, out.Current.Colour)
		} else {
			out.refuseUnconfirmed("this saved code may be a copy, or its holder's present code is not known: look up their document")
		}
	case c.Colour != token.Green || out.Claims.UnderManagement:
		out.applyInstruction("ask", out.Claims.Colour)
	case out.Claims.Stale:
		out.refuseUnconfirmed("this code was made from old data: look up its holder's document")
	default:
		err = h.checkLiveHolder(r, c, out)
	}
	return err
}

// applyInstruction refuses the token unless the instruction for its holder is pass.
func (v *Verification) applyInstruction(instruction, colour string) {
	if instruction != "pass" {
		v.Valid, v.Reason, v.Message = false, reasonMayNotPass, "the holder's code is "+colour+", and they may not pass on it alone: call a guard"
	}
}

// refuseUnconfirmed refuses a token that does not prove that its holder may pass.
func (v *Verification) refuseUnconfirmed(why string) {
	v.Valid, v.Reason, v.Message = false, reasonUnconfirmed, why
}
