package undo

import (
	"testing"
	"time"

	"qianma/cluster/fact"
	"qianma/cluster/identity"
	"qianma/display/displaypb"
)

func TestAnEditionIsWhatItsPeriodEnteredAndRemoved(t *testing.T) {
	from := time.Date(2026, 3, 12, 14, 0, 0, 0, time.UTC)
	e := &edition{picker: picker{from: from, to: from.Add(time.Hour)}, division: "520103", byEntry: map[string]reversal{}}
	e.keepKeys = map[string]bool{residentKey(identity.Person{1}, false): true, residentKey(identity.Person{4}, false): true, residentKey(identity.Person{7}, true): true}
	fold := func(minute time.Duration, body displaypb.Body) displaypb.ID {
		raw := displaypb.Append(nil, body)
		if err := e.fold(fact.Origin{}, from.Add(minute*time.Minute), raw); err != nil {
			t.Fatal(err)
		}
		return displaypb.FactID(raw)
	}
	enter := func(minute time.Duration, person byte, division string) displaypb.ID {
		return fold(minute, &displaypb.CitizenApplied{Person: displaypb.Person{person}, Division: division})
	}
	correct := func(person byte, entry displaypb.ID, reason string) {
		fold(30, &displaypb.Corrected{Person: displaypb.Person{person}, Target: entry, Reason: reason})
	}
	earlier, mistaken := enter(-10, 1, "520103001"), enter(10, 2, "520103001")
	enter(10, 3, "520113")  // another county's
	enter(10, 4, "520103")  // in the fixed file
	enter(100, 5, "520103") // after the period
	correct(1, earlier, removalReason)
	correct(2, mistaken, removalReason)
	correct(6, enter(-10, 6, "520103"), "a wrong application")
	correct(7, enter(-10, 7, "520103"), removalReason) // the fixed file removes the person too
	absent := enter(-10, 8, "520103")
	correct(8, absent, removalReason) // the fixed file lacks the person

	undone, restored := e.reversals(actionUndo), e.reversals(actionRestore)
	if len(undone) != 1 || undone[0].Entry != mistaken.String() || len(restored) != 1 || restored[0].Entry != earlier.String() {
		t.Errorf("undone %v, restored %v", undone, restored)
	}

	e.keepKeys = nil
	correct(8, absent, removalReason)
	if restored := e.reversals(actionRestore); len(restored) != 2 {
		t.Errorf("without --keep, restored %v", restored)
	}
}
