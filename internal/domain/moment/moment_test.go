package moment_test

import (
	"encoding/json/v2"
	"errors"
	"strings"
	"testing"
	"time"

	"qianma/cluster/problem"
	"qianma/internal/domain/moment"
)

// One moment in every spelling that means nothing else.
func TestSpellingsOfOneMoment(t *testing.T) {
	for _, s := range []string{
		"2023-11-29 06:05:07", "2023-11-29  6:05:07", "2023/11/29 6:5:7", "2023.11.29 06:05:07", "2023-11-29T06:05:07", "2023-11-29T06:05:07+08:00",
		"2023-11-28T22:05:07Z", "2023-11-28 22:05:07 UTC", "2023-11-29 06:05:07 +0800", "2023-11-29 06:05:07+08", "2023-11-29 06:05:07.0", "2023-11-29 06:05:07,000",
		"2023年11月29日6时5分7秒", "2023-11-29 星期三 06:05:07", "2023年11月29日周三6:05:07", "2023—11—29 06:05:07", "2023年11月29日 06:05:07", "2023年11月29日6点05分07秒", "２０２３-１１-２９ ０６：０５：０７", "2023-11-29\u300006:05:07", "'2023-11-29 06:05:07",
		"20231129060507", "20231129060507+0800", "20231129060507000", "20231129 060507", "20231129T060507", "20231129 06:05:07",
		"11/29/2023 06:05:07", "29/11/2023 6:05:07 AM", "29.11.2023 06:05:07", "2023/11/29 上午6:05:07", "2023-11-29 6:05:07 a.m.",
		"Wed Nov 29 06:05:07 CST 2023", "Wed Nov 29 2023 06:05:07 GMT+0800 (中国标准时间)", "Tue, 28 Nov 2023 22:05:07 GMT", "Nov 29, 2023 6:05:07 AM", "29-Nov-2023 06:05:07",
		"1701209107", "1701209107000", "45259.253553240741",
	} {
		got, err := moment.Parse(s, moment.Zone)
		if err != nil || got.UTC().Format(time.RFC3339Nano) != "2023-11-28T22:05:07Z" {
			t.Errorf("%q: %v, %v", s, got, err)
		}
	}
}

func TestOthers(t *testing.T) {
	for s, want := range map[string]string{
		"2023/11/29 下午6:05":         "2023-11-29T18:05:00+08:00",
		"2023/11/29 下午18:05":        "2023-11-29T18:05:00+08:00",
		"2023/11/29 12:05 AM":       "2023-11-29T00:05:00+08:00",
		"2023/11/29 12:05 PM":       "2023-11-29T12:05:00+08:00",
		"202311290605":              "2023-11-29T06:05:00+08:00",
		"2023-11-29 06:05:07.25":    "2023-11-29T06:05:07.25+08:00",
		"07/07/2023 6:05":           "2023-07-07T06:05:00+08:00",
		"2023-11-29T06:05:07-03:30": "2023-11-29T06:05:07-03:30",
		"2023年11月29日7时":             "2023-11-29T07:00:00+08:00",
	} {
		got, err := moment.Parse(s, moment.Zone)
		if err != nil || got.Format(time.RFC3339Nano) != want {
			t.Errorf("%q: %v, %v, want %s", s, got, err, want)
		}
	}
}

func TestDays(t *testing.T) {
	for _, s := range []string{"2023-11-09", "2023/11/9", "20231109", "2023年11月9日", "2023.11.09", "2023-11-09 00:00:00", "2023/11/9 0:00", "2023-11-08T16:30:00Z", "45239", "45239.75", "Nov 9, 2023", "2023-11-9"} {
		got, err := moment.ParseDay(s, moment.Zone)
		if err != nil || got.Format(time.RFC3339) != "2023-11-09T00:00:00+08:00" {
			t.Errorf("%q: %v, %v", s, got, err)
		}
	}
}

// What can be read in two ways is refused, and the reason names them.
func TestRefused(t *testing.T) {
	for s, why := range map[string]string{
		"03/12/2023 6:05":      "2023-03-12 or 2023-12-03",
		"23/11/29 6:05":        "two digits",
		"2023-11-29":           "without a time of day",
		"45239":                "without a time of day",
		"2023-11-31 06:05":     "no calendar",
		"2023-13-01 06:05":     "no calendar",
		"2199-12-31 24:00":     "no calendar",
		"31/31/2023 06:05":     "no calendar",
		"2023-11-29 25:00":     "not a time",
		"2023/11/29 上午13:05":   "not a time",
		"2023112906":           "a day and an hour",
		"":                     "no time",
		"yesterday":            "not a time",
		"520199197903011079":   "not a time",
		"13800000000":          "not a time",
		"7270000000":           "not a time",
		"7:31":                 "not a time",
		"2023-11-29 06:05 abc": "not a time",
		"-1-11-2023 06:05":     "not a time",
		"2023-11-29 06:05 +99": "not a time",
	} {
		got, err := moment.Parse(s, moment.Zone)
		var p *problem.Problem
		if !errors.As(err, &p) || !strings.Contains(p.Message, why) || p.Fix == "" {
			t.Errorf("%q: %v, %v, want %q", s, got, err, why)
		}
		if s != "" && p != nil && strings.Contains(p.Message+p.Fix, s) {
			t.Errorf("%q is repeated: %v", s, err)
		}
	}
}

// A body reads times as a file does, and a number as its digits.
func TestJSON(t *testing.T) {
	for _, raw := range []string{`"2023-11-28T22:05:07Z"`, `"2023/11/29 6:05:07"`, `1701209107`, `"20231129060507"`} {
		var got moment.Time
		if err := json.Unmarshal([]byte(raw), &got); err != nil || got.Unix() != 1701209107 {
			t.Errorf("%s: %v, %v", raw, got, err)
		}
	}
	var none moment.Time
	if err := json.Unmarshal([]byte("null"), &none); err != nil || !none.IsZero() {
		t.Errorf("null: %v, %v", none, err)
	}
	for _, raw := range []string{`""`, `true`, `{}`, `"03/12/2023 06:05"`} {
		var got moment.Time
		if err := json.Unmarshal([]byte(raw), &got); err == nil {
			t.Errorf("%s was read as %v", raw, got)
		}
	}
}

// A time that is read is the same time in its plain form.
func FuzzParse(f *testing.F) {
	for _, s := range []string{"2023-11-29 06:05:07", "Wed Nov 29 06:05:07 CST 2023", "2023年11月29日6时5分7秒", "45259.25", "3/12/2023 AM 7:3", "1-jan-2023 +"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, s string) {
		got, err := moment.Parse(s, moment.Zone)
		if err != nil {
			return
		}
		again, err := moment.Parse(got.Format(time.RFC3339Nano), moment.Zone)
		if err != nil || !again.Equal(got) {
			t.Errorf("%q is %v, and that is %v, %v", s, got, again, err)
		}
	})
}

func BenchmarkParse(b *testing.B) {
	for b.Loop() {
		if _, err := moment.Parse("2023-11-29 06:05:07", moment.Zone); err != nil {
			b.Fatal(err)
		}
	}
}
