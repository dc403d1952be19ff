package datapolicy

import (
	"context"
	"encoding/json"

	"qianma/cluster/problem"
	"qianma/internal/contract/placespb"
	"qianma/internal/domain/identity"
)

// placesHasData reports whether the places subsystem has data about a person. A passenger may be known only there.
func placesHasData(ctx context.Context, ask func(context.Context, identity.Person) ([]byte, error), p identity.Person) (bool, error) {
	if ask == nil {
		return false, nil
	}
	var export placespb.Export
	raw, err := ask(ctx, p)
	if err == nil && len(raw) > 0 {
		err = json.Unmarshal(raw, &export)
	}
	if err != nil || export.Partial {
		return false, problem.New(problem.Unavailable, "places does not say whether it holds anything of this person; nothing was erased", "try again when qianma status shows it ready at both carriers")
	}
	return len(export.Trips)+export.Visits+len(export.Agreed)+len(export.Withdrawn)+len(export.Found) > 0, nil
}
