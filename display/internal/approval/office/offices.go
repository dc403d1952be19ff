package office

import (
	"cmp"
	"slices"
	"strings"

	"qianma/cluster/access"
	"qianma/cluster/identity"
	"qianma/cluster/problem"
	"qianma/cluster/synthetic"
	"qianma/display/displaypb"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/territory"
	"qianma/display/rules"
)

// Source puts the office that acts into a request's source: that of the pass if it is empty. One
// outside the territory of the pass is refused, and so is a synthetic office that acts on a real person.
func (req *Request) Source(source *string) *problem.Problem {
	office, bad := req.Visit.Office(*source)
	if *source == "" && office == kinds.Province {
		if office = req.Office.Division; req.Visit.Caller.Division != "" {
			office = req.Visit.Caller.Division + "0000"
		}
	}
	*source = office
	if bad != nil {
		return bad
	}
	return req.checkSyntheticSource(office)
}

// Scope checks where the caller says that a restriction holds: in the province, in a place around
// the caller's office, or in one inside its territory.
func (req *Request) Scope(scope string) *problem.Problem {
	if scope == "" || scope == kinds.Province || rules.IsDivision(scope) && access.Above(scope, req.Visit.Home()) {
		return nil
	}
	return cmp.Or(req.Visit.Reach(scope), req.known(scope))
}

// Imposer is Source for what restricts. An office that is not known can still end what it has imposed.
func (req *Request) Imposer(source *string) *problem.Problem {
	if bad := req.Source(source); bad != nil {
		return bad
	}
	return req.known(*source)
}

// known refuses a county that the province does not have, unless it is the caller's own or a drill's.
// CheckSynthetic keeps real people out of a drill's counties.
func (req *Request) known(division string) *problem.Problem {
	if synthetic.IsDivision(division) {
		return nil
	}
	if rules.IsDivision(division) && !req.Visit.Knows(division) && !access.Above(core.County(division), req.Visit.Home()) {
		return rest.Explain(rest.CodeDivisionUnknown)
	}
	return nil
}

// Recipient checks the division that something is handed to.
func (req *Request) Recipient(division string) *problem.Problem {
	switch {
	case !rules.IsDivision(division):
		return rest.Explain(rules.CodeDivision)
	case !req.Visit.Knows(division):
		return rest.Explain(rest.CodeDivisionUnknown)
	}
	return nil
}

// authorize gives each row the offices whose decision it is, and refuses those that the caller
// is not over. It fails if something that the rows were made from could not be read.
func (req *Request) authorize(rows []Row) error {
	held := req.Office.Begin(req.Context)
	for i := range rows {
		row := &rows[i]
		if row.Problem != nil || req.Visit.Caller == nil {
			continue
		}
		if row.kind != nil {
			row.offices = slices.DeleteFunc(row.kind.Offices(held, row.fact), func(o string) bool {
				return territory.Office(o) == territory.Office(req.Delegated) || o != kinds.Province && !rules.IsDivision(o) // the judge refuses what is no division
			})
		}
		row.offices = append(row.offices, req.Offices...)
		if at := slices.IndexFunc(row.offices, func(o string) bool { return !req.Visit.Covers(o) }); at >= 0 {
			named := req.Visit.About
			if row.fact != nil && row.fact.PersonOf() != (displaypb.Person{}) {
				req.about(&rest.Who{Person: identity.Person(row.fact.PersonOf()).String()})
			}
			row.Problem = req.matterOf(row.offices[at])
			req.Visit.About = named
		}
	}
	return cmp.Or(held.Close(), req.Err())
}

// matterOf refuses a caller who is not over an office. An officer is told which it is: anybody's
// record shows them where the person lives, and who restricts them.
func (req *Request) matterOf(office string) *problem.Problem {
	bad := req.Visit.Over(office)
	if bad == nil || !req.Visit.Caller.Roles.Has(access.Officer) {
		return bad
	}
	who := "office " + office + " or one above it"
	if office == kinds.Province {
		who = "the province"
	}
	return problem.New(bad.Code, "this is for "+who+" to decide; nothing was done", "have an officer of "+who+" send it").With("office", office)
}

// Concerns makes the request a matter of a person's county as well as of its source, and reports
// whether that county is known. doc is the document that the request named them by, if any.
// The places of their swabs count like the county where they live.
func (req *Request) Concerns(p identity.Person, doc *identity.Document, source string, swabbed ...string) (known bool, err error) {
	counties, err := req.counties(p, doc, source[:min(len(source), 2)], swabbed)
	if len(counties) == 0 {
		return false, err
	}
	own := slices.IndexFunc(counties, func(c string) bool { return access.Above(source, c) })
	if own < 0 {
		own = max(0, slices.IndexFunc(counties, req.Visit.Covers))
	}
	if v := req.Visit; v.Enforced() && v.Caller != nil && access.Above(counties[own], v.Home()) && v.Over(counties[own]) != nil {
		return true, errCountyMatter
	}
	req.Offices = append(req.Offices, counties[own])
	return true, nil
}

// ConcernsDocument is Concerns for a decision that is about no test. A pseudonym hides the county in a number,
// so where nothing else is known of it, the last swab counts. While a swab that would say the county
// cannot be read, only the province decides.
func (req *Request) ConcernsDocument(p identity.Person, doc *identity.Document, source string) (known bool, err error) {
	v := req.Visit
	if known, err = req.Concerns(p, doc, source); !known && err == nil && doc == nil && v.Caller != nil {
		known, err = req.Concerns(p, nil, source, req.LastSwabbed(p)...)
	}
	switch {
	case !req.SwabsUnknown || !v.Enforced():
		return known, err
	case !v.Covers(kinds.Province):
		return false, ErrPlaceUnknown
	}
	req.Offices = append(req.Offices, kinds.Province)
	return true, err
}

var errCountyMatter = problem.New(problem.ScopeForbidden, "this is for the person's county to decide, not for a township; nothing was done",
	"have an officer of the county send it, or of an office above it").With("cause", "county_matter")

// InCounty refuses a caller who is neither of one of a person's counties, nor above one. Where none
// is known, it refuses nobody; while a swab that would say it cannot be read, all but the province.
func (req *Request) InCounty(p identity.Person, doc *identity.Document) error {
	v := req.Visit
	if v.Covers(kinds.Province) {
		return nil
	}
	counties, err := req.counties(p, doc, v.Home()[:2], nil)
	if err == nil && req.SwabsUnknown && v.Enforced() {
		return ErrPlaceUnknown
	}
	if len(counties) == 0 || slices.ContainsFunc(counties, func(c string) bool { return v.Covers(c) || access.Above(c, v.Home()) }) {
		return err
	}
	bad := req.matterOf(counties[0])
	switch {
	case bad == nil:
		return nil
	case !v.Caller.Roles.Has(access.Officer):
		return problem.New(bad.Code, "another county answers for this person; nothing was done", "have the person send it, or an officer of their county or of one above it")
	}
	return problem.New(bad.Code, "another county, "+counties[0]+", answers for this person; nothing was done",
		"have the person send it, or an officer of their county or of one above it").With("office", counties[0])
}

// IsOutside reports whether a person has counties, and none of some offices is of one of them or above it.
// With bySwab the last swab counts, as for ConcernsDocument.
func (s *Snapshot) IsOutside(p identity.Person, offices []string, bySwab bool) bool {
	if slices.ContainsFunc(offices, func(o string) bool { return access.Above(o, kinds.Province) }) {
		return false
	}
	counties, err := s.counties(p, nil, offices[0][:2], nil)
	if v, unread := s.ViewOf(p); bySwab && len(counties) == 0 && cmp.Or(err, unread) == nil {
		if _, _, _, named := rules.DocumentOf(v, displaypb.Person(p)); !named { // a proposal leaves the document that it named
			counties, err = s.counties(p, nil, offices[0][:2], s.LastSwabbed(p))
		}
	}
	if s.Tx.Fail(err); s.SwabsUnknown {
		s.Tx.Fail(ErrPlaceUnknown)
	}
	return len(counties) > 0 && !slices.ContainsFunc(counties, func(c string) bool { return Meets(offices, c) })
}

// Meets reports whether one of some offices is above a division or within it.
func Meets(offices []string, division string) bool {
	return slices.ContainsFunc(offices, func(o string) bool { return access.Above(o, division) || access.Above(division, o) })
}

// counties are those of a province where a person is at home (HomeOf), and where they were swabbed. Where
// none is, they are where the person was found positive; else the offices that restrict them, and the
// county in their resident's number. Joined documents are asked only where the own one says nothing.
// A county that is not known settles nothing, and comes last: its prefecture can still act.
func (s *Snapshot) counties(p identity.Person, doc *identity.Document, province string, swabbed []string) ([]string, error) {
	var homes, others, unknown []string
	add := func(to *[]string, divisions ...string) {
		for _, division := range divisions {
			switch county := core.County(division); {
			case !rules.IsDivision(county) || !strings.HasPrefix(county, province):
			case s.Office.Knows(county):
				*to = append(*to, county)
			default:
				unknown = append(unknown, county)
			}
		}
	}
	since := s.RestrictedSince(p)
	if s.Err() != nil {
		return nil, s.Err()
	}
	for _, one := range s.Documents(p) {
		v, err := s.ViewOf(one)
		if err != nil {
			return nil, err
		}
		add(&homes, s.Office.ResidenceAt(v, s.StateOf(one), displaypb.Person(one), since))
		if add(&homes, swabbed...); len(homes) == 0 {
			add(&homes, s.foundPositive(one)...)
		}
		if len(homes) > 0 {
			return append(homes, unknown...), nil
		}
		for _, h := range s.StateOf(one).Held {
			if core.InForce(&h, s.At) {
				add(&others, h.Fact.Source)
			}
		}
		kind, _, _, _ := rules.DocumentOf(v, displaypb.Person(one))
		held := &identity.Document{Kind: identity.Kind(kind), Number: s.Office.Holder(v, displaypb.Person(one)).Number}
		if known, _, err := cmp.Or(doc, held).Normalize(); err == nil && known.Kind == identity.Resident {
			add(&others, known.Number)
		}
		if len(others) > 0 {
			return append(others, unknown...), nil
		}
		doc = nil // it is the first one's
	}
	return unknown, nil
}

// ListedDivision is where the first of some editions that says so has its person live; "": none does.
func (s *Snapshot) ListedDivision(editions ...[]*rules.Held) (division string) {
	for _, rows := range editions {
		if len(rows) == 0 || division != "" {
			continue
		}
		if v, err := s.ViewOf(identity.Person(rows[0].Fact.Person)); err == nil { // the rows were read from it
			division = rules.RowDivision(v, rows[0])
		}
	}
	return division
}
