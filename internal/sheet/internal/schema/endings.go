package schema

import "qianma/internal/sheet/internal/parse"

// SplitEnding parses a description of ending tests, in its own column or in the end's column, into the fields that the
// province reads. If cells differ, the highest count and the longest interval win.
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
