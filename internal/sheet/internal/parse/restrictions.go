package parse

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"qianma/internal/domain/moment"
	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/lazyregexp"
)

// joined reads the cells of several columns as one text.
func joined(cells string, _ *time.Location) (string, error) {
	return joinValues(strings.Split(cells, celltext.PartsApart)), nil
}

// joinValues joins the cells that have a value, without adjacent repeats.
func joinValues(cells []string) string {
	lacksValue := func(s string) bool { return s == "" || celltext.IsNothing(s) || celltext.IsError(s) }
	return strings.Join(slices.Compact(slices.DeleteFunc(cells, lacksValue)), " / ")
}

// Cause parses the reason for a restriction.
var Cause = Choice(ValueWords["reason"], unclearCauses, "密接, 次密接, 时空伴随, 入境人员, 风险区, 封控区, 管控区, 确诊 or 无症状")

// unclearCauses are words that order different measures in different places, and
// numbers that each system gives in its own way.
var unclearCauses = map[string]string{
	"01": "systems number the reasons differently", "02": "systems number the reasons differently", "03": "systems number the reasons differently", "04": "systems number the reasons differently",
	"重点人群": "this does not say why the person is restricted", "一般接触者": "a general contact is not restricted", "其他": "this does not say why the person is restricted",
}

var Colour = Choice(ValueWords["level"], map[string]string{"灰": "this province has no grey code", "灰码": "this province has no grey code", "绿": "nobody is restricted to green", "绿码": "nobody is restricted to green", "1": "systems number the colours differently", "2": "systems number the colours differently", "3": "systems number the colours differently"},
	"黄码, 橙码 or 红码")

// Level reads a risk level.
func Level(s string) (string, error) { return Colour(s, nil) }

// Division reads the code of a division, or the name of a county.
func Division(s string) (string, error) {
	if s = celltext.Clean(s); celltext.IsNothing(s) {
		return "", nil
	}
	return residence(s, nil)
}

// Reference reads a row's own reference.
func Reference(s string) (string, error) {
	if s = celltext.Clean(s); celltext.IsNothing(s) {
		return "", nil
	}
	return text(s, nil)
}

// PresentLevel returns the highest risk level among joined cells of colours. Green counts as empty.
func PresentLevel(cells string, zone *time.Location) (out string, err error) {
	for cell := range strings.SplitSeq(cells, celltext.PartsApart) {
		if celltext.IsNothing(cell) || slices.Contains([]string{"绿", "绿码", "绿色", "正常", "green"}, celltext.WordKey(cell)) {
			continue
		}
		v, cellErr := Colour(cell, zone)
		if err = cmp.Or(err, cellErr); IsHigherLevel(v, out) {
			out = v
		}
	}
	if out == "" {
		return "", err
	}
	return out, nil
}

// firstDay parses a time, or a date as the start of that day.
func firstDay(s string, zone *time.Location) (string, error) { return instantOrDay(s, zone, 0) }

// lastDay parses a time, or a date as the end of that day. An open end, such as 待定, gives "".
func lastDay(s string, zone *time.Location) (string, error) {
	if celltext.IsUnknown(s) || slices.Contains([]string{"待通知", "另行通知", "未解除"}, s) {
		return "", nil
	}
	return instantOrDay(noTimeOfDay.ReplaceAllString(s, "$1"), zone, 1)
}

// noTimeOfDay matches the midnight that a timestamp column appends to a date. Midnight with a zone, 0时 and 24:00 are
// literal.
var noTimeOfDay = lazyregexp.New(`(?i)(?:[ T]+0?0:00(?::00(?:\.0+)?)?| 12:00(?::00)? ?AM|^([0-9]{8})000000)$`)

// latest wraps a parser to read several joined times, and returns the latest, which restricts longest.
func latest(read func(string, *time.Location) (string, error)) func(string, *time.Location) (string, error) {
	return func(cells string, zone *time.Location) (out string, err error) {
		var last time.Time
		for cell := range strings.SplitSeq(cells, celltext.PartsApart) {
			if celltext.IsNothing(cell) {
				continue
			}
			v, err := read(cell, zone)
			if err != nil {
				return "", err
			}
			if at, err := time.Parse(time.RFC3339, v); err == nil && at.After(last) { // an open end is not a time
				out, last = v, at
			}
		}
		return out, nil
	}
}

func instantOrDay(s string, zone *time.Location, days int) (string, error) {
	v, err := Instant(s, zone)
	if err == nil {
		return v, nil
	}
	day, dayErr := moment.ParseDay(s, zone)
	if dayErr != nil {
		return "", err
	}
	return time.Date(day.Year(), day.Month(), day.Day()+days, 0, 0, 0, 0, zone).Format(time.RFC3339), nil
}

var urgency = Choice(ValueWords["urgency"], nil, "一般, 紧急 or 特急")

var levels = []string{"yellow", "orange", "red", "purple"}

// UsualLevel returns the level that the province's default rules give a reason. It never sets a colour. It only avoids
// doubting, say, a list of close contacts whose title 红码人员名单 names their usual colour.
func UsualLevel(reason string) string {
	switch reason {
	case "confirmed", "asymptomatic":
		return "purple"
	case "control_zone", "risk_area", "recovered":
		return "orange"
	case "spacetime", "symptomatic", "missed_test":
		return "yellow"
	}
	return "red"
}

func IsHigherLevel(a, b string) bool { return slices.Index(levels, a) > slices.Index(levels, b) }

func IsInfection(reason string) bool {
	return slices.Contains([]string{"confirmed", "asymptomatic", "initial_positive"}, reason)
}
