package rules

import (
	"bytes"
	"encoding/binary"
	"slices"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/internal/contract/particulars"
	"qianma/internal/domain/identity"
	"qianma/nucleic/nucleicpb"
)

// A swab's particulars (document, name and telephone, encrypted) follow its fact as one more field, so both
// commit and replicate together. The machine's entry points cut that field off. All other rules see the bare
// fact, and so cannot copy particulars into a row that outlives them.

// VersionParticulars is the first version that keeps particulars.
const VersionParticulars = 3

// ParticularsAdded is the code of a duplicate swab that was accepted for its particulars alone. The API
// answers it as a plain duplicate.
const ParticularsAdded = "particulars_added"

// Decide implements machine.Machine.
func (m *Machine) Decide(r machine.Reader, at int64, command []byte) machine.Decision {
	bare, sealed := nucleicpb.CutParticulars(command)
	d := m.decideBare(r, at, bare)
	if sealed == nil || m.version < VersionParticulars {
		return d
	}
	if d.Status == machine.Duplicate {
		return m.decideAddedParticulars(r, d, bare, sealed)
	}
	if kind, _, _ := nucleicpb.Split(d.Fact); d.Fact != nil && kind != nucleicpb.KindCounted {
		d.Fact = withParticulars(d.Fact, sealed)
	}
	return d
}

// withParticulars returns a copy of a bare fact, followed by particulars.
func withParticulars(bare, sealed []byte) []byte {
	const tagAndLength = 4
	fact := make([]byte, 0, len(bare)+tagAndLength+len(sealed))
	return nucleicpb.AppendParticulars(append(fact, bare...), sealed)
}

// decideAddedParticulars accepts the particulars of a duplicate if they have a field that the stored swab
// lacks. Only the swab's own site can add them. Otherwise it returns the decision repeat.
func (m *Machine) decideAddedParticulars(r machine.Reader, repeat machine.Decision, bare []byte, sealed particulars.Sealed) machine.Decision {
	sent, ok := m.swabIn(nucleicpb.Unwrap(bare))
	if !ok {
		return repeat
	}
	added := sealed.Fields()
	for _, held := range ReadParticulars(r, particulars.Query{Person: identity.Person(sent.Person), Barcode: string(sent.Tube)}) {
		if sent.Near(sent.Person, held.At) {
			added &^= held.Sealed.Fields()
		}
	}
	if added == 0 {
		return repeat
	}
	for _, held := range ReadLabel(r, sent.Tube).Swabs {
		if !held.Void && held.Near(sent.Person, sent.SampledAt) && bytes.Equal(held.Site, sent.Site) {
			f := nucleicpb.Identified{Tube: sent.Tube, Person: held.Person, SampledAt: held.SampledAt, Outlives: held.Outlives, Disease: held.Disease}
			return machine.Decision{Status: machine.Accepted, Code: ParticularsAdded, Fact: withParticulars(f.AppendFact(nil), sealed)}
		}
	}
	return repeat
}

// Fold implements machine.Machine. It never rejects a fact that either carrier has accepted: only Decide applies policy.
func (m *Machine) Fold(tx machine.Tx, raw []byte) error {
	bare, sealed := nucleicpb.CutParticulars(raw)
	if kind, body, _ := nucleicpb.Split(bare); kind == nucleicpb.KindRegistered { // nearly every fact, so it is decoded only once
		return m.foldSwab(tx, bare, body, sealed)
	}
	if err := m.foldBare(tx, bare); err != nil || sealed == nil {
		return err
	}
	if swab, ok := m.swabIn(bare); ok {
		m.storeParticulars(tx, &swab.Registered, sealed)
	}
	return nil
}

func (m *Machine) storeParticulars(tx machine.Tx, swab *nucleicpb.Registered, sealed []byte) {
	if sealed != nil && !nucleicpb.IsNameless(swab.Person) {
		tx.Set(particularsKey(m.key[:], swab, sealed), sealed)
	}
}

// swabIn returns the swab that a bare fact stores, proposes or refers to. ok is false if it has no
// swab of a person. It overwrites m.fact.
func (m *Machine) swabIn(bare []byte) (swab nucleicpb.Specimen, ok bool) {
	f := &m.fact
	switch kind, _ := f.Decode(bare); kind {
	case nucleicpb.KindProposed:
		swab.Registered = swabOf(decoded(f.Proposed.Change))
	case nucleicpb.KindSampled:
		swab.Registered, swab.Disease = f.Sampled.Swab.Registered(), f.Sampled.Disease
	case nucleicpb.KindIdentified:
		id := &f.Identified
		swab.Person, swab.SampledAt, swab.Outlives, swab.Disease = id.Person, id.SampledAt, id.Outlives, id.Disease
	default:
		swab.Registered = swabOf(f)
	}
	swab.Tube = f.Tube()
	return swab, keyable(swab.Tube) && len(swab.Person) == personSize && !nucleicpb.IsNameless(swab.Person)
}

// particularsKey ends in the last bytes of the cipher's tag. So each fact has a row of its own, which is
// written without a read, and in any order.
func particularsKey(dst []byte, swab *nucleicpb.Registered, sealed []byte) []byte {
	const tagBytes = 4
	dst = pairKey(dst, tableParticulars, swab.Tube, swab.Person)
	dst = binary.BigEndian.AppendUint64(dst, uint64(swab.SampledAt))
	dst = binary.AppendUvarint(dst, uint64(swab.Outlives))
	dst = append(dst, byte(swab.Rev()))
	return append(dst, sealed[max(0, len(sealed)-tagBytes):]...)
}

// ReadParticulars returns the particulars of a person's swabs in a tube, unless they are erased. The newest
// swab and its highest revision come first.
func ReadParticulars(r machine.Reader, q particulars.Query) (found []particulars.Found) {
	erasedUntil := retention.ErasedUntil(r, q.Person)
	prefix := pairKey(nil, tableParticulars, []byte(q.Barcode), q.Person[:])
	r.Scan(prefix, prefixEnd(prefix), func(key, sealed []byte) bool {
		times := key[len(prefix):]
		sampledAt := int64(binary.BigEndian.Uint64(times))
		outlives, _ := binary.Uvarint(times[8:])
		if !retention.Hidden(erasedUntil, sampledAt, int64(outlives)) {
			found = append(found, particulars.Found{Query: q, At: sampledAt, Sealed: bytes.Clone(sealed)})
		}
		return true
	})
	slices.Reverse(found)
	return found
}
