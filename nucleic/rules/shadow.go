package rules

import (
	"bytes"
	"encoding/binary"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"

	"qianma/cluster/machine"
	"qianma/nucleic/nucleicpb"
)

// A row has one slot for each fact identity. If two facts compete for a slot, the loser is stored in a separate row
// ("shadowed"), and takes the slot when the winner expires. For example:
//
//  1. A is swabbed in tube T on 1 March. Weeks later, unicom has swept that swab, and mobile has not yet.
//  2. A is swabbed in T again on 20 April. Unicom sees the barcode's first use, so it does not mark the swab as Again.
//  3. At mobile, the two swabs have the same identity. The earlier one wins, and the swab of 20 April is shadowed.
//  4. Mobile sweeps 1 March. The swab of 20 April takes the slot, and both carriers hold the same row.
//
// Facts of one day expire together, so only the best loser of each day is kept, and none of the winner's day.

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
	if c.loser == nil || slotAndDayOf(c.winner) == slotAndDayOf(c.loser) {
		return
	}
	key := shadowKey(table, id)
	row, _ := tx.Get(key)
	all := append(factsOf(row), c.loser)
	best := map[string][]byte{slotAndDayOf(c.winner): c.winner}
	for _, raw := range all {
		if group := slotAndDayOf(raw); best[group] == nil || winsOver(raw, best[group]) {
			best[group] = raw
		}
	}
	all = slices.DeleteFunc(all, func(raw []byte) bool { return !bytes.Equal(raw, best[slotAndDayOf(raw)]) })
	slices.SortFunc(all, bytes.Compare)
	tx.Set(key, rowOf(slices.CompactFunc(all, bytes.Equal)))
}

// slotAndDayOf returns a key that is equal for facts that compete for one slot and expire on the same day. A swab with
// Again == 0 is stored in the roster, which has one slot for each person, so its revision is left out of the key.
func slotAndDayOf(raw []byte) string {
	f := decoded(raw)
	if f.Registered.Again == 0 {
		f.Registered = nucleicpb.Registered{Person: f.Registered.Person, SampledAt: f.Registered.SampledAt}
	}
	return string(appendPlace(f.AppendIdentity(nil), dayOf(f.At()), nil))
}

func winsOver(a, b []byte) bool {
	f, g := decoded(a), decoded(b)
	if f.Kind == nucleicpb.KindRegistered {
		return f.Registered.StandsOver(bodyOf(a), &g.Registered, bodyOf(b))
	}
	return nucleicpb.Stands(f, a, g, b)
}

// takeShadowed deletes a row's shadowed facts, and returns them without the fact except.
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
