package nucleicpb_test

import (
	"strings"
	"testing"

	"qianma/nucleic/nucleicpb"
)

func TestASiteTubeIsAStableCodeOfItsSiteAndNumber(t *testing.T) {
	if got := nucleicpb.SiteTube("520103-001", "202209050001"); got != "202209050001-GZQNH7S4" {
		t.Errorf("stored codes have changed: %s", got)
	}
	long, seen := strings.Repeat("7", 31), map[string]bool{}
	for _, site := range []string{"520103-001", "520103-002", "市第一医院"} {
		for _, number := range []string{"0001", "0001-A", long[:23], long[:24], long + "1", long + "2"} {
			code := nucleicpb.SiteTube(site, number)
			prefix, ok := nucleicpb.CutSiteTube(code)
			if seen[code] || len(code) > 32 || !ok || prefix != nucleicpb.SiteTubePrefix(number) {
				t.Errorf("%s at %s is %s", number, site, code)
			}
			seen[code] = true
		}
	}
}
