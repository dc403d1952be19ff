package api

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/retention"
	"qianma/cluster/web"
	"qianma/internal/domain/identity"
	"qianma/nucleic/internal/findings"
	"qianma/nucleic/nucleicpb"
	"qianma/nucleic/rules"
)

// A rejected positive or inconclusive result is stored under a held code: its number, with a suffix that names the cause
// and differs by lab, test and owner. No swab has such a code, so the result changes no colour, and is a stray for the
// lab's county. The owner is the row's patient, or else its site, written as the suffix of their waiting code.

// heldCode returns the code under which a lab's rejected result is stored. The owner may be "".
func heldCode(number, lab string, testedAt int64, owner, cause string) []byte {
	code := []byte(nucleicpb.SiteTube(fmt.Sprint(lab, " ", testedAt, owner), number))
	prefix, _ := nucleicpb.CutSiteTube(string(code))
	copy(code[len(prefix):], cause)
	return code
}

// isHeldFor reports whether a result is stored under this owner's held code.
func isHeldFor(code string, held *nucleicpb.Resulted, owner string) bool {
	number, _ := nucleicpb.NumberOf(code)
	return nucleicpb.IsHeldCode(code) && code == string(heldCode(number, string(held.Lab), held.TestedAt, owner, nucleicpb.CauseOf(code)))
}

func suffixOf(code string) string {
	prefix, _ := nucleicpb.CutSiteTube(code)
	return code[len(prefix):]
}

func patientOwner(patient []byte) string { return suffixOf(string(patientCode(nil, patient))) }

func siteOwner(site string) string { return suffixOf(nucleicpb.SiteTube(site, "")) }

// ownerOf returns the owner of a rejected report. It avoids an ID number that the corrected row is likely to change.
func (a *API) ownerOf(r *report, cause string) string {
	if cause == nucleicpb.CausePatient && r.site != "" {
		return siteOwner(r.site)
	}
	if patient, flags, bad := a.resolvePerson(&r.named); bad == nil && (flags&^identity.OtherKind).Doubt() == "" {
		return patientOwner(patient[:])
	}
	if r.site != "" {
		return siteOwner(r.site)
	}
	return ""
}

// needsOffice reports whether a result requires an office to trace and call a person.
func needsOffice(m *nucleicpb.Resulted) bool {
	found := m.Outcome == nucleicpb.OutcomePositive || m.Outcome == nucleicpb.OutcomeInconclusive
	return found && m.Status != nucleicpb.StatusWithdrawn
}

// causeOfRejection returns the cause with which a rejected report is held, or "" if the rejection needs no task.
func (s *submission) causeOfRejection(code problem.Code) string {
	switch code {
	case numberAmbiguous:
		return nucleicpb.CauseSites
	case otherPatient:
		return nucleicpb.CausePatient
	case heldBySender:
		return nucleicpb.CauseFault
	case problem.ScopeForbidden, problem.NameContradicts: // often the lab's name in place of its ID
		if c := s.visit.Caller; c == nil || c.Unit == "" { // heldResult would have to trust the row's lab
			return ""
		}
	case notNucleicAcid, wrongKind, retention.CodeExpired, rules.ResultVoid, rules.ReceptionDiffers, rules.ProposalEnded, rules.UpgradeUnfinished:
		return "" // it is not meant to count, or an office has seen it
	}
	return nucleicpb.CauseFault
}

// salvage keeps the readable fields of a result or finding that was rejected before it became a report.
func (s *submission) salvage(kind nucleicpb.Kind, raw []byte) {
	if n := len(s.reports); n > 0 && s.reports[n-1].row == s.row {
		return
	}
	var cells map[string]json.RawMessage
	if json.Unmarshal(raw, &cells) != nil {
		return
	}
	text := func(name string) (value string) {
		if json.Unmarshal(cells[name], &value) != nil {
			return string(cells[name]) // a barcode may come as a number
		}
		return value
	}
	when := func(name string) int64 {
		var t web.Time
		if web.Decode(cells[name], &t) != nil {
			return 0
		}
		return millis(t)
	}
	if nucleicpb.NotNucleicAcid(text("method")) {
		return
	}
	status, _ := nucleicpb.ParseStatus(text("status"))
	m := nucleicpb.Resulted{
		Tube: []byte(text("tube")), Status: status, Outcome: likelyOutcome(text("outcome")),
		TestedAt: when("tested_at"), ReportedAt: when("reported_at"),
	}
	var lab string
	_ = json.Unmarshal(cells["lab"], &lab) // heldResult falls back on the sender's
	m.Lab = []byte(lab)
	r := report{row: s.row, result: m, site: text("site"), refused: true}
	_ = json.Unmarshal(raw, &r.named) // ownerOf checks it
	if kind == nucleicpb.KindFound {
		r.finding = &nucleicpb.Found{Disease: []byte(text("disease")), Test: []byte(text("test"))}
	}
	s.reports = append(s.reports, r)
}

// likelyOutcome reads the outcome of a rejected row, which may be in the lab's own words.
func likelyOutcome(text string) nucleicpb.Outcome {
	text = strings.ToLower(text)
	has := func(words ...string) bool {
		return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(text, word) })
	}
	switch {
	case has("阳", "陽", "pos", "+"), has("检出", "detected") && !has("未", "not", "un", "non"):
		return nucleicpb.OutcomePositive
	case has("疑", "inconclusive", "indeterminate", "equivocal"):
		return nucleicpb.OutcomeInconclusive
	}
	return outcomeOf(text)
}

// holdPositives returns the marker that stores the rejected positives among a request's reports, and tells their sender.
func (a *API) holdPositives(s *submission, o web.Options) marker {
	return func(r *http.Request, _ []row, outcomes []web.Outcome) error {
		var held []row
		var rejected []*web.Outcome
		for i := range s.reports {
			report := &s.reports[i]
			outcome := &outcomes[report.row]
			why := rejectionOf(outcome)
			if why == nil || !needsOffice(&report.result) {
				continue
			}
			if cause := s.causeOfRejection(why.Code); cause != "" {
				held, rejected = append(held, a.heldRow(s, report, cause)), append(rejected, outcome)
			}
		}
		if held == nil {
			return nil
		}
		o.HasKey = false // the key is that of the request's own rows, and a held result repeats harmlessly
		var stored []web.Outcome
		err := a.refuseCounted(r.Context(), held)
		if err == nil {
			_, stored, err = a.intake.Many(r.Context(), o, held)
		}
		if err != nil {
			return problem.Wrap(err, problem.Unknown, "a positive was rejected, and its task may not be stored", "send the same request again with the same Idempotency-Key")
		}
		for i, outcome := range rejected {
			if rejectionOf(&stored[i]) == nil {
				outcome.Problem = waitingPositive(rejectionOf(outcome))
			}
		}
		return nil
	}
}

// refuseCounted rejects the held reports of diseases without an outbreak. They would open no task, and the
// corrected row would be counted a second time.
func (a *API) refuseCounted(ctx context.Context, held []row) error {
	outcomes, err := a.dryRun(ctx, held)
	for i := range outcomes {
		if outcomes[i].Code == findings.Counted {
			held[i].Problem = explain(heldBySender)
		}
	}
	return err
}

func (a *API) heldRow(s *submission, r *report, cause string) row {
	m := a.heldResult(s, &r.result, a.ownerOf(r, cause), cause)
	if r.finding == nil {
		return a.rowOfReport(s, m, nil)
	}
	found := &nucleicpb.Found{Disease: r.finding.Disease, Test: r.finding.Test, Digest: findings.Uncounted[:]} // its value may be the fault
	return a.rowOfReport(s, m, found)
}

// rejectionOf returns why a row was rejected, or nil.
func rejectionOf(o *web.Outcome) *problem.Problem {
	switch o.Status {
	case machine.Accepted, machine.Duplicate, machine.Conflicts:
		return nil
	}
	return cmp.Or(o.Problem, explain(o.Code))
}

func waitingPositive(why *problem.Problem) *problem.Problem {
	remarked := why.With("remark", positiveHeld)
	remarked.Message += "; a POSITIVE or inconclusive result is waiting and colours nobody, so an office has a task until the row is sent again"
	return remarked
}

// heldResult builds a valid first result from the valid fields of a rejected result. Without a valid time it uses
// the start of the current hour, so that a retry is a duplicate.
func (a *API) heldResult(s *submission, m *nucleicpb.Resulted, owner, cause string) *nucleicpb.Resulted {
	now := a.now()
	valid := func(at int64) int64 {
		if at < rules.Epoch || at > now {
			return 0
		}
		return at
	}
	lab := string(m.Lab)
	if c := s.visit.Caller; c != nil && c.Unit != "" {
		lab = c.Unit
	}
	lab = cmp.Or(lab, "unknown")
	number := nucleicpb.HeldNumber(m.Tube)
	tested := cmp.Or(valid(m.TestedAt), valid(m.ReportedAt), hourOf(now))
	held := &nucleicpb.Resulted{
		Tube: heldCode(number, lab, tested, owner, cause), Lab: []byte(lab), Revision: 1, Outcome: m.Outcome,
		TestedAt: tested, ReportedAt: max(tested, cmp.Or(valid(m.ReportedAt), hourOf(now))), DoorAt: now,
	}
	keepNumber(held, number)
	return held
}

func hourOf(at int64) int64 { return at - at%time.Hour.Milliseconds() }

// wasPlacedSince reports whether the lab has a copy of a held result under an ordinary code of the same number
// and owner. That copy has the task from then on, also if the lab withdraws it. It does the same for a waiting finding.
func (q *query) wasPlacedSince(code string, held *nucleicpb.Resulted) bool {
	if _, hasSuffix := nucleicpb.NumberOf(code); !hasSuffix {
		return false
	}
	number, _ := cutNumber(code, held.Operator)
	codes := q.codesOf(number, true)
	if bare, hasSuffix := nucleicpb.NumberOf(number); hasSuffix {
		codes = append(codes, q.codesOf(bare, true)...)
	}
	hasNoTime := held.TestedAt == hourOf(held.DoorAt) || isMidnight(held.TestedAt)
	isCopy := func(r nucleicpb.Resulted) bool {
		amends := !r.IsFirst() && r.TestedAt == held.TestedAt
		sameTime := r.TestedAt == held.TestedAt || r.ReportedAt == held.TestedAt
		isRedated := hasNoTime && r.DoorAt > held.DoorAt && !nucleicpb.Stale(r.TestedAt, held.DoorAt)
		repeats := r.Outcome == held.Outcome && (sameTime || isRedated)
		return bytes.Equal(r.Lab, held.Lab) && (amends || repeats)
	}
	isOwner := func(owner string) bool { return isHeldFor(code, held, owner) || owner == suffixOf(code) }
	isOwners := func(s nucleicpb.Specimen) bool {
		return isOwner(patientOwner(s.Person)) || isOwner(siteOwner(string(s.Site)))
	}
	hasOwnersSwab := func(other []byte) bool { return slices.ContainsFunc(q.label(other).Swabs, isOwners) }
	mayBeWrongPatient := nucleicpb.CauseOf(code) == nucleicpb.CausePatient && !slices.ContainsFunc(codes, hasOwnersSwab)
	fitsAnybody := isOwner("") || mayBeWrongPatient
	return slices.ContainsFunc(codes, func(other []byte) bool {
		if nucleicpb.IsHeldCode(string(other)) || string(other) == code {
			return false
		}
		hasSameOwner := fitsAnybody || isOwner(suffixOf(string(other))) || hasOwnersSwab(other)
		return hasSameOwner && slices.ContainsFunc(reportsIn(q.label(other)), isCopy)
	})
}
