package divisions

import "testing"

func TestPartsOfACode(t *testing.T) {
	type parts struct {
		valid, inGuiyang         bool
		prefix, county, township string
	}
	for code, want := range map[Code]parts{
		"520000":       {true, false, "52", "520000", ""},
		"500000000000": {true, false, "50", "500000", ""},
		"520100":       {true, true, "5201", "520100", ""},
		"520110000":    {true, true, "520110", "520110", ""},
		"520103100000": {true, true, "520103100", "520103", "520103100"},
		"020103":       {false, false, "020103", "020103", ""},
		"52000":        {false, false, "52000", "52000", ""},
		"":             {},
	} {
		got := parts{code.Valid(), Code("520100").Contains(code), code.Prefix(), code.County(), ""}
		if township, named := code.Township(); named {
			got.township = township
		}
		if got != want {
			t.Errorf("%q: got %+v, want %+v", code, got, want)
		}
	}
}
