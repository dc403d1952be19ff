package rules

import (
	"qianma/cluster/machine"
	"qianma/vaccine/vaccinepb"
)

// VersionImmunised is the first version of the rules that accepts vaccines other than COVID-19's.
const VersionImmunised = 1

// Limits for vaccines other than COVID-19's.
const (
	MaxProduct       = 200 // bytes: the name of a combination is long
	MaxImmunisations = 400 // facts per person, in addition to MaxRecords: a lifetime of yearly doses, plus mistakes
)

// Machine is Rules at the version that the replicas have agreed on.
type Machine struct {
	Rules
	version uint32
}

// RulesNewest implements machine.Versioned.
func (*Machine) RulesNewest() uint32 { return VersionImmunised }

// UseRules implements machine.Versioned.
func (m *Machine) UseRules(version uint32) { m.version = version }

// Decide implements machine.Machine.
func (m *Machine) Decide(r machine.Reader, at int64, command []byte) machine.Decision {
	return decide(r, at, command, m.version)
}

func checkImmunised(f *vaccinepb.Fact, at int64) string {
	switch d := f.Given(); {
	case !isValidText(f.Immunised.Vaccine), d.Product == "", len(d.Product) > MaxProduct, d.Dose != 0:
		return CodeInvalid
	case !isValidText(d.Site), len(d.Batch) > MaxText, len(d.Operator) > MaxText:
		return CodeInvalid
	case d.Day < 1:
		return CodeTooEarly
	case d.Day > newestDay(at):
		return CodeFutureDay
	}
	return ""
}

// compareImmunised reports whether the unvoided records of m's vaccine and day match m, or differ from it.
func compareImmunised(records []vaccinepb.Record, m *vaccinepb.Immunised) (same, differs bool) {
	for _, stored := range vaccinepb.ImmunisationsOf(records).Doses {
		if stored.State == vaccinepb.Withdrawn || stored.Vaccine != m.Vaccine || stored.Given.Day != m.Given.Day {
			continue
		}
		if stored.Given.Batch == m.Given.Batch && stored.Given.Site == m.Given.Site {
			return true, differs
		}
		differs = true
	}
	return false, differs
}
