package api

import (
	"slices"

	"qianma/nucleic/nucleicpb"
	"qianma/nucleic/rules"
)

// useAnswer is one use of a reused barcode.
type useAnswer struct {
	OpenedAt *string        `json:"opened_at"` // roughly when the first swab was taken; null for results that wait for a swab
	Outcome  string         `json:"outcome"`
	Members  []string       `json:"members"`
	Results  []resultAnswer `json:"results"`
}

// answerUses lists a tube's uses, the oldest first. It returns nil if there is only one use and every result
// belongs to it.
func answerUses(t *rules.Tube) []useAnswer {
	out := mapSlice(t.Uses, func(u *nucleicpb.Use) useAnswer {
		return useAnswer{OpenedAt: formatMillis(u.Opened), Outcome: u.Verdict.Outcome.String(), Members: []string{}, Results: []resultAnswer{}}
	})
	for i := range t.Members {
		if m := &t.Members[i]; m.Live {
			if k := nucleicpb.UseAt(t.Uses, m.SampledAt); k >= 0 && !slices.Contains(out[k].Members, personOf(m.Person)) {
				out[k].Members = append(out[k].Members, personOf(m.Person))
			}
		}
	}
	waiting := useAnswer{Outcome: nucleicpb.OutcomePending.String(), Members: []string{}}
	for i := range t.Results {
		m := &t.Results[i]
		if k := nucleicpb.UseOf(t.Uses, &m.Resulted); k >= 0 {
			out[k].Results = append(out[k].Results, answerResult(m))
		} else if !m.Voided {
			waiting.Results = append(waiting.Results, answerResult(m))
		}
	}
	if len(waiting.Results) > 0 && len(out) > 0 {
		out = append(out, waiting)
	}
	if len(out) < 2 {
		return nil
	}
	return out
}
