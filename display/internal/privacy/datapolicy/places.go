package datapolicy

import (
	"context"
	"encoding/json"

	"qianma/cluster/identity"
	"qianma/cluster/problem"
	"qianma/display/placespb"
)

// isHeldByPlaces reports whether the places subsystem has data about a person. A passenger may be known only there.
func isHeldByPlaces(ctx context.Context, ask func(context.Context, identity.Person) ([]byte, error), p identity.Person) (bool, error) {
	if ask == nil {
		return false, nil
	}
	var held placespb.Export
	raw, err := ask(ctx, p)
	if err == nil && len(raw) > 0 {
		err = json.Unmarshal(raw, &held)
	}
	if err != nil || held.Partial {
		return false, problem.New(problem.Unavailable, "places does not say whether it holds anything of this person; nothing was erased", "try again when qianma status shows it ready at both carriers")
	}
	return len(held.Trips)+held.Visits+len(held.Agreed)+len(held.Withdrawn)+len(held.Found) > 0, nil
}
