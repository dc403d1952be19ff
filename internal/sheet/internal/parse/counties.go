package parse

import (
	"regexp"
	"strings"
	"sync"
	"time"

	"qianma/internal/domain/divisions"
)

// CountyCodes has each county by its names, alone and after those of its prefecture.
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

// home reads where somebody lives: a division's code, or a county's name and nothing more.
// Any other text is left for the province to refuse.
func home(s string, zone *time.Location) (string, error) {
	if county, ok := CountyCodes()[strings.TrimPrefix(strings.Join(strings.Fields(s), ""), divisions.Own()[0].Name)]; ok {
		return county, nil
	}
	return Code(s, zone)
}

// DivisionNamed is the code of a county of the province, else that of its prefecture; else "".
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
