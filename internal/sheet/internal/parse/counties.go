package parse

import (
	"regexp"
	"strings"
	"sync"
	"time"

	"qianma/internal/domain/divisions"
)

// CountyCodes maps each county's names, alone or after its prefecture's names, to its code.
var CountyCodes = sync.OnceValue(func() map[string]string {
	autonomous := regexp.MustCompile(`^(黔.?南|..).+自治(.)$`)
	codes := map[string]string{}
	prefectures := []string{""}
	for _, d := range divisions.Own().PrefecturesAndCounties() {
		names := []string{d.Name, autonomous.ReplaceAllString(d.Name, "${1}${2}"), autonomous.ReplaceAllString(d.Name, "${1}自治${2}")}
		if len(d.Code) == 4 {
			prefectures = append(names, "")
			continue
		}
		for _, prefecture := range prefectures {
			for _, name := range names {
				codes[prefecture+name] = d.Code
			}
		}
	}
	return codes
})

// residence parses a place of residence: a division's code, or exactly a county's name. Any other text is passed on for the
// province to reject.
func residence(s string, zone *time.Location) (string, error) {
	if county, ok := CountyCodes()[strings.TrimPrefix(strings.Join(strings.Fields(s), ""), divisions.Own()[0].Name)]; ok {
		return county, nil
	}
	return Code(s, zone)
}

// DivisionNamed returns the code of a county in the province, or else its prefecture's code, or else "".
func DivisionNamed(prefecture, county string) string {
	if code, ok := CountyCodes()[prefecture+county]; ok {
		return code
	}
	for _, d := range divisions.Own() {
		if len(d.Code) == 4 && d.Name == prefecture {
			return d.Code + "00"
		}
	}
	return ""
}
