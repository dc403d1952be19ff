package areas

import (
	"cmp"
	"strconv"
	"strings"

	"qianma/internal/contract/placespb"
	"qianma/internal/domain/divisions"
)

// Risks returns the grade of each city that has an area, and the provinces whose other cities are known to have
// no area. Other provinces are known only from a national list that has not lapsed. No province is known while
// the replica's data is stale.
func (b *Board) Risks() placespb.Risks {
	reading, err := b.Read()
	if err != nil {
		return placespb.Risks{}
	}
	risks, now, basis := placespb.Risks{Grades: map[string]string{}, Known: map[string]bool{}}, b.core.Now(), b.core.BasisOf(shard)
	if b.core.RuleSets.Active(now).Fresh(now, min(basis.AsOf, cmp.Or(basis.OthersAsOf, now))) {
		for n := 11; n <= 65; n++ { // the codes of the mainland provinces, which the national list covers
			province := strconv.Itoa(n)
			risks.Known[province] = strings.HasPrefix(b.core.Division, province) || reading.Edition != nil && reading.Edition.State != "lapsed"
		}
	}
	for _, c := range reading.Cities {
		switch city, _ := divisions.City(cmp.Or(c.Division, c.Name)); {
		case !strings.HasPrefix(city.Code, c.Province[:provinceDigits]): // a zone, which may lie in any city
			risks.Known[c.Province[:provinceDigits]] = false
		case c.High > 0:
			risks.Grades[city.Code] = placespb.High
		default:
			risks.Grades[city.Code] = cmp.Or(risks.Grades[city.Code], placespb.Medium)
		}
	}
	return risks
}
