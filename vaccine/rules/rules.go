package rules

import (
	"errors"
	"slices"
	"time"
	"unicode/utf8"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/vaccine/vaccinepb"
)

// Codes of rows that were rejected or conflict. They are stored in receipts and sent to clients, so they must never change.
const (
	CodeMalformed   = "malformed"     // not a fact of the contract
	CodeUnsupported = "unsupported"   // a kind of fact this build does not know
	CodeInvalid     = "invalid"       // a field is empty, too long or out of range
	CodeFutureDay   = "future_day"    // the day has not come yet
	CodeTooMany     = "too_many"      // the person has reached the limit of records
	CodeUnknownFact = "unknown_fact"  // a correction's target is not stored here
	CodeOtherDose   = "dose_differs"  // the same dose number is recorded with other details
	CodeRepeated    = "dose_repeated" // the same vaccine and day are recorded with another batch or site
	CodeTooEarly    = "too_early"     // the day is before any vaccine was given
	CodeDoseVoided  = "dose_voided"   // a correction has voided this exact record
)

// Bounds of a fact. A row outside them is refused.
const (
	MaxText    = 64  // bytes of product, batch, site, operator
	MaxReason  = 300 // characters of a correction's reason
	MaxDose    = 20  // highest dose number
	MaxRecords = 64  // facts about one person that this carrier accepts
)

// firstDay is the first day a dose can have been given: 2020-07-01, before the
// first emergency use.
var firstDay = int32(time.Date(2020, 7, 1, 0, 0, 0, 0, time.UTC).Unix() / 86400)

// Rules is the state machine at its newest version. The zero value is ready.
type Rules struct{}

// New returns the state machine of a shard. It has the signature that node.Open requires.
func New(int) machine.Machine { return new(Machine) }

// Reset implements machine.Machine: there is no cache.
func (Rules) Reset() {}

// Decide implements machine.Machine.
func (Rules) Decide(r machine.Reader, at int64, command []byte) machine.Decision {
	return decide(r, at, command, VersionImmunised)
}

func decide(r machine.Reader, at int64, command []byte, version uint32) machine.Decision {
	if retention.Is(command) {
		return retention.Decide(r, at, command)
	}
	f, err := vaccinepb.Decode(command)
	if errors.Is(err, vaccinepb.ErrUnknown) {
		return reject(CodeUnsupported)
	}
	if err != nil {
		return reject(CodeMalformed)
	}
	k, known := kinds.Lookup(uint8(f.Kind))
	if !known || k.Since > version {
		return reject(CodeUnsupported)
	}
	if f.PersonOf() == (vaccinepb.Person{}) {
		return reject(CodeInvalid)
	}
	if code := k.check(&f, at); code != "" {
		return reject(code)
	}
	// Release 0.6 counts bytes. Under version 0, every replica of a group may still validate, and all must agree.
	if c := f.Correction(); version == 0 && c != nil && len(c.Reason) > MaxReason {
		return reject(CodeInvalid)
	}
	erased := retention.ErasedUntil(r, f.PersonOf())
	if d := f.Given(); d != nil && (erased != 0 || d.Outlives != 0) {
		d.Outlives = outlives(r, d, erased)
		command = f.Append(nil)
	}
	if f.Time() <= erased {
		return reject(retention.CodeErased)
	}
	records := recordsOf(r, f.PersonOf())
	if f.Kind == vaccinepb.KindCorrected && hasRecord(ofKind(records, false), f.Corrected.Target) { // clients know only Corrected
		return decide(r, at, (&vaccinepb.Retracted{Correction: f.Corrected}).AppendFact(nil), version)
	}
	records = ofKind(records, f.IsCovid())
	if hasRecord(records, vaccinepb.IDOf(command)) || version >= VersionImmunised && hasCorrection(records, f.Correction()) {
		if same, _ := compareWithStored(records, &f); f.Given() != nil && !same {
			return reject(CodeDoseVoided)
		}
		return machine.Decision{Status: machine.Duplicate}
	}
	if len(records) >= recordLimit(&f, version) {
		return reject(CodeTooMany)
	}
	return k.judge(records, &f, command)
}

// recordLimit is the number of records at which a fact is refused. It leaves room to correct every dose.
func recordLimit(f *vaccinepb.Fact, version uint32) int {
	limit := MaxImmunisations
	if f.IsCovid() {
		limit = MaxRecords
	}
	if version >= VersionImmunised && f.Correction() != nil {
		return 2 * limit
	}
	return limit
}

// ofKind returns the records about COVID-19 or, if covid is false, the records about other vaccines.
func ofKind(records []vaccinepb.Record, covid bool) []vaccinepb.Record {
	other := func(r vaccinepb.Record) bool { return r.Fact.IsCovid() != covid }
	if !slices.ContainsFunc(records, other) {
		return records
	}
	return slices.DeleteFunc(slices.Clone(records), other)
}

// compareWithStored reports whether the unvoided records of the same dose match a fact, or differ from it.
func compareWithStored(records []vaccinepb.Record, f *vaccinepb.Fact) (same, differs bool) {
	if f.Kind == vaccinepb.KindImmunised {
		return compareImmunised(records, &f.Immunised)
	}
	d, history := &f.DoseGiven, vaccinepb.HistoryOf(records)
	for i := range history.Doses {
		stored := &history.Doses[i]
		if stored.Dose != d.Dose || stored.State == vaccinepb.Withdrawn {
			continue
		}
		if stored.SameDose(d) {
			return true, differs
		}
		differs = true
	}
	return false, differs
}

func decideDose(records []vaccinepb.Record, f *vaccinepb.Fact, command []byte) machine.Decision {
	switch same, differs := compareWithStored(records, f); {
	case same:
		return machine.Decision{Status: machine.Duplicate}
	case differs && !f.IsCovid():
		return machine.Decision{Status: machine.Conflicts, Code: CodeRepeated, Fact: command}
	case differs:
		return machine.Decision{Status: machine.Conflicts, Code: CodeOtherDose, Fact: command}
	}
	return machine.Decision{Status: machine.Accepted, Fact: command}
}

func decideCorrected(records []vaccinepb.Record, f *vaccinepb.Fact, command []byte) machine.Decision {
	if !hasRecord(records, f.Correction().Target) {
		return reject(CodeUnknownFact)
	}
	return machine.Decision{Status: machine.Accepted, Fact: command}
}

func checkDose(f *vaccinepb.Fact, at int64) string {
	switch d := &f.DoseGiven; {
	case !isValidText(d.Product), !isValidText(d.Batch), !isValidText(d.Site), len(d.Operator) > MaxText:
		return CodeInvalid
	case d.Dose < 1 || d.Dose > MaxDose:
		return CodeInvalid
	case d.Day < firstDay:
		return CodeTooEarly
	case d.Day > newestDay(at):
		return CodeFutureDay
	}
	return ""
}

func checkCorrected(f *vaccinepb.Fact, at int64) string {
	switch c := f.Correction(); {
	case c.Target == (vaccinepb.ID{}), !isValidText(c.Operator), c.Reason == "", utf8.RuneCountInString(c.Reason) > MaxReason:
		return CodeInvalid
	case c.At <= 0:
		return CodeInvalid
	case c.At > at/int64(time.Millisecond)+int64(clockSlack/time.Millisecond):
		return CodeFutureDay
	}
	return ""
}

// clockSlack is how far a sender's clock may run ahead of the proposer's.
const clockSlack = 10 * time.Minute

// zoneOffset is the time zone of the sites, in seconds east of UTC.
const zoneOffset = 8 * 3600

// newestDay returns the current day at the sites, given the proposer's time and allowing for clockSlack.
func newestDay(at int64) int32 {
	return int32((at/int64(time.Second) + int64(clockSlack/time.Second) + zoneOffset) / 86400)
}

func isValidText(s string) bool { return s != "" && len(s) <= MaxText }

func reject(code string) machine.Decision {
	return machine.Decision{Status: machine.Rejected, Code: code}
}

func hasRecord(records []vaccinepb.Record, id vaccinepb.ID) bool {
	for i := range records {
		if records[i].ID == id {
			return true
		}
	}
	return false
}

// hasCorrection reports whether a stored correction equals c, ignoring masked parts of the reason. c may be nil.
func hasCorrection(records []vaccinepb.Record, c *vaccinepb.Corrected) bool {
	alike := func(a, b rune) bool { return a == b || a == '*' || b == '*' }
	return c != nil && slices.ContainsFunc(records, func(r vaccinepb.Record) bool {
		stored := r.Fact.Correction()
		return stored != nil && stored.Target == c.Target && stored.At == c.At && stored.Operator == c.Operator &&
			slices.EqualFunc([]rune(stored.Reason), []rune(c.Reason), alike)
	})
}
