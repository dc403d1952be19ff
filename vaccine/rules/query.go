package rules

import (
	"bytes"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/vaccine/vaccinepb"
)

// HistoryOf returns a person's COVID-19 doses and their corrections.
func HistoryOf(r machine.Reader, p vaccinepb.Person) vaccinepb.History {
	return vaccinepb.HistoryOf(recordsOf(r, p))
}

// ImmunisationsOf returns a person's doses of other vaccines and their corrections.
func ImmunisationsOf(r machine.Reader, p vaccinepb.Person) vaccinepb.Immunisations {
	return vaccinepb.ImmunisationsOf(recordsOf(r, p))
}

// recordsOf reads a person's facts that are not erased. It skips undecodable values, which should not exist,
// because Fold decoded each fact before storing it.
func recordsOf(r machine.Reader, p vaccinepb.Person) []vaccinepb.Record {
	var records []vaccinepb.Record
	prefix, erased := personPrefix(p), retention.ErasedUntil(r, p)
	r.Scan(prefix, after(prefix), func(key, value []byte) bool {
		f, err := vaccinepb.Decode(value)
		if err == nil && len(key) == len(prefix)+16 && (erased == 0 || f.Time() > erased) {
			records = append(records, vaccinepb.Record{ID: vaccinepb.ID(key[len(prefix):]), Fact: f})
		}
		return true
	})
	return records
}

// ScanFacts calls fn with a shard's facts, including voided and erased ones, from a cursor until fn returns
// false. next is the cursor after the last of them, or nil at the end of the shard.
func ScanFacts(r machine.Reader, cursor []byte, fn func(vaccinepb.ID, *vaccinepb.Fact) bool) (next []byte) {
	const idAt = 1 + len(vaccinepb.Person{})
	r.Scan(append([]byte{tagPerson}, cursor...), []byte{tagPerson + 1}, func(key, value []byte) bool {
		f, err := vaccinepb.Decode(value)
		if err != nil || len(key) != idAt+len(vaccinepb.ID{}) {
			return true
		}
		if !fn(vaccinepb.ID(key[idAt:]), &f) {
			next = append(bytes.Clone(key[1:]), 0)
		}
		return next == nil
	})
	return next
}
