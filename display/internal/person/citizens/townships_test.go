package citizens

import (
	"regexp"
	"strings"
	"testing"

	"qianma/internal/domain/divisions"
)

// Goal: every township is found under its official name, and under the names that registers use. The test
// shortens ethnic names by its own list of groups, which the code does not have.
func TestEveryTownshipIsFoundUnderItsEverydayNames(t *testing.T) {
	groups := regexp.MustCompile(`(?:(?:布依|苗|彝|回|白|仡佬|土家|蒙古|满|侗|瑶|水|壮|毛南)族)+(?:自治)?`)
	table, count := divisions.Own(), 0
	for _, county := range table {
		if len(county.Code) != 6 {
			continue
		}
		byName := townshipsOf(table, county.Code)
		for _, d := range divisions.In(county.Code) {
			count++
			everyday := groups.ReplaceAllString(d.Name, "")
			for _, name := range []string{
				d.Name, d.Code, everyday, strings.Replace(d.Name, "街道", "办事处", 1), strings.Replace(d.Name, "街道", "街道办事处", 1),
				county.Name + d.Name, groups.ReplaceAllString(county.Name, "") + " " + everyday,
				table.Name(county.Code[:2]) + table.Name(county.Code[:4]) + county.Name + everyday, everyday + "第一村",
			} {
				if got := byName.codeOf(name); got != d.Code {
					t.Errorf("%s in %s is %q, want %s", name, county.Name, got, d.Code)
				}
			}
		}
	}
	if count != 1510 {
		t.Errorf("%d townships were tried", count)
	}
}

func TestATownshipsNameIsNeverGuessed(t *testing.T) {
	byName := townshipsOf(divisions.Table{
		{Code: "520111", Name: "花溪区"}, {Code: "520111001", Name: "党武街道"}, {Code: "520111002", Name: "龙场街道"},
		{Code: "520111101", Name: "龙场镇"}, {Code: "520111201", Name: "高坡苗族布依族乡"}, {Code: "520111202", Name: "大田坝彝族苗族乡"},
		{Code: "520111203", Name: "马铃苗族彝族乡"},
	}, "520111")
	for name, want := range map[string]string{
		"党武镇": "520111001", "党武": "520111001", "高坡苗族乡": "520111201", "高坡": "520111201", "龙场镇": "520111101", "龙场办事处": "520111002",
		"龙场": "", "龙场乡": "", "大田乡": "", "党武村": "", "花溪区": "", "办事处": "", "族": "", " ": "",
	} {
		if got := byName.codeOf(name); got != want {
			t.Errorf("%q is %q, want %q", name, got, want)
		}
	}
}
