package rules

import (
	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/vaccine/vaccinepb"
)

var _ retention.Forgetter = Rules{}

// Dated implements retention.Forgetter: doses are kept for life.
func (Rules) Dated([]byte) (retention.Class, int64) { return machine.Forever, 0 }

// Keep implements retention.Forgetter.
func (Rules) Keep(_ machine.Reader, t *retention.Terms, fact []byte) []byte {
	switch f, err := vaccinepb.Decode(fact); {
	case err != nil || !t.Erases(machine.Forever, f.PersonOf(), f.Time()):
		return fact
	case f.Given() != nil && mayBeLate(f.Given(), t.ErasedUntil(f.PersonOf())):
		return f.Given().Mark().AppendFact(nil)
	}
	return nil
}

// lateDays is how many days before an erasure a dose may be dated, and still be accepted if it is first sent afterwards.
const lateDays = 7

func dayAt(ms int64) int32 { return int32((ms/1000 + zoneOffset) / 86400) }

func mayBeLate(d *vaccinepb.DoseGiven, until int64) bool {
	day := dayAt(until)
	return day-lateDays <= d.Day && d.Day <= day
}

// outlives returns the erasure's time, until, if d is a late dose that the erasure did not cover, and otherwise 0.
func outlives(r machine.Reader, d *vaccinepb.DoseGiven, until int64) int64 {
	if !mayBeLate(d, until) || d.Day <= dayAt(retention.TracelessUntil(r, d.Person)) {
		return 0
	}
	mark, prefix := d.Mark(), personPrefix(d.Person)
	_, erased := r.Get(factKey(mark.Person, vaccinepb.IDOf(mark.AppendFact(nil))))
	r.Scan(prefix, after(prefix), func(_, value []byte) bool {
		f, err := vaccinepb.Decode(value)
		erased = erased || err == nil && f.Given() != nil && f.Given().Day == d.Day && f.Time() <= until
		return !erased
	})
	if erased {
		return 0
	}
	return until
}

// Forget implements retention.Forgetter.
func (m Rules) Forget(tx machine.Tx, _ *retention.Terms, fact, kept []byte) {
	if kept != nil {
		_ = m.Fold(tx, kept) // Keep encoded it, so it is valid
	}
	if f, err := vaccinepb.Decode(fact); err == nil {
		tx.Delete(factKey(f.PersonOf(), vaccinepb.IDOf(fact)))
	}
}

// Restate implements retention.Restater. It restates only uncorrected doses.
func (Rules) Restate(r machine.Reader, fact []byte, missed func(retention.Person) int64) []byte {
	f, err := vaccinepb.Decode(fact)
	if err != nil || f.Given() == nil {
		return nil
	}
	d, until := f.Given(), missed(f.PersonOf())
	if until == 0 || f.Time() > until || !mayBeLate(d, until) {
		return nil
	}
	d.Outlives = until
	restated := f.Append(nil)
	for _, record := range recordsOf(r, d.Person) {
		if c := record.Fact.Correction(); record.ID == vaccinepb.IDOf(restated) || c != nil && c.Target == vaccinepb.IDOf(fact) {
			return nil
		}
	}
	return restated
}
