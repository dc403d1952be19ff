package parse

import (
	"testing"

	"qianma/internal/domain/identity"
)

// A number that can be of one kind alone has it, whatever was filled down beside it.
func TestTheNumberSaysItsKind(t *testing.T) {
	for _, c := range []struct {
		kind, number string
		want         identity.Kind
	}{
		{"身份证", "810000199408230021", identity.ResidencePermit},
		{"身份证", "820000199201300021", identity.ResidencePermit}, // its check digit is wrong
		{"居民身份证", "932840198001011213", identity.ForeignPermanent},
		{"护照", "110101199003070011", identity.Resident},
		{"回乡证", "810000199408230021", identity.ResidencePermit},
		{"身份证", "110101199003070012", identity.Resident},
		{"护照", "110101199003070012", identity.Passport},
		{"监护人", "110101199003070011", identity.GuardianChild},
	} {
		d, _, err := Document(c.kind, c.number, "中国")
		if err != nil || d.Kind != c.want || (d.Country != "") != (c.want == identity.Passport) {
			t.Errorf("%s %s: %+v, %v; want %s", c.kind, c.number, d, err, c.want)
		}
	}
}
