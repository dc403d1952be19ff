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
		"declared after it":           {facts{fact(ended, 1, 20, 0), fact(declared, 0, 30, 200)}, 200},
		"renewed before it":           {facts{fact(renewed, 1, 15, 300), fact(ended, 2, 20, 0), fact(declared, 0, 30, 200)}, 200},
		"ended on both sides":         {facts{fact(renewed, 1, 15, 300), fact(ended, 2, 20, 0), fact(ended, 1, 21, 0), fact(declared, 2, 30, 200)}, 200},
		"the first ended again":       {facts{fact(ended, 1, 20, 0), fact(declared, 2, 30, 200), fact(ended, 1, 40, 0)}, 200},
		"the first renewed and ended": {facts{fact(ended, 1, 20, 0), fact(declared, 2, 30, 200), fact(renewed, 1, 35, 300), fact(ended, 2, 40, 0)}, 200},
		"the first renewed twice":     {facts{fact(ended, 1, 20, 0), fact(declared, 2, 30, 200), fact(renewed, 1, 35, 300), fact(renewed, 2, 40, 400)}, 200},
		"declared before it":          {facts{fact(ended, 1, 20, 0), fact(declared, 0, 15, 200)}, 0},
		"renewed after it":            {facts{fact(ended, 1, 20, 0), fact(renewed, 1, 30, 200)}, 0},
		"ended anew, a slow clock":    {facts{fact(ended, 1, 20, 0), fact(declared, 0, 30, 200), fact(ended, 3, 29, 0)}, 0},
	} {
		var until int64
		for _, o := range replayDecisions("measles", "520103", append(facts{fact(declared, 0, 10, 100)}, c.decisions...)) {
			if o.InForce(50) {
				until = o.Until
			}
		}
		if until != c.until {
			t.Errorf("%s: in force until %d, want %d", name, until, c.until)
		}
	}
}
