package code

import (
	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/healthcode/signedin"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/residence"
	"qianma/display/rules"
)

// HasApplied reports whether a document has an application.
func HasApplied(r machine.Reader, p displaypb.Person) bool {
	_, _, ok := rules.Citizen(r, p)
	return ok
}

// Resident returns what the table of sessions knows of the evaluated person now. It is the zero value unless
// the request came with a session from that table, and the person has no linked documents.
func (c *Evaluation) Resident() signedin.Resident {
	if len(c.documents) > 0 {
		return signedin.Resident{}
	}
	return c.session.Resident(c.Who)
}

// Home returns where the evaluated person lives, or the zero value if that is unknown or cannot be read.
// It reads the person's rows at most once for a code.
func (c *Evaluation) Home(display *core.Core) residence.Home {
	mayBeListed := len(c.state.Held) > 0 // a list can have an address
	if home := c.Resident().Home; home.Division != "" && !mayBeListed {
		return home
	}
	if !c.isHomeRead {
		c.home, c.isHomeRead = residence.Home{}, true
		residence.Local(display, c.States(), func(home residence.Home, _ residence.Reader) { c.home = home })
	}
	return c.home
}
