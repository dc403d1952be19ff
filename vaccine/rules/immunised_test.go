package rules_test

import (
	"encoding/hex"
	"slices"
	"strings"
	"testing"

	"qianma/cluster/machine"
	"qianma/cluster/machine/machinetest"
	"qianma/cluster/retention"
	"qianma/cluster/retention/retentiontest"
	"qianma/vaccine/rules"
	"qianma/vaccine/vaccinepb"
)

func immunised(vaccine string, day int32, batch string) []byte {
	return (&vaccinepb.Immunised{Vaccine: vaccine, Given: vaccinepb.DoseGiven{Person: person, Product: "P", Batch: batch, Site: "S", Day: day}}).AppendFact(nil)
}

func TestAnImmunisedIsStoredAsItWas(t *testing.T) {
	if got := hex.EncodeToString(immunised("mmr", 100, "B")); got != "1a240a1d0a10010203000000000000000000000000001201501a01422a0153306412036d6d72" {
		t.Error(got)
	}
}

func TestOtherVaccinesWaitForTheirVersion(t *testing.T) {
	m := new(rules.Machine)
	for version, want := range []machine.Status{machine.Rejected, machine.Accepted} {
		m.UseRules(uint32(version))
		if got := m.Decide(holding(t), at, immunised("mmr", 100, "")).Status; got != want || m.Decide(holding(t), at, dose(1, today)).Status != machine.Accepted {
			t.Errorf("version %d: %v", version, got)
		}
	}
}

func TestAReasonCountsCharactersOnceTheLeaderValidates(t *testing.T) {
	m, long := new(rules.Machine), corrected(nil, func(c *vaccinepb.Corrected) { c.Reason = strings.Repeat("错", rules.MaxReason) })
	for version, want := range []string{rules.CodeInvalid, rules.CodeUnknownFact} {
		m.UseRules(uint32(version))
		if got := m.Decide(holding(t), at, long).Code; got != want {
			t.Errorf("version %d: %s, want %s", version, got, want)
		}
	}
}

func TestALifeOfDosesLeavesRoomForCovid(t *testing.T) {
	var life [][]byte
	for day := range int32(rules.MaxImmunisations) {
		life = append(life, immunised("influenza", day+1, ""))
	}
	mem := holding(t, life...)
	expect(t, mem, dose(1, today), machine.Accepted, "")
	expect(t, mem, immunised("mmr", today, ""), machine.Rejected, rules.CodeTooMany)
	expect(t, mem, corrected(life[0]), machine.Accepted, "")
}

func TestAnErasureTakesOtherVaccinesToo(t *testing.T) {
	until, old, recent, late := now.UnixMilli(), immunised("mmr", 100, ""), immunised("bcg", today-1, ""), immunised("hepb", today, "")
	facts := append(retentiontest.Votes(until, nil), old, recent, retention.Erasure{Until: until, Person: person}.Fact())
	facts = append(facts, rules.Rules{}.Decide(holding(t, facts...), at, late).Fact)
	mem := holding(t, facts...)
	for range 2 {
		expect(t, mem, old, machine.Rejected, retention.CodeErased)
		expect(t, mem, recent, machine.Rejected, retention.CodeErased)
		facts = retentiontest.Sweep(rules.Rules{}, mem, facts)
		if doses := rules.ImmunisationsOf(mem, person).Doses; len(doses) != 1 || doses[0].Vaccine != "hepb" || mem.Diff(holding(t, facts...)) != "" {
			t.Fatalf("shown: %+v", doses)
		}
	}
	if slices.ContainsFunc(facts, func(f []byte) bool { return slices.Equal(f, old) || slices.Equal(f, recent) }) {
		t.Error("an erased dose is still held")
	}
}

// BenchmarkChildhood decides and folds the 22 doses of one child.
func BenchmarkChildhood(b *testing.B) {
	var doses [][]byte
	size := 0
	for day := range int32(22) {
		m := vaccinepb.Immunised{Vaccine: "dtap", Given: vaccinepb.DoseGiven{Person: person, Product: "百白破疫苗", Batch: "202108B2715", Site: "520103-01", Day: today - 60*day, Operator: "n17"}}
		doses = append(doses, m.AppendFact(nil))
		size += len(doses[day])
	}
	for b.Loop() {
		mem := machinetest.NewMem()
		for _, d := range doses {
			if err := (rules.Rules{}).Fold(mem, rules.Rules{}.Decide(mem, at, d).Fact); err != nil {
				b.Fatal(err)
			}
		}
	}
	b.ReportMetric(float64(size), "fact-bytes/child")
}
