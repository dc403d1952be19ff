package term

import (
	"time"

	"qianma/internal/domain/moment"
)

// Time formats a time in China's zone, with the UTC offset.
func Time(t time.Time) string { return t.In(moment.Zone).Format("2006-01-02 15:04:05 -07:00") }

// Minute is Time without the seconds.
func Minute(t time.Time) string { return t.In(moment.Zone).Format("2006-01-02 15:04 -07:00") }

// Timestamp is Minute for an RFC 3339 time from a response. It returns other text unchanged.
func Timestamp(text string) string {
	at, err := time.Parse(time.RFC3339, text)
	if err != nil {
		return text
	}
	return Minute(at)
}
