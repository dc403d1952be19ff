package rest

import (
	"testing"

	"qianma/internal/domain/identity"
)

func TestOnlyValidNumbersAreMaskedInFreeText(t *testing.T) {
	const masked = "110***********002X"
	for text, want := range map[string]string{
		"病例 11010519491231002X 的密接":                    "病例 " + masked + " 的密接",
		"with 110105 19491231 002x, 13800138000":       "with " + masked + ", 13800138000",
		"１１０１０５１９４９１２３１００２Ｘ":                           masked,
		"11010519491231002X/11010519491231002X":        masked + "/" + masked,
		"old card 110105491231002":                     "old card 11*********1002",
		"case 520103220905001":                         "case 520103220905001",      // a date of the epidemic
		"ticket 110105194912310021":                    "ticket 110105194912310021", // a wrong check digit
		"order 1101011990030708551234, case 2022-0017": "order 1101011990030708551234, case 2022-0017",
	} {
		type embedded struct {
			Evidence string `json:"evidence"`
		}
		in := struct {
			embedded
			Reference string     `json:"reference"`
			Others    []embedded `json:"other_contacts"`
		}{embedded{text}, text, []embedded{{text}, {text}}}
		if found := MaskFreeText(&in); in.Evidence != want || in.Others[1].Evidence != want || found != (want != text) || in.Reference != text {
			t.Errorf("%s: got %+v, %t", text, in, found)
		}
	}
}

func TestAnOldNumberInAReferenceIsHidden(t *testing.T) {
	hasher, _ := identity.NewHasher(make([]byte, identity.KeySize))
	const typed = "MJ-110105491231002"
	if hidden := HideNumbers(hasher, typed); !HasHiddenNumber(hidden) || len(hidden) != len(typed) {
		t.Errorf("got %s", hidden)
	}
}
