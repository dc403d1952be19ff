package tasks

import (
	"cmp"
	"slices"

	"qianma/cluster/identity"
	"qianma/cluster/problem"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/exchange/travel"
	"qianma/display/internal/service/core"
	"qianma/display/rules"
	"qianma/display/vault"
)

var errNoArrivalContact = problem.New(problem.NotFound, "no telephone was declared with this arrival, and no other is known or shown to this county", "ask the county where the person lives")

// contactOfArrival returns the contact details for the task of an arrival. The telephone is the last that
// was declared for the arrival's county. known has the person's details from other sources, and is used
// only if the task is in their home county. Otherwise an officer could obtain anybody's details by
// declaring an arrival for them.
func contactOfArrival(snap *office.Snapshot, t *rules.Task, known vault.Citizen) (out vault.Citizen, err error) {
	home, unread := snap.ResidenceAt(identity.Person(t.Person), snap.At)
	v, err := snap.ViewOf(identity.Person(t.Person))
	if err = cmp.Or(err, unread); err != nil {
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
	if core.County(home) == core.County(cmp.Or(t.Division, county)) {
		out.Name, out.Phone = known.Name, cmp.Or(out.Phone, known.Phone)
	}
	return out, nil
}
