package areas

import (
	"encoding/hex"
	"math/rand/v2"
	"testing"

	"qianma/cluster/machine/machinetest"
	"qianma/display/displaypb"
	"qianma/display/internal/store/kinds"
)

var sample = displaypb.AreaDeclared{Division: "520103", Words: "望山小区3栋", Grade: medium, From: 200 * day, Until: 207 * day, Source: "520103"}

// Stored regrades and liftings name areas by it.
func TestTheIDOfAnAreaNeverChanges(t *testing.T) {
	respelt := sample
	respelt.Division, respelt.Words = "520103000", "望山小区 ３栋"
	if id := idOf(&sample); id.String() != "f_aacal57aabzm64vsu2rt3eicfu" || id != idOf(&respelt) {
		t.Error(id, idOf(&respelt))
	}
}

func TestOrderAndRepeatsDoNotMatter(t *testing.T) {
	facts := []displaypb.Body{
		&sample,
		&displaypb.AreaRegraded{Area: idOf(&sample), Follows: 1, Grade: high, Until: 203 * day},
		&displaypb.AreaRegraded{Area: idOf(&sample), Follows: 1, Grade: medium, Until: 205 * day},
		&displaypb.AreaLifted{Area: displaypb.ID{1}, At: 1},
		&displaypb.AreaEdition{Published: 199 * day, At: 2},
		&displaypb.AreaEdition{Published: 200 * day, At: 1, Places: []displaypb.EditionPlace{{Province: "510000", City: "成都市", Grade: high, Count: 3}}},
	}
	dice, digests := rand.New(rand.NewPCG(1, 1)), map[displaypb.ID]bool{}
	for range 100 {
		held := machinetest.NewMem()
		for _, i := range append(dice.Perm(len(facts)), dice.IntN(len(facts))) {
			raw := displaypb.Append(nil, facts[i])
			Kinds[facts[i].Kind()-displaypb.KindAreaDeclared].Apply(kinds.Change{Tx: held, ID: displaypb.IDOf(raw), Fact: raw}, facts[i])
		}
		s := readAreas(held, 201*day)
		if digests[s.digest] = true; len(digests) != 1 || len(s.areas) != 1 || s.areas[0].grade != high || s.areas[0].until != 205*day || len(s.Cities) != 2 {
			t.Fatalf("%+v", s)
		}
	}
}

func TestWordsForAWholeCounty(t *testing.T) {
	for words, whole := range map[string]bool{
		"云岩区": true, "全域": true, "贵州省贵阳市南明区（全域）": true, "威宁自治县全境": true, "织金县除高风险区以外的其他区域": true, "花溪区（不含大学城）": true,
		"云岩区政府大院": false, "花溪公园": false, "青岩镇全域": false, "望山小区（3栋除外）": false, "花果园V区": false, "县医院": false,
		"新蒲新区除高风险区以外的其他区域": true, "云岩区所有小区": true, "全县各乡镇（街道）、村（社区）": true, "南明区全域静态管理": true, "云岩区所有街道": true,
		"白云街道": false, "白云小区": false, "金沙村": false, "花果园所有小区": false, "移民新区": false,
	} {
		if wholeCounty().MatchString(words) != whole {
			t.Errorf("%s: want %t", words, whole)
		}
	}
}

func TestStoredFactsKeepTheirBytes(t *testing.T) {
	for want, f := range map[string]displaypb.Body{
		"f2061b0a01641201771a0173220167280530063a016f4201614a0162500a": &displaypb.AreaDeclared{
			Division: "d", Words: "w", Shape: "s", Grade: "g", From: 5, Until: 6, Source: "o", Operator: "a", Approver: "b", At: 10,
		},
		"fa062d0a100100000000000000000000000000000010021a01642201772a017232016f3a01614201624809520167580b": &displaypb.AreaRegraded{
			Area: displaypb.ID{1}, Follows: 2, Division: "d", Words: "w", Reason: "r", Source: "o", Operator: "a", Approver: "b", At: 9, Grade: "g", Until: 11,
		},
		"8207280a100100000000000000000000000000000010021a01642201772a017232016f3a01614201624809": &displaypb.AreaLifted{
			Area: displaypb.ID{1}, Follows: 2, Division: "d", Words: "w", Reason: "r", Source: "o", Operator: "a", Approver: "b", At: 9,
		},
		"8a0724080112140a01701201631a017822016728053201643a0177180320012a01613201623807": &displaypb.AreaEdition{
			Published: 1, Before: 3, Confirmed: true, Operator: "a", Approver: "b", At: 7,
			Places: []displaypb.EditionPlace{{Province: "p", City: "c", County: "x", Grade: "g", Count: 5, Division: "d", Words: "w"}},
		},
	} {
		if got := hex.EncodeToString(displaypb.Append(nil, f)); got != want {
			t.Errorf("%s: %s", f.Kind(), got)
		}
	}
}

func TestADecisionUndoesOnlyWhatItKnew(t *testing.T) {
	regrade := func(follows uint32, grade string, days int64) displaypb.Body {
		return &displaypb.AreaRegraded{Area: idOf(&sample), Follows: follows, Grade: grade, Until: days * day}
	}
	repeat := sample
	repeat.At++
	for what, c := range map[string]struct {
		facts []displaypb.Body
		grade string
		days  int64
	}{
		"raised here, twice prolonged there": {[]displaypb.Body{regrade(1, high, 207), regrade(1, medium, 208), regrade(2, medium, 209)}, high, 209},
		"prolonged here, twice graded there": {[]displaypb.Body{regrade(1, medium, 220), regrade(1, high, 207), regrade(2, medium, 207)}, high, 220},
		"decided after the cut":              {[]displaypb.Body{regrade(1, high, 207), regrade(1, medium, 208), regrade(3, medium, 203)}, medium, 203},
		"shortened here, repeated there":     {[]displaypb.Body{regrade(1, medium, 203), &repeat}, medium, 203},
	} {
		held := machinetest.NewMem()
		for _, f := range append(c.facts, &sample) {
			raw := displaypb.Append(nil, f)
			fold(kinds.Change{Tx: held, ID: displaypb.IDOf(raw), Fact: raw}, idOf(&sample), f)
		}
		if a := find(held, idOf(&sample)); a.grade != c.grade || a.until != c.days*day {
			t.Errorf("%s: %s until day %d", what, a.grade, a.until/day)
		}
	}
}

func TestAnEditionHidesNoHighAreaOfTheProvince(t *testing.T) {
	in := func(grade string, n uint32) []displaypb.EditionPlace {
		return []displaypb.EditionPlace{{Province: "520000", City: "贵阳市", Grade: grade, Count: n}}
	}
	if c := citiesOf(in(medium, 3), in(high, 1)); len(c) != 1 || c[0].High != 1 || c[0].Medium != 2 {
		t.Error(c)
	}
}
