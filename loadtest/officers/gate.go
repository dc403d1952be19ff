package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"time"
)

// gate measures fetching the offline restriction list for a county's gates.
func (b *bench) gate() error {
	if err := b.restrict("D1", b.next(b.rows), b.rows, 0, nil); err != nil {
		return err
	}
	for first := time.Now(); ; <-time.After(2 * time.Second) { // a display scans in parts, with pauses
		var raw json.RawMessage
		var list struct{ People, Missing int }
		began := time.Now()
		err := b.doors[0].ask("/v1/gate-list?division=529801", nil, &raw)
		took := time.Since(began)
		if err == nil {
			err = json.Unmarshal(raw, &list)
		}
		if err == nil && list.People >= b.rows && list.Missing == 0 {
			b.say("gate", took <= 30*time.Second, "a gate's list of %d people, %d KB, in %s", list.People, len(raw)/1000, seconds(took))
			return nil
		}
		if time.Since(first) > time.Hour {
			return errors.Join(fmt.Errorf("after an hour %d people are on the list and %d are missing; want %d", list.People, list.Missing, b.rows), err)
		}
	}
}
