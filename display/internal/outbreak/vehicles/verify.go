package vehicles

import (
	"context"
	"net/http"
	"slices"
	"strings"

	"qianma/cluster/machine"
	"qianma/cluster/web"
	"qianma/display/colour"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/service/rest"
	"qianma/display/rules"
	"qianma/display/token"
	"qianma/internal/domain/identity"
)

type verifyInput struct {
	Token          string `json:"token"`
	Place          string `json:"place"`
	NegativeWithin uint16 `json:"negative_within_h"` // the checkpoint's rule; 0: none
	ValidTest      bool   `json:"valid_test"`        // the checkpoint requires a test that is valid under the rule set
}

// verdict is the instruction for the guard. It does not disclose which crew member caused it.
type verdict struct {
	Instruction string `json:"instruction"`
	Reason      string `json:"reason,omitempty"`
}

var (
	verdictPass     = verdict{"pass", ""}
	verdictUntested = verdict{"ask", "crew_test"}
	verdictUnknown  = verdict{"ask", "unknown"}
	verdictAskCrew  = verdict{"ask", "crew_code"}
	verdictStopCrew = verdict{"stop", "crew_code"}

	bySeverity = []verdict{verdictPass, verdictUntested, verdictUnknown, verdictAskCrew, verdictStopCrew}
)

type sheet struct {
	Plate       string `json:"plate"`
	Origin      string `json:"origin"`
	Destination string `json:"destination"`
	From        string `json:"from"`
	Until       string `json:"until"`
	Crew        string `json:"crew"`
}

// verify is POST /v1/vehicles/verify. It is recorded in neither the audit log nor the log of gate lookups,
// because those records would track the vehicle's movements.
func (h handler) verify(w http.ResponseWriter, r *http.Request) error {
	var in verifyInput
	if err := web.ReadJSON(r, &in); err != nil {
		return err
	}
	if in.Place != "" && !rules.IsDivision(in.Place) {
		return rest.Explain(rules.CodeDivision)
	}
	var out struct {
		verdict
		Sheet *sheet `json:"sheet,omitempty"`
	}
	if v, bad := token.OpenVehicle(h.codes.Keys.At(h.Now()/1000).Set, in.Token); bad != nil {
		out.verdict = verdict{"stop", string(bad.Reason)}
	} else {
		out.verdict, out.Sheet = h.checkPass(r.Context(), v, in), &sheet{v.Plate, v.Origin, v.Destination, dayOf(1000 * v.From), dayOf(1000*v.Until - 1), v.Crew}
	}
	h.checks.WithLabelValues(out.Instruction).Inc()
	return web.WriteJSON(w, http.StatusOK, out)
}

// checkPass checks that the pass is valid now, and returns the most severe verdict among the crew's codes.
func (h handler) checkPass(ctx context.Context, claims token.Vehicle, in verifyInput) verdict {
	var p pass
	now, catchingUp := h.Now(), h.IsUnknown(shard)
	err := h.ReadLocal(shard, func(r machine.Reader) { p = passOf(r, claims.Pass) })
	switch {
	case now >= 1000*claims.Until:
		return verdict{"stop", expired}
	case p.endState(now) != "":
		return verdict{"stop", p.endState(now)}
	case now < 1000*claims.From:
		return verdict{"stop", string(token.NotYetValid)}
	case err != nil || catchingUp:
		return verdictUnknown
	case p.VehicleApplied == nil || p.state(now) != approved: // the approval may not have reached this replica
		return verdictUnknown
	}
	worst := 0
	if slices.Contains(strings.Fields(claims.Crew), "*") { // without a number, the guard cannot tell whose code was read
		worst = slices.Index(bySeverity, verdictUnknown)
	}
	for _, member := range p.Crew {
		h.codes.Evaluate(ctx, identity.Person(member), func(c *code.Evaluation) {
			if in.Place != "" {
				c.Judge(now, h.Division, in.Place)
			}
			worst = max(worst, slices.Index(bySeverity, in.verdictOn(c.Presence(colour.ZH))))
		})
	}
	return bySeverity[worst]
}

func (in verifyInput) verdictOn(c *code.Presence) verdict {
	switch {
	case c.Instruction == "stop":
		return verdictStopCrew
	case c.Stale || !c.Known:
		return verdictUnknown
	case c.Instruction != "pass":
		return verdictAskCrew
	case in.ValidTest && !c.TestValid:
		return verdictUntested
	case in.NegativeWithin > 0 && (c.NegativeWithin == 0 || c.NegativeWithin > int(in.NegativeWithin)):
		return verdictUntested
	}
	return verdictPass
}
