// Package rules is the display subsystem's machine: what may become a fact
// (Decide), what a fact changes (Fold), and what is held about a person, about
// citizens and about rule sets (query.go). Its kinds of fact are declared in kinds.go.
//
// It promises that the same facts in any order, with any repetition and any
// split between two carriers, leave the same keys. Restrictions are an
// add/release set: a release names the restrictions it lifts and may arrive
// before them. What those of one source and reference come to is worked out when
// somebody reads (reference.go). What is imposed or lifted by hand needs two people.
//
// It reads no clock (the proposer stamps the time), and knows no names, documents or network. It stores no
// colours: readers compute them.
package rules

import (
	"time"
	"unicode/utf8"

	"qianma/cluster/machine"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/store/casework"
	"qianma/display/internal/store/decisions"
	"qianma/display/internal/store/event"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/signer"
	"qianma/display/internal/store/stored"
)

// Codes of rows that were not plainly accepted. They are stored in receipts
// and cross the wire: they never change.
const (
	CodeMalformed    = "malformed"                 // not a fact of the contract
	CodeUnsupported  = "unsupported"               // a kind of fact this build does not know
	CodePerson       = "person_missing"            // nobody is named
	CodeText         = "text_length"               // a text is empty or too long
	CodeDivision     = "division_invalid"          // not a division code of GB/T 2260
	CodeTime         = "time_out_of_range"         // a time before the epidemic or in the future
	CodePeriod       = "period_invalid"            // ends before it begins, or lasts too long
	CodeLevel        = "level_invalid"             // not yellow, orange, red or purple
	CodeCause        = "cause_unknown"             // not a cause of the contract
	CodeScope        = "scope_invalid"             // not national, province or a division
	CodeRule         = "rule_unknown"              // names a rule set that is not held here
	CodeTwoPeople    = kinds.CodeTwoPeople         // done by hand without a second person
	CodeNoNames      = "restrictions_missing"      // a release that names nothing, too much, or twice
	CodeNotHereYet   = decisions.CodeNotHereYet    // accepted; it will hold when the restriction arrives
	CodeTooMany      = casework.CodeTooMany        // the person has as many as one may have
	CodeGuardian     = "guardian_invalid"          // nobody, or the child itself
	CodeSealed       = "sealed_invalid"            // not what the vault makes
	CodeSymptoms     = "symptoms_invalid"          // a symptom or temperature that cannot be
	CodeUnknownFact  = "unknown_fact"              // a correction names what is not held here
	CodeNeedsRelease = "restriction_needs_release" // a correction names a restriction
	CodeDocument     = "rule_set_invalid"          // the document of a rule set has faults
	CodeVersionTaken = "version_taken"             // the version is published with another document
	CodeJoin         = "join_invalid"              // a document is joined to itself, or the pair is out of order
	CodeTest         = "test_invalid"              // not a tube, or not the time of a swab

	CodeListUnknown   = "list_unknown"           // no such list is held here
	CodeListWithdrawn = "list_withdrawn"         // it was withdrawn
	CodeListEmpty     = "list_empty"             // an approval of nothing
	CodeAppealUnknown = "appeal_unknown"         // no such appeal of the person is held here
	CodeAppealClosed  = "appeal_closed"          // it has its answer
	CodeTaskUnknown   = casework.CodeTaskUnknown // no such task is held here
	CodeTaskClosed    = casework.CodeTaskClosed  // it is known who the lead is, or that it leads to nobody
	CodeTaskTaken     = casework.CodeTaskTaken   // somebody else is in charge
	CodeNotInCharge   = casework.CodeNotInCharge // who acts has not claimed the task
	CodeAct           = casework.CodeAct         // the act does not apply to a task of this kind

	CodeJoinNotHereYet = "join_not_here_yet" // accepted; it will hold when the join arrives
)

// Bounds of a fact. A row outside them is refused.
const (
	MaxText         = 64  // characters of operators, references, names
	MaxSentence     = 300 // characters of a reason or an evidence
	MaxSealed       = 1024
	MaxNamed        = 64  // restrictions that one release names
	MaxRestrictions = 256 // that a carrier accepts for one person
	MaxPeriod       = 366 * 24 * time.Hour
	// Skew is how far a stated time may lie ahead of the proposer's clock.
	Skew = casework.Skew
)

// epoch is the first moment a stated time can have.
var epoch = time.Date(2019, 12, 1, 0, 0, 0, 0, time.UTC).UnixMilli()

// judge validates one command. Its methods are named after the kinds of fact.
type judge struct {
	r       machine.Reader
	latest  int64 // the latest time a command may state, Unix ms
	id      displaypb.ID
	version uint32
}

func (j *judge) time(ms int64) bool { return ms >= epoch && ms <= j.latest }

// Length is the number of characters in a text, which MaxText and MaxSentence limit.
func Length(s string) int { return utf8.RuneCountInString(s) }

func (j *judge) text(s string, least, most int) bool {
	if j.version < versionCharacters {
		return len(s) >= least && len(s) <= most
	}
	return len(s) >= least && Length(s) <= most
}

// maxNote limits the bytes of an encrypted note with its name and telephone.
func (j *judge) maxNote() int {
	if j.version < versionCharacters {
		return MaxSealed
	}
	return 2 * MaxSealed
}

// IsDivision reports whether s can be the code of a division.
func IsDivision(s string) bool { return colour.IsDivision(s) }

// TwoPeople reports whether an approver is named who is not the operator.
func TwoPeople(operator, approver string) bool { return signer.TwoPeople(operator, approver) }

// checkSigners validates who made a decision, and returns an error code or "". A manual decision needs an operator and a
// different approver. A decision by rule needs an operator, which may be a service, and a known rule set.
func (j *judge) checkSigners(operator, approver, rule string, version uint32) string {
	switch {
	case !j.text(operator, 1, MaxText) || !j.text(approver, 0, MaxText) || !j.text(rule, 0, MaxText) || signer.Blank(operator):
		return CodeText
	case rule == "" && !TwoPeople(operator, approver):
		return CodeTwoPeople
	case rule != "" && !KnowsRule(j.r, rule, version):
		return CodeRule
	}
	return ""
}

func (j *judge) citizen(f *displaypb.CitizenApplied) (machine.Status, string) {
	switch {
	case !j.time(f.At):
		return machine.Rejected, CodeTime
	case !IsDivision(f.Division):
		return machine.Rejected, CodeDivision
	case !j.text(f.DocumentKind, 1, MaxText) || !j.text(f.KeyID, 1, MaxText):
		return machine.Rejected, CodeText
	case len(f.Sealed) < 28 || len(f.Sealed) > MaxSealed:
		return machine.Rejected, CodeSealed
	case f.Guardian == f.Person:
		return machine.Rejected, CodeGuardian
	}
	if _, ok := j.r.Get(stored.CitizenKey(f.Person, f.At, j.id)); ok {
		return machine.Duplicate, ""
	}
	return machine.Accepted, ""
}

func (j *judge) declared(f *displaypb.Declared) (machine.Status, string) {
	switch {
	case !j.time(f.At):
		return machine.Rejected, CodeTime
	case f.Symptoms&^displaypb.AllSymptoms != 0 || f.Temperature != 0 && (f.Temperature < 300 || f.Temperature > 450):
		return machine.Rejected, CodeSymptoms
	case !j.text(f.Declarant, 0, MaxText):
		return machine.Rejected, CodeText
	}
	if stored.RecordOf(j.r, f.Person).Has(declaredTag(f), stored.OrderedKey(f.At, j.id)) {
		return machine.Duplicate, ""
	}
	return machine.Accepted, ""
}

func (j *judge) restricted(f *displaypb.Restricted) (machine.Status, string) {
	if code := j.checkRestricted(f); code != "" {
		return machine.Rejected, code
	}
	if !j.time(f.At) || f.From < epoch {
		return machine.Rejected, CodeTime
	}
	if code := j.checkSigners(f.Operator, f.Approver, f.Rule, f.RuleVersion); code != "" {
		return machine.Rejected, code
	}
	rec := stored.RecordOf(j.r, f.Person)
	switch {
	case rec.Has(stored.TagRestricted, j.id[:]):
		return machine.Duplicate, ""
	case j.countRestrictions(rec) >= MaxRestrictions:
		return machine.Rejected, CodeTooMany
	}
	return machine.Accepted, ""
}

// countRestrictions returns how many of a person's restrictions count towards MaxRestrictions.
func (j *judge) countRestrictions(rec stored.Record) (n int) {
	if n = rec.Count(stored.TagRestricted); n < MaxRestrictions || j.version < versionJoins {
		return n
	}
	var s State
	s.fill(rec)
	for i := 1; i < len(s.order); i++ { // a reference counts once
		if event.SameReference(&s.Held[s.order[i-1]].Fact, &s.Held[s.order[i]].Fact) {
			n--
		}
	}
	return n
}

// checkRestricted runs the checks that need neither the clock nor the store.
func (j *judge) checkRestricted(f *displaypb.Restricted) string {
	switch {
	case f.Level < displaypb.Yellow || f.Level > displaypb.Purple:
		return CodeLevel
	case f.Cause.String() == "unknown":
		return CodeCause
	case !j.text(f.Evidence, 1, MaxSentence) || !j.text(f.Reference, 0, MaxText):
		return CodeText
	case !IsDivision(f.Source):
		return CodeDivision
	case f.Scope != "national" && f.Scope != "province" && !IsDivision(f.Scope):
		return CodeScope
	case f.Until <= f.From || f.Until-f.From > MaxPeriod.Milliseconds():
		return CodePeriod
	}
	return ""
}

func (j *judge) released(f *displaypb.Released) (machine.Status, string) {
	named := f.Restrictions
	switch {
	case !stored.Ascending(named, MaxNamed):
		return machine.Rejected, CodeNoNames
	case !j.text(f.Reason, 1, MaxSentence) || !j.text(f.Evidence, 1, MaxSentence):
		return machine.Rejected, CodeText
	case !IsDivision(f.Source):
		return machine.Rejected, CodeDivision
	case !j.time(f.At):
		return machine.Rejected, CodeTime
	}
	if code := j.checkSigners(f.Operator, f.Approver, f.Rule, f.RuleVersion); code != "" {
		return machine.Rejected, code
	}
	rec := stored.RecordOf(j.r, f.Person)
	status, code := machine.Duplicate, ""
	for _, id := range named {
		if !rec.Has(stored.TagReleased, id[:]) {
			status = machine.Accepted
		}
		if !rec.Has(stored.TagRestricted, id[:]) {
			code = CodeNotHereYet
		}
	}
	if id := decisions.ReleaseID(*f); status == machine.Duplicate || rec.Has(stored.TagRelease, id[:]) {
		status, code = machine.Duplicate, ""
	}
	return status, code
}

func (j *judge) ruleSet(f *displaypb.RuleSetPublished) (machine.Status, string) {
	rs, err := colour.ParseRuleSet(f.Document)
	switch {
	case err != nil || rs.Name != f.Name || rs.Version != f.Version || rs.EffectiveFrom.UnixMilli() != f.EffectiveFrom || f.Version == 0:
		return machine.Rejected, CodeDocument
	case (rs.AreaRefresh != colour.AreaRefresh{} || rs.Trips != colour.Trips{}) && j.version < versionAreas: // as a build that cannot read it
		return machine.Rejected, CodeDocument
	case (rs.Grace != colour.Grace{} || rs.ValidityInTokens != nil) && j.version < versionGrace:
		return machine.Rejected, CodeDocument
	case !j.time(f.At) || f.EffectiveFrom < epoch:
		return machine.Rejected, CodeTime
	case !IsDivision(f.Source):
		return machine.Rejected, CodeDivision
	}
	if code := j.checkSigners(f.Operator, f.Approver, "", 0); code != "" {
		return machine.Rejected, code
	}
	if _, ok := j.r.Get(stored.RuleSetKey(f.EffectiveFrom, f.Version, j.id)); ok {
		return machine.Duplicate, ""
	}
	if KnowsRule(j.r, f.Name, f.Version) {
		return machine.Rejected, CodeVersionTaken
	}
	return machine.Accepted, ""
}

func (j *judge) guardian(f *displaypb.GuardianBound) (machine.Status, string) {
	switch {
	case f.Guardian == (displaypb.Person{}) || f.Guardian == f.Person:
		return machine.Rejected, CodeGuardian
	case !j.time(f.At):
		return machine.Rejected, CodeTime
	case !j.text(f.Operator, 0, MaxText):
		return machine.Rejected, CodeText
	case stored.RecordOf(j.r, f.Person).Has(stored.TagGuardian, stored.OrderedKey(f.At, j.id)):
		return machine.Duplicate, ""
	}
	return machine.Accepted, ""
}

func (j *judge) corrected(f *displaypb.Corrected) (machine.Status, string) {
	switch {
	case !j.text(f.Operator, 1, MaxText) || !j.text(f.Reason, 1, MaxSentence):
		return machine.Rejected, CodeText
	case !j.time(f.At):
		return machine.Rejected, CodeTime
	}
	rec := stored.RecordOf(j.r, f.Person)
	switch {
	case rec.Has(stored.TagWithdrawn, f.Target[:]):
		return machine.Duplicate, ""
	case rec.Has(stored.TagRestricted, f.Target[:]):
		return machine.Rejected, CodeNeedsRelease
	case !rec.Names(f.Target) && !stored.HoldsCitizen(j.r, f.Person, f.Target):
		return machine.Rejected, CodeUnknownFact
	}
	return machine.Accepted, ""
}
