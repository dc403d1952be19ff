package rules

import (
	"bytes"
	"encoding/binary"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"

	"qianma/cluster/machine"
	"qianma/nucleic/nucleicpb"
)

// A row holds only one of two facts with the same identity. The loser is stored separately ("shadowed"), and replaces
// the winner when that expires: a carrier that has swept a barcode treats its next use as the first, while the other
// carrier may still hold the old use. Facts of one day expire together, so one loser is kept for each other day.

func shadowKey(table byte, id []byte) []byte { return append([]byte{tableShadowed, table}, id...) }

// contest is two facts that compete for one slot. Usually there is no contest, and both are nil.
type contest struct{ winner, loser []byte }

func contestOf(wins bool, fact, held []byte) contest {
	if wins {
		return contest{fact, held}
	}
	return contest{held, fact}
}

// storeLoser stores the loser in the shadow row of the winner's row.
func (c contest) storeLoser(tx machine.Tx, table byte, id []byte) {
	if c.loser == nil || slotOf(c.winner) == slotOf(c.loser) {
		return
	}
	key := shadowKey(table, id)
	row, _ := tx.Get(key)
	all := append(factsOf(row), c.loser)
	best := map[string][]byte{slotOf(c.winner): c.winner}
	for _, raw := range all {
		if slot := slotOf(raw); best[slot] == nil || standsOver(raw, best[slot]) {
			best[slot] = raw
		}
	}
	all = slices.DeleteFunc(all, func(raw []byte) bool { return !bytes.Equal(raw, best[slotOf(raw)]) })
	slices.SortFunc(all, bytes.Compare)
	tx.Set(key, rowOf(slices.CompactFunc(all, bytes.Equal)))
}

// slotOf returns a key made of a fact's slot and day.
func slotOf(raw []byte) string {
	f := decoded(raw)
	if f.Registered.Again == 0 { // a roster has one slot for all revisions
		f.Registered = nucleicpb.Registered{Person: f.Registered.Person, SampledAt: f.Registered.SampledAt}
	}
	return string(appendPlace(f.AppendIdentity(nil), dayOf(f.At()), nil))
}

func standsOver(a, b []byte) bool {
	f, g := decoded(a), decoded(b)
	if f.Kind == nucleicpb.KindRegistered {
		return f.Registered.StandsOver(bodyOf(a), &g.Registered, bodyOf(b))
	}
	return nucleicpb.Stands(f, a, g, b)
}

// takeShadowed deletes a row's shadowed facts, and returns all of them except one.
func takeShadowed(tx machine.Tx, table byte, id, except []byte) [][]byte {
	row, ok := tx.Get(shadowKey(table, id))
	if ok {
		tx.Delete(shadowKey(table, id))
	}
	return factsOf(withoutFact(row, except))
}

// shadowed lists the shadowed facts of a tube's head and roster.
func (t *tube) shadowed(r machine.Reader) [][]byte {
	if t.unshadowed {
		return nil
	}
	row, ok := r.Get(shadowKey(tableHead, t.code))
	t.unshadowed = !ok
	return factsOf(row)
}

func (t *tube) shadow(tx machine.Tx, c contest) {
	t.unshadowed = false
	c.storeLoser(tx, tableHead, t.code)
}

// decoded decodes a fact that was already folded, and so ignores errors.
func decoded(raw []byte) *nucleicpb.Fact {
	f := new(nucleicpb.Fact)
	_, _ = f.Decode(raw)
	return f
}

func bodyOf(raw []byte) []byte {
	_, body, _ := nucleicpb.Split(raw)
	return body
}

// swabFact wraps an encoded registration in a fact.
func swabFact(body []byte) []byte {
	return protowire.AppendBytes(protowire.AppendTag(nil, protowire.Number(nucleicpb.KindRegistered), protowire.BytesType), body)
}

func factsOf(row []byte) (facts [][]byte) {
	eachFact(row, func(raw []byte) bool { facts = append(facts, raw); return true })
	return facts
}

func rowOf(facts [][]byte) (row []byte) {
	for _, raw := range facts {
		row = append(binary.AppendUvarint(row, uint64(len(raw))), raw...)
	}
	return row
}

func withoutFact(row, fact []byte) []byte {
	return rowOf(slices.DeleteFunc(factsOf(row), func(raw []byte) bool { return bytes.Equal(raw, fact) }))
}
