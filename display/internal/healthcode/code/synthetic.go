package code

import (
	"net/http"
	"strings"

	"qianma/internal/domain/identity"
	"qianma/internal/domain/synthetic"
)

// countShown adds a code to the official count, unless a probe, a drill or a load test asked for it.
// The load generator's people may have no record yet, so only its requests identify them.
func (h *Handler) countShown(r *http.Request, p identity.Person) {
	if !synthetic.IsPerson(p) && !strings.HasSuffix(r.UserAgent(), synthetic.UserAgent) {
		h.Shown.Add(1)
	}
}

// IsSynthetic reports whether the person was invented by a drill, a load test or a sample day.
// The hash of a document does not show that, so the records do: home, tubes, doses and restricting offices.
// One real record makes the person real, so nobody can be hidden by adding a synthetic record.
func (c *Evaluation) IsSynthetic(home string) bool {
	if home != "" && !synthetic.IsDivision(home) {
		return false
	}
	for i := range c.state.Held {
		if !synthetic.IsDivision(c.state.Held[i].Fact.Source) {
			return false
		}
	}
	records := len(c.state.Held)
	if p := c.Person; p != nil {
		for i := range p.Tubes {
			if !synthetic.IsLabel(p.Tubes[i].Tube) {
				return false
			}
		}
		for i := range p.Doses.Doses {
			if !synthetic.IsLabel(p.Doses.Doses[i].Batch) {
				return false
			}
		}
		records += len(p.Tubes) + len(p.Doses.Doses)
	}
	return home != "" || records > 0
}
