package schedule

import (
	"errors"
	"strings"
	"testing"
)

func TestEveryNationalCodeAndNameMeansItsProduct(t *testing.T) {
	for _, entry := range nationalCodes().byCode {
		short := strings.TrimPrefix(entry.Code, "0")
		for _, name := range append([]string{"CN " + entry.Code, "cn:" + short}, entry.Names...) {
			p, err := Shipped().IdentifyStrictly(name)
			got := ""
			if err == nil {
				got = p.ID
			}
			if got != entry.Vaccine || errors.Is(err, ErrUnknown) || errors.Is(err, ErrNoVaccine) != entry.NoVaccine {
				t.Errorf("%s is %q, %v; want %+v", name, got, err, entry)
			}
		}
		for _, bare := range []string{entry.Code, short, short + ".0"} {
			if _, err := Shipped().Identify(bare); errors.Is(err, ErrCodeSystem) == (entry.Vaccine == Covid) {
				t.Errorf("%s without a code system: %v", bare, err)
			}
		}
	}
}

// Exports write -1 for "unknown", and pad their own codes with zeros.
func TestOnlyAStatedCVXCodeMeansAnotherVaccine(t *testing.T) {
	for _, name := range []string{"1", "01", "3.0", "-1", "-01", ":3", "00003", "000020"} {
		if p, err := Shipped().IdentifyStrictly(name); !errors.Is(err, ErrCodeSystem) {
			t.Errorf("%q is taken for a vaccine: %t, error %v", name, p != nil, err)
		}
	}
	for name, want := range map[string]string{"CVX-01": "dtap", "cvx 00003": "mmr", "511": Covid} {
		if p, err := Shipped().IdentifyStrictly(name); err != nil || p.ID != want {
			t.Errorf("%q is not %s: %v", name, want, err)
		}
	}
}
