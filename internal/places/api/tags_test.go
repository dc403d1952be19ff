package api

import (
	"testing"

	"qianma/cluster/access"
	"qianma/internal/places/daykeys"
	"qianma/internal/places/store"
)

// qianma scan opens no box, so it finds a person by their tags alone.
func TestASearchThatWaitsHasTheTagOfItsCase(t *testing.T) {
	c, found := newProvince(t, access.Enforce).a, false
	c.asks(1)
	err := c.api.Read(t.Context(), func(held store.Held) error {
		for range held.Group(daykeys.Told.Of(somebody(1))) {
			found = true
		}
		return nil
	})
	if err != nil || !found {
		t.Error("no record has the tag:", err)
	}
	c.exports(1, `{"visits":0}`)
}
