package tasks

import (
	"cmp"
	"slices"

	"qianma/cluster/problem"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/exchange/travel"
	"qianma/display/internal/service/core"
	"qianma/display/rules"
	"qianma/display/vault"
	"qianma/internal/domain/identity"
)

var errNoArrivalContact = problem.New(problem.NotFound, "no telephone was declared with this arrival, and no other is known or shown to this county", "ask the county where the person lives")

// contactOfArrival returns the contact details for the task of an arrival. The telephone is the last that
// was declared for the arrival's county. known has what that county has by itself.
func contactOfArrival(snap *office.Snapshot, t *rules.Task, known vault.Citizen) (out vault.Citizen, err error) {
	v, err := snap.ViewOf(identity.Person(t.Person))
	if err != nil {
		return out, err
	}
	all := travel.Arrivals(travel.Entries(v, t.Person), snap.At)
	own := slices.IndexFunc(all, func(a travel.Arrival) bool { return a.Arrival == t.About })
	if own < 0 {
		return out, nil
	}
	county := core.County(all[own].To)
	for _, a := range all {
		if given, err := snap.Office.Vault.Open(a.Person, a.KeyID, a.Sealed); err == nil && core.County(a.To) == county {
			out.Phone = cmp.Or(out.Phone, given.Phone)
		}
	}
	out.Name, out.Phone = known.Name, cmp.Or(out.Phone, known.Phone)
	return out, nil
}
