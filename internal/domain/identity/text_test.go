package identity

import (
	"strings"
	"testing"
)

func TestATextKeepsNoNumberHoweverItIsTyped(t *testing.T) {
	for _, text := range []string{
		"应为１１０１０５１９４９１２３１００２Ｘ", "11010519491231002×", "110105 1949-12-31 002 x", "应为110105491231002",
		"Passport no. c01x00t47", "护照号：E12345678", "台胞证01234567",
	} {
		if got := MaskText(text); !strings.Contains(got, "****") || len(got) > len(text) {
			t.Errorf("%s is stored as %s", text, got)
		}
	}
	const plain = "passport misread: tube GY00012345, batch 202203015"
	if got := MaskText(plain); got != plain {
		t.Error(got)
	}
}
