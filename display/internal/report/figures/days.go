package figures

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"qianma/display/colour"
	"qianma/internal/domain/moment"
)

// Day is the number of swabs of one kind that a county's people gave on a day.
type Day struct {
	Day      string `json:"day"`
	Division string `json:"division"`
	What     string `json:"what"` // swabs (all of them), positive (in a single tube) or pool_positive
	Count    int    `json:"count"`
}

// days counts this province's swabs, as far back as the rules look. Count is zero in the keys.
type days map[Day]int

func (d days) add(county string, tests []colour.Test) {
	for i := range tests {
		t := &tests[i]
		if t.Province != "" {
			continue
		}
		day := time.UnixMilli(t.Sampled).In(moment.Zone).Format(time.DateOnly)
		d[Day{Day: day, Division: county, What: "swabs"}]++
		switch {
		case t.Outcome != colour.OutcomePositive:
		case t.Single:
			d[Day{Day: day, Division: county, What: "positive"}]++
		default:
			d[Day{Day: day, Division: county, What: "pool_positive"}]++
		}
	}
}

// sorted returns the counts in order, rounded as the disclosure requires.
func (d days) sorted(shown disclosure) (out []Day) {
	for day, n := range d {
		if day.Count = shown.count(day.Division, n); day.Count > 0 {
			out = append(out, day)
		}
	}
	slices.SortFunc(out, func(a, b Day) int {
		return cmp.Or(strings.Compare(a.Day, b.Day), strings.Compare(a.Division, b.Division), strings.Compare(a.What, b.What))
	})
	return out
}
