package restrictions

import (
	"bytes"
	"slices"

	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/decisions"
	"qianma/display/internal/store/event"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/references"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// Release holds the request fields that justify and sign a release.
type Release struct {
	Reason   string `json:"reason"`
	Evidence string `json:"evidence"`
	Operator string `json:"operator"`
	Approver string `json:"approver"`
	Source   string `json:"source"`
}

func (in *Release) fact(snap *office.Snapshot) displaypb.Released {
	return displaypb.Released{Reason: in.Reason, Evidence: in.Evidence, Operator: in.Operator, Approver: in.Approver, Source: in.Source, At: snap.At}
}

// releaseRows returns the rows that release the named restrictions and close their references. There is
// one row for each linked document concerned.
func releaseRows(snap *office.Snapshot, in *Release, p identity.Person, named []displaypb.ID) []office.Row {
	return releasesOf(snap, in.fact(snap), p, named)
}

// ReleaseEvents is like releaseRows, but ends only the events of the named restrictions. Other events
// under the same references stay in force.
func ReleaseEvents(snap *office.Snapshot, in *Release, p identity.Person, named []*rules.Held) (rows []office.Row) {
	for _, document := range snap.Documents(p) {
		f := in.fact(snap)
		f.Person = displaypb.Person(document)
		for _, h := range named {
			if h.Fact.Person == f.Person {
				f.Restrictions = append(f.Restrictions, h.ID)
			}
		}
		if len(f.Restrictions) > 0 {
			rows = append(rows, releaseOf(snap, p, &f, func(*rules.State, *rules.Held) int64 { return decisions.NamedOnly }))
		}
	}
	return rows
}

// releasesOf returns one release for each linked document. Each has the ids that its document holds, and
// the rows that end together with an id under another document. Unknown ids go to the document p.
func releasesOf(snap *office.Snapshot, template displaypb.Released, p identity.Person, ids []displaypb.ID) (rows []office.Row) {
	documents := snap.Documents(p)
	named, states := []rules.Held(nil), []*rules.State{{}}
	if len(documents) > 1 {
		states = snap.Tx.Person(p)
		named = slices.DeleteFunc(references.Rows(states), func(h rules.Held) bool { return !slices.ContainsFunc(ids, h.Is) })
	}
	proposed := template
	proposed.Restrictions = ids
	partial := partlyReleased(states, named, &proposed, snap.At)
	for i, s := range states[:min(len(states), len(documents))] {
		f := template
		f.Person = displaypb.Person(documents[i])
		addOwnIDs(&f, ids, named, i == 0)
		spared := addLinkedRows(&f, s, ids, named)
		if len(f.Restrictions) > 0 {
			rows = append(rows, releaseOf(snap, p, &f, func(s *rules.State, h *rules.Held) int64 {
				keepsOtherEvent := slices.ContainsFunc(partial, func(namedRow rules.Held) bool { return event.SameReference(&namedRow.Fact, &h.Fact) })
				if keepsOtherEvent || omitsOtherEvent(s, &f, h, snap.At) {
					return decisions.NamedOnly
				}
				if f.Approver == kinds.Awaited && omitsOtherCase(states, ids, h, snap.At) {
					return decisions.NamedOnly
				}
				return horizonOf(snap, s, &h.Fact, slices.Concat(spared, successors(s, &f, h, snap.At)))
			}))
		}
	}
	return rows
}

// partlyReleased returns the list rows in named whose reference has another event that must stay in force.
func partlyReleased(states []*rules.State, named []rules.Held, proposed *displaypb.Released, now int64) (rows []rules.Held) {
	for _, namedRow := range named {
		keepsOtherEvent := func(s *rules.State) bool {
			sameDocument := len(s.Held) > 0 && s.Held[0].Fact.Person == namedRow.Fact.Person
			return sameDocument && omitsOtherEvent(s, proposed, &namedRow, now)
		}
		if namedRow.List != (displaypb.ID{}) && slices.ContainsFunc(states, keepsOtherEvent) {
			rows = append(rows, namedRow)
		}
	}
	return rows
}

// addOwnIDs adds to f the ids whose row in named is under f's document. If takesUnknown is set, it also
// adds the ids that have no row in named.
func addOwnIDs(f *displaypb.Released, ids []displaypb.ID, named []rules.Held, takesUnknown bool) {
	for _, id := range ids {
		belongsHere := takesUnknown
		if at := slices.IndexFunc(named, func(h rules.Held) bool { return h.Is(id) }); at >= 0 {
			belongsHere = named[at].Fact.Person == f.Person
		}
		if belongsHere {
			f.Restrictions = append(f.Restrictions, id)
		}
	}
}

// addLinkedRows adds to f the rows of s that end together with a named row of another document. If f had no
// ids before, it returns the other current rows of s, which the release must spare.
func addLinkedRows(f *displaypb.Released, s *rules.State, ids []displaypb.ID, named []rules.Held) (spared []displaypb.ID) {
	hadNoIDs := len(f.Restrictions) == 0
	for _, h := range s.Held {
		endsWith := func(namedRow rules.Held) bool {
			return namedRow.Fact.Person != f.Person && references.EndsWith(&h, &namedRow)
		}
		switch {
		case h.ReleasedAt != 0 || slices.ContainsFunc(ids, h.Is): // already released or named
		case len(f.Restrictions) < rules.MaxNamed/2 && slices.ContainsFunc(named, endsWith):
			f.Restrictions = append(f.Restrictions, h.ID)
		case hadNoIDs && h.ReplacedAt == 0: // another event, which nobody has named
			spared = append(spared, h.ID)
		}
	}
	return spared
}

// combineRows combines rows into one row of a batch, using Row.More.
func combineRows(rows []office.Row) office.Row {
	row := rows[0]
	row.More = rows[1:]
	return row
}

// releaseOf completes the release f, and returns its row. requested is the document that the request
// named; f may be for a linked document.
func releaseOf(snap *office.Snapshot, requested identity.Person, f *displaypb.Released, horizon func(*rules.State, *rules.Held) int64) office.Row {
	allKnown := closeReferences(snap, f, horizon)
	if f.Approver == kinds.Awaited && SupportsV6Fields(snap, f.Person) {
		f.ProposedAt = snap.At
		if f.Person != displaypb.Person(requested) {
			f.Through = displaypb.Person(requested)
		}
	}
	slices.SortFunc(f.Restrictions, func(a, b displaypb.ID) int { return bytes.Compare(a[:], b[:]) })
	if allKnown { // identical rows of a list share an id
		f.Restrictions = slices.Compact(f.Restrictions)
	}
	row := snap.Office.RowOf(f)
	row.AllKnown = allKnown
	return row
}

// documentIDs holds the ids of restrictions that are stored under one identity document.
type documentIDs struct {
	person identity.Person
	ids    []displaypb.ID
}

// parseIDs parses the restriction ids in a release. An id that none of the person's documents has could
// belong to any office, so in enforce mode only the province may release it.
func parseIDs(req *office.Request, person identity.Person, texts []string) ([]displaypb.ID, *problem.Problem) {
	ids := make([]displaypb.ID, len(texts))
	for i, s := range texts {
		var err error
		if ids[i], err = displaypb.ParseID(s); err != nil {
			return nil, rest.Explain(rest.CodeInvalidFact)
		}
	}
	if len(ids) == 0 || len(ids) > rules.MaxNamed {
		return nil, rest.Explain(rules.CodeNoNames)
	}
	if _, err := req.ViewOf(person); err != nil {
		return nil, problem.From(err)
	}
	documents := req.Documents(person)
	for _, id := range ids {
		known := slices.ContainsFunc(documents, func(p identity.Person) bool { return req.Restriction(p, id) != nil })
		if !known && req.Visit.Enforced() && !req.Visit.Covers(kinds.Province) {
			return nil, rest.Explain(rest.CodeRestrictionUnknown)
		}
	}
	return ids, nil
}

// allReleased reports whether proposing a release is unnecessary, because every id names an already
// released restriction in the caller's territory. A restriction of the given document counts only if it
// would stay released after unlinking.
func allReleased(req *office.Request, person identity.Person, ids []displaypb.ID) bool {
	if !req.Visit.Waits() {
		return false
	}
	states := req.Tx.Person(person)
	if len(states) > 1 {
		states[0] = req.StateAlone(person)
	}
	rows := references.Rows(states)
	return !slices.ContainsFunc(ids, func(id displaypb.ID) bool {
		i := slices.IndexFunc(rows, func(h rules.Held) bool { return h.Is(id) })
		return i < 0 || rows[i].ReleasedAt == 0 || !req.Visit.Covers(rows[i].Fact.Source)
	})
}

// releaseRowInput is a row of POST /v1/releases/batch. If Restrictions is empty, the row releases
// everything that its source has imposed under any linked document. List and Reference narrow that
// selection.
type releaseRowInput struct {
	rest.Who
	Release
	Restrictions []string `json:"restrictions"`
	List         string   `json:"list"`
	Reference    string   `json:"reference"`
}

func releaseRow(req *office.Request, in *releaseRowInput) office.Row {
	if err := req.Sign(&in.Operator, &in.Approver); err != nil {
		return office.Refused(problem.From(err))
	}
	person, _, bad := req.Office.Identify(&in.Who)
	if bad != nil {
		return office.Refused(bad)
	}
	if !rules.TwoPeople(in.Operator, in.Approver) {
		return office.Refused(rest.Explain(rules.CodeTwoPeople))
	}
	if bad := req.Source(&in.Source); bad != nil {
		return office.Refused(bad)
	}
	if len(in.Restrictions) > 0 {
		ids, bad := parseIDs(req, person, in.Restrictions)
		if bad != nil {
			return office.Refused(bad)
		}
		if allReleased(req, person, ids) {
			return office.Held()
		}
		return combineRows(releaseRows(req.Snapshot, &in.Release, person, ids))
	}
	return releaseBySource(req, in, person)
}

// releaseBySource returns the release for a row that names no restriction: see releaseRowInput.
func releaseBySource(req *office.Request, in *releaseRowInput, person identity.Person) office.Row {
	query := restrictionFilter{List: in.List, Source: in.Source, Reference: in.Reference}
	if err := query.compile(req.Office.Hasher); err != nil {
		return office.Refused(problem.From(err))
	}
	var named []displaypb.ID
	states := req.Tx.Person(person)
	for _, s := range states {
		limit := len(named) + rules.MaxNamed/2
		for _, h := range s.Held {
			if query.fits(states, &h, req.At) && len(named) < limit {
				named = append(named, h.ID)
			}
		}
	}
	if len(named) == 0 {
		return office.Refused(errNotBySource)
	}
	return combineRows(releaseRows(req.Snapshot, &in.Release, person, named))
}

var errNotBySource = problem.New(rest.CodeNotRestricted, "nothing that is meant restricts this person; a row without ids means only what its source itself has imposed",
	"GET /v1/restrictions shows what does, and whose it is; for that of an office below, send that office as source")

type releaseInput struct {
	rest.Who
	Restrictions []string `json:"restrictions"`
	Reason       string   `json:"reason"`
	Evidence     string   `json:"evidence"`
	Rule         string   `json:"rule"`
	RuleVersion  uint32   `json:"rule_version"`
	Operator     string   `json:"operator"`
	Approver     string   `json:"approver"`
	Source       string   `json:"source"`
	At           web.Time `json:"at"`
}

// release is POST /v1/releases: it lifts the restrictions it names.
func (h *Handler) release(req *office.Request, in *releaseInput) error {
	person, _, bad := h.Identify(&in.Who)
	if bad != nil {
		return bad
	}
	if err := req.Sign(&in.Operator, &in.Approver); err != nil {
		return err
	}
	if bad := req.Source(&in.Source); bad != nil {
		return bad
	}
	if !rules.TwoPeople(in.Operator, in.Approver) && in.Operator != "" {
		return rest.Explain(rules.CodeTwoPeople) // citing a rule cannot replace the approver of a release
	}
	ids, bad := parseIDs(req, person, in.Restrictions)
	if bad != nil {
		return bad
	}
	if allReleased(req, person, ids) {
		return req.SubmitOne(office.Held())
	}
	rows := releasesOf(req.Snapshot, displaypb.Released{
		Reason: in.Reason, Evidence: in.Evidence, Rule: in.Rule, RuleVersion: in.RuleVersion, Operator: in.Operator, Approver: in.Approver, Source: in.Source, At: rest.TimeOr(in.At, req.At),
	}, person, ids)
	for i := range rows {
		if in.Rule != "" {
			if err := h.RuleSets.Copy(req.Context, rows[i].Shard, in.Rule, in.RuleVersion); err != nil {
				return err
			}
		}
	}
	switch {
	case len(rows) == 1:
		return req.SubmitOne(rows[0])
	case rows[0].Awaits():
		return req.Propose(rows)
	}
	return req.Submit(rows)
}
