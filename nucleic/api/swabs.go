package api

import (
	"context"
	"encoding/json"
	"slices"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/nucleic/nucleicpb"
	"qianma/nucleic/rules"
)

var (
	errSwabsUnknown = problem.New(problem.Unavailable, "this carrier may not have the swabs of these tubes yet", "ask the other carrier")
	errNotSwabs     = problem.New(problem.Malformed, "not a question about swabs", "check that both processes run versions that belong together")
)

// usualPool is about how many swabs a tube has.
const usualPool = 10

// Swabs answers nucleicpb.MethodSwabs. An empty tube ends its people's tasks, so a stale view returns an error instead.
func (a *API) Swabs(ctx context.Context, request []byte) ([]byte, error) {
	var tubes []string
	if json.Unmarshal(request, &tubes) != nil || len(tubes) > nucleicpb.MaxSwabTubes {
		return nil, errNotSwabs
	}
	q := &query{api: a, ctx: ctx, views: map[int]machine.View{}}
	return q.answerSwabs(tubes, make([]nucleicpb.Swab, 0, usualPool*len(tubes)))
}

// Places answers nucleicpb.MethodPlaces. A round asks it about most residents, so it reads one row for each.
func (a *API) Places(ctx context.Context, request []byte) ([]byte, error) {
	var asked []nucleicpb.Swab
	if json.Unmarshal(request, &asked) != nil || len(asked) > nucleicpb.MaxSwabTubes {
		return nil, errNotSwabs
	}
	q := &query{api: a, ctx: ctx, views: map[int]machine.View{}}
	codes := mapSlice(asked, func(s *nucleicpb.Swab) []byte { return []byte(s.Tube) })
	q.prefetchCodes(codes, func(ahead machine.Reader, code []byte) { rules.ReadMember(ahead, code, nil) })
	found := make([]nucleicpb.Swab, 0, len(asked))
	var missedTubes []string
	for i, s := range asked {
		m := rules.ReadMember(q.view(a.shardOf(codes[i])), codes[i], s.Person)
		if m.Live && m.SampledAt == s.SampledAt {
			s.Division, s.Outlives = q.countyOf(&m.Registered), m.Outlives
			found = append(found, s)
		} else {
			missedTubes = append(missedTubes, s.Tube)
		}
	}
	return q.answerSwabs(slices.Compact(missedTubes), found)
}

// answerSwabs adds the swabs of some tubes to an answer, and closes the query.
func (q *query) answerSwabs(tubes []string, swabs []nucleicpb.Swab) ([]byte, error) {
	q.prefetch(mapSlice(tubes, func(code *string) rules.Entry { return rules.Entry{Tube: []byte(*code)} }))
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
		if q.api.enforced {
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
