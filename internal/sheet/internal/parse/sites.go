package parse

import (
	"strconv"
	"strings"
	"time"

	"qianma/internal/domain/geo"
	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/reject"
	"qianma/internal/sheet/lazyregexp"
)

var SiteState = Choice(ValueWords["site_state"], nil, "启用 or 停用")

func seats(s string, zone *time.Location) (string, error) {
	s, _ = Code(strings.TrimRight(s, "人个名"), zone)
	n, err := strconv.ParseUint(s, 10, 32)
	if err != nil {
		return "", reject.Invalid("this is not a whole number", "write how many people may book a half hour, or 0")
	}
	return strconv.FormatUint(n, 10), nil
}

var (
	decimalDegrees = lazyregexp.New(`^(?:东经|北纬|[NE+])?(\d{1,3})(?:[.,](\d+))?[°度]?[NE]?$`)
	sexagesimal    = lazyregexp.New(`^(?:东经|北纬|[NE])?(\d{1,3})[°度]([0-5]?\d)['′分]([0-5]?\d(?:\.\d+)?)["″秒][NE]?$`)
	TwoNumbers     = lazyregexp.New(`^[(\[]?(\d+\.\d+)[\s,;、]+(\d+\.\d+)[)\]]?$`)
)

// MatchedFloat parses a number that a pattern has already matched.
func MatchedFloat(s string) float64 {
	v, _ := strconv.ParseFloat(s, 64)
	return v
}

func degrees(s string, _ *time.Location) (string, error) {
	s = celltext.Solid(celltext.Plain(s))
	var v float64
	if m := decimalDegrees.FindStringSubmatch(s); m != nil {
		v = MatchedFloat(m[1] + "." + m[2])
	} else if m := sexagesimal.FindStringSubmatch(s); m != nil {
		v = MatchedFloat(m[1]) + MatchedFloat(m[2])/60 + MatchedFloat(m[3])/3600
	} else {
		return "", reject.Invalid("these are not degrees north or east", "write them like 106.7135")
	}
	return strconv.FormatFloat(v, 'f', 6, 64), nil
}

func datum(s string, _ *time.Location) (string, error) {
	if d := geo.ParseDatum(celltext.Plain(s)); d != "" {
		return string(d), nil
	}
	return "", reject.Invalid("this datum is not known", "write gcj02 for Amap and Tencent, bd09 for Baidu, or wgs84")
}

// noCoordinates rejects the text that splitCoordinates could not parse.
func noCoordinates(string, *time.Location) (string, error) {
	return "", reject.Invalid("the cell has no two numbers, or the row has its position twice", "write it once, like 106.7135,26.5783")
}
