package parse

import (
	"strings"
	"time"

	"qianma/internal/domain/divisions"
	"qianma/internal/domain/stations"
	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/reject"
)

var venueKind = Choice(ValueWords["venue_kind"], nil, "商店, 市场, 餐饮, 交通, 文体娱乐, 学校, 单位, 酒店, 宗教场所, 医疗机构, 律师事务所 or 其他")

// venueState rejects a closed venue. The state itself is not sent.
func venueState(s string, zone *time.Location) (string, error) {
	state, err := SiteState(s, zone)
	if state == "closed" {
		err = reject.Invalid("the venue is closed, and gets no poster", "leave the row out; qianma venue end ends a poster that it has")
	}
	return "", err
}

func minutes(s string, zone *time.Location) (string, error) {
	n, err := seats(strings.TrimSuffix(s, "分钟"), zone)
	if err != nil {
		err = reject.Invalid("this is not a whole number", "write how many minutes people usually stay")
	}
	return n, err
}

func city(s string, zone *time.Location) (string, error) { return cityBy(divisions.City, s, zone) }

func Stop(s string, zone *time.Location) (string, error) { return cityBy(stations.City, s, zone) }

func cityBy(find func(string) (divisions.Division, bool), s string, zone *time.Location) (string, error) {
	s, _ = Code(s, zone)
	if d, ok := find(celltext.Solid(s)); ok {
		return d.Code, nil
	}
	return "", reject.Invalid("this is not a known city", `write its name, as 成都市, its code, or 境外, or say with --columns where the place lies: {"NAME": "city=成都市"}`)
}

// lastFour keeps a telephone number's last four digits; the rest is never sent. It restores zeros that a spreadsheet
// dropped.
func lastFour(s string, zone *time.Location) (string, error) {
	s, err := Code(s, zone)
	if tail := ("0000" + s)[len(s):]; err == nil && celltext.IsDigits(tail) && !strings.ContainsAny(s, ".,") {
		return tail, nil
	}
	return "", reject.Invalid("this does not end in four digits", "write the last four of the telephone number")
}

var transport = Choice(ValueWords["transport"], nil, "铁路 or 民航")

var (
	AreaGrade = Choice(ValueWords["area_grade"], nil, "高风险 or 中风险")
	areaState = Choice(ValueWords["area_state"], nil, "管控中 or 已解除")
)
