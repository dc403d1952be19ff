package api

import (
	"bytes"
	"context"
	"maps"
	"slices"
	"time"

	"qianma/nucleic/nucleicpb"
	"qianma/nucleic/rules"
)

// A result that arrives before its swab waits under a code derived from its patient or site, so that no other person's
// swab can take it. A booth's request does not look for such results. PlaceWaiting moves them to their swabs.

// Bounds of PlaceWaiting.
const (
	waitingMax     = 14 * 24 * time.Hour
	waitingListed  = 1000 // entries of the worklist in one call
	waitingPerCall = 100  // of those, the codes whose numbers are searched for
)

// patientCode returns the code under which a result waits for its patient's swab.
func patientCode(number, patient []byte) []byte {
	return []byte(nucleicpb.SiteTube("patient "+string(patient), string(number)))
}

// keepNumber appends a number to a result's Operator if the result's code has only a digest of it. The operator is
// dropped if both do not fit.
func keepNumber(m *nucleicpb.Resulted, number string) {
	if !isShortenedIn(string(m.Tube), number) {
		return
	}
	if len(m.Operator) == 0 || len(m.Operator)+len(" ")+len(number) > rules.MaxID {
		m.Operator = []byte(number)
		return
	}
	m.Operator = slices.Concat(m.Operator, []byte(" "+number))
}

// cutNumber undoes keepNumber. It returns the whole number in a code with a suffix, and the operator as it was sent.
func cutNumber(code string, operator []byte) (number string, sent []byte) {
	space := bytes.LastIndexByte(operator, ' ')
	if kept := string(operator[space+1:]); isShortenedIn(code, kept) {
		return kept, operator[:max(space, 0)]
	}
	number, _ = nucleicpb.NumberOf(code)
	return number, operator
}

func isShortenedIn(code, number string) bool {
	prefix, hasSuffix := nucleicpb.CutSiteTube(code)
	isLong := hasSuffix && len(prefix) <= len(number) && len(number) <= rules.MaxTube
	return isLong && prefix == nucleicpb.SiteTubePrefix(number)
}

// waiter is a waiting result whose swab has arrived.
type waiter struct {
	report
	code []byte
}

// PlaceWaiting scans one page of a shard's results without swabs. If a result's swab has arrived, it copies the result
// to that tube and withdraws the original. Pass next as after to continue; it is nil at the end of the list.
func (a *API) PlaceWaiting(ctx context.Context, shard int, after []byte) (next []byte, err error) {
	q := a.newQuery(ctx)
	q.local = true
	codes, next := q.waitingCodes(shard, after)
	byLab := q.findWaiters(codes)
	if err := q.close(); err != nil {
		return after, err
	}
	for _, lab := range slices.Sorted(maps.Keys(byLab)) {
		if err := a.resubmit(ctx, lab, byLab[lab]); err != nil {
			return next, err
		}
	}
	return next, nil
}

func (q *query) waitingCodes(shard int, after []byte) (codes [][]byte, next []byte) {
	now := q.api.now()
	span := rules.ResultsWithoutRegistration.Range(now-waitingMax.Milliseconds(), now+rules.Ahead.Milliseconds()+1)
	entries := span.List(q.view(shard), after, waitingListed)
	for i, e := range entries {
		if _, hasSuffix := nucleicpb.NumberOf(string(e.Tube)); hasSuffix && !nucleicpb.IsHeldCode(string(e.Tube)) {
			codes = append(codes, e.Tube)
		}
		if len(codes) == waitingPerCall || i == waitingListed-1 {
			return codes, e.Place
		}
	}
	return codes, nil
}

// findWaiters returns, by lab, the results under codes whose patient or site now has a swab.
func (q *query) findWaiters(codes [][]byte) map[string][]*waiter {
	var all []*waiter
	var reports []*report
	for _, code := range codes {
		t, held := q.tube(code)
		if !held || len(t.Members) > 0 {
			continue
		}
		for _, result := range t.Results {
			if !result.Voided {
				w := &waiter{report{result: result.Resulted}, code}
				number, operator := cutNumber(string(code), result.Operator)
				w.result.Tube, w.result.Operator, w.result.Again, w.result.Alone = []byte(number), operator, 0, 0
				all, reports = append(all, w), append(reports, &w.report)
			}
		}
	}
	q.findCodes(reports)
	byLab := map[string][]*waiter{}
	for _, w := range all {
		for _, c := range slices.DeleteFunc(q.claimsOn(&w.report), w.isEarlierUse) {
			if bytes.Equal(w.code, patientCode(w.result.Tube, c.Person)) {
				w.patient = c.Person
			} else if bytes.Equal(w.code, w.waitingCode(string(c.Site))) {
				w.site = string(c.Site)
			}
		}
		if w.patient != nil || w.site != "" {
			byLab[string(w.result.Lab)] = append(byLab[string(w.result.Lab)], w)
		}
	}
	return byLab
}

// resubmit resubmits a lab's waiting results in the lab's name, so that they need the same approval as the lab would.
func (a *API) resubmit(ctx context.Context, lab string, waiters []*waiter) error {
	s := &submission{ctx: ctx, stores: true}
	if a.enforced {
		s.envelope.By = []byte(lab)
	}
	for i, w := range waiters {
		w.row = i
		s.reports = append(s.reports, w.report)
	}
	rows := make([]row, len(waiters))
	if err := a.placeReports(s, rows); err != nil {
		return err
	}
	for i, w := range waiters {
		if bytes.Equal(s.reports[i].placed, w.code) { // the local replica saw a swab that the quorum read did not
			rows[i].Problem = explain(rules.TubeUnregistered)
		}
	}
	outcomes, err := a.commit(ctx, rows)
	if err != nil {
		return err
	}
	var withdrawals []row
	for i, w := range waiters {
		if !isRejected(outcomes[i]) {
			m := w.result
			m.Tube, m.Status, m.ReportedAt, m.DoorAt = w.code, nucleicpb.StatusWithdrawn, m.ReportedAt+1, a.now()
			withdrawals = append(withdrawals, a.rowOf(w.code, &nucleicpb.Amended{Result: m}))
		}
	}
	_, err = a.commit(ctx, withdrawals)
	return err
}
