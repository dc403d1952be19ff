package api

import (
	"bytes"
	"net/http"
	"slices"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/nucleic/internal/findings"
	"qianma/nucleic/nucleicpb"
	"qianma/nucleic/rules"
)

// marker changes the outcomes of a batch after the rules have validated it.
type marker func(r *http.Request, rows []row, outcomes []web.Outcome) error

func markAll(marks []marker, r *http.Request, rows []row, outcomes []web.Outcome) error {
	for _, mark := range marks {
		if err := mark(r, rows, outcomes); err != nil {
			return err
		}
	}
	return nil
}

// aloneCheck evaluates alone_at for one batch of registrations. A result need not name its patient, so a sender that
// knows the patient asks, along with the swab, whether a result with those times could count for another person.
type aloneCheck struct {
	api    *API
	stores bool              // false for a dry run
	listed uint32            // 1: the tubes go on their site's list of the day
	times  [][]*web.Time     // by row; a nil time is not known
	row    batchRegistration // the row being read
}

type batchRegistration struct {
	registration
	AloneAt []*web.Time `json:"alone_at"`
}

var errNotAlone = problem.New(problem.Code(findings.TubeShared), "somebody else has a swab under this barcode, and a result with these times could count for them",
	"check the specimen's number and its times of collection, reception and test; have the site void the swab that is wrong")

func (c *aloneCheck) read(s *submission, raw []byte) (row, error) {
	in := &c.row
	*in = batchRegistration{}
	err := web.Decode(raw, in)
	if c.times = append(c.times, in.AloneAt); err != nil {
		return row{}, err
	}
	in.listed = c.listed
	return c.api.registration(s, &in.registration), nil
}

// mark rereads the barcodes for each request, so that a retry stays a conflict for as long as its cause remains.
func (c *aloneCheck) mark(r *http.Request, rows []row, outcomes []web.Outcome) error {
	swabs, byShard := map[int]nucleicpb.Registered{}, map[int][]int{}
	for i, times := range c.times {
		taken := outcomes[i].Status == machine.Accepted || outcomes[i].Status == machine.Duplicate
		if len(times) == 0 || rows[i].Problem != nil || !taken {
			continue
		}
		var f nucleicpb.Fact
		if _, err := f.Decode(nucleicpb.Unwrap(rows[i].Command)); err != nil {
			return err
		}
		if swabs[i] = f.Registered; f.Kind == nucleicpb.KindSampled {
			swabs[i] = f.Sampled.Swab.Registered()
		}
		byShard[rows[i].Shard] = append(byShard[rows[i].Shard], i)
	}
	if len(swabs) == 0 {
		return nil
	}
	err := c.api.read(r, func(q *query) error {
		for shard, part := range byShard {
			view := q.view(shard)
			machine.Prefetch(view, func(ahead machine.Reader) {
				for _, i := range part {
					rules.ReadLabel(ahead, swabs[i].Tube)
				}
			})
			for _, i := range part {
				s := swabs[i]
				isOther := func(o *nucleicpb.Registered) bool { return !bytes.Equal(o.Person, s.Person) }
				if reachesOthers(rules.ReadLabel(view, s.Tube), &s, c.times[i], isOther, c.stores) {
					outcomes[i] = web.Outcome{Status: machine.Conflicts, Code: findings.TubeShared, Problem: errNotAlone}
				}
			}
		}
		return nil
	})
	if err != nil {
		return problem.Wrap(err, problem.Unavailable, "this process cannot read who else is in the tubes", "send the request again under its key: no row is stored twice")
	}
	return nil
}

// reachesOthers reports whether another person's swab is in the same use of the barcode as s, in the use at one of the
// times, or in a use between them. sent means that s was submitted, so it has a use even if l does not contain it.
func reachesOthers(l *nucleicpb.Label, s *nucleicpb.Registered, times []*web.Time, isOther func(*nucleicpb.Registered) bool, sent bool) bool {
	var all, others, span []int64
	for i := range l.Swabs {
		o := &l.Swabs[i]
		switch {
		case o.Void:
			continue
		case isOther(&o.Registered):
			others = append(others, o.SampledAt)
		case o.Near(s.Person, s.SampledAt): // use the stored time, not a duplicate's
			span = append(span, o.SampledAt)
		}
		all = append(all, o.SampledAt)
	}
	if len(others) == 0 || slices.Contains(times, nil) {
		return len(others) > 0
	}
	if len(span) == 0 && sent { // the swab was counted, but not stored
		all, span = append(all, s.SampledAt), append(span, s.SampledAt)
	}
	for _, t := range times {
		span = append(span, millis(*t), millis(*t)+nucleicpb.Skew.Milliseconds())
	}
	tests := slices.Clone(l.Results)
	for i := range l.Found {
		if m := &l.Found[i].Result; m.Status != nucleicpb.StatusWithdrawn {
			tests = append(tests, nucleicpb.Resulted{Revision: 1, TestedAt: m.TestedAt, ReportedAt: m.ReportedAt})
		}
	}
	slices.Sort(all)
	uses := nucleicpb.AppendUses(nil, all, tests)
	first, last := nucleicpb.UseAt(uses, slices.Min(span)), max(0, nucleicpb.UseAt(uses, slices.Max(span)))
	return slices.ContainsFunc(others, func(at int64) bool {
		use := nucleicpb.UseAt(uses, at)
		return first <= use && use <= last
	})
}
