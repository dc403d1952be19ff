package api

import (
	"context"
	"encoding/json"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/nucleic/nucleicpb"
	"qianma/nucleic/rules"
)

var errSwabsUnknown = problem.New(problem.Unavailable, "this carrier may not have the swabs of these tubes yet", "ask the other carrier")

// usualPool is about how many swabs a tube has.
const usualPool = 10

// Swabs answers nucleicpb.MethodSwabs. An empty tube ends its people's tasks, so a stale view returns an error instead.
func (a *API) Swabs(ctx context.Context, request []byte) ([]byte, error) {
	var tubes []string
	if json.Unmarshal(request, &tubes) != nil || len(tubes) > nucleicpb.MaxSwabTubes {
		return nil, problem.New(problem.Malformed, "not a request of "+nucleicpb.MethodSwabs, "check that both processes run versions that belong together")
	}
	q, swabs := &query{api: a, ctx: ctx, views: map[int]machine.View{}}, make([]nucleicpb.Swab, 0, usualPool*len(tubes))
	q.prefetch(each(tubes, func(code *string) rules.Entry { return rules.Entry{Tube: []byte(*code)} }))
	q.prefetchSiteTubes(tubes, false)
	lacking := false
	for _, code := range tubes {
		t, ok := q.tube([]byte(code))
		if lacking = lacking || !ok || len(t.Members) == 0; !ok {
			continue
		}
		for _, m := range t.Members {
			if m.Live {
				swabs = append(swabs, nucleicpb.Swab{
					Tube: code, Person: m.Person, SampledAt: m.SampledAt, Division: q.countyOf(&m.Registered), Site: string(m.Site), Operator: string(m.Operator), Outlives: m.Outlives,
					Reassigned: t.Reassigned(&m.Registered),
				})
			}
		}
		for _, m := range t.VoidInPositives() {
			swabs = append(swabs, nucleicpb.Swab{Tube: code, Person: m.Person, SampledAt: m.SampledAt, Division: q.countyOf(&m), Outlives: m.Outlives, Void: true})
		}
		findStrays := t.Strays
		if a.enforced {
			findStrays = t.StraysAndDoubts
		}
		strays := append(findStrays(), q.lateRivals(t)...)
		swabs = q.appendUnmatched(swabs, t, strays)
		for _, m := range strays {
			swabs = append(swabs, nucleicpb.Swab{Tube: code, Person: make([]byte, nucleicpb.PersonSize), SampledAt: m.SampledAt, Division: q.countyOf(&m)})
		}
	}
	if err := q.close(); err != nil {
		return nil, err
	}
	if lacking && q.stale {
		return nil, errSwabsUnknown
	}
	return json.Marshal(swabs)
}
