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
	"qianma/cluster/problem"
	"qianma/cluster/retention"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/disease"
	"qianma/display/internal/outbreak/areas"
	"qianma/display/internal/outbreak/outbreaks"
	"qianma/display/internal/service/core"
	"qianma/display/rules"
	"qianma/internal/contract/placespb"
	"qianma/internal/domain/identity"
	"qianma/middle-store/middlestorepb"
)

const (
	// searchWindow is how long after the first positive a search can start.
	searchWindow = 14 * retention.Day
	// sameInfectionWithin is how far back a positive belongs to the same infection.
	sameInfectionWithin = 28 * retention.Day
	// retestWithin is how long before a person's own positive a positive pool counts as the first sign of the case.
	retestWithin = 3 * retention.Day
)

// Method is the handler of an RPC method.
type Method = func(context.Context, []byte) ([]byte, error)

var errBehind = problem.New(problem.Unavailable, "this display is catching up", "ask another")

// TripsFrom returns the first day of a person's trips that the caller may see (placespb.Card.From).
type TripsFrom = func(context.Context, *access.Caller, identity.Person) (string, error)

// Methods returns the handlers of placespb's RPC methods, by method name.
func Methods(o *office.Office, board *areas.Board, declared *outbreaks.Board, tripsFrom TripsFrom) map[string]Method {
	s := &server{office: o, areas: board, outbreaks: declared, tripsFrom: tripsFrom}
	return map[string]Method{
		placespb.MethodTerms:     s.method(s.serveTerms),
		placespb.MethodOutbreaks: s.method(s.serveOutbreaks),
		placespb.MethodDocuments: s.method(s.serveDocuments),
		placespb.MethodCase:      s.method(s.serveCase),
		placespb.MethodCard:      s.serveCard,
	}
}

// server holds what the RPC methods read.
type server struct {
	office    *office.Office
	areas     *areas.Board
	outbreaks *outbreaks.Board
	tripsFrom TripsFrom
}

// method makes a Method whose request is a pseudonym, or empty, and whose response is JSON.
func (s *server) method(serve func(context.Context, identity.Person) (any, error)) Method {
	return func(ctx context.Context, request []byte) ([]byte, error) {
		if s.office.AnyShard(s.office.IsUnknown) {
			return nil, errBehind
		}
		var p identity.Person
		copy(p[:], request)
		out, err := serve(ctx, p)
		if err != nil {
			return nil, err
		}
		return json.Marshal(out)
	}
}

func (s *server) serveTerms(context.Context, identity.Person) (any, error) {
	t := s.office.RuleSets.Active(s.office.Now()).Trips
	return placespb.Terms{Days: t.Days, NoStars: t.NoStars, Risks: s.areas.Risks()}, nil
}

func (s *server) serveOutbreaks(context.Context, identity.Person) (any, error) {
	r := s.outbreaks.Recent(s.office.Now())
	if r == nil {
		return nil, errBehind
	}
	all, covid := r.Period, r.PeriodOf(disease.Covid)
	return placespb.Outbreaks{From: all.From, Until: all.Until, Revision: all.Revision, CovidFrom: covid.From, CovidUntil: covid.Until}, nil
}

func (s *server) serveDocuments(_ context.Context, p identity.Person) (any, error) {
	all, err := s.office.Documents(p)
	return toPlacesPeople(all), err
}

func (s *server) serveCase(ctx context.Context, p identity.Person) (any, error) {
	snap := s.office.Open(ctx)
	defer snap.Close()
	c, err := caseOf(snap, p)
	if r := s.outbreaks.Recent(snap.At); r != nil {
		c.NoCovid = !r.Any(snap.At, func(o *outbreaks.Outbreak) bool { return o.Disease == disease.Covid })
	}
	return c, err
}

// serveCard tells places whose trips a citizen's trip card shows, and from which day.
func (s *server) serveCard(ctx context.Context, request []byte) ([]byte, error) {
	var r placespb.Reader
	if err := json.Unmarshal(request, &r); err != nil {
		return nil, err
	}
	if s.office.AnyShard(s.office.IsUnknown) {
		return nil, errBehind
	}
	p := identity.Person(r.Of)
	caller := &access.Caller{Principal: r.Principal, Roles: access.RolesOf(access.Citizen), Persons: r.Persons}
	from, fromErr := s.tripsFrom(ctx, caller, p)
	all, err := s.office.Documents(p)
	if err := cmp.Or(err, fromErr); err != nil {
		return nil, err
	}
	return json.Marshal(placespb.Card{Documents: toPlacesPeople(all), From: from})
}

func toPlacesPeople(people []identity.Person) (all []placespb.Person) {
	for _, p := range people {
		all = append(all, p)
	}
	return all
}

// positivesOf returns the document's undischarged positives from the province's labs. It ignores linked documents
// and paper reports, because officers can create both. It never uses the last-known copy.
func positivesOf(snap *office.Snapshot, p identity.Person) ([]middlestorepb.Tube, error) {
	tested, ok := snap.Office.Source.Since(snap.Context, middlestorepb.PersonID(p), snap.At-sameInfectionWithin)
	if !ok || tested == nil {
		return nil, office.ErrTestsUnknown
	}
	states := snap.Tx.Person(p)
	isDischarged := func(tube string, at int64, doubt uint32) bool {
		return slices.ContainsFunc(states, func(s *rules.State) bool { return s.DischargedOf(tube, at, doubt) })
	}
	return slices.DeleteFunc(slices.Clone(tested.Tubes), func(t middlestorepb.Tube) bool {
		positive := t.Outcome == middlestorepb.OutcomePositive && !t.Conflict
		return !positive || t.SampledAt < snap.At-sameInfectionWithin || core.Discharged(&t, isDischarged)
	}), nil
}

// caseOf returns the case from which a contact search starts. Its SampledAt is 0 if the person is not a current
// case. The times come from the first positive. Otherwise a person who knew of their infection could record
// false visits, and a later positive would make those visits count.
func caseOf(snap *office.Snapshot, p identity.Person) (c placespb.Case, err error) {
	positives, err := positivesOf(snap, p)
	firstSampledAt, ownPositives := snap.At, []middlestorepb.Positive{}
	for _, t := range positives {
		if core.IsOwn(&t) {
			firstSampledAt = min(firstSampledAt, t.SampledAt)
			ownPositives = append(ownPositives, middlestorepb.Positive{Tube: t.Tube})
		}
	}
	if len(ownPositives) == 0 {
		return c, cmp.Or(err, snap.Err())
	}
	swabs, err := snap.Office.Source.Swabs(snap.Context, ownPositives)
	i := slices.IndexFunc(swabs, func(s middlestorepb.Swab) bool {
		return identity.Person(s.Person) == p && s.SampledAt >= firstSampledAt && !s.Reassigned
	})
	if err != nil || i < 0 {
		return c, err
	}
	masked := snap.MaskedOf(p)
	c = placespb.Case{SampledAt: swabs[i].SampledAt, ReportedAt: snap.At, Documents: toPlacesPeople(snap.Documents(p)), Name: strings.TrimSpace(masked.Name + " " + masked.Number)}
	addPositives(&c, positives, firstSampledAt)
	if firstSampledAt < snap.At-searchWindow {
		c.SampledAt, c.ReportedAt = 0, 0
	}
	c.Counties, err = snap.CountiesOf(p, nil, swabs[i].Division)
	return c, cmp.Or(err, snap.Err())
}

// addPositives adds the person's own positives to c, and moves c's times back to the first sign of the case.
// first is when the first of those positives was sampled.
func addPositives(c *placespb.Case, positives []middlestorepb.Tube, first int64) {
	for _, t := range positives {
		if core.IsOwn(&t) {
			c.SampledAt = min(c.SampledAt, t.SampledAt)
			c.Positives = append(c.Positives, t.SampledAt)
		}
		if t.SampledAt >= first-retestWithin {
			c.ReportedAt = min(c.ReportedAt, cmp.Or(t.ReportedAt, t.SampledAt))
		}
	}
}
