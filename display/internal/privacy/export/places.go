package export

import (
	"context"
	"encoding/json"
	"slices"

	"qianma/cluster/access"
	"qianma/internal/contract/placespb"
	"qianma/internal/domain/identity"
)

const partPlaces = "places"

// AskPlaces returns a person's placespb.Export as JSON. The result is empty if the province does not run places.
type AskPlaces func(context.Context, identity.Person) ([]byte, error)

// Places holds the export's calls to the places subsystem.
type Places struct {
	Ask AskPlaces
	// TripsFrom returns the first day whose trips the caller may see, as in placespb.Card.From.
	TripsFrom func(context.Context, *access.Caller, identity.Person) (string, error)
}

// addPlaces adds the records of the places subsystem. It omits the trips that the caller could not see on the
// trip card of the requested document, asked.
func (d *document) addPlaces(ctx context.Context, c *access.Caller, asked identity.Person) {
	if d.h.places.Ask == nil {
		return
	}
	raw, err := d.h.places.Ask(ctx, identity.Person(d.id))
	if err == nil && len(raw) == 0 {
		return
	}
	var records placespb.Export
	from, fromErr := d.h.places.TripsFrom(ctx, c, asked)
	if err != nil || fromErr != nil || json.Unmarshal(raw, &records) != nil {
		d.markMissingIf(partPlaces, true)
		return
	}
	records.Trips, records.TripsFrom = slices.DeleteFunc(records.Trips, func(t placespb.Trip) bool { return t.Day < from }), from
	d.markMissingIf(partPlaces, records.Partial)
	d.Places = &records
}
