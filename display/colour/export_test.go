package colour

import "slices"

// Codes returns every reason.
func Codes() []Code { return append([]Code(nil), codes[:]...) }

// TakeBack makes the rule set that puts in force the newest rules before the named one that were
// never taken back: from now on, or from when that one was to begin. nil: it is not in force and is
// not going to be, or there are no such rules.
func TakeBack(sets []*RuleSet, ref string, now int64) *RuleSet {
	at := slices.IndexFunc(sets, func(rs *RuleSet) bool { return rs.Ref() == ref && Active(sets, max(now, rs.Begins())) == rs })
	if at < 0 {
		return nil
	}
	return Retraction(sets, sets[at], now)
}
