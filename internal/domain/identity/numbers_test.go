package identity

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
)

func TestIDNumbersAreMaskedInEveryTextOfARequest(t *testing.T) {
	const masked = "110***********002X"
	for text, want := range map[string]string{
		"病例 11010519491231002X 的密接":                    "病例 " + masked + " 的密接",
		"with 110105 19491231 002x, 13800138000":       "with " + masked + ", 13800138000",
		"１１０１０５１９４９１２３１００２Ｘ":                           masked,
		"11010519491231002X/11010519491231002X":        masked + "/" + masked,
		"old card 110105491231002":                     "old card 11*********1002",
		"mistyped 110105194912310021":                  "mistyped 110***********0021",
		"child 11010519491231002X1":                    "child " + masked + "1",
		"0711010519491231002X0905":                     "07" + masked + "0905",
		"护照e12345678，E123456789":                       "护照E*****678，E123456789", // only the request's own
		"case 520103220905001, 520103202209050002":     "",                       // dates of the epidemic
		"lot 202209300101001, 202209050800000001":      "",
		"order 1101011990030708561234, case 2022-0017": "",
		"b_50dc320102850315123a":                       "", // a booking
	} {
		if want == "" {
			want = text
		}
		type embedded struct {
			Evidence string `json:"evidence"`
		}
		in := struct {
			embedded
			Reference string     `json:"reference"`
			Others    []embedded `json:"other_contacts"`
			Unheard   *[]string  `json:"unheard_of"`
			Document  *Document  `json:"document"`
		}{embedded{text}, text, []embedded{{text}, {text}}, &[]string{text}, &Document{Passport, "E12345678", "GBR"}}
		found := MaskFields(&in)
		if in.Evidence != want || in.Others[1].Evidence != want || (*in.Unheard)[0] != want || found != (want != text) {
			t.Errorf("%s: got %+v, %t", text, in, found)
		}
		if in.Reference != text || in.Document.Number != "E12345678" {
			t.Errorf("%s: a verbatim field has changed", text)
		}
	}
}

func TestAnOldNumberInAReferenceIsHidden(t *testing.T) {
	hasher, _ := NewHasher(make([]byte, KeySize))
	const typed = "MJ-110105491231002"
	if hidden := hasher.HideNumbers(typed); !strings.HasPrefix(hidden, "MJ-"+DigestPrefix) || len(hidden) != len(typed) {
		t.Errorf("got %s", hidden)
	}
}

func TestAnAliasLeadsBackToItsBarcode(t *testing.T) {
	hasher, _ := NewHasher(make([]byte, KeySize))
	form := regexp.MustCompile(`^H?ID-[A-Z2-7]{10}-\d{3}[\dXx](-GZQNH7S4|01)?$`)
	for i := range 500 {
		number := fmt.Sprintf("52%04d%d0708%03d", i, 1930+i%95, i)
		number += string(mod11Digit(number))
		for _, code := range []string{number, strings.ToLower(number), number + "-GZQNH7S4", "H" + number + "01"} {
			if alias := hasher.AliasBarcode(code); !form.MatchString(alias) || hasher.PrintedBarcode(alias) != code {
				t.Fatalf("%s has the alias %s, which leads to %s", code, alias, hasher.PrintedBarcode(alias))
			}
		}
	}
	for _, code := range []string{"110105194912310021", "520103202209050002", "110105491231002", "ID-AAAAAAAAAA-0001", "ID-0000000000-0001", "T001"} {
		if hasher.AliasBarcode(code) != code || hasher.PrintedBarcode(code) != code {
			t.Errorf("%s does not stay as it is", code)
		}
	}
}
