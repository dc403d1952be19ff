package schema

import "qianma/internal/sheet/internal/parse"

// SplitEnding moves words for tests, in their own column or in that of the end, to the
// fields that the province reads. Where cells differ, the most tests and the most hours count.
func (k *Kind) SplitEnding(values []string) {
	if k.Name != Restrictions.Name {
		return
	}
	for _, c := range []int{k.At("until"), k.At(EndsWith)} {
		if !parse.MayNameTests(values[c]) {
			continue
		}
		count, hours, ok := parse.ParseEnding(values[c])
		if !ok {
			continue
		}
		values[c] = ""
		parse.RaiseTo(&values[k.At(EndsNegatives)], count)
		parse.RaiseTo(&values[k.At(EndsApart)], hours)
	}
}
