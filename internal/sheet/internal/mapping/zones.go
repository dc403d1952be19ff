package mapping

import (
	"maps"
	"strings"
	"time"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/internal/reject"
	"qianma/internal/sheet/internal/schema"
)

// InZone writes a zone that a cell names, if any, into the times of its row.
func InZone(name string, k *schema.Kind, values []string) error {
	if name == "" {
		return nil
	}
	rest, zone := parse.CutZone(name)
	if zone == nil || celltext.HeaderKey(rest) != "" {
		return reject.Invalid("this is not a known time zone", "write 北京时间, UTC, or an offset such as UTC+8")
	}
	for c := range values {
		zones{c: zone}.Apply(k, values)
	}
	return nil
}

// zones has the time zones that a table's headers, or a JSON object's names, state for its times.
type zones map[int]*time.Location // by the kind's columns

func zonesOf(l *Layout) zones {
	z := zones{}
	for i, c := range l.Columns {
		if _, zone := parse.CutZone(l.Head[i]); zone != nil && c >= 0 {
			z[c] = zone
		}
	}
	return z
}

// inZoneOfTitle copies a time zone (UTC, or an offset from it) from a title into each time header that names no zone.
// A file of rejected rows has no title, and so keeps the zone in its headers.
func (l *Layout) inZoneOfTitle(k *schema.Kind, s *sample) {
	for _, title := range s.records[:min(max(l.Skip-1, 0), len(s.records))] {
		text := celltext.Plain(strings.Join(title, " "))
		name := parse.ZoneWords.FindString(parse.ZonedTime.ReplaceAllString(text, ""))
		if offset := strings.IndexAny(name, "+-") == 0; !parse.IsUniversal(name) && (!offset || !zoneLabel.MatchString(celltext.Spaced(text))) { // "-0110" may be a day
			continue
		}
		for i, c := range l.Columns {
			if _, own := parse.CutZone(l.Head[i]); own == nil && c >= 0 && k.Columns[c].IsTime() {
				l.Head[i] += "(" + name + ")"
			}
		}
		l.Zones, l.Notes = zonesOf(l), append(l.Notes, "times that name no zone have that of the title, "+name)
	}
}

func (z zones) Equal(other zones) bool {
	return maps.EqualFunc(z, other, func(a, b *time.Location) bool { return parse.OffsetOf(a) == parse.OffsetOf(b) })
}

// Apply adds the zones to times that have none. Values that are not times stay unchanged.
func (z zones) Apply(k *schema.Kind, values []string) {
	for c, zone := range z {
		if k.Columns[c].IsTime() {
			if v, err := parse.Instant(values[c], zone); err == nil {
				values[c] = v
			}
		}
	}
}
