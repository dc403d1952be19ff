package term

import (
	"testing"
	"time"

	"qianma/internal/domain/moment"
)

// People paste printed times into commands, so a printed time must mean the same in any default zone.
func TestPrintedTimesCanBeReadBack(t *testing.T) {
	want := time.Date(2022, 3, 12, 17, 30, 0, 0, time.UTC)
	for _, printed := range []string{Time(want), Minute(want)} {
		if got, err := moment.Parse(printed, time.UTC); err != nil || !got.Equal(want) {
			t.Errorf("%q is read as %v, %v", printed, got, err)
		}
	}
}
