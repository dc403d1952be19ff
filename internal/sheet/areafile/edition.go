package areafile

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"qianma/internal/domain/divisions"
	"qianma/internal/domain/moment"
	"qianma/internal/sheet"
)

// Edition is the body of POST /v1/areas/editions.
type Edition struct {
	Published time.Time `json:"published"`
	Places    []Place   `json:"places"`
}

// Place has a county's areas of one grade. Only counties in the table of divisions have Division and Words.
type Place struct {
	Province string   `json:"province"`
	City     string   `json:"city"`
	County   string   `json:"county"`
	Grade    string   `json:"grade"`
	Count    int      `json:"count"`
	Division string   `json:"division,omitempty"`
	Words    []string `json:"words,omitempty"`
}

// published is the response of the State Council's service, or just its data member.
type published struct {
	Data                          *published
	Time                          string `json:"end_update_time"`
	HCount, MCount                json.Number
	HighList, MiddleList, LowList []entry
}

type entry struct {
	Province, City, County string
	Areas                  []string `json:"communitys"`
}

const refetch = "fetch the national list again, and send it unchanged"

func readEdition(text []byte) (*File, error) {
	p := new(published)
	if err := decode(text, p); err != nil {
		return nil, err
	}
	p = cmp.Or(p.Data, p)
	at, err := moment.Parse(p.Time, moment.Zone)
	if err != nil {
		return nil, unreadable("the national list's end_update_time is no day with an hour", refetch)
	}
	f := &File{Edition: &Edition{at, []Place{}}}
	for _, e := range p.LowList {
		f.Omitted += len(e.Areas)
	}
	return f, cmp.Or(f.Edition.add("high", p.HighList, p.HCount), f.Edition.add("medium", p.MiddleList, p.MCount))
}

// add appends the places of one grade. It rejects a list shorter than its stated count: missing areas would count as lifted.
func (e *Edition) add(grade string, list []entry, stated json.Number) error {
	total := 0
	for i, one := range list {
		if one.Province+one.City+one.County == "" && len(one.Areas) == 0 { // as in editions of September 2022
			continue
		}
		p := PlaceNamed(one.Province, one.City, one.County)
		if p.Province == "" || p.City == "" {
			return unreadable(fmt.Sprintf("entry %d of %s risk names no known province, or no city", i+1, grade), refetch)
		}
		if p.Grade, p.Count = grade, max(1, len(one.Areas)); p.Division != "" {
			p.Words = one.Areas
		}
		e.Places, total = append(e.Places, p), total+p.Count
	}
	if n, err := stated.Float64(); err != nil || float64(total) < n {
		return unreadable(fmt.Sprintf("the national list lists %d areas of %s risk, and its own count is greater or missing", total, grade), refetch)
	}
	return nil
}

const provinces = `11北京 12天津 13河北 14山西 15内蒙古 21辽宁 22吉林 23黑龙江 31上海 32江苏 33浙江 34安徽 35福建 36江西 37山东 41河南 42湖北 43湖南
	44广东 45广西 46海南 50重庆 51四川 52贵州 53云南 54西藏 61陕西 62甘肃 63青海 64宁夏 65新疆 71台湾 81香港 82澳门`

// PlaceNamed normalises published place names. A municipality counts as one city, and so does a county directly under its
// province. Province is "" if the name is not a known province.
func PlaceNamed(province, city, county string) Place {
	p, short := Place{City: strings.TrimSpace(city), County: strings.TrimSpace(county)}, ""
	for one := range strings.FieldsSeq(provinces) {
		if strings.HasPrefix(strings.TrimSpace(province), one[2:]) {
			p.Province, short = one[:2]+"0000", one[2:]
		}
	}
	unnamed := p.City == "" || p.City == "县" || strings.Contains(p.City, "辖") || strings.Contains(p.City, "兵团")
	switch {
	case short == "北京" || short == "天津" || short == "上海" || short == "重庆":
		if !unnamed && !strings.HasPrefix(p.City, short) { // Beijing has its districts as cities
			p.County = p.City
		}
		p.City = short + "市"
	case unnamed:
		p.City = cmp.Or(p.County, p.City)
	case strings.HasPrefix(p.Province, divisions.Own()[0].Code):
		p.Division = sheet.DivisionNamed(p.City, p.County)
	}
	return p
}
