package api

import (
	"bytes"
	"cmp"
	"slices"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/nucleic/nucleicpb"
	"qianma/nucleic/rules"
)

// This file decides which swabs a caller may see and change. A swab belongs to its site, to the office of that site's
// county, and to the office of the division that its row names.

// enforced reports whether access is enforced for this request, and not only observed.
func enforced(v *access.Visit) bool { return v.Waits() || v.ByRule() }

// nameOf returns the caller's name as facts store it, with the prefix that marks an authenticated principal.
func nameOf(v *access.Visit) []byte { return []byte(access.Proven + v.Caller.Principal) }

// officeOf returns the division of a site, or "" if the site has none and so belongs to the province.
func (q *query) officeOf(site []byte) string {
	if office, ok := q.offices[string(site)]; ok {
		return office
	}
	opened, _ := rules.ReadSite(q.view(q.api.shardOf(site)), site)
	office := narrowerOffice(string(opened.Division), access.CountyInID(string(site)))
	if q.offices == nil {
		q.offices = map[string]string{}
	}
	q.offices[string(site)] = office
	return office
}

// countyOf returns the office that is notified of a swab: the site's division, or else the swab's.
func (q *query) countyOf(m *nucleicpb.Registered) string {
	return narrowerOffice(q.officeOf(m.Site), string(m.Division))
}

// narrowerOffice returns inside if office is empty, a city or a province, and contains it. Otherwise it returns office.
func narrowerOffice(office, inside string) string {
	if (len(office) < countyDigits || office[4:countyDigits] == "00") && access.Above(office, inside) {
		return cmp.Or(inside, office)
	}
	return office
}

// covers reports whether a swab lies in the caller's territory.
func (q *query) covers(m *nucleicpb.Registered) bool {
	return q.visit.Covers(string(m.Division)) || q.visit.Covers(q.officeOf(m.Site))
}

// seesEverything reports whether the caller may see every swab.
func (q *query) seesEverything() bool {
	c := q.visit.Caller
	return c == nil || q.visit.Covers("") && (c.Unit == "" || c.Roles.Has(access.Officer))
}

// hidesRows reports whether some rows are kept from the caller.
func (q *query) hidesRows() bool { return enforced(q.visit) && !q.seesEverything() }

// mayCorrectSwab reports whether the caller may see and correct a swab: as the booth of its site, or by territory.
func (q *query) mayCorrectSwab(m *nucleicpb.Registered) bool {
	c := q.visit.Caller
	if c.Roles.Has(access.Booth) && c.Unit != "" && c.Unit == string(m.Site) {
		return true
	}
	return (c.Unit == "" || c.Roles.Has(access.Officer)) && q.covers(m)
}

// isLabOf reports whether the caller is a lab that has handled the tube.
func (q *query) isLabOf(t *rules.Tube) bool {
	c := q.visit.Caller
	return c.Roles.Has(access.Lab) && c.Unit != "" && t.KnownTo([]byte(c.Unit))
}

// soleLab returns the caller's lab, if the caller may see only that lab's tubes.
func (q *query) soleLab() string {
	if c := q.visit.Caller; q.hidesRows() && !c.Roles.Has(access.Booth) && !c.Roles.Has(access.Officer) {
		return c.Unit
	}
	return ""
}

// reportedFinding reports whether the caller is a lab that has reported a finding of a tube. Such a lab may see the tube,
// but not its people.
func reportedFinding(q *query, code []byte) bool {
	c := q.visit.Caller
	return c.Roles.Has(access.Lab) && slices.ContainsFunc(rules.ReadLabel(q.view(q.api.shardOf(code)), code).Found, func(m nucleicpb.Found) bool {
		return string(m.Result.Lab) == c.Unit
	})
}

// seesTube reports whether the caller may see any part of a tube.
func (q *query) seesTube(t *rules.Tube) bool {
	return q.seesEverything() || q.isLabOf(t) ||
		slices.ContainsFunc(t.Members, func(m rules.Member) bool { return q.mayCorrectSwab(&m.Registered) }) ||
		t.Opened != nil && q.mayCorrectSwab(&nucleicpb.Registered{Site: t.Opened.Site})
}

// showsCode reports whether a tube's code is shown to the caller.
func (q *query) showsCode(code []byte) bool {
	if !q.hidesRows() {
		return true
	}
	t, ok := q.wholeTube(code)
	return ok && q.seesTube(t)
}

// trimToVisible removes from a tube the people whom the caller may not see, because a barcode may have been used at
// several sites. It reports whether the caller may see the tube at all.
func (q *query) trimToVisible(t *rules.Tube) bool {
	if !q.hidesRows() || q.isLabOf(t) {
		return true
	}
	t.Members = slices.DeleteFunc(t.Members, func(m rules.Member) bool { return !q.mayCorrectSwab(&m.Registered) })
	t.Corrections = slices.DeleteFunc(t.Corrections, func(c nucleicpb.Corrected) bool {
		return len(c.Person) > 0 && len(rowsOf(t, c.Person)) == 0
	})
	return q.seesTube(t)
}

// rowsOf lists a person's registrations in a tube.
func rowsOf(t *rules.Tube, person []byte) []rules.Member {
	return slices.DeleteFunc(slices.Clone(t.Members), func(m rules.Member) bool { return len(m.Site) == 0 || !bytes.Equal(m.Person, person) })
}

var errOthers = problem.New(problem.ScopeForbidden, "this is another site's, lab's or county's",
	"ask whoever has the tube, or an officer of its county; a site whose county is not known is the province's until POST /v1/sites names it")

// refuse counts and returns the refusal of a caller with a limited scope. It returns nil if access is only observed.
func (q *query) refuse() *problem.Problem {
	if q.visit.Place("", "") != nil || q.visit.Caller.Unit == "" && q.visit.Over("") != nil {
		return errOthers
	}
	return nil
}

// mayHandle checks that the caller may seal or pack a tube. It leaves an unknown tube for the rules to refuse.
func (q *query) mayHandle(code []byte) *problem.Problem {
	if q.seesEverything() {
		return nil
	}
	if t, ok := q.wholeTube(code); ok && len(t.Members) > 0 && !q.seesTube(t) {
		return q.refuse()
	}
	return nil
}

// mayOpen checks that a site belongs to no other county, because a site's division decides who may see its tubes.
func (q *query) mayOpen(site []byte) error {
	if q.visit.Covers("") {
		return nil
	}
	if office := q.officeOf(site); office != "" {
		return asError(q.visit.Over(office))
	}
	if other := q.otherCountyAt(site); other != "" && q.visit.Over(other) != nil {
		return errSiteInUse
	}
	return nil
}

var errSiteInUse = problem.New(problem.ScopeForbidden, "booths of another county register swabs under this site's id; nothing was done",
	"give your site another id, such as one that begins with your county's code, or have an office above both counties open it").With("cause", "site_in_use")

// The county of an unopened site is inferred from the first siteTubes tubes of each of its last siteDays days.
const siteDays, siteTubes = 14, 8

// otherCountyAt returns a division outside the caller's territory that a site's recent swabs name, or "".
func (q *query) otherCountyAt(site []byte) string {
	home, now := q.visit.Home(), q.api.clock.Now()
	for day := range siteDays {
		entries, _ := q.page(rules.SiteTubes(site, now.AddDate(0, 0, -day).UnixMilli()), page{limit: siteTubes}, nil)
		q.prefetch(entries)
		for _, e := range entries {
			t, ok := q.tube(e.Tube)
			for i := 0; ok && i < len(t.Members); i++ {
				if at := string(t.Members[i].Division); bytes.Equal(t.Members[i].Site, site) && !access.Above(at, home) && !q.visit.Covers(at) {
					return at
				}
			}
		}
	}
	return ""
}

// mayCorrect authorises a booth's or an officer's correction. Voiding a swab affects that person in every use of the
// barcode, so the caller must be allowed to correct all of those rows.
func (q *query) mayCorrect(c *nucleicpb.Corrected) error {
	if q.seesEverything() {
		return nil
	}
	t, held := q.wholeTube(c.Tube)
	rows, unknown := t.Members, rules.ResultNone
	if len(c.Person) > 0 {
		rows, unknown = rowsOf(t, c.Person), rules.RegistrationNone
	}
	others := slices.DeleteFunc(slices.Clone(rows), func(m rules.Member) bool { return q.mayCorrectSwab(&m.Registered) })
	switch {
	case held && !q.seesTube(t), len(c.Person) > 0 && len(others) > 0:
		return asError(q.refuse())
	case len(rows) == 0 && enforced(q.visit):
		return explain(unknown)
	}
	return nil
}
