package looks

import (
	"net/http"
	"slices"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/web"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/internal/contract/urgency"
)

// BoothLook is all that a booth learns of the person it swabs.
type BoothLook struct {
	Name     string `json:"name,omitempty"` // masked
	Red      bool   `json:"red"`
	Stale    bool   `json:"stale"`             // the newest tests or restrictions may be missing
	Doubtful bool   `json:"doubtful,omitzero"` // the document's number cannot be right
	// SingleTube says that the person must not be pooled. A pooled negative would not release them, and a
	// positive would restrict the rest of the pool.
	SingleTube bool `json:"single_tube,omitzero"`
}

func asksForRetest(r colour.Reason) bool {
	switch r.Code {
	case colour.Positive, colour.PoolPositive, colour.ResultsConflict, colour.Inconclusive, colour.DiseasePositive, colour.DiseaseRetest:
		return true
	}
	return false
}

// BoothPart returns the route POST /v1/booths/looks. Its lookups are rate-limited and recorded like a gate's.
func (s *Service) BoothPart(codes *code.Handler) core.Part {
	look := func(w http.ResponseWriter, r *http.Request) error {
		var who rest.Who
		if err := web.ReadJSON(r, &who); err != nil {
			return err
		}
		p, _, bad := s.core.Identify(&who)
		if bad != nil {
			return bad
		}
		if err := s.Take(web.Visit(r), p, ""); err != nil {
			return err
		}
		out := BoothLook{Doubtful: who.Doubtful()}
		var refusal error
		codes.Evaluate(r.Context(), p, func(c *code.Evaluation) {
			current := c.Presence(colour.ZH)
			out.Red, out.Stale = current.Colour == "red", current.Stale
			out.SingleTube = out.Red || slices.ContainsFunc(c.Verdict.Reasons, asksForRetest)
			refusal = codes.CheckPositivesKnown(c)
		})
		if refusal != nil {
			return refusal
		}
		// If the name cannot be read, the booth still needs to know whether the code is red.
		_ = s.core.ReadLocal(s.core.ShardOf(p), func(r machine.Reader) { out.Name, _ = s.core.Masked(r, displaypb.Person(p)) })
		return web.WriteJSON(w, http.StatusOK, &out)
	}
	return core.Part{Routes: []web.Route{
		urgency.Route("POST /v1/booths/looks", access.Only(access.Booth).Strict(), look),
	}}
}
