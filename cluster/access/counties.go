package access

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"qianma/internal/domain/divisions"
)

// IsListed reports whether divisions.Own has a province, prefecture or county, or has nothing to say of its province.
// A township goes by its county. Whether any other division is known depends on the grants.
func IsListed(division string) bool {
	has := func(prefix string) bool { return len(divisions.Own().Within(prefix)) > 0 }
	prefix := countyPrefix(division)
	return len(prefix) <= 2 || has(prefix) || !has(prefix[:2])
}

func countyPrefix(division string) string { return territory(division[:min(6, len(division))]) }

// zones are the grants of officers and approvers in divisions that the table lacks, as of a version of the records.
type zones struct {
	version uint64
	grants  []*entry
}

// hasOffice reports whether an officer or approver has a grant in force in a division that the table lacks.
func (g *Grants) hasOffice(division string, now time.Time) bool {
	g.mu.RLock()
	defer g.mu.RUnlock()
	z := g.zones.Load()
	if z == nil || z.version != g.version() {
		z = &zones{version: g.version()}
		for _, e := range g.byID {
			if r := e.grant; r != nil && slices.ContainsFunc(r.Roles, makesOffice) && !IsListed(r.Division) {
				z.grants = append(z.grants, e)
			}
		}
		g.zones.Store(z)
	}
	prefix := countyPrefix(division)
	return slices.ContainsFunc(z.grants, func(e *entry) bool { return strings.HasPrefix(e.grant.Division, prefix) && g.inForce(e, now) })
}

// Knows reports whether a division is in the table of counties, or has an officer or approver.
// Unless access is enforced, any may be one.
func (g *Guard) Knows(division string) bool {
	return g == nil || g.cfg.Mode != Enforce || g.cfg.Grants == nil || IsListed(division) || g.cfg.Grants.hasOffice(division, g.cfg.Clock.Now())
}

// Knows is Guard.Knows for refusing a request, so any division passes while grants may be missing.
func (v *Visit) Knows(division string) bool {
	return !v.Enforced() || v.door.guard.Knows(division) || !v.door.guard.cfg.Grants.complete()
}

// divisionInID matches the code of a county or township. Six digits that begin with no province
// of GB/T 2260, such as the postal code 550001, are none.
var divisionInID = regexp.MustCompile(`^(1[1-5]|2[1-3]|3[1-7]|4[1-6]|5[0-4]|6[1-5]|71|8[12])\d{4}(\d{3}){0,2}\b`)

// CountyInID is the county that the id of a site or another unit begins with, as in 520103-01
// and 520103001000-01; "": none.
func CountyInID(id string) string {
	if !divisionInID.MatchString(id) {
		return ""
	}
	return id[:6]
}
