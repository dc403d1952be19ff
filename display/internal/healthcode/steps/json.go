package steps

import (
	"strconv"
	"time"

	"qianma/display/internal/service/jsonout"
)

// AppendJSON appends what encoding/json would write. Every code has steps, so it allocates nothing.
func (s *Step) AppendJSON(b []byte) []byte {
	b = jsonout.String(append(b, `{"code":`...), s.Code)
	b = jsonout.String(append(b, `,"text":`...), s.Text)
	if s.Bookable {
		b = append(b, `,"bookable":true`...)
	}
	b = appendCount(b, `,"tests_done":`, s.TestsDone)
	b = appendCount(b, `,"tests_needed":`, s.TestsNeeded)
	b = appendTime(b, `,"from":`, s.From)
	b = appendTime(b, `,"until":`, s.Until)
	if s.Booked {
		b = append(b, `,"booked":true`...)
	}
	if s.Notice {
		b = append(b, `,"notice":true`...)
	}
	b = appendTime(b, `,"appears_at":`, s.AppearsAt)
	b = appendTime(b, `,"expires_at":`, s.ExpiresAt)
	return append(b, '}')
}

func appendCount(b []byte, member string, n int) []byte {
	if n == 0 {
		return b
	}
	return strconv.AppendInt(append(b, member...), int64(n), 10)
}

func appendTime(b []byte, member string, t time.Time) []byte {
	const lastYear = 9999 // of RFC 3339
	if t.IsZero() || t.Year() > lastYear {
		return b
	}
	b = append(append(b, member...), '"')
	return append(t.AppendFormat(b, time.RFC3339Nano), '"')
}
