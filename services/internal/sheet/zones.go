package sheet

import (
	"maps"
	"regexp"
	"strings"
	"time"

	"qianma/cluster/moment"
)

// zoneWords is a zone as headers and cells name it: China's, or UTC or an offset from it.
var zoneWords = regexp.MustCompile(`(?i)(北京时间|中国标准时间|东八区|\bbeijing time\b|asia/shanghai|\bcst\b)|` +
	`(?:\b(?:utc|gmt)\b|协调世界时|世界时间?|格林[尼威]治(?:标准)?时间?)(?:时间)?\s*([+-][0-9]{1,2}(?::?[0-9]{2})?)?|\B([+-][01][0-9]:?[0-9]{2})\b`)

// zonedTime is a time with a zone of its own, such as that of an export.
var zonedTime = regexp.MustCompile(`(?i)[0-9]:[0-9]{2} ?(?:utc|gmt)`)

// cutZone takes the name of a zone out of a header: "检测时间(UTC+8)", "tested_at_utc".
func cutZone(header string) (rest string, zone *time.Location) {
	text := strings.ReplaceAll(plain(header), "_", " ")
	m := zoneWords.FindStringSubmatch(text)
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

// inZone writes a zone that a cell names, if any, into the times of its row.
func inZone(name string, k *Kind, values []string) error {
	if name == "" {
		return nil
	}
	rest, zone := cutZone(name)
	if zone == nil || headerKey(rest) != "" {
		return invalid("this is no zone that is known here", "write 北京时间, UTC, or an offset such as UTC+8")
	}
	for c := range values {
		zones{c: zone}.apply(k, values)
	}
	return nil
}

// zones are those that a table's headers, or the names of an object, state for its times.
type zones map[int]*time.Location // by the kind's columns

func zonesOf(l *layout) zones {
	z := zones{}
	for i, c := range l.columns {
		if _, zone := cutZone(l.head[i]); zone != nil && c >= 0 {
			z[c] = zone
		}
	}
	return z
}

// inZoneOfTitle writes UTC, or an offset from it, from a title into the headers of times that name
// no zone. So a file of rejected rows keeps it.
func (l *layout) inZoneOfTitle(k *Kind, s *sample) {
	for _, title := range s.records[:min(max(l.skip-1, 0), len(s.records))] {
		text := plain(strings.Join(title, " "))
		name := zoneWords.FindString(zonedTime.ReplaceAllString(text, ""))
		if offset := strings.IndexAny(name, "+-") == 0; !isUniversal(name) && (!offset || !zoneLabel.MatchString(spaced(text))) { // "-0110" may be a day
			continue
		}
		for i, c := range l.columns {
			if _, own := cutZone(l.head[i]); own == nil && c >= 0 && k.columns[c].isTime() {
				l.head[i] += "(" + name + ")"
			}
		}
		l.zones, l.notes = zonesOf(l), append(l.notes, "times that name no zone have that of the title, "+name)
	}
}

func isUniversal(text string) bool {
	return containsAny(strings.ToUpper(text), "UTC", "GMT", "世界时", "格林")
}

func (c *column) isTime() bool {
	return strings.HasSuffix(c.field, "_at") || c.field == "from" || c.field == "until"
}

func (z zones) equal(other zones) bool {
	return maps.EqualFunc(z, other, func(a, b *time.Location) bool { return offsetOf(a) == offsetOf(b) })
}

// offsetOf is that of a zone without daylight saving, in seconds.
func offsetOf(zone *time.Location) int {
	_, offset := time.Unix(0, 0).In(zone).Zone()
	return offset
}

// apply writes the zones into the times that name none. What is no time stays as it is.
func (z zones) apply(k *Kind, values []string) {
	for c, zone := range z {
		if k.columns[c].isTime() {
			if v, err := instant(values[c], zone); err == nil {
				values[c] = v
			}
		}
	}
}
