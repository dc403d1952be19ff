package task_test

import "testing"

func TestTheOfflineListHasASwabsCardBesideALinkedDocument(t *testing.T) {
	s := newSwabs(t)
	applied, _ := s.Resident()
	s.Join(applied, s.API.Hasher.Person(visitor.Document))
	s.positive(visitor)
	if list := s.GateList("520103"); !list.Has("resident:"+visitor.Document.Number) || list.Missing != 0 {
		t.Errorf("the card that was shown at the booth is missing: %+v", list)
	}
}
