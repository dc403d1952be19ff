// Package divisions names the cities of China and the divisions of the own province, by GB/T 2260. The built-in tables are
// those of the National Bureau of Statistics, from modood/Administrative-divisions-of-China (WTFPL).
package divisions

import (
	_ "embed"
	"regexp"
	"slices"
	"strings"
	"sync"
)

// Guizhou is a CSV of code, name and parent, down to the townships.
//
//go:embed guizhou.csv
var Guizhou string

// cities has a line for each province: its two digits and its short name, then its cities.
//
//go:embed cities.txt
var cities string

// Division is a code with its name.
type Division struct {
	Code string `json:"code"`
	Name string `json:"name"`
}

// Abroad stands for every city outside China.
var Abroad = Division{"990000", "境外"}

var (
	suffix  = regexp.MustCompile(`^(.{2,}?)(?:(?:朝鲜|土家|藏|彝|布依|苗|哈尼|壮|傣|白|傈僳|回|蒙古|柯尔克孜|哈萨克|黎).*自治([州县])|市|地区|盟|县|林区|特别行政区|省)$`)
	ofLand  = regexp.MustCompile(`^(?:省|市|(?:壮族|回族|维吾尔)?自治区)?[-/·]?`)
	station = regexp.MustCompile(`[东南西北]?站?$`)
)

type table struct {
	all       []Division
	byText    map[string]Division // codes and names
	provinces map[string]string   // two digits, by short name
}

var load = sync.OnceValue(func() table {
	t := table{byText: map[string]Division{Abroad.Code: Abroad, Abroad.Name: Abroad, "国外": Abroad}, provinces: map[string]string{}}
	for line := range strings.Lines(cities) {
		entries := strings.Fields(line)
		t.provinces[entries[0][2:]] = entries[0][:2]
		for _, entry := range entries[1:] {
			d := Division{entry[:6], entry[6:]}
			t.all = append(t.all, d)
			for _, text := range []string{d.Code, d.Name, suffix.ReplaceAllString(d.Name, "$1"), suffix.ReplaceAllString(d.Name, "$1$2")} {
				t.byText[text] = d
			}
		}
	}
	delete(t.byText, "海南") // the province is meant, not the prefecture in Qinghai
	return t
})

// CityOf finds the city that a code lies in. A municipality is one city, and so is a county directly under its province.
func CityOf(code string) (Division, bool) {
	if n := len(code); (n == 4 || n == 6 || n == 9 || n == 12) && strings.Trim(code, "0123456789") == "" {
		for _, wider := range []string{(code + "00")[:6], code[:4] + "00", code[:2] + "0000"} {
			if d, ok := load().byText[wider]; ok && (d != Abroad || code == d.Code) { // 999999 means "not known"
				return d, true
			}
		}
	}
	return Division{}, false
}

// namesakes are short names of cities that are also railway stations in other provinces: in Guilin, Baoding and Suihua.
var namesakes = []string{"兴安", "北屯", "海北"}

// Stop is City for either end of a journey, where any name may be a station's.
func Stop(text string) (Division, bool) {
	if slices.Contains(namesakes, text) {
		return Division{}, false
	}
	return City(text)
}

// City reads a code, a name with or without its province, or a station that is named after its city.
func City(text string) (Division, bool) {
	t := load()
	for _, name := range []string{text, strings.TrimSuffix(text, "站"), station.ReplaceAllString(text, "")} {
		if d, ok := t.byText[name]; ok && (name == text || !slices.Contains(namesakes, name)) {
			return d, true
		}
	}
	for province, digits := range t.provinces {
		if rest, ok := strings.CutPrefix(text, province); ok {
			if d, ok := t.byText[ofLand.ReplaceAllString(rest, "")]; ok && strings.HasPrefix(d.Code, digits) {
				return d, true
			}
		}
	}
	return CityOf(text)
}

// In lists the cities of a province, or the townships of a county in Own.
func In(code string) (all []Division) {
	if province, ok := strings.CutSuffix(code, "0000"); ok {
		return slices.DeleteFunc(slices.Clone(load().all), func(d Division) bool { return d.Code[:2] != province })
	}
	for _, d := range Own().Within(code) {
		if len(code) == countyDigits && len(d.Code) == townshipDigits {
			all = append(all, d)
		}
	}
	return all
}
