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

// Whose a swab is: its site's, and the offices' of that site's county and of the row's division.

// enforced reports whether the caller's pass decides what happens.
func enforced(v *access.Visit) bool { return v.Waits() || v.ByRule() }

// nameOf is the caller as facts name a proven person.
func nameOf(v *access.Visit) []byte { return []byte(access.Proven + v.Caller.Principal) }

// officeOf is the division of a site; "": it has none, and is the province's.
func (q *query) officeOf(site []byte) string {
	if office, ok := q.offices[string(site)]; ok {
		return office
	}
	opened, _ := rules.ReadSite(q.view(q.api.shardOf(site)), site)
	office := narrowed(string(opened.Division), access.CountyInID(string(site)))
	if q.offices == nil {
		q.offices = map[string]string{}
	}
	q.offices[string(site)] = office
	return office
}

// countyOf is the office that is told of a swab: that of its site, else its own.
func (q *query) countyOf(m *nucleicpb.Registered) string {
	return narrowed(q.officeOf(m.Site), string(m.Division))
}

// narrowed is an office or, where that is none or a whole city or province, another inside it.
func narrowed(office, inside string) string {
	if (len(office) < countyDigits || office[4:countyDigits] == "00") && access.Above(office, inside) {
		return cmp.Or(inside, office)
	}
	return office
}

// covers reports whether a swab lies in the caller's territory.
func (q *query) covers(m *nucleicpb.Registered) bool {
	return q.visit.Covers(string(m.Division)) || q.visit.Covers(q.officeOf(m.Site))
}

// unbounded reports whether every swab is the caller's.
func (q *query) unbounded() bool {
	c := q.visit.Caller
	return c == nil || q.visit.Covers("") && (c.Unit == "" || c.Roles.Has(access.Officer))
}

// hides reports whether some rows are kept from the caller.
func (q *query) hides() bool { return enforced(q.visit) && !q.unbounded() }

// mends reports whether a swab is the caller's to correct.
func (q *query) mends(m *nucleicpb.Registered) bool {
	c := q.visit.Caller
	if c.Roles.Has(access.Booth) && c.Unit != "" && c.Unit == string(m.Site) {
		return true
	}
	return (c.Unit == "" || c.Roles.Has(access.Officer)) && q.covers(m)
}

// isLabOf reports whether the caller is a lab whose tube this is.
func (q *query) isLabOf(t *rules.Tube) bool {
	c := q.visit.Caller
	return c.Roles.Has(access.Lab) && c.Unit != "" && t.KnownTo([]byte(c.Unit))
}

// soleLab returns the caller's lab, if the caller may see only that lab's tubes.
func (q *query) soleLab() string {
	if c := q.visit.Caller; q.hides() && !c.Roles.Has(access.Booth) && !c.Roles.Has(access.Officer) {
		return c.Unit
	}
	return ""
}

// reportedFinding reports whether the caller is a lab that has reported a finding of a tube. That shows it no people.
func reportedFinding(q *query, code []byte) bool {
	c := q.visit.Caller
	return c.Roles.Has(access.Lab) && slices.ContainsFunc(rules.ReadLabel(q.view(q.api.shardOf(code)), code).Found, func(m nucleicpb.Found) bool {
		return string(m.Result.Lab) == c.Unit
	})
}

// seesTube reports whether anything of a tube is the caller's.
func (q *query) seesTube(t *rules.Tube) bool {
	return q.unbounded() || q.isLabOf(t) ||
		slices.ContainsFunc(t.Members, func(m rules.Member) bool { return q.mends(&m.Registered) }) ||
		t.Opened != nil && q.mends(&nucleicpb.Registered{Site: t.Opened.Site})
}

// shows reports whether a tube's code is shown to the caller.
func (q *query) shows(code []byte) bool {
	if !q.hides() {
		return true
	}
	t, ok := q.wholeTube(code)
	return ok && q.seesTube(t)
}

// trim takes the people out of a tube who are not the caller's to see: a label may have been
// at several sites. It reports whether the tube is shown at all.
func (q *query) trim(t *rules.Tube) bool {
	if !q.hides() || q.isLabOf(t) {
		return true
	}
	t.Members = slices.DeleteFunc(t.Members, func(m rules.Member) bool { return !q.mends(&m.Registered) })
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

// refuse counts a refusal of a caller who is not unbounded. It is nil where access is only observed.
func (q *query) refuse() *problem.Problem {
	if q.visit.Place("", "") != nil || q.visit.Caller.Unit == "" && q.visit.Over("") != nil {
		return errOthers
	}
	return nil
}

// mayHandle checks that a tube is the caller's to seal or pack. An unknown one is the rules' to refuse.
func (q *query) mayHandle(code []byte) *problem.Problem {
	if q.unbounded() {
		return nil
	}
	if t, ok := q.wholeTube(code); ok && len(t.Members) > 0 && !q.seesTube(t) {
		return q.refuse()
	}
	return nil
}

// mayOpen checks that a site is no other county's: its division says whose its tubes are.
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

// Whose a site is that nobody has opened is told by the first siteTubes of each of its last siteDays.
const siteDays, siteTubes = 14, 8

// otherCountyAt is a division apart from the caller's that recent swabs of a site name; "": none does.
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

// mayCorrect checks a booth's or an officer's correction. One of a swab reaches that person in
// every use of the label, so all those rows have to be the caller's.
func (q *query) mayCorrect(c *nucleicpb.Corrected) error {
	if q.unbounded() {
		return nil
	}
	t, held := q.wholeTube(c.Tube)
	rows, unknown := t.Members, rules.ResultNone
	if len(c.Person) > 0 {
		rows, unknown = rowsOf(t, c.Person), rules.RegistrationNone
	}
	others := slices.DeleteFunc(slices.Clone(rows), func(m rules.Member) bool { return q.mends(&m.Registered) })
	switch {
	case held && !q.seesTube(t), len(c.Person) > 0 && len(others) > 0:
		return asError(q.refuse())
	case len(rows) == 0 && enforced(q.visit):
		return explain(unknown)
	}
	return nil
}
