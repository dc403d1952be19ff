package moment

import (
	"testing"
	"time"
)

// Hour 24 is the end of its day, and has no minutes.
func TestHour24(t *testing.T) {
	end := time.Date(2023, 1, 1, 0, 0, 0, 0, Zone)
	for _, s := range []string{"2022-12-31 24:00", "2022-12-31 24:00:00", "2022-12-31T24:00:00+08:00", "2022年12月31日24时", "2022年12月31日 24点00分", "202212312400", "20221231240000"} {
		if got, err := Parse(s, Zone); err != nil || !got.Equal(end) {
			t.Errorf("%s: %v, %v", s, got, err)
		}
		if got, err := ParseDay(s, Zone); err != nil || !got.Equal(end.AddDate(0, 0, -1)) {
			t.Errorf("the day of %s: %v, %v", s, got, err)
		}
	}
	for _, s := range []string{"2022-12-31 24:01", "2022-12-31 24:00:01", "2022-12-31 25:00", "2022-02-30 24:00", "2022-12-31 24:00 AM", "202212312430"} {
		if got, err := Parse(s, Zone); err == nil {
			t.Errorf("%s is read as %v", s, got)
		}
	}
}
