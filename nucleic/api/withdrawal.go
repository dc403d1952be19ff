package api

import (
	"slices"

	"qianma/nucleic/nucleicpb"
	"qianma/nucleic/rules"
)

// untimed reports whether a report is a withdrawal that lacks a time, which the rules fill in from stored results.
func untimed(m *nucleicpb.Resulted) bool {
	return m.Status == nucleicpb.StatusWithdrawn && (m.TestedAt == 0 || m.ReportedAt == 0)
}

// dateWithdrawals dates each untimed withdrawal before the later rows that report the same test. A retry of the
// request finds those rows stored, and would otherwise retract them.
func (a *API) dateWithdrawals(s *submission, rows []row) {
	type subject struct{ tube, lab string }
	later := map[subject][]*nucleicpb.Resulted{}
	for i, one := range slices.Backward(rows) {
		f := new(nucleicpb.Fact)
		if _, err := f.Decode(nucleicpb.Unwrap(one.Command)); one.Problem != nil || err != nil {
			continue
		}
		m := f.Result()
		of := subject{string(m.Tube), string(m.Lab)}
		switch {
		case m.Status != nucleicpb.StatusWithdrawn:
			later[of] = append(later[of], m)
		case untimed(m) && dateBefore(m, later[of]):
			if rows[i] = a.rowOfReport(s, m, nil); rules.CheckResulted(m, noFutureLimit) != "" {
				rows[i] = row{Problem: explain(rules.WithdrawalUnclear)}
			}
		}
	}
}

// dateBefore moves w's report time before the reports of the same test, and reports whether the time changed.
func dateBefore(w *nucleicpb.Resulted, reports []*nucleicpb.Resulted) bool {
	before := w.ReportedAt
	for _, r := range reports {
		otherTest := w.TestedAt != 0 && nucleicpb.MoreThanApart(w.TestedAt, r.TestedAt)
		if !otherTest && (w.ReportedAt == 0 || w.ReportedAt >= r.ReportedAt) {
			w.ReportedAt = r.ReportedAt - 1
		}
	}
	return w.ReportedAt != before
}
