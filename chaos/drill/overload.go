package drill

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"qianma/chaos/check"
	"qianma/chaos/traffic"
	"qianma/loadtest/drive"
)

// checkRetryAfter checks that every refusal of the load said when to ask again.
func checkRetryAfter(tries []traffic.Try) check.Finding {
	f := check.Finding{Name: check.RetryAfter}
	without := map[string]int{} // by error code
	for i := range tries {
		t := &tries[i]
		if t.Outcome == drive.Refused.String() {
			f.Looked++
		}
		if t.NoRetryAfter {
			f.Broken++
			without[t.Code]++
		}
	}
	for _, code := range slices.Sorted(maps.Keys(without)) {
		f.First = append(f.First, fmt.Sprintf("%s came without Retry-After %d times", code, without[code]))
	}
	return f
}

// checkShedding checks that an overload cost refusals and not timeouts, and that it ended. At most 5% of all tries may
// fail other than as overloaded. Of the last tenth of the uploads, at most 5% may need a second try.
func checkShedding(tries []traffic.Try) check.Finding {
	writes := slices.DeleteFunc(slices.Clone(tries), func(t traffic.Try) bool { return !t.Write })
	f := check.Finding{Name: check.Sheds, Looked: len(writes)}
	allowFew := func(among []traffic.Try, isBad func(traffic.Try) bool, what string) {
		if bad := len(among) - len(slices.DeleteFunc(slices.Clone(among), isBad)); 20*bad > len(among) {
			f.Broken += bad
			f.First = append(f.First, fmt.Sprintf("%d of %d %s", bad, len(among), what))
		}
	}
	failedLate := func(t traffic.Try) bool {
		return t.Outcome == drive.Unknown.String() || t.Outcome == drive.Refused.String() && t.Code != "overloaded"
	}
	allowFew(writes, failedLate, "tries of uploads timed out or failed")

	firsts := slices.DeleteFunc(writes, func(t traffic.Try) bool { return t.Retried || t.Swabs == 0 })
	slices.SortFunc(firsts, func(a, b traffic.Try) int { return cmp.Compare(a.Due, b.Due) })
	allowFew(firsts[len(firsts)*9/10:], func(t traffic.Try) bool { return !t.OK() }, "uploads at the end were not taken at their first try")
	return f
}

// addUntestedCodes adds the codes of a morning to a finding. Everybody has had a test, so a code
// that shows none has to say that its data is old.
func addUntestedCodes(f *check.Finding, morning []traffic.Try) {
	var wrong int
	var first time.Duration
	for i := range morning {
		t := &morning[i]
		if t.OK() {
			f.Looked++
		}
		if t.Untested {
			if wrong++; wrong == 1 {
				first = t.End
			}
		}
	}
	if wrong > 0 {
		f.Broken += wrong
		f.First = append(f.First, fmt.Sprintf("%d codes of tested people show no test and are not marked as old, the first at %s", wrong, first.Round(time.Millisecond)))
	}
}
