package figures

import (
	"maps"
	"net/http"
	"slices"

	"qianma/cluster/access"
	"qianma/cluster/web"
)

// disclosure decides which counts of a response are exact. If access is enforced, a count is exact only for
// an officer or approver who sends ?exact=true, and only within their territory, where they can list the
// people anyway. All other counts are safe to publish.
type disclosure struct {
	visit      *access.Visit
	wantsExact bool // an officer or approver asked for exact counts
}

func disclosureOf(r *http.Request) disclosure {
	return disclosureTo(web.Visit(r), r.URL.Query().Get("exact") == "true")
}

func disclosureTo(v *access.Visit, wantsExact bool) disclosure {
	staff := v.Caller != nil && v.Caller.Roles&access.RolesOf(access.Officer, access.Approver) != 0
	return disclosure{v, staff && wantsExact}
}

// least returns the smallest count that is published. It is 0 in observe mode, where all counts are exact.
func (d disclosure) least() int {
	if d.visit.Enforced() {
		return minPublishedCount
	}
	return 0
}

func (d disclosure) exact(division string) bool {
	if d.least() == 0 {
		return true
	}
	return d.wantsExact && d.visit.Covers(division)
}

// rounded rounds n down to a multiple of minPublishedCount. Omitting small counts is not enough when counts
// overlap: if 13 people have applied and 12 are green, the difference reveals one person. No sum or
// difference of rounded counts is that small.
func rounded(n int) int { return n - n%minPublishedCount }

// count returns n, rounded down unless the caller may see the division's exact counts.
func (d disclosure) count(division string, n int) int {
	if d.exact(division) {
		return n
	}
	return rounded(n)
}

// turns returns the changes that a draft causes, rounded for the caller. The counties' remainders are
// summed in a row without a division. Otherwise a draft that affects a few people in each county would seem
// to affect nobody.
func (d disclosure) turns(counts map[Turn]int) []Turn {
	shown, remainders := map[Turn]int{}, map[Turn]int{}
	for t, n := range counts {
		shown[t] = d.count(t.Division, n)
		left := n - shown[t]
		t.Division = ""
		remainders[t] += left
	}
	for t, n := range remainders {
		shown[t] += rounded(n)
	}
	out := []Turn{}
	for t, n := range shown {
		if n > 0 {
			t.People = n
			out = append(out, t)
		}
	}
	return out
}

// roundLines rounds a report's lines in place, and drops the lines that round to zero.
func (d disclosure) roundLines(all []ReportLine) []ReportLine {
	for i := range all {
		l := &all[i]
		if d.exact(l.Division) {
			continue
		}
		l.Last, l.Now = rounded(l.Last), rounded(l.Now)
		for _, counts := range []map[string]int{l.Gained, l.Freed} {
			for why, n := range counts {
				counts[why] = rounded(n)
			}
			maps.DeleteFunc(counts, func(_ string, n int) bool { return n == 0 })
		}
	}
	return slices.DeleteFunc(all, func(l ReportLine) bool { return !d.exact(l.Division) && l.Last+l.Now == 0 })
}

// roundWork rounds the counts of open work in place, and drops the counts that round to zero.
func (d disclosure) roundWork(all []Work) []Work {
	for i := range all {
		if w := &all[i]; !d.exact(w.Division) {
			w.Open, w.Overdue, w.Returned = rounded(w.Open), rounded(w.Overdue), rounded(w.Returned)
		}
	}
	return slices.DeleteFunc(all, func(w Work) bool { return !d.exact(w.Division) && w.Open+w.Returned == 0 })
}
