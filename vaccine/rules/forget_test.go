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
	old := dose(1, today-1)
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
