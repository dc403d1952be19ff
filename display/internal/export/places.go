package export

import (
	"context"
	"encoding/json"

	"qianma/cluster/identity"
)

const partPlaces = "places"

// AskPlaces returns a person's placespb.Export as JSON; nothing in a province without that subsystem.
type AskPlaces func(context.Context, identity.Person) ([]byte, error)

func (d *document) addPlaces(ctx context.Context) {
	if d.h.places != nil {
		raw, err := d.h.places(ctx, identity.Person(d.id))
		d.lacks(partPlaces, err != nil || len(raw) > 0 && json.Unmarshal(raw, &d.Places) != nil)
	}
}
