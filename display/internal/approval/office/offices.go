package office

import (
	"cmp"
	"slices"
	"strings"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/display/displaypb"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/residence"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/territory"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
	"qianma/internal/domain/synthetic"
)

// provinceDigits is the length of the prefix of a division code that identifies its province.
const provinceDigits = 2

// Source validates *source, the office in whose name the request acts. If *source is empty, Source sets
// it to the office of the caller's access token. It refuses an office outside the caller's territory, and
// a synthetic office that acts on a real person.
func (req *Request) Source(source *string) *problem.Problem {
	office, bad := req.Visit.Office(*source)
	if *source == "" && office == kinds.Province {
		office = req.Office.Division
		if req.Visit.Caller.Division != "" {
			office = req.Visit.Caller.Division + "0000"
		}
	}
	*source = office
	if bad != nil {
		return bad
	}
	return req.checkSyntheticSource(office)
}

// Scope validates the area in which a restriction applies. The area must be the province, a division that
// contains the caller's office, or a division within the caller's territory.
func (req *Request) Scope(scope string) *problem.Problem {
	if scope == "" || scope == kinds.Province {
		return nil
	}
	if rules.IsDivision(scope) && access.Above(scope, req.Visit.Home()) {
		return nil
	}
	return cmp.Or(req.Visit.Reach(scope), req.checkKnown(scope))
}

// Imposer is Source for a request that restricts, and also refuses an unknown office. An unknown office can still end its restrictions.
func (req *Request) Imposer(source *string) *problem.Problem {
	if bad := req.Source(source); bad != nil {
		return bad
	}
	return req.checkKnown(*source)
}

// checkKnown refuses a county that the province does not have, unless it is the caller's own or a
// drill's. CheckSynthetic keeps real people out of a drill's counties.
func (req *Request) checkKnown(division string) *problem.Problem {
	if synthetic.IsDivision(division) {
		return nil
	}
	if rules.IsDivision(division) && !req.Visit.Knows(division) && !access.Above(core.County(division), req.Visit.Home()) {
		return rest.Explain(rest.CodeDivisionUnknown)
	}
	return nil
}

// Recipient checks that a division to which work is handed over is well-formed and known.
func (req *Request) Recipient(division string) *problem.Problem {
	switch {
	case !rules.IsDivision(division):
		return rest.Explain(rules.CodeDivision)
	case !req.Visit.Knows(division):
		return rest.Explain(rest.CodeDivisionUnknown)
	}
	return nil
}

// authorize sets each row's responsible offices, and refuses a row unless the caller's territory covers them all.
// It fails if any read of the request has failed.
func (req *Request) authorize(rows []Row) error {
	tx := req.Office.Begin(req.Context)
	for i := range rows {
		row := &rows[i]
		if row.Problem != nil || req.Visit.Caller == nil {
			continue
		}
		if row.kind != nil {
			row.offices = slices.DeleteFunc(row.kind.Offices(tx, row.fact), func(o string) bool {
				invalid := o != kinds.Province && !rules.IsDivision(o) // validation of the fact rejects it later
				return invalid || territory.Office(o) == territory.Office(req.Delegated)
			})
		}
		row.offices = append(row.offices, req.Offices...)
		if at := slices.IndexFunc(row.offices, func(o string) bool { return !req.Visit.Covers(o) }); at >= 0 {
			req.refuseUncovered(row, row.offices[at])
		}
	}
	return cmp.Or(tx.Close(), req.Err())
}

// refuseUncovered refuses a row whose office is outside the caller's territory. The audit entry names the row's person.
func (req *Request) refuseUncovered(row *Row, office string) {
	previous := req.Visit.About
	if row.fact != nil && displaypb.PersonOf(row.fact) != (displaypb.Person{}) {
		req.setSubject(&rest.Who{Person: identity.Person(displaypb.PersonOf(row.fact)).String()})
	}
	row.Problem = req.checkCovers(office)
	req.Visit.About = previous
}

// checkCovers refuses a caller whose territory does not cover an office. The error names the office only to officers,
// who can see the same in the person's record.
func (req *Request) checkCovers(office string) *problem.Problem {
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

// Concerns adds the person's county to the request's responsible offices, and reports whether that county is known. doc
// is the request's document, or nil. The divisions in swabbed count like the person's home.
func (req *Request) Concerns(p identity.Person, doc *identity.Document, source string, swabbed ...string) (countyKnown bool, err error) {
	counties, err := req.counties(p, doc, source[:min(len(source), provinceDigits)], swabbed)
	if len(counties) == 0 {
		return false, err
	}
	chosen := slices.IndexFunc(counties, func(c string) bool { return access.Above(source, c) })
	if chosen < 0 {
		chosen = max(0, slices.IndexFunc(counties, req.Visit.Covers))
	}
	county := counties[chosen]
	if v := req.Visit; v.Enforced() && v.Caller != nil {
		callerInCounty := access.Above(county, v.Home())
		if callerInCounty && v.Over(county) != nil {
			return true, errCountyMatter
		}
	}
	req.Offices = append(req.Offices, county)
	return true, nil
}

// ConcernsDocument is Concerns for a decision that is not about a test. A pseudonym does not reveal the county in the
// document's number, so the place of the last swab is the fallback. If the swabs cannot be read, only the province may decide.
func (req *Request) ConcernsDocument(p identity.Person, doc *identity.Document, source string) (countyKnown bool, err error) {
	v := req.Visit
	countyKnown, err = req.Concerns(p, doc, source)
	noCounty := !countyKnown && err == nil
	if noCounty && doc == nil && v.Caller != nil {
		countyKnown, err = req.Concerns(p, nil, source, req.LastSwabbed(p)...)
	}
	switch {
	case !req.SwabsUnknown || !v.Enforced():
		return countyKnown, err
	case !v.Covers(kinds.Province):
		return false, ErrPlaceUnknown
	}
	req.Offices = append(req.Offices, kinds.Province)
	return true, err
}

var errCountyMatter = problem.New(problem.ScopeForbidden, "this is for the person's county to decide, not for a township; nothing was done",
	"have an officer of the county send it, or of an office above it").With("cause", "county_matter")

// InCounty refuses a caller who is neither within nor above a county of the person. If the person has no known county,
// it refuses nobody. If the swabs are needed and cannot be read, it refuses everybody but the province.
func (req *Request) InCounty(p identity.Person, doc *identity.Document) error {
	v := req.Visit
	if v.Covers(kinds.Province) {
		return nil
	}
	counties, err := req.counties(p, doc, v.Home()[:provinceDigits], nil)
	if err == nil && req.SwabsUnknown && v.Enforced() {
		return ErrPlaceUnknown
	}
	if len(counties) == 0 || slices.ContainsFunc(counties, func(c string) bool { return v.Covers(c) || access.Above(c, v.Home()) }) {
		return err
	}
	bad := req.checkCovers(counties[0])
	switch {
	case bad == nil:
		return nil
	case !v.Caller.Roles.Has(access.Officer):
		return problem.New(bad.Code, "another county answers for this person; nothing was done", "have the person send it, or an officer of their county or of one above it")
	}
	return problem.New(bad.Code, "another county, "+counties[0]+", answers for this person; nothing was done",
		"have the person send it, or an officer of their county or of one above it").With("office", counties[0])
}

// IsOutside reports whether a person has known counties, and no office in offices is within or above any of them.
// With bySwab the last swab counts, as for ConcernsDocument.
func (s *Snapshot) IsOutside(p identity.Person, offices []string, bySwab bool) bool {
	if slices.ContainsFunc(offices, func(o string) bool { return access.Above(o, kinds.Province) }) {
		return false
	}
	counties, err := s.counties(p, nil, offices[0][:provinceDigits], nil)
	if v, readErr := s.ViewOf(p); bySwab && len(counties) == 0 && cmp.Or(err, readErr) == nil {
		if _, _, _, hasDocument := rules.DocumentOf(v, displaypb.Person(p)); !hasDocument { // a proposal that names a document also stores that document
			counties, err = s.counties(p, nil, offices[0][:provinceDigits], s.LastSwabbed(p))
		}
	}
	s.Tx.Fail(err)
	if s.SwabsUnknown {
		s.Tx.Fail(ErrPlaceUnknown)
	}
	return len(counties) > 0 && !slices.ContainsFunc(counties, func(c string) bool { return Meets(offices, c) })
}

// Meets reports whether any of the offices is above or within the division.
func Meets(offices []string, division string) bool {
	return slices.ContainsFunc(offices, func(o string) bool { return access.Above(o, division) || access.Above(division, o) })
}

// counties returns the counties of a province that are responsible for a person. It uses the first source that has any:
//
//  1. the home that the person or an office has stated, and the divisions in swabbed;
//  2. where the person tested positive;
//  3. the offices that restrict the person, and the county in their resident number;
//  4. the same sources for each linked document.
//
// Without a stated home, the counties whose registers have the person follow those of the first two sources.
// A county that the province does not have never ends the search. It comes last, so that its prefecture can still act.
func (s *Snapshot) counties(p identity.Person, doc *identity.Document, province string, swabbed []string) ([]string, error) {
	found := countySet{office: s.Office, province: province}
	restrictedSince := s.RestrictedSince(p)
	if s.Err() != nil {
		return nil, s.Err()
	}
	for _, document := range s.Documents(p) {
		v, err := s.ViewOf(document)
		if err != nil {
			return nil, err
		}
		sources := residence.Of(s.Office.Core, v, s.StateOf(document), displaypb.Person(document), restrictedSince)
		if sources.IsStated() {
			found.add(sources.Home("").Division)
		}
		found.add(swabbed...)
		registerSuffices := sources.IsOnlyRegistered() && restrictedSince == residence.Latest // nothing colours the code
		if len(found.known) == 0 && !registerSuffices {
			found.add(s.positiveDivisions(document)...)
		}
		if sources.IsOnlyRegistered() {
			for _, entry := range sources.Homes() {
				found.add(entry.Division)
			}
		}
		if len(found.known) == 0 {
			s.addFallbackCounties(&found, v, document, doc)
		}
		if len(found.known) > 0 {
			return append(found.known, found.unknown...), nil
		}
		doc = nil // doc describes only the first document
	}
	return found.unknown, nil
}

// addFallbackCounties adds the offices that restrict a document, and the county in its resident number.
// If doc is nil, it uses the stored number.
func (s *Snapshot) addFallbackCounties(found *countySet, v machine.View, document identity.Person, doc *identity.Document) {
	for _, h := range s.StateOf(document).Held {
		if core.InForce(&h, s.At) {
			found.add(h.Fact.Source)
		}
	}
	kind, _, _, _ := rules.DocumentOf(v, displaypb.Person(document))
	storedDoc := &identity.Document{Kind: identity.Kind(kind), Number: s.Office.Holder(v, displaypb.Person(document)).Number}
	if normalised, _, err := cmp.Or(doc, storedDoc).Normalize(); err == nil && normalised.Kind == identity.Resident {
		found.add(normalised.Number)
	}
}

// countySet collects counties with a province's prefix, separated by whether the province has them.
type countySet struct {
	office         *Office
	province       string
	known, unknown []string
}

// add adds the county of each division. It ignores invalid divisions, and those of other provinces.
func (c *countySet) add(divisions ...string) {
	for _, division := range divisions {
		county := core.County(division)
		if !rules.IsDivision(county) || !strings.HasPrefix(county, c.province) {
			continue
		}
		if c.office.Knows(county) {
			c.known = append(c.known, county)
		} else {
			c.unknown = append(c.unknown, county)
		}
	}
}

// ListedDivision returns the person's home from the first edition that states a home, or "". Each
// argument holds the person's rows in one version of a list.
func (s *Snapshot) ListedDivision(editions ...[]*rules.Held) (division string) {
	for _, rows := range editions {
		if len(rows) == 0 || division != "" {
			continue
		}
		if v, err := s.ViewOf(identity.Person(rows[0].Fact.Person)); err == nil { // the rows were read from this view
			division = rules.RowDivision(v, rows[0])
		}
	}
	return division
}
