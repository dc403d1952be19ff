package parse

import (
	"strings"
	"time"

	"qianma/internal/domain/moment"
	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/lazyregexp"
)

// ZoneWords is a zone as headers and cells name it: China's, or UTC or an offset from it.
var ZoneWords = lazyregexp.New(`(?i)(北京时间|中国标准时间|东八区|\bbeijing time\b|asia/shanghai|\bcst\b)|` +
	`(?:\b(?:utc|gmt)\b|协调世界时|世界时间?|格林[尼威]治(?:标准)?时间?)(?:时间)?\s*([+-][0-9]{1,2}(?::?[0-9]{2})?)?|\B([+-][01][0-9]:?[0-9]{2})\b`)

// ZonedTime is a time with a zone of its own, such as that of an export.
var ZonedTime = lazyregexp.New(`(?i)[0-9]:[0-9]{2} ?(?:utc|gmt)`)

// CutZone takes the name of a zone out of a header: "检测时间(UTC+8)", "tested_at_utc".
func CutZone(header string) (rest string, zone *time.Location) {
	text := strings.ReplaceAll(celltext.Plain(header), "_", " ")
	m := ZoneWords.FindStringSubmatch(text)
	if m == nil {
		return header, nil
	}
	rest = strings.Replace(text, m[0], "", 1)
	if m[1] != "" {
		return rest, moment.Zone
	}
	t, err := moment.Parse("2000-01-01 00:00 UTC"+m[2]+m[3], time.UTC)
	if err != nil {
		return header, nil
	}
	return rest, t.Location()
}

func IsUniversal(text string) bool {
	return celltext.ContainsAny(strings.ToUpper(text), "UTC", "GMT", "世界时", "格林")
}

// OffsetOf returns the UTC offset, in seconds, of a zone without daylight saving.
func OffsetOf(zone *time.Location) int {
	_, offset := time.Unix(0, 0).In(zone).Zone()
	return offset
}
