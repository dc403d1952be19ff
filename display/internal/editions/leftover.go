package editions

import (
	"qianma/display/displaypb"
	"qianma/display/internal/decisions"
)

// becomesCase reports whether a cause is an infection that was not known under an earlier one, or only suspected.
func becomesCase(is, was displaypb.Cause) bool {
	known := func(c displaypb.Cause) bool { return c == displaypb.Confirmed || c == displaypb.Asymptomatic }
	return is != was && !known(was) && (known(is) || is == displaypb.InitialPositive)
}

// dropLeftOver reads the row of somebody who has become a case without the cells that its table has kept from their
// earlier reason, where those would free them sooner than the rules do. It reports whether there were any.
func dropLeftOver(t *Table, in *Stated, f *displaypb.Restricted) (dropped bool) {
	for _, s := range t.States {
		for i := range s.Held {
			was := &s.Held[i].Fact
			if !t.Strict || !becomesCase(f.Cause, was.Cause) || !decisions.SameReference(f, was) || was.At >= f.At {
				continue
			}
			if in.From && f.From == was.From && f.From < f.At {
				if !in.Until {
					f.Until += f.At - f.From
				}
				in.From, f.From, dropped = false, min(f.At, f.Until-1), true
			}
			_, term, _ := t.Sets.Active(f.At).For(f.Cause.String())
			if end := f.From + term.Milliseconds(); in.Until && f.Until == was.Until && f.Until < end {
				in.Until, f.Until, dropped = false, end, true
			}
			if in.EndsWith && f.Negatives > 0 && f.Negatives == was.Negatives && f.HoursApart == was.HoursApart {
				in.EndsWith, dropped = false, true
				f.Negatives, f.NegativesAfter, f.HoursApart, f.PoolsCount = 0, 0, 0, false
			}
		}
	}
	return dropped
}
