package rules_test

import (
	"testing"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/cluster/retention/retentiontest"
	"qianma/vaccine/rules"
	"qianma/vaccine/vaccinepb"
)

func TestAnErasureHidesAtOnceAndDeletesByBothVotes(t *testing.T) {
	until := now.UnixMilli() - retention.Day
	old := dose(1, today-9)
	stay := [][]byte{
		dose(2, today), dose(1, today-1, func(d *vaccinepb.DoseGiven) { d.Person[0]++ }), retention.Erasure{Until: until, Person: person}.Fact(),
	}
	gone := [][]byte{old, corrected(old, func(c *vaccinepb.Corrected) { c.At = until })}
	mem := holding(t, append(gone, stay...)...)
	if doses := rules.HistoryOf(mem, person).Doses; len(doses) != 1 || doses[0].Dose != 2 {
		t.Errorf("shown: %+v", doses)
	}
	expect(t, mem, old, machine.Rejected, retention.CodeErased)
	if left := retentiontest.Sweep(rules.Rules{}, mem, gone); len(left) != len(gone) {
		t.Error("deleted without votes")
	}
	stay = append(stay, retentiontest.Votes(until, nil)...)
	mem = holding(t, append(gone, stay...)...)
	left := retentiontest.Sweep(rules.Rules{}, mem, append(gone, stay...))
	if diff := mem.Diff(holding(t, stay...)); diff != "" || len(left) != len(stay) {
		t.Errorf("%d facts are left: %s", len(left), diff)
	}
}

func TestADoseThatAnErasureNeverHadOutlivesIt(t *testing.T) {
	until, old, late := now.UnixMilli(), dose(1, today-1), dose(2, today)
	facts := append(retentiontest.Votes(until, nil), old, retention.Erasure{Until: until, Person: person}.Fact())
	facts = append(facts, rules.Rules{}.Decide(holding(t, facts...), now.UnixNano(), late).Fact)
	mem := holding(t, facts...)
	for range 2 {
		expect(t, mem, dose(1, today-1, func(d *vaccinepb.DoseGiven) { d.Outlives = until }), machine.Rejected, retention.CodeErased)
		expect(t, mem, late, machine.Duplicate, "")
		facts = retentiontest.Sweep(rules.Rules{}, mem, facts)
		if doses := rules.HistoryOf(mem, person).Doses; len(doses) != 1 || doses[0].Dose != 2 || mem.Diff(holding(t, facts...)) != "" {
			t.Fatalf("shown: %+v", doses)
		}
	}
}

func TestADoseThatOvertookItsTombstoneIsRestatedOnce(t *testing.T) {
	until, late := now.UnixMilli()-1000, dose(1, today)
	tombstone := retention.Erasure{Until: until, Person: person}.Fact()
	restate := func(more ...[]byte) []byte {
		return rules.Rules{}.Restate(holding(t, append(more, late, tombstone)...), late, func(retention.Person) int64 { return until })
	}
	again := restate()
	if doses := rules.HistoryOf(holding(t, late, tombstone, again), person).Doses; len(doses) != 1 {
		t.Errorf("shown: %+v", doses)
	}
	if restate(again) != nil || restate(corrected(late, func(c *vaccinepb.Corrected) { c.At = until + 1 })) != nil {
		t.Error("restated twice, or after its withdrawal")
	}
}

func TestAnOlderBackupLetsNoErasedDoseReturn(t *testing.T) {
	mem := holding(t, retention.Erasure{Until: now.UnixMilli() - retention.Day, Person: person, Traceless: true}.Fact())
	expect(t, mem, dose(1, today-1), machine.Rejected, retention.CodeErased)
	expect(t, mem, dose(1, today), machine.Accepted, "")
}
