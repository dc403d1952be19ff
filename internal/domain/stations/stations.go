// Package stations finds the city at either end of a journey.
package stations

import (
	"regexp"
	"slices"
	"strings"
	"sync"

	"qianma/internal/domain/divisions"
)

// ambiguousNames are names of Guizhou's counties that may also mean a station or a district of another province.
var ambiguousNames = strings.Fields("白云 白云区 碧江 赤水 江口 金沙 普安 三都 绥阳 台江 万山 钟山")

var (
	county    = regexp.MustCompile(`(?m)^(\d{6}),((.{2,}?)(?:.+族自治(县)|特区|[市县区])),`)
	direction = regexp.MustCompile(`[东南西北]?站?$`)
)

// counties maps each name of a county to its code: 三都水族自治县, 三都县 and 三都.
var counties = sync.OnceValue(func() map[string]string {
	codes := map[string]string{}
	for _, m := range county.FindAllStringSubmatch(divisions.Guizhou, -1) {
		for _, name := range []string{m[2], m[3] + m[4], m[3]} {
			if !slices.Contains(ambiguousNames, name) {
				codes[name] = m[1]
			}
		}
	}
	return codes
})

// City is divisions.Stop, but also accepts a county of Guizhou, or a station named after such a county.
func City(text string) (divisions.Division, bool) {
	if city, ok := divisions.Stop(text); ok {
		return city, true
	}
	for _, name := range []string{strings.TrimSuffix(text, "站"), direction.ReplaceAllString(text, "")} {
		if code, ok := counties()[name]; ok {
			return divisions.CityOf(code)
		}
	}
	return divisions.Division{}, false
}
