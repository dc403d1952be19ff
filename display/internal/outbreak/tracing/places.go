// Package tracing serves the RPCs by which the places subsystem reads display's data: the settings for trip
// cards, outbreaks, linked documents, and whether a person is a case (has their own positive from a lab). It
// also blocks the approval of a contact search's list after the case's positive is retracted.
package tracing

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strings"

	"qianma/cluster/access"
	"qianma/cluster/identity"
	"qianma/cluster/problem"
	"qianma/cluster/retention"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/disease"
	"qianma/display/internal/outbreak/areas"
	"qianma/display/internal/outbreak/outbreaks"
	"qianma/display/internal/service/core"
	"qianma/display/placespb"
	"qianma/display/rules"
	"qianma/middle-store/middlestorepb"
)

const (
	// caseLife is how long after the first positive a search can start.
	caseLife = 14 * retention.Day
	// episode is how far back a positive belongs to the same infection.
	episode = 28 * retention.Day
	// retestWithin is how long before a person's own positive a positive pool counts as the first sign of the case.
	retestWithin = 3 * retention.Day
)

// Method answers a call.
type Method = func(context.Context, []byte) ([]byte, error)

var errBehind = problem.New(problem.Unavailable, "this display is catching up", "ask another")

// TripsFrom gives placespb.Card.From.
type TripsFrom = func(context.Context, *access.Caller, identity.Person) (string, error)

// Methods returns the handlers of placespb's RPC methods, by method name.
func Methods(o *office.Office, board *areas.Board, declared *outbreaks.Board, tripsFrom TripsFrom) map[string]Method {
	method := func(answer func(context.Context, identity.Person) (any, error)) Method {
		return func(ctx context.Context, request []byte) ([]byte, error) {
			if o.AnyShard(o.IsUnknown) {
				return nil, errBehind
			}
			var p identity.Person
			copy(p[:], request)
			out, err := answer(ctx, p)
			if err != nil {
				return nil, err
			}
			return json.Marshal(out)
		}
	}
	return map[string]Method{
		placespb.MethodTerms: method(func(context.Context, identity.Person) (any, error) {
			t := o.RuleSets.Active(o.Now()).Trips
			return placespb.Terms{Days: t.Days, NoStars: t.NoStars, Risks: board.Risks()}, nil
		}),
		placespb.MethodOutbreaks: method(func(context.Context, identity.Person) (any, error) {
			r := declared.Recent(o.Now())
			if r == nil {
				return nil, errBehind
			}
			all, covid := r.Period, r.PeriodOf(disease.Covid)
			return placespb.Outbreaks{From: all.From, Until: all.Until, Revision: all.Revision, CovidFrom: covid.From, CovidUntil: covid.Until}, nil
		}),
		placespb.MethodDocuments: method(func(_ context.Context, p identity.Person) (any, error) {
			all, err := o.Documents(p)
			return plain(all), err
		}),
		placespb.MethodCard: func(ctx context.Context, request []byte) ([]byte, error) {
			var r placespb.Reader
			if err := json.Unmarshal(request, &r); err != nil {
				return nil, err
			}
			return method(func(ctx context.Context, p identity.Person) (any, error) {
				from, unread := tripsFrom(ctx, &access.Caller{Principal: r.Principal, Roles: access.RolesOf(access.Citizen), Persons: r.Persons}, p)
				all, err := o.Documents(p)
				return placespb.Card{Documents: plain(all), From: from}, cmp.Or(err, unread)
			})(ctx, r.Of[:])
		},
		placespb.MethodCase: method(func(ctx context.Context, p identity.Person) (any, error) {
			snap := o.Open(ctx)
			defer snap.Close()
			c, err := caseOf(snap, p)
			if r := declared.Recent(snap.At); r != nil {
				c.NoCovid = !r.Any(snap.At, func(o *outbreaks.Outbreak) bool { return o.Disease == disease.Covid })
			}
			return c, err
		}),
	}
}

func plain(people []identity.Person) (all []placespb.Person) {
	for _, p := range people {
		all = append(all, p)
	}
	return all
}

// positivesOf returns the document's undischarged positives from the province's labs. It ignores linked documents
// and paper reports, because officers can create both. It never uses the last-known copy.
func positivesOf(snap *office.Snapshot, p identity.Person) ([]middlestorepb.Tube, error) {
	tested, ok := snap.Office.Source.Since(snap.Context, middlestorepb.PersonID(p), snap.At-episode)
	if !ok || tested == nil {
		return nil, office.ErrTestsUnknown
	}
	states := snap.Tx.Person(p)
	lifted := func(tube string, at int64, doubt uint32) bool {
		return slices.ContainsFunc(states, func(s *rules.State) bool { return s.DischargedOf(tube, at, doubt) })
	}
	return slices.DeleteFunc(slices.Clone(tested.Tubes), func(t middlestorepb.Tube) bool {
		positive := t.Outcome == middlestorepb.OutcomePositive && !t.Conflict
		return !positive || t.SampledAt < snap.At-episode || core.Discharged(&t, lifted)
	}), nil
}

// caseOf returns the case from which a contact search starts. Its SampledAt is 0 if the person is not a current
// case. The times come from the first positive. Otherwise a person who knew of their infection could record
// false visits, and a later positive would make those visits count.
func caseOf(snap *office.Snapshot, p identity.Person) (c placespb.Case, err error) {
	positives, err := positivesOf(snap, p)
	first, own := snap.At, []middlestorepb.Positive{}
	for _, t := range positives {
		if core.IsOwn(&t) {
			first = min(first, t.SampledAt)
			own = append(own, middlestorepb.Positive{Tube: t.Tube})
		}
	}
	if len(own) == 0 {
		return c, cmp.Or(err, snap.Err())
	}
	swabs, err := snap.Office.Source.Swabs(snap.Context, own)
	i := slices.IndexFunc(swabs, func(s middlestorepb.Swab) bool {
		return identity.Person(s.Person) == p && s.SampledAt >= first && !s.Reassigned
	})
	if err != nil || i < 0 {
		return c, err
	}
	masked := snap.MaskedOf(p)
	c = placespb.Case{SampledAt: swabs[i].SampledAt, ReportedAt: snap.At, Documents: plain(snap.Documents(p)), Name: strings.TrimSpace(masked.Name + " " + masked.Number)}
	for _, t := range positives {
		if core.IsOwn(&t) {
			c.SampledAt, c.Positives = min(c.SampledAt, t.SampledAt), append(c.Positives, t.SampledAt)
		}
		if t.SampledAt >= first-retestWithin {
			c.ReportedAt = min(c.ReportedAt, cmp.Or(t.ReportedAt, t.SampledAt))
		}
	}
	if first < snap.At-caseLife {
		c.SampledAt, c.ReportedAt = 0, 0
	}
	c.Counties, err = snap.CountiesOf(p, nil, swabs[i].Division)
	return c, cmp.Or(err, snap.Err())
}
