package rest

import (
	"time"

	"qianma/cluster/web"
)

// TimeLayout is how every time of this API is written: UTC, milliseconds where
// there are any.
const TimeLayout = "2006-01-02T15:04:05.999Z07:00"

// TimeOr returns t in Unix ms, or other if t is zero.
func TimeOr(t web.Time, other int64) int64 {
	if t.IsZero() {
		return other
	}
	return t.UnixMilli()
}

// OptionalTime is like FormatTime, but returns nil for 0.
func OptionalTime(ms int64) *string {
	if ms == 0 {
		return nil
	}
	s := FormatTime(ms)
	return &s
}

// FormatTime formats a time in Unix ms with TimeLayout.
func FormatTime(ms int64) string { return time.UnixMilli(ms).UTC().Format(TimeLayout) }
