package api

import "testing"

// Goal: a hidden dose's corrections stay hidden, also those that correct another correction.
func TestAHiddenDoseHidesItsWholeChainOfCorrections(t *testing.T) {
	h := history{
		Doses: []shownDose{{Fact: "hidden", Site: "A"}, {Fact: "shown", Site: "B"}},
		Corrections: []shownCorrection{
			{Fact: "c3", Corrects: "c2"}, {Fact: "c1", Corrects: "hidden"}, {Fact: "c4", Corrects: "shown"}, {Fact: "c2", Corrects: "c1"},
		},
	}
	h.hideSites(func(d shownDose) bool { return d.Site == "A" })
	if len(h.Corrections) != 1 || h.Corrections[0].Fact != "c4" {
		t.Errorf("%+v", h.Corrections)
	}
}
