package outbreaks

import (
	"testing"

	"qianma/display/displaypb"
)

func TestAnEndingSparesALaterDeclarationBehindACut(t *testing.T) {
	type facts = []*displaypb.OutbreakDecided
	fact := func(act string, follows uint32, at, until int64) *displaypb.OutbreakDecided {
		return &displaypb.OutbreakDecided{Act: act, Follows: follows, At: at, Until: until, Source: "520103"}
	}
	for name, c := range map[string]struct {
		decisions facts
		until     int64 // of the outbreak in force; 0: there is none
	}{
		"declared after it":           {facts{fact(actEnded, 1, 20, 0), fact(actDeclared, 0, 30, 200)}, 200},
		"renewed before it":           {facts{fact(actRenewed, 1, 15, 300), fact(actEnded, 2, 20, 0), fact(actDeclared, 0, 30, 200)}, 200},
		"ended on both sides":         {facts{fact(actRenewed, 1, 15, 300), fact(actEnded, 2, 20, 0), fact(actEnded, 1, 21, 0), fact(actDeclared, 2, 30, 200)}, 200},
		"the first ended again":       {facts{fact(actEnded, 1, 20, 0), fact(actDeclared, 2, 30, 200), fact(actEnded, 1, 40, 0)}, 200},
		"the first renewed and ended": {facts{fact(actEnded, 1, 20, 0), fact(actDeclared, 2, 30, 200), fact(actRenewed, 1, 35, 300), fact(actEnded, 2, 40, 0)}, 200},
		"the first renewed twice":     {facts{fact(actEnded, 1, 20, 0), fact(actDeclared, 2, 30, 200), fact(actRenewed, 1, 35, 300), fact(actRenewed, 2, 40, 400)}, 200},
		"declared before it":          {facts{fact(actEnded, 1, 20, 0), fact(actDeclared, 0, 15, 200)}, 0},
		"renewed after it":            {facts{fact(actEnded, 1, 20, 0), fact(actRenewed, 1, 30, 200)}, 0},
		"ended anew, a slow clock":    {facts{fact(actEnded, 1, 20, 0), fact(actDeclared, 0, 30, 200), fact(actEnded, 3, 29, 0)}, 0},
	} {
		var until int64
		for _, o := range replayDecisions("measles", "520103", append(facts{fact(actDeclared, 0, 10, 100)}, c.decisions...)) {
			if o.InForce(50) {
				until = o.Until
			}
		}
		if until != c.until {
			t.Errorf("%s: in force until %d, want %d", name, until, c.until)
		}
	}
}
