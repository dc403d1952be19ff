package rules

import (
	"bytes"
	"encoding/binary"
	"math"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/nucleic/internal/findings"
	"qianma/nucleic/nucleicpb"
)

// Particulars expire without a policy, at the first agreed midnight after one of these periods. A sweep
// then replaces their fact by the bare fact. They also go whenever their swab loses its person.
const (
	// keptAfterNegative leaves a lab time to correct its report.
	keptAfterNegative = 3 * retention.Day
	// keptOtherwise counts from the swab. It applies while there is no result, or a report is not negative.
	keptOtherwise = 30 * retention.Day
)

// ParticularsDue returns a time at which some of a shard's particulars may expire, or math.MaxInt64 if it has
// none. It reads only the first rows, so others may be due earlier.
func ParticularsDue(r machine.Reader) int64 {
	const sampleRows = 100
	due, read := int64(math.MaxInt64), 0
	r.Scan([]byte{tableParticulars}, []byte{tableParticulars + 1}, func(key, _ []byte) bool {
		tubeSize := int(key[1])
		sampledAt := int64(binary.BigEndian.Uint64(key[2+tubeSize+personSize:]))
		due = min(due, sampledAt+keptAfterNegative)
		read++
		return read < sampleRows
	})
	return due
}

// Dated implements retention.Forgetter.
func (m *Machine) Dated(raw []byte) (retention.Class, int64) {
	bare, sealed := nucleicpb.CutParticulars(raw)
	if sealed != nil {
		if swab, ok := m.swabIn(bare); ok {
			return retention.Brief, swab.SampledAt + keptAfterNegative
		}
	}
	return m.datedBare(bare)
}

// Keep implements retention.Forgetter.
func (m *Machine) Keep(r machine.Reader, terms *retention.Terms, raw []byte) []byte {
	bare, sealed := nucleicpb.CutParticulars(raw)
	if sealed == nil || !m.decodeFoldable(bare) {
		return m.keepBare(r, terms, raw)
	}
	if m.fact.Kind == nucleicpb.KindIdentified {
		return keptIf(m.keepsParticulars(r, terms, bare), raw)
	}
	kept := m.keepBare(r, terms, bare)
	switch {
	case !m.keepsParticulars(r, terms, kept):
		return kept
	case bytes.Equal(kept, bare):
		return raw
	}
	return withParticulars(kept, sealed)
}

func (m *Machine) keepsParticulars(r machine.Reader, terms *retention.Terms, bare []byte) bool {
	swab, ok := m.swabIn(bare)
	if !ok {
		return false
	}
	person := retention.Person(swab.Person)
	if terms.DropsLate(retention.Tests, person, swab.SampledAt, swab.Outlives) {
		return false
	}
	if !terms.Horizons.Passed(retention.Brief, swab.SampledAt+keptAfterNegative) {
		return true
	}
	expiry := m.particularsExpiry(r, &swab)
	return !terms.Horizons.Passed(retention.Brief, expiry) || terms.PreservesFinding(person, swab.SampledAt, expiry)
}

// particularsExpiry does not assign reports to samplings, because a late row can change that. Any report since
// the swab that is void or not a plain negative keeps the particulars for the longer period.
func (m *Machine) particularsExpiry(r machine.Reader, swab *nucleicpb.Specimen) int64 {
	latest := swab.SampledAt + keptOtherwise
	expiry := latest
	for _, report := range m.reportsOf(r, swab.Tube) {
		result := &report.Result
		reportedAt := max(result.ReportedAt, result.DoorAt)
		if nucleicpb.Stale(swab.SampledAt, reportedAt) {
			continue
		}
		if result.Outcome != nucleicpb.OutcomeNegative || result.Status == nucleicpb.StatusWithdrawn {
			return latest
		}
		if bytes.Equal(report.Disease, swab.Disease) && !nucleicpb.Stale(swab.SampledAt, result.TestedAt) {
			expiry = min(expiry, max(reportedAt, swab.SampledAt)+keptAfterNegative)
		}
	}
	return expiry
}

// reportsOf returns a barcode's reports for all diseases. A COVID-19 report has no Disease, and counts as
// withdrawn if it is void.
func (m *Machine) reportsOf(r machine.Reader, code []byte) (reports []nucleicpb.Found) {
	if m.findings.Listing(r).MayKeep() && findings.Holds(r, code) {
		reports = ReadLabel(r, code).Found
	}
	covid := readVerdicts(m.tube(r, code).head, func(*nucleicpb.Fact) {})
	for _, result := range covid.results {
		if covid.void(&result) {
			result.Status = nucleicpb.StatusWithdrawn
		}
		reports = append(reports, nucleicpb.Found{Result: result})
	}
	return reports
}

// Forget implements retention.Forgetter.
func (m *Machine) Forget(tx machine.Tx, _ *retention.Terms, raw, kept []byte) {
	bare, sealed := nucleicpb.CutParticulars(raw)
	if sealed != nil {
		if swab, ok := m.swabIn(bare); ok {
			tx.Delete(particularsKey(m.key[:], &swab.Registered, sealed))
		}
	}
	if !bytes.Equal(kept, bare) {
		m.forgetBare(tx, bare, kept)
	}
}

// Restate implements retention.Restater. A swab that outlives an erasure keeps its particulars.
func (m *Machine) Restate(r machine.Reader, raw []byte, missed func(retention.Person) int64) []byte {
	bare, sealed := nucleicpb.CutParticulars(raw)
	restated := m.restateBare(r, bare, missed)
	if restated == nil {
		return nil
	}
	return withParticulars(restated, sealed)
}
