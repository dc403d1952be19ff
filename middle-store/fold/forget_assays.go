package fold

import (
	"bytes"
	"slices"

	"qianma/cluster/retention"
	"qianma/nucleic/nucleicpb"
)

// assays sweeps the barcodes tested for other diseases. It uses nucleicpb.Keeper, as nucleic does.
func (s *sweep) assays() {
	k := nucleicpb.Keeper{
		Outbreaks: nucleicpb.Outbreaks{}, Midnight: s.terms.Horizons[retention.Brief], Tests: s.terms.Horizons[retention.Tests],
		Preserves: s.terms.PreservesFinding,
		Erases:    func(p retention.Person, at int64) bool { return s.terms.Erases(retention.Tests, p, at) },
	}
	for ok := s.walk.SeekGE([]byte{tagOutbreak}); ok && s.walk.Key()[0] == tagOutbreak; ok = s.walk.Next() {
		k.Outbreaks.Add(storedFact(s.walk.Key()[1:]).Listed)
	}
	if len(k.Outbreaks) == 0 {
		return
	}
	preserved := map[string][]nucleicpb.Specimen{} // swabs for COVID-19, by tube
	for _, p := range s.terms.PreservedPeople() {
		for _, m := range s.swabsOf(p[:], nil) {
			m.Person = p[:]
			preserved[string(m.Tube)] = append(preserved[string(m.Tube)], nucleicpb.Specimen{Registered: m})
		}
	}
	var prefix []byte
	var facts [][]byte
	s.table(tagAssay, func(next []byte, _ byte, _ row) {
		if !bytes.Equal(next, prefix) {
			s.forgetAssays(&k, facts, preserved)
			prefix, facts = append(prefix[:0], next...), facts[:0]
		}
		facts = append(facts, bytes.Clone(s.walk.Key()[len(next):]))
	})
	s.forgetAssays(&k, facts, preserved)
}

// forgetAssays sweeps one barcode. It deletes results first, so that no result moves to another person's swab, and voids
// last.
func (s *sweep) forgetAssays(k *nucleicpb.Keeper, facts [][]byte, preserved map[string][]nucleicpb.Specimen) {
	if len(facts) == 0 {
		return
	}
	var l nucleicpb.Label
	decoded := make([]*nucleicpb.Fact, len(facts))
	for i, raw := range facts {
		decoded[i] = storedFact(raw)
		l.Add(decoded[i])
	}
	tube := decoded[0].Tube()
	l.Swabs = append(l.Swabs, preserved[string(tube)]...)
	l.Unbound = func(person []byte, _ int64) uint32 { return s.voidedUpTo(person, tube) }
	k.Label = func() *nucleicpb.Label { return &l }
	var deletions, voids [][]byte
	keptKeys := map[string]bool{}
	for i, raw := range facts {
		kept := k.Keep(decoded[i], raw)
		isChanged := !bytes.Equal(kept, raw)
		if isChanged && decoded[i].Sampled.Void != nil {
			voids = append(voids, assayRows(decoded[i], raw)...)
		} else if isChanged {
			deletions = append(deletions, assayRows(decoded[i], raw)...)
		}
		if kept == nil {
			continue
		}
		for _, key := range assayRows(storedFact(kept), kept) {
			if keptKeys[string(key)] = true; isChanged {
				s.change(key, true)
			}
		}
	}
	for _, key := range slices.Concat(deletions, voids) {
		if !keptKeys[string(key)] {
			s.change(key, false)
		}
	}
}

// voidedUpTo returns the highest revision of a person's COVID-19 registration in a tube that is void.
func (s *sweep) voidedUpTo(person, tube []byte) (revision uint32) {
	prefix := append(personKey(nil, person), personVoid)
	for ok := s.it.Seek(prefix[:len(prefix)-1]); ok; ok = s.it.Next() {
		if key, is := bytes.CutPrefix(s.it.Key(), prefix); is {
			rest := row(key)
			if n := rest.uint32(); bytes.Equal(rest, tube) {
				revision = max(revision, n)
			}
		}
	}
	return revision
}
