package api

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"net/http"
	"slices"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/retention"
	"qianma/cluster/web"
	"qianma/internal/domain/identity"
	"qianma/nucleic/internal/findings"
	"qianma/nucleic/nucleicpb"
	"qianma/nucleic/rules"
)

type diseaseAnswer struct {
	ID string `json:"id"`
	findings.Document
	Outbreak bool `json:"outbreak"`
}

func (a findingsAPI) listTests(w http.ResponseWriter, r *http.Request) error {
	raw, err := a.tests(r)
	if err == nil {
		web.WriteRaw(w, http.StatusOK, raw)
	}
	return err
}

// tests returns the tests that all readable shards know, so that a lab never sees a test before it is accepted.
func (a findingsAPI) tests(r *http.Request) ([]byte, error) {
	var all []*findings.Listing
	for shard := range a.proposer.Shards() {
		var l *findings.Listing
		if a.version(shard) > 0 && !a.isCatchingUp(shard) && a.peekShard(r, shard, func(v machine.Reader) { l = findings.ReadListing(v) }) {
			all = append(all, l)
		}
	}
	if len(all) == 0 {
		return nil, problem.New(problem.Unavailable, "this process can read no shard, or has not caught up", "ask another")
	}
	out := []diseaseAnswer{}
	for _, id := range slices.Sorted(maps.Keys(all[0].Documents)) {
		if !slices.ContainsFunc(all, func(l *findings.Listing) bool { return l.Documents[id].Tests == nil }) {
			lacksOutbreak := slices.ContainsFunc(all, func(l *findings.Listing) bool { return !l.Outbreaks.InForce(id, a.now()) })
			out = append(out, diseaseAnswer{id, all[0].Documents[id], !lacksOutbreak})
		}
	}
	return json.Marshal(map[string]any{"diseases": out})
}

// Limits of GET /v1/findings/counts.
const (
	countDays = 30        // the default period, if from is omitted
	countRows = 1_000_000 // tests that one request reads
)

type countAnswer struct {
	Day     string `json:"day"`
	Disease string `json:"disease"`
	Test    string `json:"test,omitempty"`
	Outcome string `json:"outcome"`
	Count   int    `json:"count"`
}

// dayIn returns the day in a query parameter, or otherwise if the parameter is absent.
func dayIn(r *http.Request, name string, otherwise uint32) (uint32, error) {
	text := r.URL.Query().Get(name)
	if text == "" {
		return otherwise, nil
	}
	day, err := time.Parse(time.DateOnly, text)
	if err != nil || day.UnixMilli() < rules.Epoch {
		return 0, explain(invalidDay)
	}
	return nucleicpb.DayOf(day.UnixMilli()), nil
}

func (a findingsAPI) showCounts(w http.ResponseWriter, r *http.Request) error {
	last, err := dayIn(r, "until", nucleicpb.DayOf(a.now()))
	first, bad := dayIn(r, "from", last-countDays+1)
	if err = cmp.Or(err, bad); err != nil {
		return err
	}
	if first > last {
		return problem.New(invalidDay, "from lies after until", "swap them")
	}
	var out struct {
		Counts []countAnswer `json:"counts"`
		freshness
	}
	err = a.read(r, func(q *query) error {
		var shards []machine.Reader
		for shard := range a.proposer.Shards() {
			shards = append(shards, q.view(shard))
		}
		counts, ok := findings.Counts(shards, first, last, countRows)
		if !ok {
			return problem.New(problem.TooLarge, "these days have more than a million tests", "ask for fewer days at a time")
		}
		out.Counts, out.freshness = mapSlice(counts, answerCount), q.freshness()
		return nil
	})
	if err != nil {
		return err
	}
	return web.WriteJSON(w, http.StatusOK, out)
}

func answerCount(c *findings.Count) countAnswer {
	out := countAnswer{time.Unix(0, 0).UTC().AddDate(0, 0, int(c.Day)).Format(time.DateOnly), c.Disease, c.Test, c.Outcome.String(), c.N}
	if c.Test == "" {
		out.Outcome = "swab"
	}
	return out
}

// visibleSwabs returns a barcode's swabs without duplicates, erased people and anonymised swabs.
func visibleSwabs(r machine.Reader, l *nucleicpb.Label) []nucleicpb.Specimen {
	swabs := slices.DeleteFunc(slices.Clone(l.Swabs), func(s nucleicpb.Specimen) bool {
		return nucleicpb.IsNameless(s.Person) || retention.Hidden(retention.ErasedUntil(r, retention.Person(s.Person)), s.SampledAt, s.Outlives)
	})
	return slices.CompactFunc(swabs, func(a, b nucleicpb.Specimen) bool {
		return bytes.Equal(a.Person, b.Person) && a.SampledAt == b.SampledAt && a.Void == b.Void
	})
}

// otherMembers returns a tube's swabs for diseases other than COVID-19.
func otherMembers(r machine.Reader, code []byte) (out []rules.Member) {
	if !findings.Holds(r, code) {
		return nil
	}
	l := rules.ReadLabel(r, code)
	for _, s := range visibleSwabs(r, l) {
		if s.Disease != nil {
			out = append(out, rules.Member{Registered: s.Registered, Disease: string(s.Disease), Live: !s.Void, Voided: l.VoidedAt(s.Person, s.SampledAt)})
		}
	}
	return out
}

// wholeTube is like tube, but includes swabs for other diseases. A swab registered in both ways appears once.
func (q *query) wholeTube(code []byte) (*rules.Tube, bool) {
	t, held := q.tube(code)
	if !held {
		t = &rules.Tube{Code: code}
	}
	t.Members = append(t.Members, slices.DeleteFunc(otherMembers(q.view(q.api.shardOf(code)), code), func(o rules.Member) bool {
		return slices.ContainsFunc(t.Members, func(m rules.Member) bool {
			return m.Live == o.Live && bytes.Equal(m.Site, o.Site) && m.Near(o.Person, o.SampledAt)
		})
	})...)
	return t, held || len(t.Members) > 0
}

// testedIn returns the people in a tube when it was tested, judging by the times of its swabs.
func testedIn(members []rules.Member, testedAt int64) []identity.Person {
	var last int64
	for _, m := range members {
		if m.Live && !nucleicpb.Stale(m.SampledAt, testedAt) {
			last = max(last, m.SampledAt)
		}
	}
	return peopleOf(slices.DeleteFunc(slices.Clone(members), func(m rules.Member) bool { return !m.Live || !m.Near(m.Person, last) }))
}

type reportAnswer struct {
	Disease    string  `json:"disease"`
	Test       string  `json:"test"`
	Lab        string  `json:"lab"`
	Status     string  `json:"status"`
	Outcome    string  `json:"outcome,omitempty"`
	Value      string  `json:"value,omitempty"`
	Unit       string  `json:"unit,omitempty"`
	TestedAt   *string `json:"tested_at"`
	ReportedAt *string `json:"reported_at"`
	Verdict    string  `json:"verdict"`
}

type specimenAnswer struct {
	memberAnswer
	Disease string `json:"disease"`
}

// showFindings shows an officer the swabs of their territory and the reports that may be about them, and a lab
// the reports of the tests that it has reported itself.
func (a findingsAPI) showFindings(w http.ResponseWriter, r *http.Request) error {
	var out struct {
		Swabs    []specimenAnswer `json:"swabs"`
		Findings []reportAnswer   `json:"findings"`
		freshness
	}
	err := a.read(r, func(q *query) error {
		code := []byte(r.PathValue("tube"))
		if len(code) > rules.MaxTube {
			return explain(rules.InvalidTube)
		}
		v := q.view(a.shardOf(code))
		l := rules.ReadLabel(v, code)
		swabs, found := visibleSwabs(v, l), slices.Clone(l.Found)
		if held := len(swabs); q.hidesRows() {
			if swabs, found = visibleParts(q, swabs, found); held > 0 && len(swabs)+len(found) == 0 && q.visit.Caller.Roles.Has(access.Officer) {
				return asError(cmp.Or(q.refuse(), errOthers))
			}
		}
		if len(swabs)+len(found) == 0 {
			return problem.New(problem.NotFound, "no swab or finding of this tube is held here that is yours to see", "check its code; outside an outbreak rows are only counted")
		}
		slices.SortStableFunc(found, func(a, b nucleicpb.Found) int { return cmp.Compare(a.Result.ReportedAt, b.Result.ReportedAt) })
		var members []rules.Member
		out.Swabs = mapSlice(swabs, func(s *nucleicpb.Specimen) specimenAnswer {
			members = append(members, rules.Member{Registered: s.Registered, Live: !s.Void, Voided: l.VoidedAt(s.Person, s.SampledAt)})
			return specimenAnswer{answerMember(&members[len(members)-1]), cmp.Or(string(s.Disease), nucleicpb.COVID19)}
		})
		out.Findings, out.freshness = mapSlice(found, func(m *nucleicpb.Found) reportAnswer { return answerReport(l, m) }), q.freshness()
		return q.auditRead(peopleOf(members))
	})
	if err != nil {
		return err
	}
	return web.WriteJSON(w, http.StatusOK, out)
}

// visibleParts returns the swabs and findings of a barcode that the caller may see.
func visibleParts(q *query, swabs []nucleicpb.Specimen, found []nucleicpb.Found) ([]nucleicpb.Specimen, []nucleicpb.Found) {
	c := q.visit.Caller
	swabs = slices.DeleteFunc(swabs, func(s nucleicpb.Specimen) bool { return !c.Roles.Has(access.Officer) || !q.covers(&s.Registered) })
	return swabs, slices.DeleteFunc(slices.Clone(found), func(m nucleicpb.Found) bool {
		near := func(at int64) bool {
			return at-nucleicpb.Apart.Milliseconds() < m.Result.TestedAt && m.Result.TestedAt <= at+nucleicpb.Reach.Milliseconds()
		}
		return !slices.ContainsFunc(swabs, func(s nucleicpb.Specimen) bool { return near(s.SampledAt) }) &&
			!slices.ContainsFunc(found, func(o nucleicpb.Found) bool { return o.SameTest(&m) && string(o.Result.Lab) == c.Unit })
	})
}

func answerReport(l *nucleicpb.Label, m *nucleicpb.Found) reportAnswer {
	res := &m.Result
	out := reportAnswer{
		Disease: string(m.Disease), Test: string(m.Test), Lab: string(res.Lab), Status: res.Status.String(), Value: string(m.Value), Unit: string(m.Unit),
		TestedAt: formatMillis(res.TestedAt), ReportedAt: formatMillis(res.ReportedAt), Verdict: l.VerdictOf(m).String(),
	}
	if res.Outcome.Known() {
		out.Outcome = res.Outcome.String()
	}
	return out
}

// AssaySwabs returns the handler of nucleicpb.MethodAssaySwabs. It treats a stale view as Swabs does.
func AssaySwabs(a *API) func(context.Context, []byte) ([]byte, error) {
	return func(ctx context.Context, request []byte) ([]byte, error) {
		var tubes []string
		if json.Unmarshal(request, &tubes) != nil || len(tubes) > nucleicpb.MaxSwabTubes {
			return nil, problem.New(problem.Malformed, "not a request of "+nucleicpb.MethodAssaySwabs, "check that both processes run versions that belong together")
		}
		q, swabs, lacking := &query{api: a, ctx: ctx, views: map[int]machine.View{}}, []nucleicpb.Swab{}, false
		for _, code := range tubes {
			before := len(swabs)
			swabs = appendAssaySwabs(swabs, q, code)
			lacking = lacking || !slices.ContainsFunc(swabs[before:], func(s nucleicpb.Swab) bool { return identity.Person(s.Person) != identity.Person{} })
		}
		if err := q.close(); err != nil {
			return nil, err
		}
		if lacking && q.stale {
			return nil, errSwabsUnknown
		}
		return json.Marshal(swabs)
	}
}

// appendAssaySwabs appends a tube's live swabs, and a stray for each positive that belongs to no person. The stray
// goes to the county of the void swab, or else of the lab.
func appendAssaySwabs(dst []nucleicpb.Swab, q *query, code string) []nucleicpb.Swab {
	v := q.view(q.api.shardOf([]byte(code)))
	l := rules.ReadLabel(v, []byte(code))
	unclaimed := l.Unclaimed()
	for _, s := range visibleSwabs(v, l) {
		swab := nucleicpb.Swab{Tube: code, Person: s.Person, SampledAt: s.SampledAt, Division: q.countyOf(&s.Registered), Outlives: s.Outlives}
		switch {
		case !s.Void:
			swab.Site, swab.Operator = string(s.Site), string(s.Operator)
		case l.Orphans(&s):
			swab.Person = make([]byte, nucleicpb.PersonSize)
			unclaimed = slices.DeleteFunc(unclaimed, func(r nucleicpb.Resulted) bool {
				return !nucleicpb.Stale(s.SampledAt, r.TestedAt) && r.TestedAt-s.SampledAt <= nucleicpb.Reach.Milliseconds()
			})
		default:
			continue
		}
		dst = append(dst, swab)
	}
	for _, r := range unclaimed {
		if q.wasPlacedSince(code, &r) {
			continue
		}
		if !retention.HeadOf(v).Horizons.Passed(retention.Tests, r.TestedAt-retention.Margin) { // else its swab may just have expired
			dst = append(dst, nucleicpb.Swab{Tube: code, Person: make([]byte, nucleicpb.PersonSize), SampledAt: r.TestedAt, Division: access.CountyInID(string(r.Lab))})
		}
	}
	return dst
}
