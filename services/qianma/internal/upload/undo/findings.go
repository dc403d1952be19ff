package undo

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"qianma/cluster/fact"
	"qianma/cluster/problem"
	"qianma/internal/api/nucleicapi"
	"qianma/internal/sheet"
	"qianma/nucleic/nucleicpb"
	"qianma/services/qianma/internal/cli/term"
)

// A finding of another disease cannot be voided by a correction. It is withdrawn in its lab's name instead.

// withdrawal returns the report that withdraws a finding.
func (r *row) withdrawal() nucleicapi.Finding {
	m := &r.finding.Result
	return nucleicapi.Finding{
		Tube: string(m.Tube), Lab: string(m.Lab), Disease: string(r.finding.Disease), Test: string(r.finding.Test),
		Status: nucleicpb.StatusWithdrawn.String(), Outcome: m.Outcome.String(),
		TestedAt: formatMillis(m.TestedAt), ReportedAt: formatMillis(m.ReportedAt), Operator: r.body.Operator,
	}
}

func findingKey(m *nucleicpb.Found) string {
	return fmt.Sprintf("%q %q %q %s", m.Disease, m.Test, m.Value, resultKey(&m.Result))
}

func (l *ledger) addFinding(o fact.Origin, at time.Time, f *nucleicpb.Fact) {
	m := &f.Found.Result
	l.findings[string(m.Tube)] = append(l.findings[string(m.Tube)], &f.Found)
	if at.After(l.to) {
		l.protect(&f.Found)
	}
	if m.Status == nucleicpb.StatusWithdrawn {
		l.withdrawn[string(m.Tube)] = append(l.withdrawn[string(m.Tube)], &f.Found)
		return
	}
	if l.picks(at, map[string]string{"lab": string(m.Lab), "operator": string(m.Operator)}) && !l.sparesHeld(m) && !l.spares(findingKey(&f.Found)) {
		l.selectRow([]byte(findingKey(&f.Found)), row{
			at: at, carrier: o.Carrier, finding: &f.Found,
			shown: []string{string(m.Tube), string(m.Lab), fmt.Sprintf("%s/%s %s", f.Found.Disease, f.Found.Test, m.Outcome), term.Time(time.UnixMilli(m.TestedAt))},
		})
	}
}

// protect records a finding that must stay in effect.
func (l *ledger) protect(m *nucleicpb.Found) {
	tube := string(m.Result.Tube)
	l.protected[tube] = append(l.protected[tube], m)
}

// checkWithdrawal returns an error if withdrawing m would also withdraw a protected finding.
func (l *ledger) checkWithdrawal(m *nucleicpb.Found) error {
	var reports []nucleicpb.Resulted
	protected := l.protected[string(m.Result.Tube)]
	if prefix, ok := nucleicpb.CutSiteTube(string(m.Result.Tube)); ok { // --keep has the number without its site suffix
		protected = slices.Concat(protected, l.protected[prefix])
	}
	for _, other := range protected {
		if other.SameTest(m) {
			reports = append(reports, other.Result)
		}
	}
	w := m.Result
	w.Status = nucleicpb.StatusWithdrawn
	after := nucleicpb.Amend(nil, append(slices.Clone(reports), w))
	for i, r := range nucleicpb.Amend(nil, reports) {
		if r.Outcome != after[i].Outcome {
			return problem.New(problem.Invalid, fmt.Sprintf("in tube %s the withdrawal would take the fixed finding along; "+
				"upload that with the status corrected and a later reported_at than the wrong one's, and name that file with --keep", w.Tube), "")
		}
	}
	return l.checkEarlier(m, w)
}

// checkEarlier returns an error if an earlier report that is not negative would count without the wrong rows,
// but would not count after the withdrawal w of m. A withdrawal does not restore a report that a correction
// has replaced.
func (l *ledger) checkEarlier(m *nucleicpb.Found, w nucleicpb.Resulted) error {
	var right, wrong []nucleicpb.Resulted
	for _, other := range l.findings[string(w.Tube)] {
		switch _, selected := l.rows[findingKey(other)]; {
		case !other.SameTest(m) || !bytes.Equal(other.Result.Lab, w.Lab):
		case selected:
			wrong = append(wrong, other.Result)
		default:
			right = append(right, other.Result)
		}
	}
	after := nucleicpb.Amend(nil, append(slices.Concat(right, wrong), w))
	for i, r := range nucleicpb.Amend(nil, right) {
		if r.Outcome.Gravity() > after[i].Outcome.Gravity() {
			return problem.New(problem.Invalid, fmt.Sprintf("in tube %s the lab's earlier report would not count after the withdrawal; "+
				"upload that with the status corrected and a later reported_at than the wrong one's, and name that file with --keep", w.Tube), "")
		}
	}
	return nil
}

// isWithdrawn reports whether the withdrawal that an undo would send for m already exists.
func (l *ledger) isWithdrawn(m *nucleicpb.Found) bool {
	return slices.ContainsFunc(l.withdrawn[string(m.Result.Tube)], func(w *nucleicpb.Found) bool {
		a, b := &w.Result, &m.Result
		return w.SameTest(m) && bytes.Equal(a.Lab, b.Lab) && a.Outcome == b.Outcome && a.TestedAt == b.TestedAt && a.ReportedAt >= b.ReportedAt
	})
}

// addOtherDiseaseSwab adds a swab for another disease. Its correction has the sampling time, so it voids no other swab.
func (l *ledger) addOtherDiseaseSwab(o fact.Origin, at time.Time, m *nucleicpb.Sampled) {
	tube := string(m.Tube)
	if m.Void != nil {
		l.voidSwabs[tube] = append(l.voidSwabs[tube], m.Void.Registered())
	}
	s := m.Swab.Registered()
	s.Tube = m.Tube
	if len(s.Person) != nucleicpb.PersonSize || nucleicpb.IsNameless(s.Person) || s.Again != 0 { // with Again, nucleic has repeated an earlier swab
		return
	}
	if m.Void == nil && l.picksSwab(at, &s) && !l.spares(swabKey(&s)) {
		r := rowOfSwab(o, at, &s)
		r.sampled, r.body.SampledAt = &s, formatMillis(s.SampledAt)
		l.selectRow([]byte(identityOfSampled(&s)), r)
	}
	l.otherSwabs[tube] = append(l.otherSwabs[tube], s)
}

func identityOfSampled(s *nucleicpb.Registered) string {
	return fmt.Sprintf("%q %x %d %d", s.Tube, s.Person, s.Rev(), s.SampledAt)
}

// checkVoid returns an error if voiding a COVID-19 swab would also void an unselected swab for another
// disease.
func (l *ledger) checkVoid(r *row) error {
	swabs, voided := l.otherSwabs[r.body.Tube], l.voidRevisions[r.body.Tube+"/"+string(r.person[:])]
	for _, s := range swabs {
		if !bytes.Equal(s.Person, r.person[:]) || s.Rev() > r.body.Revision || s.Rev() <= voided || l.isVoidSwab(&s) {
			continue
		}
		revises := func(o nucleicpb.Registered) bool { return o.Rev() > s.Rev() && o.Near(s.Person, s.SampledAt) }
		if _, selected := l.rows[identityOfSampled(&s)]; !selected && !slices.ContainsFunc(swabs, revises) {
			return problem.New(problem.Invalid, fmt.Sprintf("in tube %s the correction would void the person's swab for another disease too; "+
				"upload that with --set revision=%d, and name that file with --keep", r.body.Tube, r.body.Revision+1), "")
		}
	}
	return nil
}

// isVoidSwab reports whether a swab for another disease has been voided individually.
func (l *ledger) isVoidSwab(s *nucleicpb.Registered) bool {
	return slices.ContainsFunc(l.voidSwabs[string(s.Tube)], func(v nucleicpb.Registered) bool { return v.Near(s.Person, s.SampledAt) && v.Rev() >= s.Rev() })
}

// published returns a function that fetches, once, the tests with which the files of --keep are read.
func (c *Command) published(ctx context.Context) func() *sheet.Published {
	return sync.OnceValue(func() *sheet.Published {
		p, err := c.Find(ctx)
		if err != nil {
			return sheet.NotKnown
		}
		res, err := p.API("", requestTimeout).Try(ctx, nucleicapi.ListTests().At(subsystems[c.Kind]).Request())
		if err == nil {
			if tests, err := sheet.ParsePublished(res.Body); err == nil {
				return tests
			}
		}
		return sheet.NotKnown
	})
}

func showFindings(out *term.Output, rows []row) {
	if slices.ContainsFunc(rows, func(r row) bool { return r.finding != nil }) {
		out.Println("findings of other diseases are withdrawn in their lab's name, with its earlier negatives of the same test; to have one count again, send it as corrected with a later time of report")
	}
}
